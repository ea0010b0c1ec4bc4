repos:
  - repo: REPOSITORY_URL
    rev: 3bcaee78162ff3ae73ac397bc2bdea44a6680900
    hooks:
      - id: kafka-transactions
        args: [--fix]
