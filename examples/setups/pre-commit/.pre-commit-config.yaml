repos:
  - repo: REPOSITORY_URL
    rev: 3087e03012c3a6a92783c46ff5ff5f9cbde5810e
    hooks:
      - id: kafka-transactions
        args: [--fix]
