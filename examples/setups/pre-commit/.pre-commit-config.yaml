repos:
  - repo: REPOSITORY_URL
    rev: 9bc424cb668e002844934dcd5c4f2570c014f7b4
    hooks:
      - id: kafka-transactions
        args: [--fix]
