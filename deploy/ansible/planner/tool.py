"""Runs session-manager and other programs on the operator's machine."""

import os
import subprocess
from pathlib import Path

from . import Refusal


def run(failure: str, *command: str | Path) -> str:
    """Returns a command's output. The operator's own SESSION_MANAGER_ variables don't apply, because the machines lack them."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith("SESSION_MANAGER_")}
    result = subprocess.run(command, capture_output=True, text=True, check=False, env=environment)
    if result.returncode != 0:
        raise Refusal(f"{failure}\n{result.stderr.strip()}")
    return result.stdout


def version(program: str) -> str:
    return run(f"{program} doesn't run.", program, "version").split()[-1]


def check_configs(program: str, paths: list[str]) -> None:
    # A release before 1.3 can only find unknown flags.
    validates = "--check-config" in run(f"{program} doesn't run.", program, "help", "serve")
    command = ["serve", "--check-config"] if validates else ["version"]

    for path in paths:
        run("The node rejects the inventory's settings. router/docs/flags.md lists its flags.", program, *command, "--config", path)
