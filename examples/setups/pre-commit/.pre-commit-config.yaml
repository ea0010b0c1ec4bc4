repos:
  - repo: REPOSITORY_URL
    rev: b0e9384a3b7f1bedf975b30c34438622d8c1839b
    hooks:
      - id: kafka-transactions
        args: [--fix]
