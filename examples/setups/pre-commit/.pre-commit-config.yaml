repos:
  - repo: REPOSITORY_URL
    rev: d3aff5b9a8577b3a77ae151623f2874eeb365775
    hooks:
      - id: kafka-transactions
        args: [--fix]
