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
        part: [first, quick, pages, network, rest, shipping, extra]
    container:
      # The tests install Debian's browsers and tools, some of which Ubuntu lacks.
      image: buildpack-deps:bookworm
      # They also create namespaces and mounts, and wait for detached nodes to end, which an init process has to reap.
      # The package's tests mount overlays whose upper layer is in /tmp, so /tmp cannot be on the container's own overlay.
      options: --privileged --init --shm-size 4g --volume /tmp
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The tests of upgrades run earlier commits.
          persist-credentials: false
      - name: Give the checkout and the home folder to root, as git and Firefox require
        run: chown -R root:root "$GITHUB_WORKSPACE" "$HOME"
      # It provides Python for Windows, and the oldest and the newest Python for the test vectors.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: .ci/run ${{ matrix.part }}

  # The other jobs only imitate these systems.
  systems:
    name: ${{ matrix.system }}
    runs-on: ${{ matrix.system }}
    timeout-minutes: 15
    strategy:
      fail-fast: false
      matrix:
        system: [windows-2025, macos-15]
    defaults:
      run:
        shell: bash
    env:
      MOOT_NO_ROUTER: "1"
    steps:
      - name: Keep the line endings of the test vectors
        run: git config --global core.autocrlf false
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: astral-sh/setup-uv@v7
      - name: Install the command as the README says
        run: |
          uv tool install --python 3.13 -c scripts/constraints.txt .
          uv tool dir --bin >>"$GITHUB_PATH"
      - name: Found a council, decide and verify
        run: |
          sign() { printf '%s\n' "only for this test" "only for this test" | moot "$@" --passphrase-fd 0; }
          moot node start
          trap 'moot node stop' EXIT
          sign council found --name "Mill Street" ana ben
          sign propose "A bench" --text "Let's build one." --as ben
          sign assent "A bench" --as ben --yes
          sign assent "A bench" --as ana --yes --wait | grep "was adopted"
          moot show "A bench"
          moot verify
      - name: Check the test vectors, and what differs on Windows
        run: |
          uv venv --python 3.13
          uv pip install -c scripts/constraints.txt --excludes scripts/excludes.txt --editable . pytest pytest-trio hypothesis
          tests=(tests/unit/test_vectors.py tests/unit/secret_ballots/test_vectors.py tests/unit/engine/home/test_replace_home.py)
          if [ "$RUNNER_OS" = Windows ]; then tests+=(tests/windows/inside); fi
          uv run --no-project python -m pytest --noconftest --disable-plugin-autoload -p pytest_trio.plugin -k "not written_vectors" "${tests[@]}"
