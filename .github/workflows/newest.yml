# Each night: tries the newest whatsmeow, before an upgrade is urgent (the summary of a run says what failed). Tests too long for the gate run as well.
name: newest whatsmeow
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
    env:
      TEST_ALL: 1 # with the tests that the gate leaves out
    container:
      image: debian:12
      options: --privileged # tests make network namespaces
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
      options: --privileged # the test makes a Debian of its own
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-go@v5
        with:
          go-version: 1.26.x
          check-latest: true
      - run: make release-test

  containers:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    env:
      TEST_ALL: 1 # has Docker build the images
    container:
      image: debian:12
      options: --privileged # a Docker daemon runs in it
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-go@v5
        with:
          go-version: 1.26.x
          check-latest: true
      - run: make compose-test

  upgrade:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    env:
      TEST_ALL: 1
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the test builds the previous release from the history
      - uses: actions/setup-go@v5
        with:
          go-version: 1.26.x
          check-latest: true
      - run: deploy/install.sh postgres && go test ./bench/endtoend -run TestUpgradeFrom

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
