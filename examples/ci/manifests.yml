# Updates the model from the Kubernetes manifests of a pull request, and comments with the effect on availability.
name: availability
on: pull_request # with a filter on paths, a required check would stay pending for other pull requests
permissions:
  contents: read
  pull-requests: write
jobs:
  nines:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
        with:
          submodules: true # the nines repository is a submodule in .nines
      - uses: ./.nines/.github/action
        with:
          files: shop.nines # created once with: nines import kubernetes deploy/ -o shop.nines
          import: kubernetes deploy/ --update shop.nines
          fail-if: requirement worsens
