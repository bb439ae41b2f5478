# Builds three images:
#   (default)            the node and the emulator, on Debian with the programs that convert files
#   --target minimal     the node alone
#   --target emulator    the WhatsApp emulator
# deploy/tools/image builds the two scratch stages without a Docker daemon. It supports only the instructions that they use.
FROM golang:1.26-bookworm AS build
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY . .
ARG VERSION=dev
# /out/data becomes /data, owned by the node's user. A volume mounted there inherits that owner.
RUN CGO_ENABLED=0 go build -trimpath -gcflags=all=-dwarf=false -ldflags "-s -w -X main.version=${VERSION}" \
    -o /out/ ./cmd/session-manager ./cmd/whatsapp-emulator \
 && mkdir /out/data

# The emulator replaces WhatsApp for trying out the cluster.
FROM scratch AS emulator
LABEL org.opencontainers.image.licenses="GPL-3.0-or-later AND MPL-2.0 AND Apache-2.0 AND MIT AND BSD-3-Clause" \
      org.opencontainers.image.description="Stand-in for WhatsApp; sources Apache-2.0, the binary as a whole GPL-3.0: session-manager licenses"
COPY --from=build /out/whatsapp-emulator /
# The emulator stores uploaded media here until it exits.
COPY --from=build --chown=65532:65532 /out/data /tmp
USER 65532:65532
VOLUME /tmp
EXPOSE 4000
ENTRYPOINT ["/whatsapp-emulator"]

FROM scratch AS minimal
LABEL org.opencontainers.image.licenses="GPL-3.0-or-later AND MPL-2.0 AND Apache-2.0 AND MIT AND BSD-3-Clause" \
      org.opencontainers.image.description="Self-hosted WhatsApp gateway; sources Apache-2.0, the binary as a whole GPL-3.0: session-manager licenses"
COPY --from=build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/ca-certificates.crt
COPY --from=build /out/session-manager /
COPY --from=build --chown=65532:65532 /out/data /data
USER 65532:65532
VOLUME /data
ENV SESSION_MANAGER_DATA=/data
# The volume is the only writable directory.
ENV TMPDIR=/data
EXPOSE 3001
ENTRYPOINT ["/session-manager"]
CMD ["serve"]

# Debian's packages carry their own licenses. The node only runs ffmpeg and heif-convert as separate programs.
# HDR photos from iOS 18 need libheif 1.18 or newer, and therefore Debian 13.
FROM debian:trixie-slim
RUN apt-get update \
 && apt-get install -y --no-install-recommends ca-certificates ffmpeg libheif-examples libheif-plugin-libde265 \
 && rm -rf /var/lib/apt/lists/*
LABEL org.opencontainers.image.licenses="GPL-3.0-or-later AND MPL-2.0 AND Apache-2.0 AND MIT AND BSD-3-Clause AND GPL-2.0-or-later" \
      org.opencontainers.image.description="Self-hosted WhatsApp gateway; sources Apache-2.0, the binary as a whole GPL-3.0: \
session-manager licenses. Includes Debian's ffmpeg (GPL) as a separate program; Debian's notices are in /usr/share/doc, and its sources \
at https://snapshot.debian.org"
COPY --from=build /out/session-manager /
COPY --from=build /out/whatsapp-emulator /
COPY --from=build --chown=65532:65532 /out/data /data
USER 65532:65532
VOLUME /data
ENV SESSION_MANAGER_DATA=/data
ENV TMPDIR=/data
EXPOSE 3001
ENTRYPOINT ["/session-manager"]
CMD ["serve"]
