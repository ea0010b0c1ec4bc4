repos:
  - repo: REPOSITORY_URL
    rev: 98b014f826606de69056427dda28612442e3f1de
    hooks:
      - id: kafka-transactions
        args: [--fix]
