# Gathers the changesets on main in a pull request; when that is merged, publishes and tags the version.

name: Release
on:
  push:
    branches: [main]

permissions:
  contents: read

concurrency: release

jobs:
  release:
    # A variable of the repository, so that a fork publishes nothing.
    if: vars.PUBLISH_TO_NPM == 'true'
    runs-on: ubuntu-latest
    timeout-minutes: 30
    permissions:
      contents: write
      pull-requests: write
      # npm trusts this workflow instead of a token, and signs where the package comes from.
      id-token: write
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
      - uses: actions/setup-node@v6
        with:
          # Its npm can do without a token.
          node-version: 26
          registry-url: https://registry.npmjs.org
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: mamba-org/setup-micromamba@v3
      - run: .ci/run
      - uses: changesets/action@v1
        with:
          version: npm run release -- version
          publish: npm run release -- publish
        env:
          GITHUB_TOKEN: ${{ secrets.GITHUB_TOKEN }}
          NPM_CONFIG_PROVENANCE: 'true'
