# A client's release can make a profile wrong without any change here.

name: Newest clients
on:
  schedule:
    - cron: '17 5 * * 1'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  newest-clients:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          cache: npm
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: npm ci
      - run: npm run test:clients:newest
      - run: npm run test:broker -- --newest-clients client-facts confluent-releases offsets
        if: ${{ !cancelled() }}
