# Litestream with its configuration, for the service "backup" of compose-single.yml.
# The version is exact, because checks.sh and entrypoint.sh parse Litestream's output.
FROM litestream/litestream:0.5.18
RUN apt-get update && apt-get install -y --no-install-recommends curl && rm -rf /var/lib/apt/lists/*
COPY litestream.yml /etc/
COPY entrypoint.sh checks.sh /
# A new volume inherits the owner of /data, and a restore is the first to mount it. COPY keeps the modes that the clone's umask has set.
RUN mkdir /data && chown 65532:65532 /data && chmod a+r /etc/litestream.yml /entrypoint.sh /checks.sh
USER 65532:65532
ENV TMPDIR=/data
ENTRYPOINT ["/bin/sh", "/entrypoint.sh"]
CMD ["replicate"]
