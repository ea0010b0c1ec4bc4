repos:
  - repo: REPOSITORY_URL
    rev: 883622c4f5dcd193d138cc828370c631c8903788
    hooks:
      - id: kafka-transactions
        args: [--fix]
