# The runs of test.sh that take too long for every change. Each has a job of its own, so that one failure hides no other.
# citus is missing because the runners have no Citus, rows because they lack its sample tables, and bench because their speed varies.
name: long

on:
  schedule:
    - cron: "17 19 * * *" # every night in Viet Nam
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        word: [sim, fuzz, crash, nodes, race, cities, seals, scripts, province, bucket, otel]
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: 1.26.x
      - if: matrix.word == 'bucket'
        uses: mamba-org/setup-micromamba@v2
      - run: ./test.sh ${{ matrix.word }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: failing-inputs-${{ matrix.word }}
          path: |
            **/testdata/fuzz
            **/testdata/rapid
          if-no-files-found: ignore
