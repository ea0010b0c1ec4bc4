repos:
  - repo: REPOSITORY_URL
    rev: cc5196ba13c05f1b24aec2ff4b9ae7c76e95e4fb
    hooks:
      - id: kafka-transactions
        args: [--fix]
