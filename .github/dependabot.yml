# Proposes updates of what we ship. After a change of go.mod, run "make licenses" on the branch, or the gate fails.
version: 2
updates:
  - package-ecosystem: gomod
    directories: [/, /deploy/kubernetes]
    schedule: {interval: weekly}
    groups:
      go: {update-types: [minor, patch]}
    ignore:
      - dependency-name: go.mau.fi/* # "make bump" updates whatsmeow and its libraries together
      - dependency-name: modernc.org/libc # it follows modernc.org/sqlite

  - package-ecosystem: docker
    directories: [/deploy, /deploy/caddy, /deploy/litestream]
    schedule: {interval: weekly}

  - package-ecosystem: docker-compose
    directory: /
    schedule: {interval: weekly}
    ignore:
      - dependency-name: postgres # a new major version can't open the existing volume
      - dependency-name: session-manager* # built from this repository

  - package-ecosystem: npm
    directory: /deploy/n8n
    schedule: {interval: monthly}
    groups:
      npm: {update-types: [minor, patch]}

  - package-ecosystem: pip
    directories: [/deploy/patroni, /deploy/ansible]
    schedule: {interval: monthly}
    groups:
      pip: {update-types: [minor, patch]}

  - package-ecosystem: github-actions
    directory: /
    schedule: {interval: monthly}
    groups:
      actions: {patterns: ["*"]}
