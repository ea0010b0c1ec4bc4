repos:
  - repo: REPOSITORY_URL
    rev: 54ef03e7181109fcc163a0de840f82e03773a619
    hooks:
      - id: kafka-transactions
        args: [--fix]
