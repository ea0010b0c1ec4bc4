repos:
  - repo: REPOSITORY_URL
    rev: 3f9b068fbdd2fc878bd9864900ac28224544fc4e
    hooks:
      - id: kafka-transactions
        args: [--fix]
