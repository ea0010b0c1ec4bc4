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
    strategy:
      fail-fast: false
      matrix:
        script: ['test:clients:newest', 'test:broker:newest']
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 24
          cache: npm
      - run: npm ci
      - run: npm run ${{ matrix.script }}
