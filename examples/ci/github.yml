# Checks pull requests. Missed requirements appear as annotations, and a comment shows the effect on availability.
name: availability
on: pull_request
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
          files: shop.nines
          fail-if: requirement worsens
