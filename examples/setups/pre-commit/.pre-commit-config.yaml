repos:
  - repo: REPOSITORY_URL
    rev: 1b1c81a9e588a79896d530ef3150d4427afb795c
    hooks:
      - id: kafka-transactions
        args: [--fix]
