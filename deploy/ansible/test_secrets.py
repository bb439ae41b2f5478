"""Tests what the planner does with the secrets that an operator brings, or deletes."""

import hashlib
import shutil

from planner import CORE
from simulation import MASTER_KEY, Simulation

KEY = "an/operator+key=of=24=characters="
DIGEST = hashlib.sha256(KEY.encode()).hexdigest()


class Secrets(Simulation):
    def bring(self, **files):
        shutil.rmtree(self.secrets, ignore_errors=True)
        self.secrets.mkdir()
        for name, text in files.items():
            (self.secrets / name).write_text(text)

    def test_keys_of_a_server_are_kept(self):
        for form in ("{1}", "{0}={1}\n", '\ufeff{0}="{1}"\r\n', "#{0}=old\n{0}=\nexport {0}='{1}' # new\n"):
            with self.subTest(form):
                self.bring(admin_key=form.format("ADMIN_KEY", KEY), store_key=form.format("MASTER_KEYS", f"1:{MASTER_KEY},2:{MASTER_KEY}"))
                self.plan()

                self.assertEqual((self.secrets / "admin_key").read_text().strip(), KEY)
                self.assertEqual((self.secrets / "api_keys").read_text(), f"admin {DIGEST} *\n")
                self.assertEqual((self.secrets / "store_key").read_text(), f"1 {MASTER_KEY}\n2 {MASTER_KEY}\n")

    def test_key_file_stays_as_it_is(self):
        text = f"# note: one, two\n1 {MASTER_KEY}\n"
        self.bring(store_key=text)
        self.plan()
        self.assertEqual((self.secrets / "store_key").read_text(), text)

    def test_unusable_keys_stop_the_plan(self):
        self.bring(admin_key="")
        self.refuses("admin_key must hold one key")
        self.bring(store_key="MASTER_KEYS=1:short")
        self.refuses("store_key must be a key file")

    def test_admin_key_is_added_to_other_keys_until_the_cluster_runs(self):
        other = f"admin {'0' * 64} *\n"
        self.bring(admin_key=KEY, api_keys=other)
        self.apply()
        self.assertEqual((self.secrets / "api_keys").read_text(), f"{other}admin-{DIGEST[:8]} {DIGEST} *\n")

        (self.secrets / "api_keys").write_text(other)
        self.plan(rotate="api_keys")
        self.assertEqual((self.secrets / "api_keys").read_text(), other)

    def test_starting_over_replaces_all_secrets_unless_a_machine_has_data(self):
        first = self.plan()["machines"]
        for name in CORE:
            self.install(name, first[name])
        shutil.rmtree(self.secrets)

        for field, value in (("data", "/var/lib/etcd/member"), ("databases", "session_manager")):
            setattr(self.machines["node2"], field, [value])
            self.refuses("lacks this cluster's secrets")
            setattr(self.machines["node2"], field, [])

        before = dict(self.machines["node1"].checksums)
        self.apply()
        for path in ("/etc/etcd/etcd_ca", "/etc/haproxy/site.pem", "/etc/session-manager/store_key"):
            self.assertNotEqual(self.machines["node1"].checksums[path], before[path])
