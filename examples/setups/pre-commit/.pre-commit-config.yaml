repos:
  - repo: REPOSITORY_URL
    rev: b62a58ed74e6836a3fdc3591797b4badc0fd2933
    hooks:
      - id: kafka-transactions
        args: [--fix]
