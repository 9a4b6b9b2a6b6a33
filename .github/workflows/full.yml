# The exhaustive variants, which are too slow for every push.
name: Full CI
on:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  full:
    runs-on: ubuntu-24.04
    # The network namespace tests need root and mounts. --init reaps killed servers.
    container:
      image: node:24-bookworm
      options: --privileged --init
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      # Git rejects a checkout that belongs to another user.
      - run: chown -R root:root . "$HOME"
      - run: bash .ci/run --full
