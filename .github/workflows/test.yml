name: Build and test

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  linux:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # Some tests read the history.
      - uses: actions/cache@v4
        with:
          path: ~/.cache/ccache
          key: ccache/${{ matrix.runner }}/${{ github.sha }}
          restore-keys: ccache/${{ matrix.runner }}/
      - run: tools/test

  macos:
    runs-on: macos-15
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v4
      - run: tools/run
      - run: python3 tests/platforms/smoke.py build/run

  windows-build:
    runs-on: ubuntu-24.04
    container:
      image: debian:12
      options: --init
    timeout-minutes: 300
    steps:
      - run: apt-get update && apt-get install -y ca-certificates git
      - uses: actions/checkout@v4
      - run: tools/platforms windows windows_programs
      - uses: actions/upload-artifact@v4
        with:
          name: windows
          if-no-files-found: error
          path: |
            build/platforms/windows/test_*.exe
            build/platforms/windows_programs/build/*.zip

  windows:
    needs: windows-build
    runs-on: windows-2022
    timeout-minutes: 90
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v4
        with:
          sparse-checkout: tests/platforms
      - uses: actions/setup-python@v5
        with:
          python-version: "3.12"
      - uses: actions/download-artifact@v4
        with:
          name: windows
      - run: python -m zipfile -e windows_programs/build/*.zip programs
      - run: python tests/platforms/smoke.py programs
      - run: for program in windows/test_*.exe; do "$program"; done
