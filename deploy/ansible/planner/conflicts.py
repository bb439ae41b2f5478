"""Finds what a machine would lose if it got the inventory's files: a secret, its database, or a manual edit. It does no I/O."""

import re
from collections.abc import Iterable
from typing import Any
from urllib.parse import urlsplit

import yaml

from . import CORE, configs
from .files import (
    BACKUP_HEARTBEAT_URL,
    BUCKET_CONFIG,
    HAPROXY_CONFIG,
    NODE_CONFIG,
    File,
    Kind,
)
from .inventory import Cluster
from .secrets import GENERATED
from .survey import Survey

# The checksum of the haproxy.cfg that the guides of 1.0 and 1.1 produce.
GUIDE_HAPROXY = "e81214269852290e04df3d57a210d9945bb9e8a55f9a9c8c6ee19e80fec9944e"

# Where the inventory takes each file's settings.
VARIABLES = {
    NODE_CONFIG: "settings",
    HAPROXY_CONFIG: "haproxy_file",
    "/etc/haproxy/site.pem": "certificate_files",
    "/etc/pgbackrest/": "backup",
    "/etc/session-manager/": "postgres",
    "/etc/systemd/": "a drop-in (systemctl edit session-manager)",
}


def check_layout(cluster: Cluster, name: str, survey: Survey) -> Iterable[str]:
    """Compares the parts that the machine has with those in the inventory."""
    if not survey.member:
        return

    current = urlsplit(survey.settings.get("store", ""))
    wanted = urlsplit(configs.store_url(cluster))
    if (current.netloc, current.path) != (wanted.netloc, wanted.path):
        database = current.netloc.rpartition("@")[2] + current.path
        yield f"The cluster's database is {database}, and the playbook never changes that. Correct postgres in the inventory."
    elif name in CORE and not cluster.postgres and not survey.patroni:
        yield "This cluster has no Patroni. First follow deploy/docs/old-upgrades.md#adopt-patroni."

    if "tls-cert-file" not in survey.settings:
        yield "This cluster's nodes have no TLS. First follow deploy/docs/old-upgrades.md#from-05."
    if BUCKET_CONFIG in survey.texts and not cluster.backup:
        yield f"The cluster has backups, but the inventory lacks them. Copy the values of {BUCKET_CONFIG} to backup."
    if survey.acme_server and not cluster.acme_server:
        yield f"certbot would overwrite your certificate. First run on {name}: certbot delete && rm /etc/haproxy/site.pem"


def check_files(cluster: Cluster, survey: Survey, files: list[File]) -> Iterable[str]:
    for file in files:
        if file.path == NODE_CONFIG:
            yield from check_environment(survey, yaml.safe_load(file.content))

        current = survey.checksums.get(file.path)
        if current in (None, file.checksum):
            continue

        if file.kind == Kind.SECRET:
            yield from check_secret(cluster, file)
        elif file.path == BUCKET_CONFIG and "repo1-cipher-pass" in lost_settings(survey, file):
            yield "the backups' password differs from your backup_password. Use this cluster's own secrets."
        elif file.kind == Kind.CONFIG and survey.member and current not in (*survey.installed, GUIDE_HAPROXY):
            yield from check_edit(survey, file)


def check_secret(cluster: Cluster, file: File) -> Iterable[str]:
    name = file.path.rpartition("/")[2]

    # The other secrets can't change on one machine at a time.
    may_rotate = name == "api_keys" or name not in (*GENERATED, "root.crt") or (name == "postgres_password" and cluster.postgres)
    if not may_rotate:
        yield f"{file.path} differs from your copy. Use this cluster's own secrets."
    elif name not in cluster.request.rotate.split(","):
        yield f"{file.path} differs from your copy. If yours is outdated, fetch the machine's. If yours is new, pass ROTATE={name}."


def check_edit(survey: Survey, file: File) -> Iterable[str]:
    variable = next(variable for prefix, variable in VARIABLES.items() if file.path.startswith(prefix))
    if file.path not in survey.texts or file.path == BACKUP_HEARTBEAT_URL:
        yield f"{file.path} differs from the inventory's. Keep it through {variable}, or delete it."
    elif lost := lost_settings(survey, file):
        yield f"{file.path} has settings that the inventory lacks: {', '.join(lost)}. Keep them through {variable}, or delete them."


def check_environment(survey: Survey, settings: dict[str, Any]) -> Iterable[str]:
    """Finds the variables that a new machine wouldn't get."""
    path = "/etc/default/session-manager"
    for variable, value in re.findall(r"^\s*SESSION_MANAGER_(\w+)=(.*)", survey.texts.get(path, ""), re.MULTILINE):
        flag = variable.lower().replace("_", "-")
        overridden = flag in survey.settings and flag in settings
        if not overridden and as_flag(settings.get(flag, "")) != value.strip().strip("\"'"):
            yield f"{path} has SESSION_MANAGER_{variable}, which the inventory lacks. Add its value to settings as {flag}, or delete it."


def lost_settings(survey: Survey, file: File) -> list[str]:
    """Names the settings that only the machine's version of a file has. It omits their values, which may be secret."""
    if file.path == NODE_CONFIG:
        wanted = yaml.safe_load(file.content)
        return [flag for flag, value in survey.settings.items() if as_flag(wanted.get(flag, "")) != as_flag(value)]

    kept = {line.strip() for line in file.content.decode().splitlines()}
    lines = [line.strip() for line in survey.texts[file.path].splitlines()]
    lost = [re.split(r"[= ]", line)[0] for line in lines if line and not line.startswith("#") and line not in kept]
    return list(dict.fromkeys(lost))


def as_flag(value: object) -> str:
    if isinstance(value, list):
        return ",".join(map(as_flag, value))
    if isinstance(value, bool):
        return str(value).lower()
    return str(value)
