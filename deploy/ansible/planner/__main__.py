"""Reads the input of tasks/plan.yml, and prints the plan as JSON. Without surveys, it prints the path of the operator's API key."""

import json
import os
import sys
from pathlib import Path

from . import Refusal, inventory, plan
from .survey import Survey


def main() -> None:
    os.umask(0o077)
    given = json.load(sys.stdin)
    cluster = inventory.read(given["machines"], inventory.Request(**given["request"]))

    if given["surveys"] is None:
        print(cluster.secrets_dir / "admin_key")
        return

    surveys = {name: Survey(**given["surveys"][name]) for name in cluster.addresses}
    json.dump(plan.make(cluster, surveys, Path(given["work_dir"]), given["dry_run"]), sys.stdout)


try:
    main()
except (Refusal, OSError) as error:
    sys.exit(str(error))
