"""Decides what the playbook does. It runs on the operator's machine, and connects to no other.

    inventory  reads what the operator wants, with spelling to undo YAML's guesses
    survey     holds what a machine has
    stages     decides whether each machine is created, joined or updated, and whether that is safe
    tool       runs session-manager, which validates the settings
    secrets    generates the secrets that don't exist yet
    files      lists the files that each machine should have, with the texts of configs
    conflicts  finds what would be lost by installing them
    changes    names the versions and settings that they change
    plan       runs these steps, and lists each machine's work

Each machine keeps a record in /var/lib/session-manager-setup.json: its stage, the services that still need a restart, and the checksums
of the files that the playbook has put there. The record lets a run continue an interrupted one, and tell its own files from manual edits.
Adopting a cluster needs no steps of its own: without a record, every file counts as edited.
"""

from collections.abc import Iterable
from pathlib import Path

DEPLOY = Path(__file__).resolve().parents[2]

# The machines that run etcd, Postgres and HAProxy. The units and scripts in deploy use these names.
CORE = ("node1", "node2", "node3")


class Refusal(Exception):
    """The reasons not to change anything, for the operator."""


def refuse_if_any(problems: Iterable[str]) -> None:
    text = "\n".join(dict.fromkeys(problems))
    if text:
        raise Refusal(text)
