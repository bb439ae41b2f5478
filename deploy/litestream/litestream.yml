# Litestream substitutes the variables, which compose-single.yml sets. See ../docs/backups.md.
logging:
  level: warn
  stderr: true
snapshot:
  interval: 24h
  retention: ${BACKUP_RETENTION}
socket: # for checks.sh
  enabled: true
  path: /dev/shm/litestream.sock
dbs:
  - path: /data/store.db
    # An erasure is complete only after Litestream's next checkpoint, and its request waits 10 seconds for that.
    checkpoint-interval: 3s
    replica:
      url: "${BACKUP_URL}"
      endpoint: "${BACKUP_ENDPOINT}"
      region: "${BACKUP_REGION}"
