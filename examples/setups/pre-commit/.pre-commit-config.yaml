repos:
  - repo: https://github.com/eslint-plugin-kafka-transactions/eslint-plugin-kafka-transactions
    rev: 4f435df09fa5e2098904d7fa326cb1af40e5b999
    hooks:
      - id: kafka-transactions
        args: [--fix]
