repos:
  - repo: REPOSITORY_URL
    rev: 946572c4cf8d70cc30218557d8d99e09e5f93395
    hooks:
      - id: kafka-transactions
        args: [--fix]
