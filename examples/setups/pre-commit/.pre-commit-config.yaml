repos:
  - repo: REPOSITORY_URL
    rev: 4e07b6fb419edd2a936e1f1c27862d1445fdff71
    hooks:
      - id: kafka-transactions
        args: [--fix]
