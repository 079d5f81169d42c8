# Updates the model from the Terraform files of a pull request, and comments with the effect on availability.
# It needs no cloud account, no state and no `terraform init`.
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
          files: shop.nines # created once with: nines import terraform infra -o shop.nines
          import: terraform infra --update shop.nines
          fail-if: |
            requirement worsens
            single point appears
