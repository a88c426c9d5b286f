name: soak

on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  areas:
    uses: ./.github/workflows/areas.yml
    with: {tier: soak}
