repos:
  - repo: REPOSITORY_URL
    rev: b129fa6cfdfea8fa51a9d844ae0288dd52bff3b3
    hooks:
      - id: kafka-transactions
        args: [--fix]
