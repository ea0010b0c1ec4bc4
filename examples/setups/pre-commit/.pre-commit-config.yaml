repos:
  - repo: REPOSITORY_URL
    rev: 9411a07aa43e6684ad84b0e9e7619f0e337a5d3a
    hooks:
      - id: kafka-transactions
        args: [--fix]
