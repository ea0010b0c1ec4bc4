# Hooks for https://pre-commit.com. They run in one process, because the files share their imports.
# --pass-on-unpruned-suppressions matters only if a user's `args` choose `--preset eslint`.

- id: kafka-transactions
  name: Kafka transactions
  description: Checks the error handling of Kafka transactions with the recommended preset
  entry: kafka-transactions check --dependents --pass-on-unpruned-suppressions --preset recommended
  language: node
  files: \.([cm]?[jt]s|[jt]sx)$
  require_serial: true

- id: kafka-transactions-strict
  name: Kafka transactions (strict)
  description: Checks the error handling of Kafka transactions with the strict preset
  entry: kafka-transactions check --dependents --pass-on-unpruned-suppressions --preset strict
  language: node
  files: \.([cm]?[jt]s|[jt]sx)$
  require_serial: true
