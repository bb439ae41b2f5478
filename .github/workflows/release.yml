# Publishes a release. Write its date into the first heading of .github/CHANGELOG.md, "## 1.0.0 (2026-12-24)", and push that commit with
# the tag v1.0.0. The next change adds a section "## 1.1.0 (unreleased)" above it.
name: release
on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  gate:
    uses: ./.github/workflows/gate.yml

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
      - name: The tag is the changelog's version
        run: test "$GITHUB_REF_NAME" = "v$(deploy/version.sh)"
      - uses: actions/setup-go@v5
        with:
          go-version: 1.26.x
          check-latest: true
      - run: make release-test
      - name: Notes
        run: |
          awk '/^## / { sections++; next } sections == 1' .github/CHANGELOG.md |
              sed "s#](\.\./#]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/#g" >bin/notes.md
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: |
            bin/release
            bin/notes.md
          compression-level: 0

  publish:
    needs: [gate, packages]
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      contents: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: release
      - run: >-
          gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --verify-tag
          --title "$GITHUB_REF_NAME" --notes-file notes.md release/*
