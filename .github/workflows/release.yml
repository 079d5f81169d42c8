# Builds and publishes a release for every tag such as v1.2.0. It moves v1, which starts nothing.
name: release
on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+*"]
permissions:
  contents: write
  packages: write
jobs:
  release:
    runs-on: ubuntu-latest
    env:
      ADDRESS: ${{ github.server_url }}/${{ github.repository }}
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - name: The address is this repository's
        run: grep -qxF "$ADDRESS" .github/address || { echo "::error file=.github/address::write $ADDRESS here, then UPDATE=1 go test ./cmd/internal/integration -run Address"; exit 1; }
      - uses: actions/setup-go@v7
        with:
          go-version: "1.26" # the newest patch, with its security fixes; go.mod would select 1.26.0
          check-latest: true
      - name: The tag is the version in the source
        run: go run ./cmd/nines version | cut -d ' ' -f 1,2 | grep -xF "nines ${GITHUB_REF_NAME#v}" || { echo "::error file=cmd/internal/cli/build/build.go::set versionNumber to ${GITHUB_REF_NAME#v}"; exit 1; }
      - run: LONG=1 go test -timeout 70m ./...
      - uses: goreleaser/goreleaser-action@v7
        with:
          args: release --clean
        env:
          GITHUB_TOKEN: ${{ github.token }}
          GORELEASER_CURRENT_TAG: ${{ github.ref_name }}
      - uses: docker/setup-qemu-action@v4
      - run: .github/publish.sh "$GITHUB_REF_NAME"
        env:
          GITHUB_TOKEN: ${{ github.token }}
