# Gives compose-single.yml a volume that backup-test.sh can fill.
volumes:
  data:
    driver_opts:
      type: tmpfs
      device: tmpfs
      o: size=500m,uid=65532,gid=65532
