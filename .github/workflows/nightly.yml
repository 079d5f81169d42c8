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
          - deep ./cmd/internal/integration
          - deep $(go list ./cmd/... | grep -v /internal/integration)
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
  # The long tier with fused multiplications, which round as on arm64.
  fused:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - run: .ci/run long reference
        env:
          GOAMD64: v3
  # The README's two commands, on the other systems for which releases are built.
  quick:
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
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
      - run: go test -timeout 40m ./...
