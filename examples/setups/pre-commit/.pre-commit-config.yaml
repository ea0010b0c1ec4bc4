repos:
  - repo: REPOSITORY_URL
    rev: 0377c959fa284532aac307c43f8bd44be723b40a
    hooks:
      - id: kafka-transactions
        args: [--fix]
