repos:
  - repo: REPOSITORY_URL
    rev: 93e106717e7665ce9eae51262a4199c80401bac6
    hooks:
      - id: kafka-transactions
        args: [--fix]
