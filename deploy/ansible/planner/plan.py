"""Turns the inventory and the surveys into the work for each machine."""

import dataclasses
import shutil
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from . import CORE, changes, conflicts, files, refuse_if_any, secrets, stages, tool
from .files import File, Kind
from .inventory import Cluster
from .survey import Stage, Survey

PORTS = {"session-manager": [3001, 7001, 7946], "etcd": [2379, 2380], "patroni": [5432, 8008], "haproxy": [443], "certbot": [80, 8402]}
PACKAGES = {
    "session-manager": ["ca-certificates", "curl", "ffmpeg", "libheif-examples"],
    "patroni": ["postgresql", "procps", "python3-venv"],
    "haproxy": ["haproxy"],
    "certbot": ["certbot"],
}
NEW = {Stage.CREATING: "create", Stage.RESTORING: "restore from the bucket", Stage.JOINING: "join the cluster"}
QUESTION = "If you didn't intend this, your inventory or your clone is outdated. Continue? [y/N]"


def make(cluster: Cluster, surveys: dict[str, Survey], work_dir: Path, dry_run: bool) -> dict[str, Any]:
    """Returns the plan, whose files are in work_dir."""
    stage = stages.decide(cluster, surveys)
    refuse_if_any(problem for name in surveys for problem in conflicts.check_layout(cluster, name, surveys[name]))

    # While nothing depends on the files of a failed first run, all of them are replaced, so the operator can start over with new secrets.
    if not any(survey.has_data for survey in surveys.values()):
        surveys = {name: dataclasses.replace(survey, checksums={}) for name, survey in surveys.items()}
    refuse_if_any(secrets.check(cluster, surveys))

    if dry_run:
        if cluster.secrets_dir.exists():
            shutil.copytree(cluster.secrets_dir, work_dir / "secrets", ignore=shutil.ignore_patterns("*.dump"))
        cluster = dataclasses.replace(cluster, secrets_dir=work_dir / "secrets")
    secrets.generate(cluster, stage, work_dir)

    wanted = {name: files.of(cluster, name, surveys[name]) for name in surveys}
    refuse_if_any(by_text({name: conflicts.check_files(cluster, surveys[name], wanted[name]) for name in surveys}))
    configs = [save(file, work_dir) for name in surveys for file in wanted[name] if file.path == files.NODE_CONFIG]
    tool.check_configs(cluster.request.tool, configs)

    # Machines that aren't healthy go first, so that a run never takes down a second one.
    healthy = [name for name in surveys if is_healthy(cluster, name, surveys[name])]
    order = sorted(surveys, key=lambda name: (name in healthy, "session-manager" not in surveys[name].problems))
    machines = {name: work(cluster, name, stage[name], surveys[name], wanted[name], work_dir) for name in order}
    for index, name in enumerate(order):
        machines[name]["peers"] = sorted({*healthy, *order[:index]} - {name})
        machines[name]["rebuild"] = stages.needs_rebuild(name, surveys)

    hosts = "".join(f"{address} {name}\n" for name, address in cluster.addresses.items())
    keep = [File("hosts", hosts.encode(), Kind.CONFIG)]
    keep += [file for file in wanted["node1"] if file.path in (files.BUCKET_CONFIG, files.BACKUP_CONFIG)]

    version = tool.version(cluster.request.tool)
    changed = {name: list(changes.of(surveys[name], wanted[name], version)) for name in surveys}
    summary = by_text({name: [change.text for change in changed[name]] for name in surveys})
    losses = by_text({name: [change.text for change in changed[name] if change.is_loss] for name in surveys})

    return {
        "order": order,
        "machines": machines,
        "hosts": hosts,
        "network": {
            name: {"address": cluster.addresses[name], "ports": needs(cluster, name, PORTS), "empty": surveys[name].empty} for name in order
        },
        "survivor": next(name for name in CORE if stage[name] != Stage.JOINING),
        "acme_server": cluster.acme_server,
        "secrets_dir": str(cluster.secrets_dir),
        "has_store_key": (cluster.secrets_dir / "store_key").exists(),
        "keep": [save(file, work_dir) for file in keep],
        "summary": "\n".join([*summary, *(f"{name}: {describe(machines[name])}" for name in order)]),
        "question": "\n".join([*losses, QUESTION]) if losses else "",
        "advice": "\n".join(advise(cluster)),
    }


def work(cluster: Cluster, name: str, stage: Stage, survey: Survey, wanted: list[File], work_dir: Path) -> dict[str, Any]:
    """Returns a machine's part of the plan."""
    due = [file for file in wanted if file.is_due(survey)]
    services = sorted({*survey.pending, *(file.service for file in due)} & {file.service for file in wanted if file.service})
    packages = [package for package in packages_of(cluster, name, survey) if package not in survey.packages.split()]
    installed = sorted({file.checksum for file in wanted if file.kind == Kind.CONFIG})
    rename = survey.hosts != cluster.addresses or survey.hostname != name

    return {
        "stage": stage,
        "new": stage != Stage.MEMBER,
        "core": name in CORE,
        "postgres": "patroni" in cluster.services(name),
        "first_primary": name == "node1" and stage in (Stage.CREATING, Stage.RESTORING),
        "runs": cluster.services(name),
        "rename": rename,
        "has_work": bool(due or services or packages or rename) or installed != survey.installed or not is_healthy(cluster, name, survey),
        "packages": packages,
        "directories": [
            {"path": path, "group": group, "mode": mode}
            for path, (group, mode) in files.DIRECTORIES.items()
            if any(file.path.startswith(path + "/") for file in due)
        ],
        "files": [
            {
                "path": file.path,
                "source": save(file, work_dir),
                "group": file.group,
                "mode": file.mode,
                "validate": file.validate,
                "show_diff": file.path in (files.HAPROXY_CONFIG, files.BACKUP_CONFIG),  # the node's settings may be secret
            }
            for file in due
        ],
        "services": services,
        "record_before": {"stage": stage, "pending": services, "installed": sorted({*survey.installed, *installed})},
        "record_after": {"stage": Stage.MEMBER, "pending": [], "installed": installed},
    }


def is_healthy(cluster: Cluster, name: str, survey: Survey) -> bool:
    return survey.member and not survey.pending and not any(service in survey.problems for service in cluster.services(name))


def needs(cluster: Cluster, name: str, table: dict[str, list[Any]]) -> list[Any]:
    """Collects a table's entries for the services of a machine."""
    services = cluster.services(name)
    if name in CORE and cluster.acme_server:
        services.append("certbot")
    return [entry for service in services for entry in table.get(service, [])]


def packages_of(cluster: Cluster, name: str, survey: Survey) -> list[str]:
    # Ubuntu doesn't install the decoder of iPhones' photos with libheif.
    return needs(cluster, name, PACKAGES) + (["libheif-plugin-libde265"] if survey.system == "ubuntu" else [])


def save(file: File, work_dir: Path) -> str:
    path = work_dir / file.checksum / Path(file.path).name
    if not path.exists():
        path.parent.mkdir(exist_ok=True)
        path.write_bytes(file.content)
    return str(path)


def by_text(texts: dict[str, Iterable[str]]) -> list[str]:
    """States each text once, with the machines to which it applies."""
    machines: dict[str, list[str]] = {}
    for name, found in texts.items():
        for text in found:
            machines.setdefault(text, []).append(name)
    return [f"{', '.join(names)}: {text}" for text, names in machines.items()]


def describe(machine: dict[str, Any]) -> str:
    if machine["new"]:
        return f"{NEW[machine['stage']]}, with {', '.join(machine['runs'])}"
    if not machine["has_work"]:
        return "no changes"

    steps = ["replace Postgres's data with a copy of the primary unless it catches up"] if machine["rebuild"] else []
    steps += [f"install {package}" for package in machine["packages"]]
    steps += [f"write {file['path']}" for file in machine["files"]]
    steps += ["update /etc/hosts"] if machine["rename"] else []
    steps += [f"{'reload' if service == 'haproxy' else 'restart'} {service}" for service in machine["services"]]
    return ", ".join(steps) or "start what is stopped, and check it"


def advise(cluster: Cluster) -> Iterable[str]:
    directory = cluster.secrets_dir
    yield f"The console is at https://{cluster.domain}/. Sign in with the key in {directory}/admin_key."
    yield f"Copy {directory} and the inventory to a safe place, away from the machines and the backups. Every run needs them."

    if (directory / "store_key").exists():
        yield "Without store_key, every account must be linked again."
    else:
        yield "The accounts' credentials are stored unencrypted. To encrypt them, pass ENCRYPT=1."

    if cluster.backup:
        yield "Without backup_password, the backups can't be read."
    elif not cluster.postgres:
        yield "The cluster has no backups. See deploy/docs/cluster-backups.md."

    if not cluster.heartbeat_url:
        yield "To hear of failures, set heartbeat_url. See deploy/docs/cluster.md#get-alerts."

    if cluster.request.restore:
        yield "The accounts are on hold. Continue with deploy/docs/cluster-backups.md#end-the-hold."
