repos:
  - repo: REPOSITORY_URL
    rev: e014ff9777177da095e69bfcab5bac441208c5bc
    hooks:
      - id: kafka-transactions
        args: [--fix]
