# Defines the .deb and .rpm packages. deploy/release/release.sh runs nfpm with PROGRAMS set to the directory of the files built for ARCH.
name: session-manager
arch: ${ARCH}
platform: linux
version: ${VERSION}
section: net
priority: optional
maintainer: session-manager maintainers <root@localhost>
description: |-
  Self-hosted WhatsApp gateway for many accounts.
  Sends and receives messages through an HTTP API. Runs as a single node, or as a cluster that moves accounts off a failed node
  within seconds. Includes whatsapp-emulator, for development without a phone.
# The same as the image's label: the sources are Apache-2.0, but the binaries link libsignal, which is under the GPL.
license: GPL-3.0-or-later AND MPL-2.0 AND Apache-2.0 AND MIT AND BSD-3-Clause

contents:
  - src: ${PROGRAMS}/session-manager
    dst: /usr/bin/session-manager
    expand: true
    file_info: {mode: 0755}
  - src: ${PROGRAMS}/whatsapp-emulator
    dst: /usr/bin/whatsapp-emulator
    expand: true
    file_info: {mode: 0755}
  - src: ${PROGRAMS}/session-manager.service
    dst: /usr/lib/systemd/system/session-manager.service
    expand: true
    file_info: {mode: 0644}
  # Only root can read the configuration and secrets; systemd gives the service copies. Upgrades keep local changes to the file.
  - src: deploy/session-manager.yaml
    dst: /etc/session-manager.yaml
    type: config|noreplace
    file_info: {mode: 0600}
  - dst: /etc/session-manager
    type: dir
    file_info: {mode: 0700}
  - src: cmd/session-manager/licenses.txt
    dst: /usr/share/doc/session-manager/copyright
    file_info: {mode: 0644}
  - src: .github/CHANGELOG.md
    dst: /usr/share/doc/session-manager/CHANGELOG.md
    file_info: {mode: 0644}
  - src: deploy/haproxy.cfg
    dst: /usr/share/doc/session-manager/examples/haproxy.cfg
    file_info: {mode: 0644}
  - src: deploy/haproxy-clusters.cfg
    dst: /usr/share/doc/session-manager/examples/haproxy-clusters.cfg
    file_info: {mode: 0644}
  - src: deploy/clusters.map
    dst: /usr/share/doc/session-manager/examples/clusters.map
    file_info: {mode: 0644}
  - src: deploy/nginx.conf
    dst: /usr/share/doc/session-manager/examples/nginx.conf
    file_info: {mode: 0644}
  - src: deploy/alerts.yml
    dst: /usr/share/doc/session-manager/examples/alerts.yml
    file_info: {mode: 0644}
  - src: deploy/grafana-dashboard.json
    dst: /usr/share/doc/session-manager/examples/grafana-dashboard.json
    file_info: {mode: 0644}

scripts:
  postinstall: deploy/release/package/installed.sh
  preremove: deploy/release/package/remove.sh
  postremove: deploy/release/package/removed.sh

overrides:
  deb:
    depends: [ca-certificates, passwd, procps] # procps provides /bin/kill for systemctl reload
    # These convert files. Since Debian 13 and Ubuntu 24.04, HEIC needs the plugin; apt ignores it where it doesn't exist.
    recommends: [ffmpeg, libheif-examples, libheif-plugin-libde265]
  rpm:
    depends: [ca-certificates, /usr/sbin/useradd, /usr/bin/kill]
    # Paths, because the package names vary: ffmpeg or ffmpeg-free, and libheif-tools or heif-examples.
    recommends: [/usr/bin/ffmpeg, /usr/bin/heif-convert]

deb:
  compression: zstd:19
rpm:
  compression: zstd:19
  summary: Self-hosted WhatsApp gateway for many accounts
  buildhost: localhost # fixed, to make the package reproducible
