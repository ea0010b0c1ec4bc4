repos:
  - repo: REPOSITORY_URL
    rev: 3fc08306c6cc0b80d4b6e0230263111e82980cd2
    hooks:
      - id: kafka-transactions
        args: [--fix]
