name: test

on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true

jobs:
  areas:
    uses: ./.github/workflows/areas.yml
    with: {tier: gate}

  # Require this job in the branch protection, because the other jobs change with the table of areas.
  gate:
    needs: areas
    if: ${{ always() }}
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - env:
          RESULT: ${{ needs.areas.result }}
        run: test "$RESULT" = success
