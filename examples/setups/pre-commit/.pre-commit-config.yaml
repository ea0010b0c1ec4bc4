repos:
  - repo: REPOSITORY_URL
    rev: 8d4b2c62b05318fe61a2fd5ab0bdc77f782f3be5
    hooks:
      - id: kafka-transactions
        args: [--fix]
