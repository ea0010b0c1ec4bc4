repos:
  - repo: REPOSITORY_URL
    rev: 4b3c3da7f024017911a503cde28b4e1be49c0409
    hooks:
      - id: kafka-transactions
        args: [--fix]
