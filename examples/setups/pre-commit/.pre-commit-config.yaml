repos:
  - repo: REPOSITORY_URL
    rev: 3726be61aad01faa2cb4a74c358a71692273ca9f
    hooks:
      - id: kafka-transactions
        args: [--fix]
