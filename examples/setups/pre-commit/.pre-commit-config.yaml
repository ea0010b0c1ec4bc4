repos:
  - repo: REPOSITORY_URL
    rev: 9f1b11bebfcf74df029060ecc71099afebe68251
    hooks:
      - id: kafka-transactions
        args: [--fix]
