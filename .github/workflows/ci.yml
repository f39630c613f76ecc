# One job for each part of .ci/run, with the long tests divided. After a change, check this file with actionlint.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    name: ${{ matrix.part }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        part: [quick, pages, network, rest, windows]
    container:
      # The tests install Debian's browsers and tools, some of which Ubuntu lacks.
      image: buildpack-deps:bookworm
      # They also create namespaces and mounts, and wait for detached nodes to end, which an init process has to reap.
      options: --privileged --init --shm-size 4g
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The tests of upgrades run earlier commits.
          persist-credentials: false
      - name: Give the checkout and the home folder to root, as git and Firefox require
        run: chown -R root:root "$GITHUB_WORKSPACE" "$HOME"
      - if: matrix.part == 'windows'
        uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: .ci/run ${{ matrix.part }}
