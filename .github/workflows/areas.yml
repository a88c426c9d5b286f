# Runs each area of one tier of src/test/areas as a job. These workflows pass actionlint, but have never run on GitHub.
name: areas

on:
  workflow_call:
    inputs:
      tier: {type: string, required: true}

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      areas: ${{ steps.list.outputs.areas }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {fetch-depth: 0, persist-credentials: false}
      - id: list
        shell: bash
        env:
          TIER: ${{ inputs.tier }}
          # Some long areas execute the manual's commands, so the push of a merged change still runs them.
          BASE: ${{ github.event.pull_request.base.sha }}
        run: |
          areas=$(.ci/areas "$TIER" "$BASE" | jq --raw-input . | jq --slurp --compact-output .)
          echo "areas=$areas" >>"$GITHUB_OUTPUT"

  area:
    needs: list
    name: ${{ matrix.area }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        area: ${{ fromJSON(needs.list.outputs.areas) }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        # The tests build earlier releases from their commits.
        with: {fetch-depth: 0, persist-credentials: false}
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with: {init-shell: none}
      - name: Prepare the machine
        # The tests download programs from Debian's archive, and read the checkout as an unprivileged user.
        run: |
          sudo apt-get update
          sudo apt-get install --yes debian-archive-keyring
          chmod o+x "$HOME"
          sudo git config --system --add safe.directory "$PWD"
      - name: Run the area
        env:
          AREA: ${{ matrix.area }}
        run: sudo env CI=true "PATH=$PATH" "JAVA_HOME=$JAVA_HOME_21_X64" ./regent test "$AREA"
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: logs-${{ matrix.area }}
          retention-days: 14
          path: |
            target/areas/*.log
            */target/tests.log
            docker/target/logs
            docker/target/operations
