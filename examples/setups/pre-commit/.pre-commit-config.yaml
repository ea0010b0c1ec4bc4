repos:
  - repo: REPOSITORY_URL
    rev: bb8b33116894f0578d03c2d5339f965860ba7c9c
    hooks:
      - id: kafka-transactions
        args: [--fix]
