repos:
  - repo: REPOSITORY_URL
    rev: 014730c9a9041b124d039285db1f088bdc743c5b
    hooks:
      - id: kafka-transactions
        args: [--fix]
