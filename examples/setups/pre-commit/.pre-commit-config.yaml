repos:
  - repo: REPOSITORY_URL
    rev: e4c3e070ce1b9be5f3da1d65fe674b5d38ea2d66
    hooks:
      - id: kafka-transactions
        args: [--fix]
