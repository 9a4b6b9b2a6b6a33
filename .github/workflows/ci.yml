name: CI
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true
jobs:
  quick:
    runs-on: ${{ matrix.os }}
    # Neither Windows nor macOS has run these tests yet.
    continue-on-error: ${{ matrix.os != 'ubuntu-24.04' }}
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04]
        node: [20, 22, 24, 26]
        include:
          - { os: windows-2025, node: 24 }
          - { os: macos-15, node: 24 }
    steps:
      - uses: actions/checkout@34e114876b0b11c390a56381ad16ebd13914f8d5 # v4.3.1
        with:
          persist-credentials: false
          fetch-depth: 0
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with:
          node-version: ${{ matrix.node }}
      - run: npm test
  ci:
    runs-on: ubuntu-24.04
    # The network namespace tests need root and mounts. --init reaps killed servers.
    container:
      image: node:24-bookworm
      options: --privileged --init
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@34e114876b0b11c390a56381ad16ebd13914f8d5 # v4.3.1
        with:
          persist-credentials: false
          # The grader is tested against the solutions of earlier releases.
          fetch-depth: 0
      # Git rejects a checkout that belongs to another user.
      - run: chown -R root:root . "$HOME"
      - run: bash .ci/run
