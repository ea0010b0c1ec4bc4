repos:
  - repo: REPOSITORY_URL
    rev: ffe6e8f9c1bd31ed3a68a34d717b91385ffc8540
    hooks:
      - id: kafka-transactions
        args: [--fix]
