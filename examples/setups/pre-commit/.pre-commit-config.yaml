repos:
  - repo: REPOSITORY_URL
    rev: 6dec467db406aa4b50190e90de3975cdc42854d1
    hooks:
      - id: kafka-transactions
        args: [--fix]
