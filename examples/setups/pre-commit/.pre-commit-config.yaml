repos:
  - repo: REPOSITORY_URL
    rev: 0abaa81de7c3711f6381f76ae6d606ae06e0f697
    hooks:
      - id: kafka-transactions
        args: [--fix]
