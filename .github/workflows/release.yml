# Publishes a version tag. The logic is in deploy/release.sh, and CONTRIBUTING.md has the steps of a release.
name: Release
on:
  push:
    tags: ["v[0-9]*"]
permissions:
  contents: read
env:
  IMAGE_REGISTRY: ${{ vars.IMAGE_REGISTRY }}
concurrency: release-${{ github.ref }}
jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/build-tools
      - name: Install the tools that the runner lacks
        run: |
          sudo apt-get update
          sudo apt-get install -y --no-install-recommends openjdk-25-jre-headless lintian prometheus redis-tools zip
          command -v promtool || sudo apt-get install -y promtool
      - run: deploy/release.sh build "$GITHUB_REF_NAME"
      - uses: actions/upload-artifact@v7
        with:
          name: release
          if-no-files-found: error
          path: |
            deploy/target/release
            node/target/node.jar
            client/target/kv.jar
  # Each image is tested on its own processor, because an emulated node may be too slow to win an election.
  image:
    needs: build
    strategy:
      matrix:
        include:
          - {architecture: amd64, runner: ubuntu-24.04}
          - {architecture: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: release
          path: built
      - run: cd built && cp --parents node/target/node.jar client/target/kv.jar ..
      - run: deploy/release.sh image "$GITHUB_REF_NAME" ${{ matrix.architecture }}
      - uses: actions/upload-artifact@v7
        with:
          name: image-${{ matrix.architecture }}
          if-no-files-found: error
          path: deploy/target/image-${{ matrix.architecture }}.tar
  # Only this job may write, and it runs no Maven plugin.
  publish:
    needs: image
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: release
          path: built
      - run: cd built && cp -R --parents deploy/target/release ..
      - uses: actions/download-artifact@v8
        with:
          pattern: image-*
          merge-multiple: true
          path: deploy/target
      - run: deploy/release.sh publish "$GITHUB_REF_NAME"
        env:
          GH_TOKEN: ${{ github.token }}
