name: CI

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

env:
  FULL: ${{ github.ref_type == 'tag' || github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' }}

jobs:
  # The short tests without special flags, as an ordinary user with nothing but Go.
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-go@v6
        with:
          go-version: "1.26"
          check-latest: true
      - run: go test ./...
      - if: env.FULL == 'true'
        run: make vulncheck

  gate:
    runs-on: ubuntu-latest
    timeout-minutes: 240
    container:
      image: node:20-bookworm # Debian, with git and npm
      options: --privileged --init --shm-size 4g # the tests create namespaces and mount file systems
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # for the previous release
      - uses: actions/setup-go@v6
        with:
          go-version: "1.26"
          check-latest: true
      - run: git config --global --add safe.directory "$PWD"
      - run: .ci/run ${{ env.FULL == 'true' && 'full' || '' }}
