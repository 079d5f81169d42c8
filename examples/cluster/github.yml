# Splits a simulation across the jobs of a GitHub Actions matrix, then merges the results.
name: simulate
on: workflow_dispatch
jobs:
  share:
    runs-on: ubuntu-latest
    strategy:
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with: { go-version-file: go.mod }
      - run: go run ./cmd/nines simulate examples/webshop.nines --runs 1000000 --shard ${{ matrix.shard }}/4
      - uses: actions/upload-artifact@v7
        with:
          name: part-${{ matrix.shard }}
          path: "*.part"
  merge:
    needs: share
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with: { go-version-file: go.mod }
      - uses: actions/download-artifact@v8
        with:
          merge-multiple: true
      - run: go run ./cmd/nines merge *.part --format markdown >> $GITHUB_STEP_SUMMARY
