"""Lists the files that a machine should have."""

import hashlib
import re
from collections.abc import Iterable
from dataclasses import dataclass
from enum import Enum, auto
from functools import cache, cached_property
from pathlib import Path

import yaml

from . import CORE, DEPLOY, Refusal, configs
from .inventory import Cluster
from .survey import Survey

NODE_CONFIG = "/etc/session-manager.yaml"
HAPROXY_CONFIG = "/etc/haproxy/haproxy.cfg"
BUCKET_CONFIG = "/etc/pgbackrest/conf.d/bucket.conf"
BACKUP_CONFIG = "/etc/pgbackrest/pgbackrest.conf"
BACKUP_HEARTBEAT_URL = "/etc/pgbackrest/heartbeat_url"
HEARTBEAT_URL = "/etc/cluster-heartbeat/url"

# The group and mode of each directory that no package creates.
DIRECTORIES = {
    "/etc/cluster-heartbeat": ("root", "0700"),
    "/etc/needrestart/conf.d": ("root", "0755"),
    "/etc/etcd": ("root", "0700"),
    "/etc/session-manager": ("root", "0700"),
    "/etc/patroni": ("postgres", "0750"),
    "/etc/pgbackrest": ("postgres", "0750"),
    "/etc/pgbackrest/conf.d": ("postgres", "0750"),
    "/var/lib/postgresql/.postgresql": ("postgres", "0750"),
}

# Go's name for each processor, and its number in an ELF header.
PROCESSORS = {"x86_64": ("amd64", 62), "aarch64": ("arm64", 183)}


class Kind(Enum):
    """What happens if a machine has another version of a file."""

    SECRET = auto()  # the run stops
    CONFIG = auto()  # it is replaced, unless a manual edit would be lost
    LATEST = auto()  # it is replaced
    INITIAL = auto()  # it stays


@dataclass
class File:
    path: str
    content: bytes
    kind: Kind
    service: str = ""  # what must restart to use it
    mode: str = "0600"
    group: str = "root"
    validate: str = ""  # a command that checks it before it is installed

    @cached_property
    def checksum(self) -> str:
        return hashlib.sha256(self.content).hexdigest()

    def is_due(self, survey: Survey) -> bool:
        if self.kind == Kind.INITIAL:
            return self.path not in survey.checksums
        return survey.checksums.get(self.path) != self.checksum


def of(cluster: Cluster, name: str, survey: Survey) -> list[File]:
    files = list(node(cluster, name, survey))
    files.append(File("/etc/needrestart/conf.d/session-manager.conf", shipped("ansible/files/needrestart.conf"), Kind.LATEST, mode="0644"))
    if name in CORE:
        files += etcd(cluster, survey)
        files += haproxy(cluster)
        if not cluster.postgres:
            files += postgres(cluster)
        if cluster.backup:
            files += backups(cluster)
        if cluster.heartbeat_url or HEARTBEAT_URL in survey.checksums:
            files += heartbeat(cluster)
    return files


def shipped(path: str) -> bytes:
    return (DEPLOY / path).read_bytes()


def secret(cluster: Cluster, name: str) -> bytes:
    return (cluster.secrets_dir / name).read_bytes()


@cache
def program(directory: str, name: str, processor: str) -> bytes:
    content = Path(directory, name).read_bytes()
    arch, number = PROCESSORS.get(processor, (processor, 0))
    if not content.startswith(b"\x7fELF") or content[18] != number:
        raise Refusal(f"{directory}/{name} isn't built for Linux on {arch}. Pass ARCH={arch}. All machines need the same processor.")
    return content


def node(cluster: Cluster, name: str, survey: Survey) -> Iterable[File]:
    service = "session-manager"
    settings = configs.node(cluster, name)
    named = [value.removeprefix(configs.CREDENTIALS) for value in map(str, settings.values()) if value.startswith(configs.CREDENTIALS)]

    for file in [*named, "postgres_ca"]:
        path = f"/etc/session-manager/{file}"
        if cluster.postgres and file == "postgres_ca":
            yield File(path, cluster.postgres.ca, Kind.CONFIG, service)
        elif cluster.postgres and file == "postgres_password":
            # A password that has never worked may be corrected.
            yield File(path, cluster.postgres.password, Kind.SECRET if survey.member else Kind.LATEST, service)
        elif name not in CORE and file in ("node_cert", "node_key"):
            # Another copy of the secrets may predate this machine, and then lacks its certificate.
            if path not in survey.checksums:
                yield File(path, secret(cluster, file.replace("node", name)), Kind.INITIAL, service)
        else:
            yield File(path, secret(cluster, file), Kind.SECRET, service)

    text = "# make cluster writes this file. Change the inventory instead.\n" + yaml.safe_dump(settings)
    binary = program(cluster.request.programs, "session-manager", survey.processor)
    yield File("/usr/local/bin/session-manager", binary, Kind.LATEST, service, "0755")
    yield File("/etc/systemd/system/session-manager.service", shipped("session-manager.service"), Kind.CONFIG, service, "0644")
    yield File(NODE_CONFIG, text.encode(), Kind.CONFIG, service)


def etcd(cluster: Cluster, survey: Survey) -> Iterable[File]:
    binary = program(cluster.request.programs, "etcd", survey.processor)
    built = re.search(rb"go\.etcd\.io/etcd/server/v3\tv(\d+)\.(\d+)\.(\d+)", binary)
    installed = [int(part) for part in re.findall(r"\d+", survey.etcd_version)]

    # An older etcd may be unable to read the data, so a rollback of the node leaves etcd alone.
    newer = built is not None and [int(part) for part in built.groups()] > installed
    yield File("/usr/local/bin/etcd", binary, Kind.LATEST if newer else Kind.INITIAL, "etcd", "0755")
    yield File("/etc/systemd/system/etcd.service", shipped("etcd.service"), Kind.INITIAL, "etcd", "0644")
    for file in ("etcd_ca", "etcd_cert", "etcd_key"):
        yield File(f"/etc/etcd/{file}", secret(cluster, file), Kind.SECRET, "etcd")


def haproxy(cluster: Cluster) -> Iterable[File]:
    if cluster.acme_server:
        # HAProxy needs some certificate to start, and certbot needs HAProxy.
        yield File("/etc/haproxy/site.pem", secret(cluster, "node_cert") + secret(cluster, "node_key"), Kind.INITIAL, "haproxy")
        yield File("/etc/haproxy/renewed.sh", shipped("ansible/files/renewed.sh"), Kind.LATEST, mode="0755")
    else:
        yield File("/etc/haproxy/site.pem", cluster.site_pem, Kind.CONFIG, "haproxy")

    yield File("/etc/haproxy/node_ca", secret(cluster, "node_ca"), Kind.SECRET, "haproxy")
    yield File(HAPROXY_CONFIG, configs.haproxy(cluster).encode(), Kind.CONFIG, "haproxy", "0644", validate="haproxy -c -f %s")


def heartbeat(cluster: Cluster) -> Iterable[File]:
    """Lists the heartbeat's files. An empty URL turns it off."""
    yield File(HEARTBEAT_URL, cluster.heartbeat_url.encode(), Kind.LATEST)
    yield File("/etc/cluster-heartbeat/admin_key", secret(cluster, "admin_key") if cluster.heartbeat_url else b"", Kind.LATEST)
    yield File("/etc/cluster-heartbeat/domain", cluster.domain.encode(), Kind.LATEST)
    yield File("/etc/cluster-heartbeat/nodes", " ".join(cluster.addresses).encode(), Kind.LATEST)
    yield File("/etc/cluster-heartbeat/heartbeat.sh", shipped("heartbeat/heartbeat.sh"), Kind.LATEST, mode="0700")
    for unit in ("cluster-heartbeat.service", "cluster-heartbeat.timer"):
        yield File(f"/etc/systemd/system/{unit}", shipped(f"heartbeat/{unit}"), Kind.LATEST, "heartbeat", "0644")


def for_postgres(path: str, content: bytes, kind: Kind, service: str = "") -> File:
    return File(path, content, kind, service, "0750" if path.endswith(".sh") else "0640", "postgres")


def postgres(cluster: Cluster) -> Iterable[File]:
    # Restarting Patroni disconnects all accounts, so the operator chooses when to upgrade it.
    for file in ("install.sh", "setup.sh", "patroni.service", "patroni.yml", "build-requirements.txt", "requirements.txt"):
        yield for_postgres(f"/etc/patroni/{file}", shipped(f"patroni/{file}"), Kind.INITIAL)

    for file in ("etcd_ca", "etcd_client_cert", "etcd_client_key", "patroni_ca", "patroni_cert", "patroni_key", "rewind_password"):
        yield for_postgres(f"/etc/patroni/{file}", secret(cluster, file), Kind.SECRET)
    for file in ("postgres_cert", "postgres_key"):
        yield for_postgres(f"/etc/postgresql-common/{file}", secret(cluster, file), Kind.SECRET)
    yield for_postgres("/var/lib/postgresql/.postgresql/root.crt", secret(cluster, "postgres_ca"), Kind.SECRET)


def backups(cluster: Cluster) -> Iterable[File]:
    for file in ("setup.sh", "backup.sh", "database-backup.service"):
        yield for_postgres(f"/etc/pgbackrest/{file}", shipped(f"pgbackrest/{file}"), Kind.LATEST, "backups")

    general, bucket = configs.pgbackrest(cluster)
    url = cluster.backup.get("heartbeat_url") or ""
    yield for_postgres(BACKUP_CONFIG, general.encode(), Kind.CONFIG, "backups")
    yield for_postgres(BUCKET_CONFIG, bucket.encode(), Kind.CONFIG, "backups")
    yield for_postgres(BACKUP_HEARTBEAT_URL, f"{url}\n".encode(), Kind.CONFIG)
