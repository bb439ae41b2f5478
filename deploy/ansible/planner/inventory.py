"""Reads and checks the inventory, whose variables cluster.example.yml describes."""

import ipaddress
import re
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from . import CORE, Refusal, certificate, refuse_if_any
from .spelling import Spellings

LETS_ENCRYPT = "https://acme-v02.api.letsencrypt.org/directory"

SHARED = ("domain", "acme_email", "acme_server", "certificate_files", "backup", "postgres", "secrets_dir", "haproxy_file", "heartbeat_url")
# Ansible's own variables, and the usual prefix of those in a vault.
FOREIGN = re.compile(r"(ansible|inventory|vault)_.*|groups|group_names|omit|playbook_dir|request")
# The other services depend on these settings.
RESERVED = re.compile(r"node-name|data|etcd|store|store-(key|password)-file|listen|(peer|gossip)-(listen|advertise)")


@dataclass
class Request:
    """The variables of make cluster."""

    tool: str  # a session-manager that runs on the operator's machine
    programs: str
    replace: str = ""
    restore: str = ""
    encrypt: str = ""
    rotate: str = ""


@dataclass
class ManagedPostgres:
    url: str
    password: bytes
    ca: bytes


@dataclass
class Cluster:
    request: Request
    addresses: dict[str, str]  # by name, in the order of their numbers
    settings: dict[str, dict[str, Any]]  # by name
    domain: str
    acme_server: str  # empty if site_pem is given
    site_pem: bytes
    backup: dict[str, Any]
    postgres: ManagedPostgres | None
    haproxy: str  # the operator's own configuration, if any
    heartbeat_url: str
    secrets_dir: Path

    def services(self, name: str) -> list[str]:
        if name not in CORE:
            return ["session-manager"]
        return ["etcd", *([] if self.postgres else ["patroni"]), "session-manager", "haproxy"]


def read(machines: dict[str, dict[str, Any]], request: Request) -> Cluster:
    if not set(CORE) <= set(machines) or not all(re.fullmatch(r"node[1-9]\d*", name) for name in machines):
        raise Refusal("The inventory needs the hosts node1, node2 and node3. Name further ones node4, node5 and so on.")

    names = sorted(machines, key=lambda name: int(name.removeprefix("node")))
    shared = machines["node1"]
    refuse_if_any(problem for name in names for problem in check_machine(name, machines))

    spellings = Spellings(Path(shared["inventory_file"]))
    shared = shared | spellings.of_texts({key: shared[key] for key in SHARED if shared.get(key)})
    refuse_if_any(check_shared(shared, request))

    def path(given: str) -> Path:
        return Path(shared["inventory_dir"], Path(given).expanduser())

    site_pem = b"".join(path(file).read_bytes().rstrip(b"\n") + b"\n" for file in shared.get("certificate_files") or [])
    if site_pem:
        certificate.check(site_pem, shared["domain"])

    postgres = None
    if managed := shared.get("postgres"):
        postgres = ManagedPostgres(managed["url"], path(managed["password_file"]).read_bytes(), path(managed["ca_file"]).read_bytes())

    return Cluster(
        request=request,
        addresses={name: machines[name]["address"] for name in names},
        settings={name: spellings.of_settings(machines[name].get("settings") or {}) for name in names},
        domain=shared["domain"],
        acme_server="" if site_pem else shared.get("acme_server") or LETS_ENCRYPT,
        site_pem=site_pem,
        backup=shared.get("backup") or {},
        postgres=postgres,
        haproxy=path(shared["haproxy_file"]).read_text() if shared.get("haproxy_file") else "",
        heartbeat_url=shared.get("heartbeat_url") or "",
        secrets_dir=path(shared.get("secrets_dir") or "~/cluster"),
    )


def check_machine(name: str, machines: dict[str, dict[str, Any]]) -> Iterable[str]:
    variables = machines[name]
    for key in variables:
        if key not in (*SHARED, "address", "settings") and not FOREIGN.fullmatch(key):
            yield f"The inventory has the unknown variable {key}. deploy/ansible/cluster.example.yml lists the known ones."
    for key in SHARED:
        if variables.get(key) != machines["node1"].get(key):
            yield f"{key} must be the same for all machines, so put it under vars."

    address = variables.get("address")
    try:
        ipaddress.IPv4Address(str(address))
    except ValueError:
        yield f"{name} needs its private IPv4 address, as in {name}: {{address: 10.0.0.1}}."
    if address and sum(other.get("address") == address for other in machines.values()) > 1:
        yield f"Several machines have the address {address}."

    settings = variables.get("settings") or {}
    if not isinstance(settings, dict):
        yield "settings must map flags to values, as in send-pace: 2s."
        return
    for flag in filter(RESERVED.fullmatch, settings):
        yield f"The playbook sets {flag} itself, so remove it from settings."
    if (settings.get("admin-key") or settings.get("admin-key-file")) and "api-keys-file" not in settings:
        yield "Remove the admin key from settings. To keep it, save it as admin_key in ~/cluster, or in your secrets_dir."


def check_shared(shared: dict[str, Any], request: Request) -> Iterable[str]:
    if not re.fullmatch(r"[a-z0-9][a-z0-9.-]*", str(shared.get("domain") or "")):
        yield "domain must be a DNS name in lower case, such as whatsapp.example."
    if bool(shared.get("acme_email")) == bool(shared.get("certificate_files")):
        yield "Set either acme_email or certificate_files."
    if not isinstance(shared.get("certificate_files") or [], list):
        yield "certificate_files must be a list, such as [fullchain.pem, privkey.pem]."

    backup = shared.get("backup")
    if backup:
        require_fields("backup", backup, ["endpoint", "region", "bucket", "key", "secret"], ["heartbeat_url", "options"])

    if heartbeat := shared.get("heartbeat_url"):
        if not re.fullmatch(r"https?://\S+", str(heartbeat)):
            yield "heartbeat_url must start with https:// or http://."
        if backup and backup.get("heartbeat_url") == heartbeat:
            yield "The backup's heartbeat_url would hide the cluster's failures. Remove it, or give it a check of its own."

    if postgres := shared.get("postgres"):
        require_fields("postgres", postgres, ["url", "password_file", "ca_file"], [])
        url = urlsplit(postgres["url"])
        if url.scheme not in ("postgres", "postgresql") or url.password:
            yield "The url of postgres must look like postgres://USER@HOST:PORT/DATABASE. The password belongs in password_file."
        if backup:
            yield "backup is for the cluster's own Postgres. With a managed one, use its provider's backups."

    if request.encrypt not in ("", "1"):
        yield "To encrypt the credentials, pass ENCRYPT=1."
    if request.restore and not backup:
        yield "RESTORE needs the backup section of the inventory."
    if not re.fullmatch(r"|latest|\d{4}-\d\d-\d\d \d\d:\d\d:\d\d[+-][\d:]+", request.restore):
        yield 'RESTORE must be latest, or a time with its zone, such as "2027-03-01 14:00:00+00".'


def require_fields(section: str, value: object, required: list[str], optional: list[str]) -> None:
    fields = value if isinstance(value, dict) else {}
    missing = [f"{section} needs the field {key}." for key in required if not fields.get(key)]
    unknown = [f"{section} has the unknown field {key}." for key in fields if key not in required + optional]
    misread = [f"Put the {key} of {section} in quotes." for key in required if not isinstance(fields.get(key) or "", str)]
    refuse_if_any(missing + unknown + misread)
