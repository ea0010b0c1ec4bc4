repos:
  - repo: REPOSITORY_URL
    rev: 6b78365e7b091a1e947a5a80b9422a7e0bfb1095
    hooks:
      - id: kafka-transactions
        args: [--fix]
