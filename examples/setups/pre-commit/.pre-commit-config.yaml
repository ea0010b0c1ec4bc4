repos:
  - repo: REPOSITORY_URL
    rev: f60d0bdf1b3c37fab09c33505568e8364da43555
    hooks:
      - id: kafka-transactions
        args: [--fix]
