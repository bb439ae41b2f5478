"""Tests the planner's decisions on simulated machines. The Go tests in deploy run the playbook on real ones."""

import subprocess

from planner import CORE
from planner.files import BUCKET_CONFIG, HAPROXY_CONFIG, NODE_CONFIG
from simulation import BACKUP, MASTER_KEY, Simulation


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
            ({"settings": {"send-pace": 2000}}, "send-pace: 2000: missing unit"),
            ({"settings": {"events-retention": "30d"}}, "events-retention"),
            ({"settings": {"device-name": False}}, "in quotes"),
            ({"settings": {"admin-key": "k" * 24}}, "save it as admin_key"),
            ({"backup": BACKUP | {"secret": 42798}}, "secret of backup in quotes"),
            ({"heartbeat_url": "monitor.example"}, "must start with https"),
            ({"heartbeat_url": "http://m", "backup": BACKUP | {"heartbeat_url": "http://m"}}, "would hide"),
            ({"postgres": {"url": "postgres://a:b@db/c", "password_file": "p", "ca_file": "c"}}, "belongs in password_file"),
        ]:
            with self.subTest(reason):
                self.vars = valid | mistake
                self.refuses(reason)

    def test_unsuitable_machines_are_refused(self):
        for found, reason in [
            ({"release": "11"}, "needs Debian 12"),
            ({"system": "ubuntu", "release": "22.04"}, "Ubuntu 24.04"),
            ({"system": "alpine", "release": "3.22.1"}, "runs alpine"),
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

    def test_ubuntu_is_accepted(self):
        for machine in self.machines.values():
            vars(machine).update(system="ubuntu", release="24.04")
        self.apply()
        self.assertIn("/etc/needrestart/conf.d/session-manager.conf", self.machines["node1"].checksums)

    def test_texts_keep_their_spelling(self):
        self.spell("""
            backup: {endpoint: s3.example, region: no, bucket: 2027, key: 1.10, secret: 00123456, options: {repo1-retention-full: 30}}
            settings: {device-name: 007, transcribe-model: 2027, rate-limit: 2.50, max-sessions: 10, access-log: on, send-pace: 0}
        """)
        self.apply()

        node = self.machines["node1"]
        self.assertRegex(node.texts[BUCKET_CONFIG], r"(?s)region=no\n.*bucket=2027\n.*key=1.10\n.*secret=00123456\n")
        self.assertEqual([node.settings[flag] for flag in ("device-name", "max-sessions", "access-log")], ["007", 10, True])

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

    def test_stranded_standby_is_rebuilt_only_beside_two_healthy_machines(self):
        self.assertNotIn("copy of the primary", self.plan()["summary"])
        self.machines["node3"].problems = {"patroni": "stopped, or catching up"}
        self.refuses("patroni on node3")

        self.machines["node3"].stranded = True
        self.assertEqual([name for name, work in self.plan()["machines"].items() if work["rebuild"]], ["node3"])

        self.machines["node1"].problems = {"patroni": "stopped"}
        self.refuses("patroni on node3")

    def test_missing_secrets_are_not_generated_again(self):
        for name in ("store_key", "backup_password", "etcd_ca"):
            (self.secrets / name).unlink()
            self.refuses(f"lacks .*{name}", encrypt="1")
            self.assertFalse((self.secrets / name).exists())

    def test_secret_changes_only_on_request(self):
        (self.secrets / "store_key").write_text(f"1 {MASTER_KEY}")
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
