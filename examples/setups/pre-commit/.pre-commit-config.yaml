repos:
  - repo: REPOSITORY_URL
    rev: 38c51a6a17227422d61a5b940ee142026f19f650
    hooks:
      - id: kafka-transactions
        args: [--fix]
