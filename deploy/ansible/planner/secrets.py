"""Generates the secrets on the operator's machine. It never generates one that a machine already has."""

import subprocess
from collections.abc import Iterable
from pathlib import Path

from . import CORE, DEPLOY, Refusal, refuse_if_any
from .inventory import Cluster
from .survey import Stage, Survey

# What secrets.sh generates for every cluster, without the CAs' keys.
GENERATED = [
    *("cluster", "api_keys", "admin_key", "postgres_password", "rewind_password", "etcd_client_cert", "etcd_client_key"),
    *(f"{service}_{part}" for service in ("etcd", "peer", "patroni", "postgres", "node") for part in ("ca", "cert", "key")),
]


def run(failure: str, *command: str | Path) -> None:
    result = subprocess.run(command, capture_output=True, text=True, check=False)
    if result.returncode != 0:
        raise Refusal(f"{failure}\n{result.stderr.strip()}")


def check(cluster: Cluster, surveys: dict[str, Survey]) -> Iterable[str]:
    directory = cluster.secrets_dir
    installed = {path for survey in surveys.values() for path in survey.checksums}
    restore = bool(cluster.request.restore)

    needed = []
    if restore or "/etc/session-manager/cluster" in installed:
        needed += GENERATED
        if any(survey.empty for name, survey in surveys.items() if name not in CORE):
            needed.append("node_ca_key")
    if restore or "/etc/pgbackrest/conf.d/bucket.conf" in installed:
        needed.append("backup_password")
    if "/etc/session-manager/store_key" in installed:
        needed.append("store_key")

    missing = [name for name in needed if not (directory / name).is_file() or (directory / name).stat().st_size == 0]
    if missing:
        what = "this cluster's secrets" if missing == needed else ", ".join(missing)
        yield f"{directory} lacks {what}. Put your copy there, or set secrets_dir."

    if not restore and (directory / "hosts").exists() and all(survey.empty for survey in surveys.values()):
        yield (
            f"All machines are empty, but {directory} belongs to a cluster. To restore that cluster's backup, pass RESTORE=latest. "
            f"For another cluster, set secrets_dir. To start over with the same secrets, delete {directory}/hosts."
        )


def generate(cluster: Cluster, stages: dict[str, Stage]) -> None:
    directory = cluster.secrets_dir
    tool = cluster.request.tool
    others = [name for name in stages if name not in CORE]
    run("Generating the secrets failed.", DEPLOY / "secrets.sh", tool, directory, ",".join("DNS:" + name for name in CORE), *others)
    refuse_if_any(f"{directory} lacks {name}." for name in GENERATED if not (directory / name).exists())
    run(f"Correct {directory}/api_keys.", tool, "keys", "list", "--file", directory / "api_keys")

    # Nodes get the key if it exists. They encrypt a new database with it, and an existing one only after the encrypt command.
    if (stages["node1"] == Stage.CREATING or cluster.request.encrypt) and not (directory / "store_key").exists():
        run("Generating store_key failed.", tool, "store-key", "new", "--file", directory / "store_key")
