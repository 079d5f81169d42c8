# Runs the main steps of .ci/run on every pull request, side by side.
name: check
on:
  pull_request:
  push:
    branches: [main]
permissions:
  contents: read
jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 40
    strategy:
      fail-fast: false
      matrix:
        step: [test, long, lint, cross, race, api, release, reference]
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the steps api and release compare with the last release
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - run: .ci/run ${{ matrix.step }}
