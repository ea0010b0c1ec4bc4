repos:
  - repo: REPOSITORY_URL
    rev: 80f78dc8d9f668de599b132066ab687effcc55e1
    hooks:
      - id: kafka-transactions
        args: [--fix]
