#!/bin/sh
# Runs the commands of docs/backups.md under traffic, with Litestream and SeaweedFS's S3 on a network without a route out. compose-test.sh
# runs it once the node's and the emulator's images are built.
#   backup-test.sh [PART...]    runs these files of deploy/composetest/backup, by default: drill recovery heartbeat release10
set -eu
cd "$(dirname "$0")/../.."
export PROJECT="session-manager-backup-$$" PUBLIC_ADDRESS=127.0.0.1:0
. deploy/composetest/compose.sh
. deploy/composetest/backup/helpers.sh
. deploy/emulator.env
export WHATSAPP_ENDPOINT WHATSAPP_ROOT_KEY
unset ADMIN_KEY MASTER_KEYS IMAGE_TAG COMPOSE_PROFILES
unset BACKUP_URL BACKUP_ENDPOINT BACKUP_REGION BACKUP_KEY_ID BACKUP_SECRET BACKUP_HEARTBEAT_URL BACKUP_RETENTION
account=5491100000051
contact=5491100000001
volume=$PROJECT-session-manager_data
tools=session-manager-backup:local

deploy/scripts/install-dev-tools.sh seaweedfs
docker build -q -t $tools deploy/litestream >/dev/null

# Work in a copy, because the clone may have a deploy/.env of its own.
clone=$PWD
work=$(mktemp -d)
cp -r --parents deploy/compose-single.yml deploy/*/Dockerfile deploy/composetest/compose-single-*.yml deploy/docs "$work"
cd "$work"

finish() {
    remove_production
    docker rm -fv "$PROJECT-s3" || true
    docker network rm "$PROJECT" || true
    rm -rf "$work"
}
trap 'finish >/dev/null 2>&1' EXIT
trap 'exit 130' INT TERM

docker network create --internal "$PROJECT" >/dev/null
start_bucket

[ $# -gt 0 ] || set -- drill recovery heartbeat release10
for part in "$@"; do
    echo "== $part"
    files="-f deploy/compose-single.yml -f deploy/composetest/compose-single-backup.yml"
    : >expected
    # shellcheck disable=SC1090
    . "$clone/deploy/composetest/backup/$part.sh"
    remove_production >/dev/null 2>&1
done
echo "backup-test: passed"
