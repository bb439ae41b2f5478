# Runs each night: the checks that are too slow for the gate, and the tests with the newest whatsmeow, so that a breaking change is
# noticed before an upgrade is urgent.
name: nightly
on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  newest:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    container:
      image: debian:12
      options: --privileged # tests create network namespaces
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make gcc libc6-dev
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-go@v5
        with:
          go-version: 1.26.x
          check-latest: true
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - run: make newest

  packages:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    container:
      image: debian:12
      options: --privileged # the test bootstraps a Debian system
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-go@v5
        with:
          go-version: 1.26.x
          check-latest: true
      - run: make release-test

  test-all:
    runs-on: ubuntu-latest
    timeout-minutes: 330
    container:
      image: debian:12
      options: --privileged # tests create network namespaces
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make gcc libc6-dev
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the upgrade test builds the previous release from the history
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-go@v5
        with:
          go-version: 1.26.x
          check-latest: true
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - run: bench/interop/node24.sh bin/node24 # for make mcp-clients; everything else runs on the oldest supported version
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - uses: mamba-org/setup-micromamba@v2 # for SeaweedFS
        with: {init-shell: none}
      - run: make test-all SKIP=compose-test

  # A job's container gets the host's Docker daemon, whose bind mounts and published ports don't match the container's.
  compose:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version: 1.26.x
          check-latest: true
      - uses: mamba-org/setup-micromamba@v2
        with: {init-shell: none}
      - run: sudo env "PATH=$PATH" make compose-test

  n8n:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    container:
      image: debian:12
      options: --privileged # n8n runs in a network namespace
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-go@v5
        with:
          go-version: 1.26.x
          check-latest: true
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - run: make test-n8n

  fuzz:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version: 1.26.x
          check-latest: true
      - run: make fuzz
        timeout-minutes: 80 # leaves time for the upload
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: fuzz-inputs
          path: "**/testdata/fuzz/"

  vulnerabilities:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version: 1.26.x
          check-latest: true
      - run: make vulnerabilities

  kubernetes:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version: 1.26.x
          check-latest: true
          cache-dependency-path: deploy/kubernetes/go.sum
      - run: go -C deploy/kubernetes test ./...
