# Hooks for https://pre-commit.com. ./pre-commit is this repository's folder: see pre-commit/run-eslint.js.

- id: kafka-transactions
  name: Kafka transactions
  description: Checks the error handling of Kafka transactions with the recommended preset
  entry: kafka-transactions-hook recommended
  language: node
  types_or: [javascript, jsx, ts, tsx]
  additional_dependencies: [./pre-commit, '@typescript-eslint/parser@8.72.0']

- id: kafka-transactions-strict
  name: Kafka transactions (strict)
  description: Checks the error handling of Kafka transactions with the strict preset
  entry: kafka-transactions-hook strict
  language: node
  types_or: [javascript, jsx, ts, tsx]
  additional_dependencies: [./pre-commit, '@typescript-eslint/parser@8.72.0']
