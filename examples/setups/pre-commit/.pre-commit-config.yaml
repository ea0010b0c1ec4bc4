repos:
  - repo: REPOSITORY_URL
    rev: 8cd6c8ad408543c516293c2c98be3facc315a4b7
    hooks:
      - id: kafka-transactions
        args: [--fix]
