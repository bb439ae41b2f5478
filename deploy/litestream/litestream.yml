# Litestream substitutes the variables, which compose-single.yml sets. See ../docs/backups.md.
# That page's cost is from one idle account with a new backup: 264 PUT and 39 LIST requests in 12 minutes. A LIST returns at most 1,000
# files, so the estimate assumes 100 of them once the bucket holds a week.
logging:
  level: warn
  stderr: true
snapshot:
  interval: 24h
  retention: ${BACKUP_RETENTION}
# Providers charge for listings, per 1,000 files. Each compaction into level 1 lists that level, which keeps its files for the whole
# retention, so the cost grows with the square of their frequency. That interval is also the precision of "restore -timestamp".
levels:
  - interval: 2m
  - interval: 10m
  - interval: 1h
l0-retention: 3m # plus up to one interval of level 1. Until then, the volume has staged copies of erased data
l0-retention-check-interval: 1h # each compaction into level 1 does the same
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
