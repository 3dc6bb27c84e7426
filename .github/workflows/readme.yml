# Runs the two commands of the README, and the linters. The complete checks are in .ci/run.
name: README
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  run-and-test:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, ubuntu-24.04-arm, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/build-tools
        with:
          cache: maven
      - name: Start and use a cluster
        run: |
          deploy/local/up.sh --detach
          deploy/bin/kv set name1 Sam
          test "$(deploy/bin/kv get name1)" = Sam
          deploy/local/down.sh
      - run: mvn -B verify
  lint:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/build-tools
        with:
          cache: maven
      - run: mvn -B verify -Pfull -DskipTests
