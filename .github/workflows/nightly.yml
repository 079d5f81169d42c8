# Runs the slow steps of .ci/run every night, side by side.
name: nightly
on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  nightly:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        step:
          - build format readme
          - editor prometheus page
          - race
          - fuzz mutate
          - deep ./cmd/...
          - deep ./dsl/...
          - deep ./model/...
          - deep ./montecarlo/...
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - run: .ci/run ${{ matrix.step }}
        env:
          LONG: all
  # The README's first command, on the other systems for which releases are built.
  example:
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - run: go run ./cmd/nines eval examples/webshop.nines | grep AVAILABILITY
        shell: bash
