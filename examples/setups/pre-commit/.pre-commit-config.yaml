repos:
  - repo: REPOSITORY_URL
    rev: 1c2324ab54bb6baa39603048d1943e1cf9c4194a
    hooks:
      - id: kafka-transactions
        args: [--fix]
