"""What the modules survey and health have found on a machine."""

from dataclasses import dataclass, field
from enum import StrEnum
from typing import Any

import yaml


class Stage(StrEnum):
    CREATING = "creating"  # part of a new cluster
    RESTORING = "restoring"  # part of a new cluster whose database comes from the bucket
    JOINING = "joining"  # added to a cluster, or replacing one of its machines
    MEMBER = "member"  # has been healthy once


@dataclass
class Survey:
    system: str  # ID in /etc/os-release
    release: str
    systemd: bool
    processor: str
    hostname: str
    has_address: bool  # whether the inventory's address is one of its own
    hosts: dict[str, str] = field(default_factory=dict)  # the cluster's addresses in /etc/hosts, by name
    running: list[str] = field(default_factory=list)  # those of the hosts at which a service responds
    packages: str = ""  # separated by spaces
    data: list[str] = field(default_factory=list)  # the paths that show that it is in use
    databases: list[str] = field(default_factory=list)
    patroni: bool = False  # whether Patroni manages its Postgres
    version: str = ""  # of the installed session-manager
    etcd_version: str = ""
    acme_server: str = ""  # where certbot renews the site's certificate
    checksums: dict[str, str] = field(default_factory=dict)  # by path
    texts: dict[str, str] = field(default_factory=dict)  # the configuration files, by path
    problems: dict[str, str] = field(default_factory=dict)  # by service, including those that it doesn't run
    primary: bool = False
    homeless: int = -1  # the accounts for which no node has room; -1 if its node isn't healthy
    stranded: bool = False  # Patroni runs, but its standby gets nothing from the primary

    # The machine's record. The planner of 1.2 fails on any further field.
    stage: str = ""
    pending: list[str] = field(default_factory=list)
    installed: list[str] = field(default_factory=list)

    @property
    def empty(self) -> bool:
        return not (self.stage or self.data or self.databases)

    @property
    def has_joined_etcd(self) -> bool:
        return self.member or "/var/lib/etcd/member" in self.data

    @property
    def has_data(self) -> bool:
        return self.has_joined_etcd or self.patroni or bool(self.databases)

    @property
    def member(self) -> bool:
        """Reports whether the machine has been set up, by the playbook or by hand."""
        if self.stage:
            return self.stage == Stage.MEMBER
        return "/etc/session-manager/cluster" in self.checksums and "etcd" in self.settings

    @property
    def settings(self) -> dict[str, Any]:
        return yaml.safe_load(self.texts.get("/etc/session-manager.yaml", "")) or {}
