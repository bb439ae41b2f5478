#!/bin/sh
# Builds the packages, images and checksums for amd64 and arm64, and the n8n node, into bin/release. The build is reproducible.
# The node's image is the Dockerfile's minimal one: the default image installs Debian's current packages, which isn't reproducible.
#   release.sh VERSION
set -eu
cd "$(dirname "$0")/../.."
VERSION=$1
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || stat -c %Y go.mod)}
GOFLAGS="${GOFLAGS:-} -buildvcs=false" # keep the output independent of git tags
export VERSION SOURCE_DATE_EPOCH GOFLAGS
tag=$(echo "$VERSION" | tr + -) # image tags can't contain +
umask 022

deploy/scripts/install-dev-tools.sh libdeflate # its archives are 1 MB smaller than those of gzip -9

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
out=$PWD/bin/release
rm -rf "$out"
mkdir -p "$out"
go build -o "$work/image" ./deploy/tools/image
go build -modfile=deploy/release/tools.mod -o "$work/nfpm" github.com/goreleaser/nfpm/v2/cmd/nfpm

for ARCH in amd64 arm64; do
    name=session-manager_${VERSION}_linux_$ARCH
    PROGRAMS=$work/$name
    export ARCH PROGRAMS
    # The emulator's speed doesn't matter here, and disabling inlining saves 0.6 MB per package.
    GOARCH=$ARCH make -s programs BIN="$PROGRAMS" VERSION="$VERSION" EMULATOR_FLAGS=-gcflags=all=-l

    for image in session-manager whatsapp-emulator; do
        "$work/image" --programs "$PROGRAMS" --arch $ARCH --tag "$image:$tag" "$out/${image}_${VERSION}_image_$ARCH.tar"
    done

    sed 's#/usr/local/bin/#/usr/bin/#' deploy/session-manager.service >"$PROGRAMS/session-manager.service"
    "$work/nfpm" package -f deploy/release/nfpm.yaml -p deb -t "$out/session-manager_${VERSION}_$ARCH.deb"
    "$work/nfpm" package -f deploy/release/nfpm.yaml -p rpm -t "$out/session-manager_${VERSION}_$ARCH.rpm"

    cp LICENSE .github/CHANGELOG.md cmd/session-manager/licenses.txt deploy/session-manager.service deploy/session-manager.yaml "$PROGRAMS/"
    tar -C "$work" --sort=name --mtime="@$SOURCE_DATE_EPOCH" --owner=0 --group=0 --numeric-owner --mode=a+rX,go-w -c "$name" |
        libdeflate-gzip -12 >"$out/$name.tar.gz"
done
deploy/n8n/pack.sh "$out"
cd "$out"
sha256sum -- * >"$work/sums"
cp "$work/sums" SHA256SUMS
ls -l
