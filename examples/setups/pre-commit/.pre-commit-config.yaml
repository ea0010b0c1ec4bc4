repos:
  - repo: https://github.com/eslint-plugin-kafka-transactions/eslint-plugin-kafka-transactions
    rev: 0b5f6b50db02b53729cd162321a8f82a8cf75c61
    hooks:
      - id: kafka-transactions
        args: [--fix]
