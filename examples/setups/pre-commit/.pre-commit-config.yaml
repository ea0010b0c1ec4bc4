repos:
  - repo: REPOSITORY_URL
    rev: 7053f30b10aa09658d15540b3145e5087fbb3b62
    hooks:
      - id: kafka-transactions
        args: [--fix]
