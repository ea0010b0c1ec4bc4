repos:
  - repo: REPOSITORY_URL
    rev: 6dd7ddcf39791d255e5b9140f6273e1171e8f471
    hooks:
      - id: kafka-transactions
        args: [--fix]
