name: CI
on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  everything:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
        with:
          # A test looks up the revision that the pre-commit recipe names.
          fetch-depth: 0
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          cache: npm
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: mamba-org/setup-micromamba@v3
      # Includes `npm run test:hosts`, and installs the tools that it needs.
      - run: .ci/run

  # Differences do not fail this job. Read them in its summary.
  compare:
    if: github.event_name == 'pull_request'
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
        with:
          # HEAD merges the pull request into its base, which is the first parent.
          fetch-depth: 2
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: npm run --silent compare -- services repositories --against HEAD~1 | tee -a "$GITHUB_STEP_SUMMARY"
        # Naming the shell turns on pipefail.
        shell: bash

  other-systems:
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: npm run test:package

  # .ci/run takes a sample of the versions, package managers and generated programs.
  all-hosts:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    env:
      PROVE: all
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          cache: npm
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: mamba-org/setup-micromamba@v3
      - run: npm ci
      - run: npm run test:hosts
      - run: npm run test:broker -- fixes correct-programs outbox coordinator-restart graceful-shutdown
      - run: npm run prove
      - run: npm run demo

  all-programs:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    env:
      PROVE: all
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: npm run check
      - run: npm run test:generated

  # .ci/run tests kafkajs and Platformatic 1 on a broker. These clients need a compiler, or have a second major version.
  broker-extra-clients:
    runs-on: ubuntu-latest
    timeout-minutes: 60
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
      - run: npm run test:broker -- --extra-clients
      - run: npm run test:broker -- --extra-clients coordinator-restart
        env:
          PROVE: all

  tests:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: npm run test -- --project analysis --project manual
