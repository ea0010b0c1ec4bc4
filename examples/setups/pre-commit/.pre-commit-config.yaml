repos:
  - repo: REPOSITORY_URL
    rev: d850e3b41401d2452e29b61321b4072d9b9d0f59
    hooks:
      - id: kafka-transactions
        args: [--fix]
