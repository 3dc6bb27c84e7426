# Runs simulator seeds that no earlier night has tried, all mutants, and the tests tagged long.
name: Nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  seeds:
    strategy:
      fail-fast: false
      matrix:
        variant: ["", --lasting 1, --copies 1, --geo-writes 1, --quorum-reads 1, --mixed-reads 1]
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/build-tools
        with:
          cache: maven
      # A repeated run keeps its number, so it tries the same seeds.
      - run: node/sim.sh --seeds 1000 --from "$((100000000 + 1000 * GITHUB_RUN_NUMBER))" ${{ matrix.variant }}
  mutants:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/build-tools
        with:
          cache: maven
      - run: node/mutants.sh
  long-tests:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    env:
      TENURE_TEST_SUDO: "yes"
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/build-tools
        with:
          cache: maven
      - run: mvn -B verify -Plong
      - run: .ci/check-skips .ci/allowed-skips.txt {node,bench,client/end-to-end,deploy}/target/surefire-reports
