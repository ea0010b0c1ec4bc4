repos:
  - repo: REPOSITORY_URL
    rev: 00d683f1202510d38845a2e0d5b425f3f165f871
    hooks:
      - id: kafka-transactions
        args: [--fix]
