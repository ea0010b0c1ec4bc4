# .github/workflows/lint.yml

name: Lint
on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read
  # For the upload of the SARIF file.
  security-events: write

jobs:
  eslint:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          cache: npm
      # npm 12 needs --allow-git if the plugin is installed from git. With a tarball, remove it.
      - run: npm ci --allow-git=root
      - uses: actions/cache@v5
        with:
          path: .cache/eslint
          key: eslint-${{ github.sha }}
          restore-keys: eslint-
      # setup-node turns what ESLint prints into annotations of the pull request.
      - name: ESLint
        run: npx eslint . --cache --cache-strategy content --cache-location .cache/eslint/
      - name: ESLint, for code scanning
        if: ${{ !cancelled() }}
        run: npx eslint . --cache --cache-strategy content --cache-location .cache/eslint/ --format @microsoft/eslint-formatter-sarif --output-file eslint.sarif
        # The step before has said so already.
        continue-on-error: true
      - uses: github/codeql-action/upload-sarif@v4
        if: ${{ !cancelled() }}
        with:
          sarif_file: eslint.sarif
          category: eslint
