# Runs .ci/run. Running that script as root on Debian gives the same result.
name: gate
on:
  push:
    branches: [main]
  pull_request:
  workflow_call: # by release.yml

permissions:
  contents: read

jobs:
  gate:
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
      - run: bash .ci/run
