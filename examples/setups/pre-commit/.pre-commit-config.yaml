repos:
  - repo: REPOSITORY_URL
    rev: 8994b49f507e7c7c7805afd8f56da2e8958a48aa
    hooks:
      - id: kafka-transactions
        args: [--fix]
