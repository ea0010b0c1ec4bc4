repos:
  - repo: REPOSITORY_URL
    rev: afb817611eb42059469cc4afe5b4bc9e25349418
    hooks:
      - id: kafka-transactions
        args: [--fix]
