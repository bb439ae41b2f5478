"""Generates the secrets on the operator's machine. It never generates one that a machine's data depends on."""

import hashlib
import re
import shutil
from collections.abc import Iterable
from pathlib import Path

from . import CORE, DEPLOY, Refusal, refuse_if_any
from .inventory import Cluster
from .survey import Stage, Survey
from .tool import run

RECOVERY = "deploy/docs/cluster-backups.md#recover-the-secrets"

# What secrets.sh generates for every cluster, without the CAs' keys.
GENERATED = [
    *("cluster", "api_keys", "admin_key", "postgres_password", "rewind_password", "etcd_client_cert", "etcd_client_key"),
    *(f"{service}_{part}" for service in ("etcd", "peer", "patroni", "postgres", "node") for part in ("ca", "cert", "key")),
]


def check(cluster: Cluster, surveys: dict[str, Survey]) -> Iterable[str]:
    directory = cluster.secrets_dir
    installed = {path for survey in surveys.values() for path in survey.checksums}
    restore = bool(cluster.request.restore)

    needed = []
    if restore or "/etc/session-manager/cluster" in installed:
        needed += [name for name in GENERATED if not (cluster.postgres and name.startswith(("postgres_", "patroni_", "rewind_")))]
        if any(survey.empty for name, survey in surveys.items() if name not in CORE):
            needed.append("node_ca_key")
    if restore or "/etc/pgbackrest/conf.d/bucket.conf" in installed:
        needed.append("backup_password")
    if "/etc/session-manager/store_key" in installed:
        needed.append("store_key")

    missing = [name for name in needed if not (directory / name).is_file() or (directory / name).stat().st_size == 0]
    if missing:
        what = "this cluster's secrets" if missing == needed else ", ".join(missing)
        yield f"{directory} lacks {what}. Put your copy there, or set secrets_dir. If it is lost, see {RECOVERY}."

    if not restore and (directory / "hosts").exists() and all(survey.empty for survey in surveys.values()):
        yield (
            f"All machines are empty, but {directory} belongs to a cluster. To restore that cluster's backup, pass RESTORE=latest. "
            f"For another cluster, set secrets_dir. To start over with the same secrets, delete {directory}/hosts."
        )


def generate(cluster: Cluster, stages: dict[str, Stage], work_dir: Path) -> None:
    directory = cluster.secrets_dir
    tool = cluster.request.tool
    if all(stage == Stage.CREATING for stage in stages.values()):
        adopt_admin_key(directory)

    others = [name for name, stage in stages.items() if name not in CORE and stage != Stage.MEMBER]
    run("Generating the secrets failed.", DEPLOY / "secrets.sh", tool, directory, ",".join("DNS:" + name for name in CORE), *others)
    refuse_if_any(f"{directory} lacks {name}." for name in GENERATED if not (directory / name).exists())
    run(f"Correct {directory}/api_keys.", tool, "keys", "list", "--file", directory / "api_keys")

    # Nodes get the key if it exists. They encrypt a new database with it, and an existing one only after the encrypt command.
    store_key = directory / "store_key"
    if store_key.exists():
        convert_master_keys(store_key)
        scratch = shutil.copyfile(store_key, work_dir / "store_key")  # adding a key to it validates the others
        run(f"{store_key} must be a key file, or the MASTER_KEYS line of .env.", tool, "store-key", "add", "--file", scratch)
    elif stages["node1"] == Stage.CREATING or cluster.request.encrypt:
        run("Generating store_key failed.", tool, "store-key", "new", "--file", store_key)


def read_env_value(path: Path, variable: str) -> str:
    """Reads a file with a variable's lines from .env, of which the last counts, or with only its value."""
    text = path.read_text(encoding="utf-8-sig", errors="replace")
    value: str = [text, *re.findall(rf"^(?:export )?{variable}=(.*?)(?:\s#.*)?$", text, re.MULTILINE)][-1]
    return re.sub(r"""^(["'])(.*)\1$""", r"\2", value.strip())


def adopt_admin_key(directory: Path) -> None:
    """Makes a new cluster accept an admin_key that the operator has brought. The outbox items that it has queued depend on it."""
    path = directory / "admin_key"
    if not path.exists():
        return

    key = read_env_value(path, "ADMIN_KEY")
    if not re.fullmatch(r"[!-~]{24,200}", key):
        raise Refusal(f"{path} must hold one key of 24 to 200 ASCII characters. To get a new key, delete the file.")
    if path.read_bytes().strip() != key.encode():
        path.write_text(key + "\n")

    # router/keys/keys.go describes this file.
    keys = directory / "api_keys"
    lines = keys.read_text().splitlines() if keys.exists() else []
    digest = hashlib.sha256(key.encode()).hexdigest()
    if not any(digest in line for line in lines):
        name = f"admin-{digest[:8]}" if any(line.split()[:1] == ["admin"] for line in lines) else "admin"
        keys.write_text("\n".join([*lines, f"{name} {digest} *\n"]))


def convert_master_keys(path: Path) -> None:
    """Rewrites MASTER_KEYS=1:KEY,2:KEY as a key file, as compose-single.yml does."""
    keys = read_env_value(path, "MASTER_KEYS")
    if re.match(r"\d+:", keys):
        path.write_text(keys.replace(":", " ").replace(",", "\n") + "\n")
