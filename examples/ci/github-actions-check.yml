# .github/workflows/kafka-transactions.yml

name: Kafka transactions
on: pull_request

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          cache: npm
      # npm 12 needs --allow-git if the plugin is installed from git. With a tarball, remove it.
      - run: npm ci --allow-git=root
      - run: npx --no -- kafka-transactions check --format github
