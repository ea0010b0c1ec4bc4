repos:
  - repo: REPOSITORY_URL
    rev: 8778b37b9ef172f79cb8e0fdb7207f6549cc6545
    hooks:
      - id: kafka-transactions
        args: [--fix]
