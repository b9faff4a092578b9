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
          go-version: "1.27"
          check-latest: true
      - run: go test ./...
      - if: env.FULL == 'true'
        run: make vulncheck

  gate:
    runs-on: ubuntu-latest
    timeout-minutes: 240
    container:
      image: node:26-bookworm # Debian, with git and npm
      options: --privileged --init --shm-size 4g # the tests create namespaces and mount file systems
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # for the previous release
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          check-latest: true
      - run: git config --global --add safe.directory "$PWD"
      - run: .ci/run ${{ env.FULL == 'true' && 'full' || '' }}

  release:
    if: github.event_name == 'push' && github.ref_type == 'tag'
    needs: [test, gate]
    runs-on: ubuntu-latest
    timeout-minutes: 60
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          check-latest: true
          cache: false
      - name: Check that the tag names this version
        run: |
          version=$(packaging/version)
          [[ $GITHUB_REF_NAME == "v$version" || $GITHUB_REF_NAME == "v$version.0" ]] || { echo "the source has the version $version"; exit 1; }
      - run: packaging/build
      - name: Attach the packages and their checksums
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          if gh release view "$GITHUB_REF_NAME" >/dev/null 2>&1; then
            gh release upload "$GITHUB_REF_NAME" dist/* --clobber
          else
            gh release create "$GITHUB_REF_NAME" dist/* --verify-tag --notes "Before an upgrade, read docs/operate/upgrades.md."
          fi
