name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  # The commands of .ci/run, side by side.
  ci:
    name: ${{ matrix.suite }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - { suite: check, command: npm run check }
          - { suite: quick, command: npm test }
          - { suite: full, command: 'npm run test:full' }
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    # The checks need Debian 12's versions of PostgreSQL, clang-format and Cppcheck.
    container:
      image: node:26-bookworm
      options: --init
    steps:
      - uses: actions/checkout@v7
        with:
          # Some tests read files of earlier releases from the history.
          fetch-depth: 0
          persist-credentials: false
      - name: Trust the checkout, which belongs to another user
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Cache npm's downloads
        uses: actions/cache@v6
        with:
          path: ~/.npm
          key: npm-${{ hashFiles('package-lock.json') }}
          restore-keys: npm-
      - run: ${{ matrix.command }}
      - name: Keep the time of each test file
        if: ${{ !cancelled() && matrix.suite != 'check' }}
        uses: actions/upload-artifact@v7
        with:
          name: test-timings-${{ matrix.suite }}
          path: .cache/test-timings.jsonl
          include-hidden-files: true

  # Builds and runs the services with the native packages for ARM.
  arm64:
    runs-on: ubuntu-24.04-arm
    timeout-minutes: 30
    # Ubuntu has no Chromium package for the browser test, and Debian has one for arm64.
    container:
      image: node:26-bookworm
      options: --init
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - name: Trust the checkout, which belongs to another user
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: npm test

  # This job has not run yet.
  compose:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: .ci/try-compose
