repos:
  - repo: https://github.com/eslint-plugin-kafka-transactions/eslint-plugin-kafka-transactions
    rev: 14d758569946b3f225bdc6239ef8b4b343395255
    hooks:
      - id: kafka-transactions
        args: [--fix]
