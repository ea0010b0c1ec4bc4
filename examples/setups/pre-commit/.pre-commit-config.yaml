repos:
  - repo: REPOSITORY_URL
    rev: 5173c2a024e2a91498c232eb5d5def27b4115fa4
    hooks:
      - id: kafka-transactions
        args: [--fix]
