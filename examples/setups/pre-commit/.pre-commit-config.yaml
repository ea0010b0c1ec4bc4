repos:
  - repo: REPOSITORY_URL
    rev: e4347fb4f6f5d8d04caf71bfd1b15f30bc647d99
    hooks:
      - id: kafka-transactions
        args: [--fix]
