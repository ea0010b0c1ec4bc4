repos:
  - repo: REPOSITORY_URL
    rev: 7d7063a5b81433437ba0bf6d66c4e709ca2d35d4
    hooks:
      - id: kafka-transactions
        args: [--fix]
