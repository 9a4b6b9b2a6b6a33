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
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: ${{ matrix.node }}
      - run: npm test -- .
  ci:
    runs-on: ubuntu-24.04
    # The network namespace tests need root and mounts. --init reaps killed servers.
    container:
      image: node:24-bookworm
      options: --privileged --init
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      # Git rejects a checkout that belongs to another user.
      - run: chown -R root:root . "$HOME"
      - run: bash .ci/run
