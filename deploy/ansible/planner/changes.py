"""Names the version and the settings that a run changes on a machine, and those that an outdated clone or inventory could cause."""

import re
from collections.abc import Iterable
from dataclasses import dataclass

import yaml

from .conflicts import as_flag
from .files import (
    BACKUP_CONFIG,
    BACKUP_HEARTBEAT_URL,
    BUCKET_CONFIG,
    HEARTBEAT_URL,
    NODE_CONFIG,
    File,
    shipped,
)
from .survey import Survey

SECRET_NAME = re.compile(r".*(key|secret|pass|token|proxy|url|store|endpoint)")
PUBLIC_NAMES = ("public-url", "trusted-proxy")


@dataclass
class Change:
    text: str
    is_loss: bool = False


def of(survey: Survey, wanted: list[File], version: str) -> Iterable[Change]:
    if not survey.member:
        return

    if is_older(version, survey.version):
        yield Change(f"downgrade from {survey.version} to {version}", is_loss=True)
    elif version != survey.version:
        yield Change(f"replace version {survey.version or 'unknown'} with {version}")

    old = settings({path: text.encode() for path, text in survey.texts.items()})
    new = settings({file.path: file.content for file in wanted})
    for name in sorted(old | new):
        is_secret = SECRET_NAME.fullmatch(name) and name not in PUBLIC_NAMES
        if name not in new:
            yield Change(f"remove {name}" if is_secret else f"remove {name} (now {old[name]})", is_loss=True)
        elif name not in old:
            yield Change(f"set {name}" if is_secret else f"set {name} to {new[name]}")
        elif old[name] != new[name]:
            yield Change(f"change {name}" if is_secret else f"change {name} from {old[name]} to {new[name]}")


def settings(contents: dict[str, bytes]) -> dict[str, str]:
    """Collects the settings in a machine's files, which are given by path."""
    found = {flag: as_flag(value) for flag, value in (yaml.safe_load(contents.get(NODE_CONFIG, b"")) or {}).items() if value is not None}

    for name, path in (("heartbeat_url", HEARTBEAT_URL), ("the backup's heartbeat_url", BACKUP_HEARTBEAT_URL)):
        if url := contents.get(path, b"").strip():
            found[name] = url.decode()

    lines = {line for path in (BACKUP_CONFIG, BUCKET_CONFIG) for line in contents.get(path, b"").splitlines()}
    for line in lines - set(shipped("pgbackrest/pgbackrest.conf").splitlines()):
        if option := re.fullmatch(r"([\w-]+)=(.*)", line.decode()):
            found[f"the backup's {option[1]}"] = option[2]
    return found


def is_older(version: str, other: str) -> bool:
    """Compares two outputs of deploy/release/version.sh, as far as both go. A version such as "dev" is neither older nor newer."""
    for mine, theirs in zip(order(version), order(other), strict=False):
        if mine != theirs:
            return mine < theirs
    return False


def order(version: str) -> list[int]:
    """Returns a version's three numbers, whether it precedes or follows that release, and the time of its commit if it has one."""
    match = re.match(r"(\d+)\.(\d+)\.(\d+)([-+]?)(?:dev\.)?(\d{12})?", version)
    if not match:
        return []

    *numbers, sign, time = match.groups()
    return [*map(int, numbers), ("-", "", "+").index(sign), *([int(time)] if time else [])]
