"""Tests what a plan says about versions and settings, and when it asks."""

import itertools

from planner import changes
from planner.files import HEARTBEAT_URL
from simulation import BACKUP, Simulation

SETTINGS = {
    "settings": {"send-pace": "2s", "proxy": "http://user:SECRET@proxy.example:80"},
    "heartbeat_url": "https://monitor.example/SECRET",
    "backup": BACKUP | {"heartbeat_url": "https://monitor.example/SECRET2", "options": {"repo1-retention-full": 30}},
}


class Changes(Simulation):
    def test_additions_changes_and_upgrades_are_named_without_a_question(self):
        self.vars["settings"] = {"send-pace": "1s"}
        self.apply()
        self.vars |= SETTINGS
        self.machines["node1"].version = "1.2.0"
        self.rent("node4")

        planned = self.plan()
        self.assertEqual(planned["question"], "")
        for text in ("node1: replace version 1.2.0 with ", "node3: change send-pace from 1s to 2s", "set proxy\n"):
            self.assertIn(text, planned["summary"])
        for secret in ("SECRET", (self.secrets / "backup_password").read_text()):
            self.assertNotIn(secret, planned["summary"])

    def test_outdated_copy_causes_a_question(self):
        older = self.vars | {"backup": BACKUP}
        self.vars |= SETTINGS
        self.apply()
        self.assertEqual(self.plan()["question"], "")
        self.vars = older
        self.machines["node2"].version = "99.0.0"

        question = self.plan()["question"]
        for text in ("send-pace (now 2s)", "proxy", "heartbeat_url", "the backup's heartbeat_url", "the backup's repo1-retention-full"):
            self.assertIn("remove " + text, question)
        self.assertIn("node2: downgrade from 99.0.0 to ", question)
        self.assertNotIn("SECRET", question)

        self.apply()
        self.assertEqual(self.machines["node1"].texts[HEARTBEAT_URL], "")
        self.assertEqual(self.apply(), {})

    def test_order_of_versions(self):
        versions = ["1.2.0-dev.202701012215.gf", "1.2.0-dev.202701020000.ga.dirty", "1.2.0", "1.2.0+202701030000.ga", "1.10.0-dev"]
        for a, b in itertools.product(versions, repeat=2):
            self.assertEqual(changes.is_older(a, b), versions.index(a) < versions.index(b), (a, b))
        for unknown in ("", "dev", "1.2.0-dev"):
            self.assertFalse(changes.is_older(unknown, versions[0]) or changes.is_older(versions[0], unknown))
