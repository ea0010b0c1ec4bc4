repos:
  - repo: REPOSITORY_URL
    rev: 744b779ddf1cbcaf41ba1300fbe71431aa44d7c9
    hooks:
      - id: kafka-transactions
        args: [--fix]
