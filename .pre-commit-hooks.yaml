# Hooks for https://pre-commit.com. ./pre-commit is this repository's folder: see pre-commit/run-eslint.js.

- id: kafka-transactions
  name: Kafka transactions
  description: What the code proves to be wrong in the error handling of Kafka transactions (the preset recommended)
  entry: kafka-transactions-hook recommended
  language: node
  types_or: [javascript, jsx, ts, tsx]
  additional_dependencies: [./pre-commit, '@typescript-eslint/parser@8.72.0']

- id: kafka-transactions-strict
  name: Kafka transactions (strict)
  description: All rules about the error handling of Kafka transactions, with what is merely possible (the preset strict)
  entry: kafka-transactions-hook strict
  language: node
  types_or: [javascript, jsx, ts, tsx]
  additional_dependencies: [./pre-commit, '@typescript-eslint/parser@8.72.0']
