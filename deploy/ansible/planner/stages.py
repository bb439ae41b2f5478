"""Decides each machine's stage, and refuses whatever could cost the cluster its data or its quorum. It does no I/O."""

from collections.abc import Iterable

from . import CORE, refuse_if_any
from .inventory import Cluster
from .survey import Stage, Survey

# The oldest release of each system. Earlier ones lack systemd 251.
SYSTEMS = {"debian": 12.0, "ubuntu": 24.04}


def decide(cluster: Cluster, surveys: dict[str, Survey]) -> dict[str, Stage]:
    refuse_if_any(problem for name in surveys for problem in check_system(cluster, name, surveys))

    # Once etcd has started, an empty machine can no longer be one of its first members.
    exists = any(survey.has_joined_etcd for survey in surveys.values())
    first = Stage.RESTORING if cluster.request.restore else Stage.CREATING

    stages = {}
    for name, survey in surveys.items():
        if survey.member:
            stages[name] = Stage.MEMBER
        elif survey.stage:
            stages[name] = Stage(survey.stage)
        else:
            stages[name] = Stage.JOINING if exists else first

    refuse_if_any(check_request(cluster, surveys, stages))
    if exists:
        refuse_if_any(check_membership(cluster, surveys))
        refuse_if_any(check_health(cluster, surveys, stages))
    return stages


def check_system(cluster: Cluster, name: str, surveys: dict[str, Survey]) -> Iterable[str]:
    survey = surveys[name]
    if survey.system not in SYSTEMS or float(survey.release or 0) < SYSTEMS[survey.system] or not survey.systemd:
        yield f"{name} runs {survey.system} {survey.release}, but needs Debian 12, Ubuntu 24.04 or newer, with systemd."
    if not survey.has_address:
        yield f"{name} has no network interface with the address {cluster.addresses[name]}."

    # The release decides the version of Postgres, and a standby needs the primary's.
    if survey.empty and "patroni" in cluster.services(name) and len({surveys[other].release for other in CORE}) > 1:
        yield "node1, node2 and node3 need the same release of the same system."

    if not (survey.empty or survey.member or survey.stage):
        yield f"{name} is neither empty nor part of a cluster. It has: {', '.join((survey.databases + survey.data)[:3])}."
    if survey.member and survey.hostname != name:
        yield f"The machine that the inventory calls {name} is the cluster's {survey.hostname}."


def check_request(cluster: Cluster, surveys: dict[str, Survey], stages: dict[str, Stage]) -> Iterable[str]:
    request = cluster.request
    if request.replace and stages.get(request.replace) != Stage.JOINING:
        yield f"REPLACE must name an empty machine of a running cluster, and {request.replace} isn't one."
    if request.restore and Stage.RESTORING not in stages.values():
        yield "RESTORE needs empty machines. It never replaces a database."
    if not request.restore and stages["node1"] == Stage.RESTORING and not surveys["node1"].patroni:
        yield "A restore has begun on these machines. Pass RESTORE again to finish it."


def check_membership(cluster: Cluster, surveys: dict[str, Survey]) -> Iterable[str]:
    known = {name: address for survey in surveys.values() if not survey.empty for name, address in survey.hosts.items()}
    running = {name for survey in surveys.values() if not survey.empty for name in survey.running}

    if sum(surveys[name].empty for name in CORE) > 1:
        yield "Two of node1, node2 and node3 are empty, so etcd has no quorum. See deploy/docs/cluster-backups.md#recover."
        return

    for name, survey in surveys.items():
        if not survey.empty:
            continue
        if name in running:
            yield f"{name} still runs at {known[name]}. Turn that machine off for good before you replace it."
        elif (name in CORE or name in known) and cluster.request.replace != name:
            yield f"{name} is empty, but the cluster had a machine of that name. If that one is gone for good, pass REPLACE={name}."

    for name in sorted(running - set(surveys)):
        yield f"{name} still runs, but the inventory lacks it. To remove it, first run there: systemctl disable --now session-manager"


def check_health(cluster: Cluster, surveys: dict[str, Survey], stages: dict[str, Stage]) -> Iterable[str]:
    """Requires etcd and Postgres to be healthy. A node needn't be, because a new setting or release may be its remedy."""
    replacing = any(stages[name] == Stage.JOINING for name in CORE)

    for name in CORE:
        survey = surveys[name]
        if stages[name] == Stage.JOINING or not (survey.member or replacing):
            continue
        for service in ("etcd", "patroni") if survey.patroni else ("etcd",):
            if service == "patroni" and needs_rebuild(name, surveys):
                continue
            if service in survey.problems and (replacing or service not in survey.pending):
                yield f"{service} on {name} isn't healthy: {survey.problems[service]}. See: journalctl -u {service}"

    if replacing and not cluster.postgres and not any(survey.primary for survey in surveys.values()):
        yield "Postgres has no primary from which to copy the database. See: patronictl list"


def needs_rebuild(name: str, surveys: dict[str, Survey]) -> bool:
    """Reports whether a standby is stranded while the other two are the primary and its synchronous standby."""
    others = [surveys[other] for other in CORE if other != name]
    healthy = all(other.member and "patroni" not in other.problems for other in others)
    return surveys[name].member and surveys[name].stranded and healthy and sum(other.primary for other in others) == 1
