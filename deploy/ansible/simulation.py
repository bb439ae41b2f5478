"""Simulated machines, for the planner's tests."""

import hashlib
import os
import shutil
import tempfile
import unittest
from pathlib import Path

import yaml

from planner import CORE, Refusal, inventory, plan, tool
from planner.files import NODE_CONFIG
from planner.survey import Survey

MASTER_KEY = "A" * 43 + "="
BACKUP = {"endpoint": "s3.example", "region": "eu", "bucket": "backups", "key": "ID", "secret": "SECRET"}


class Simulation(unittest.TestCase):
    def setUp(self):
        self.dir = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.secrets = self.dir / "secrets"
        self.vars = {"inventory_dir": str(self.dir), "secrets_dir": "secrets", "domain": "wa.example", "acme_email": "a@wa.example"}
        self.vars["inventory_file"] = str(self.dir / "cluster.yml")
        self.spell("{}")
        self.tool = os.environ["TEST_PROGRAMS"] + "/session-manager"
        self.addresses = {}
        self.machines = {}
        self.release("1", etcd="3.7.5")
        for name in CORE:
            self.rent(name)

    def spell(self, text):
        """Adds variables as Ansible would read them from the inventory's text."""
        Path(self.vars["inventory_file"]).write_text(text)
        self.vars |= yaml.safe_load(text)

    def release(self, version, etcd):
        header = b"\x7fELF".ljust(18) + bytes([62])
        self.programs = self.dir / version
        self.programs.mkdir()
        (self.programs / "session-manager").write_bytes(header + version.encode())
        (self.programs / "etcd").write_bytes(header + f"go.etcd.io/etcd/server/v3\tv{etcd}".encode())

    def rent(self, name):
        self.addresses[name] = "10.0.0." + name.removeprefix("node")
        self.machines[name] = Survey("debian", "12", systemd=True, processor="x86_64", hostname="debian", has_address=True)

    def write(self, name, path, text):
        self.machines[name].checksums[path] = hashlib.sha256(text.encode("latin-1")).hexdigest()
        if path.endswith((".yaml", ".cfg", ".conf", "url", "default/session-manager")):
            self.machines[name].texts[path] = text

    def append(self, name, path, text):
        self.write(name, path, self.machines[name].texts[path] + text)

    def plan(self, dry_run=False, **request):
        machines = {name: {"address": self.addresses[name], **self.vars} for name in self.machines}
        cluster = inventory.read(machines, inventory.Request(self.tool, str(self.programs), **request))
        return plan.make(cluster, self.machines, Path(tempfile.mkdtemp(dir=self.dir)), dry_run)

    def install(self, name, work):
        vars(self.machines[name]).update(work["record_before"])
        self.machines[name].packages += " " + " ".join(work["packages"])
        for file in work["files"]:
            self.write(name, file["path"], Path(file["source"]).read_bytes().decode("latin-1"))

    def apply(self, **request):
        """Applies a plan, and returns the services that each updated machine has restarted."""
        planned = self.plan(**request)
        version = tool.version(self.tool)
        for name, work in planned["machines"].items():
            self.install(name, work)
            hosts = {name: self.addresses[name] for name in self.machines}
            vars(self.machines[name]).update(work["record_after"], hostname=name, hosts=hosts, data=[NODE_CONFIG], problems={})
            vars(self.machines[name]).update(patroni=work["postgres"], primary=name == "node2", etcd_version="3.7.5", version=version)
        for file in planned["keep"]:
            shutil.copy(file, self.secrets)
        return {name: work["services"] for name, work in planned["machines"].items() if work["has_work"]}

    def refuses(self, reason, **request):
        with self.assertRaisesRegex(Refusal, reason):
            self.plan(**request)
