# The node (the default), and the emulator of WhatsApp (--target emulator): each one static binary, nothing else.
# deploy/tools/image makes them without a daemon: it knows the instructions below "FROM scratch" that are there now, and refuses others.
FROM golang:1.26-bookworm AS build
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY . .
ARG VERSION=dev
# /data belongs to the user that runs the node; a volume takes that over.
RUN CGO_ENABLED=0 go build -trimpath -ldflags "-s -w -X main.version=${VERSION}" -o /out/ ./cmd/session-manager ./cmd/whatsapp-emulator \
 && mkdir /out/data

# What plays WhatsApp when the cluster is tried out. It is no part of the node's image.
FROM scratch AS emulator
LABEL org.opencontainers.image.licenses="GPL-3.0-or-later AND MPL-2.0 AND Apache-2.0 AND MIT AND BSD-3-Clause" \
      org.opencontainers.image.description="Stand-in for WhatsApp; sources Apache-2.0, the binary as a whole GPL-3.0: session-manager licenses"
COPY --from=build /out/whatsapp-emulator /
# What phones and clients send is kept here until the end.
COPY --from=build --chown=65532:65532 /out/data /tmp
USER 65532:65532
VOLUME /tmp
EXPOSE 4000
ENTRYPOINT ["/whatsapp-emulator"]

FROM scratch
LABEL org.opencontainers.image.licenses="GPL-3.0-or-later AND MPL-2.0 AND Apache-2.0 AND MIT AND BSD-3-Clause" \
      org.opencontainers.image.description="Runs many WhatsApp accounts on many machines; sources Apache-2.0, the binary as a whole GPL-3.0: session-manager licenses"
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
