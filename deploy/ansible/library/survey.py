"""An Ansible module that describes what is installed on a machine. planner/survey.py documents the result."""

import hashlib
import json
import os
import platform
import re
import socket
import subprocess
from glob import glob
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

CHECKSUMS = [
    "/etc/cluster-heartbeat/*",
    "/etc/etcd/*",
    "/etc/haproxy/*",
    "/etc/needrestart/conf.d/session-manager.conf",
    "/etc/patroni/*",
    "/etc/pgbackrest/*",
    "/etc/postgresql-common/postgres_*",
    "/etc/session-manager/*",
    "/etc/systemd/system/cluster-heartbeat.*",
    "/etc/systemd/system/etcd.service",
    "/usr/local/bin/etcd",
    "/usr/local/bin/session-manager",
    "/var/lib/postgresql/.postgresql/root.crt",
]
TEXTS = [
    "/etc/cluster-heartbeat/url",
    "/etc/default/session-manager",
    "/etc/haproxy/haproxy.cfg",
    "/etc/pgbackrest/conf.d/bucket.conf",
    "/etc/pgbackrest/heartbeat_url",
    "/etc/pgbackrest/pgbackrest.conf",
    "/etc/session-manager.yaml",
    "/etc/systemd/system/session-manager.service",
]
DATA = ["/etc/session-manager.yaml", "/etc/session-manager/*", "/etc/patroni/*", "/var/lib/session-manager/*", "/var/lib/etcd/*"]


def read(path: str) -> str:
    return Path(path).read_text() if os.path.isfile(path) else ""


def matches(patterns: list[str]) -> list[str]:
    return [path for pattern in patterns for path in sorted(glob(pattern))]


def output(*command: str) -> str | None:
    """Returns a command's output, or None if the command is missing or fails."""
    try:
        return subprocess.run(command, capture_output=True, text=True, check=True, cwd="/", timeout=30).stdout
    except (OSError, subprocess.SubprocessError):
        return None


def has_address(address: str) -> bool:
    try:
        socket.create_server((address, 0)).close()
    except OSError:
        return False
    return True


def answers(address: str, port: int) -> bool:
    try:
        socket.create_connection((address, port), timeout=1).close()
    except OSError:
        return False
    return True


def databases() -> list[str]:
    if not glob("/var/lib/postgresql/*/*/PG_VERSION"):
        return []

    query = """SELECT datname FROM pg_database
        WHERE NOT datistemplate AND (datname <> 'postgres' OR EXISTS (SELECT FROM pg_stat_user_tables))"""
    names = output("runuser", "-u", "postgres", "--", "psql", "-Atc", query)
    return ["a Postgres that is stopped"] if names is None else names.splitlines()


def main() -> None:
    module = AnsibleModule({"address": {"required": True}}, supports_check_mode=True)

    system = dict(re.findall(r'^(\w+)="?([^"\n]*)', read("/etc/os-release"), re.MULTILINE))
    hosts = {name: address for address, name in re.findall(r"^(?!127\.)([\d.]+)\s+(node\d+)\s*$", read("/etc/hosts"), re.MULTILINE)}
    packages = output("dpkg-query", "--show", "--showformat", "${db:Status-Status} ${Package}\n") or ""
    files = [path for path in matches(CHECKSUMS + TEXTS) if os.path.isfile(path)]
    renewal = read("/etc/letsencrypt/renewal/session-manager.conf")

    machine = {
        "system": system.get("ID", ""),
        "release": system.get("VERSION_ID", ""),
        "systemd": os.path.isdir("/run/systemd/system"),
        "processor": platform.machine(),
        "hostname": socket.gethostname(),
        "has_address": has_address(module.params["address"]),
        "hosts": hosts,
        "running": [name for name, address in hosts.items() if any(answers(address, port) for port in (3001, 2380, 8008))],
        "packages": " ".join(re.findall(r"^installed (\S+)", packages, re.MULTILINE)),
        "data": matches(DATA),
        "databases": databases(),
        "patroni": any("disabled" in read(path).splitlines() for path in glob("/etc/postgresql/*/*/start.conf")),
        "version": (output("/usr/local/bin/session-manager", "version") or "").removeprefix("session-manager").strip(),
        "etcd_version": "".join(re.findall(r"etcd Version: ([\d.]+)", output("/usr/local/bin/etcd", "--version") or "")),
        "acme_server": "".join(re.findall(r"^server = (\S+)", renewal, re.MULTILINE)),
        "checksums": {path: hashlib.sha256(Path(path).read_bytes()).hexdigest() for path in files},
        "texts": {path: read(path) for path in matches(TEXTS)},
    }
    module.exit_json(machine=machine | json.loads(read("/var/lib/session-manager-setup.json") or "{}"))


if __name__ == "__main__":
    main()
