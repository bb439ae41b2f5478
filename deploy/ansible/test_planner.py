"""Tests the planner's decisions on simulated machines. The Go tests in deploy run the playbook on real ones."""

import hashlib
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from planner import CORE, Refusal, inventory, plan
from planner.files import BUCKET_CONFIG, HAPROXY_CONFIG, NODE_CONFIG
from planner.survey import Survey

BACKUP = {"endpoint": "s3.example", "region": "eu", "bucket": "backups", "key": "ID", "secret": "SECRET"}


class Simulation(unittest.TestCase):
    def setUp(self):
        self.dir = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.secrets = self.dir / "secrets"
        self.vars = {"inventory_dir": str(self.dir), "secrets_dir": "secrets", "domain": "wa.example", "acme_email": "a@wa.example"}
        self.addresses = {}
        self.machines = {}
        self.release("1", etcd="3.7.5")
        for name in CORE:
            self.rent(name)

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
        if path.endswith((".yaml", ".cfg", ".conf", "default/session-manager")):
            self.machines[name].texts[path] = text

    def append(self, name, path, text):
        self.write(name, path, self.machines[name].texts[path] + text)

    def plan(self, dry_run=False, **request):
        machines = {name: {"address": self.addresses[name], **self.vars} for name in self.machines}
        tool = os.environ["TEST_PROGRAMS"] + "/session-manager"
        cluster = inventory.read(machines, inventory.Request(tool, str(self.programs), **request))
        return plan.make(cluster, self.machines, Path(tempfile.mkdtemp(dir=self.dir)), dry_run)

    def install(self, name, work):
        vars(self.machines[name]).update(work["record_before"])
        self.machines[name].packages += " " + " ".join(work["packages"])
        for file in work["files"]:
            self.write(name, file["path"], Path(file["source"]).read_bytes().decode("latin-1"))

    def apply(self, **request):
        """Applies a plan, and returns the services that each updated machine has restarted."""
        planned = self.plan(**request)
        for name, work in planned["machines"].items():
            self.install(name, work)
            hosts = {name: self.addresses[name] for name in self.machines}
            vars(self.machines[name]).update(work["record_after"], hostname=name, hosts=hosts, data=[NODE_CONFIG], problems={})
            vars(self.machines[name]).update(patroni=work["postgres"], primary=name == "node2", etcd_version="3.7.5")
        for file in planned["keep"]:
            shutil.copy(file, self.secrets)
        return {name: work["services"] for name, work in planned["machines"].items() if work["has_work"]}

    def refuses(self, reason, **request):
        with self.assertRaisesRegex(Refusal, reason):
            self.plan(**request)


class EmptyMachines(Simulation):
    def test_dry_run_generates_no_secrets(self):
        self.assertIn("node1: create", self.plan(dry_run=True)["summary"])
        self.assertFalse(self.secrets.exists())

    def test_mistakes_in_the_inventory_are_named(self):
        valid = self.vars
        for mistake, reason in [
            ({"backups": BACKUP}, "unknown variable backups"),
            ({"backup": {"bucket": "b"}}, "backup needs the field endpoint"),
            ({"domain": "https://wa.example"}, "domain must be"),
            ({"acme_email": None}, "either acme_email or certificate_files"),
            ({"address": "10.0.0.1"}, "Several machines"),
            ({"settings": {"store": "sqlite:x"}}, "sets store itself"),
            ({"settings": {"sendpace": "2s"}}, "unknown key sendpace"),
            ({"postgres": {"url": "postgres://a:b@db/c", "password_file": "p", "ca_file": "c"}}, "belongs in password_file"),
        ]:
            with self.subTest(reason):
                self.vars = valid | mistake
                self.refuses(reason)

    def test_unsuitable_machines_are_refused(self):
        for found, reason in [
            ({"release": "11"}, "needs Debian 12"),
            ({"release": "13"}, "same release"),
            ({"processor": "aarch64"}, "ARCH=arm64"),
            ({"has_address": False}, "no network interface"),
            ({"databases": ["shop"]}, "neither empty nor .* shop"),
            ({"data": ["/var/lib/session-manager/store.db"]}, "neither empty"),
        ]:
            with self.subTest(reason):
                self.rent("node3")
                vars(self.machines["node3"]).update(found)
                self.refuses(reason)

    def test_certificate_must_fit_the_domain_and_its_key(self):
        for name in ("a", "b"):
            command = f"openssl req -x509 -newkey ed25519 -nodes -subj /CN=x -addext subjectAltName=DNS:*.example -keyout {name}.key"
            subprocess.run([*command.split(), "-out", name], cwd=self.dir, check=True, capture_output=True)

        self.vars |= {"acme_email": None, "certificate_files": ["a", "b.key"]}
        self.refuses("doesn't belong")
        self.vars |= {"certificate_files": ["a", "a.key"], "domain": "wa.test"}
        self.refuses("not for wa.test")
        self.vars["domain"] = "wa.example"
        self.apply()

        self.write("node1", "/etc/haproxy/site.pem", "renewed by hand")
        self.refuses("node1: /etc/haproxy/site.pem differs")

    def test_managed_password_can_be_corrected_until_it_has_worked(self):
        self.vars["postgres"] = {"url": "postgres://app@db/wa", "password_file": "password", "ca_file": "ca"}
        (self.dir / "ca").write_text("CA")
        (self.dir / "password").write_text("wrong")
        self.install("node1", self.plan()["machines"]["node1"])

        (self.dir / "password").write_text("right")
        self.apply()
        self.assertEqual(self.apply(), {})

        (self.dir / "password").write_text("another")
        self.refuses("ROTATE=postgres_password")

    def test_interrupted_creation_continues(self):
        self.install("node1", self.plan()["machines"]["node1"])

        machines = self.plan()["machines"]
        self.assertEqual([work["stage"] for work in machines.values()], ["creating"] * 3)
        self.assertEqual(machines["node1"]["files"], [])
        self.assertIn("session-manager", machines["node1"]["services"])


class RunningCluster(Simulation):
    def setUp(self):
        super().setUp()
        self.vars["backup"] = BACKUP
        self.apply()

    def test_second_run_changes_nothing(self):
        self.assertEqual(self.apply(), {})

    def test_setting_restarts_only_the_nodes_and_can_be_removed(self):
        for settings in ({"send-pace": "2s"}, {}):
            self.vars["settings"] = settings
            self.assertEqual(self.apply(), {name: ["session-manager"] for name in CORE})

    def test_etcd_is_upgraded_but_never_downgraded(self):
        self.release("0", etcd="3.6.9")
        self.assertEqual(self.apply()["node1"], ["session-manager"])
        self.release("2", etcd="3.7.10")
        self.assertEqual(self.apply()["node1"], ["etcd", "session-manager"])

    def test_broken_machine_goes_first_and_an_interrupted_one_next(self):
        self.machines["node2"].pending = ["session-manager"]
        self.machines["node3"].problems = {"session-manager": "down"}

        planned = self.plan()
        self.assertEqual(planned["order"], ["node3", "node2", "node1"])
        self.assertEqual(planned["machines"]["node2"]["services"], ["session-manager"])

    def test_fourth_machine_restarts_no_other_node(self):
        self.rent("node4")
        self.assertEqual(self.apply(), {"node4": ["session-manager"], **{name: ["haproxy"] for name in CORE}})

        self.rent("node4")
        self.refuses("pass REPLACE=node4")

        del self.machines["node4"]
        self.machines["node1"].running = ["node4"]
        self.refuses("node4 still runs, but the inventory lacks it")
        self.machines["node1"].running = []
        self.assertEqual(self.apply(), {name: ["haproxy"] for name in CORE})

    def test_replacement_needs_a_request_an_empty_machine_a_quorum_and_a_primary(self):
        self.refuses("node1 isn't one", replace="node1")
        self.rent("node1")
        self.refuses("pass REPLACE=node1")

        planned = self.plan(replace="node1")
        self.assertFalse(planned["machines"]["node1"]["first_primary"])
        self.assertEqual(planned["survivor"], "node2")

        self.machines["node2"].primary = False
        self.refuses("no primary", replace="node1")
        self.machines["node3"].problems = {"etcd": "no quorum"}
        self.refuses("etcd on node3", replace="node1")
        self.machines["node3"].running = ["node1"]
        self.refuses("node1 still runs", replace="node1")
        self.rent("node3")
        self.refuses("Two of", replace="node1")

    def test_missing_secrets_are_not_generated_again(self):
        for name in ("store_key", "backup_password", "etcd_ca"):
            (self.secrets / name).unlink()
            self.refuses(f"lacks .*{name}", encrypt="1")
            self.assertFalse((self.secrets / name).exists())

    def test_secret_changes_only_on_request(self):
        (self.secrets / "store_key").write_text("another")
        self.refuses("ROTATE=store_key")
        self.assertEqual(self.apply(rotate="store_key"), {name: ["session-manager"] for name in CORE})

        (self.secrets / "backup_password").write_text("another")
        self.refuses("backups' password differs", rotate="backup_password")
        self.write("node1", "/etc/session-manager/cluster", "another")
        self.refuses("cluster differs", rotate="cluster")

    def test_invalid_api_keys_reach_no_machine(self):
        keys = self.secrets / "api_keys"
        keys.write_text(keys.read_text() * 2)
        self.refuses("Correct .*api_keys", rotate="api_keys")

    def test_database_and_backups_stay(self):
        self.refuses("never replaces a database", restore="latest")
        self.vars["backup"] = None
        self.refuses("has backups")
        self.vars["postgres"] = {"url": "postgres://app@db/wa", "password_file": "secrets/pgpass", "ca_file": "secrets/node_ca"}
        self.refuses("never changes that")

    def test_lost_cluster_is_restored_and_not_created_again(self):
        for name in CORE:
            self.rent(name)
        self.refuses("RESTORE=latest")

        self.install("node1", self.plan(restore="latest")["machines"]["node1"])
        self.refuses("Pass RESTORE again")

    def test_manual_edits_stop_the_run_until_the_inventory_has_them(self):
        self.append("node2", NODE_CONFIG, "send-pace: 2s\n")
        self.append("node2", BUCKET_CONFIG, "repo1-storage-port=9000\n")
        self.append("node3", HAPROXY_CONFIG, "    http-request deny\n")
        self.write("node3", "/etc/default/session-manager", "SESSION_MANAGER_ACCESS_LOG=true\n")
        self.refuses("(?s)node2: .*send-pace.*repo1-storage-port.*node3: .*access-log.*haproxy_file")

        (self.dir / "own.cfg").write_text(self.machines["node3"].texts[HAPROXY_CONFIG])
        self.vars["haproxy_file"] = "own.cfg"
        self.vars["settings"] = {"send-pace": "2s", "access-log": True}
        self.vars["backup"] = BACKUP | {"options": {"repo1-storage-port": 9000}}
        self.apply()
        self.assertEqual(self.machines["node1"].settings["send-pace"], "2s")
