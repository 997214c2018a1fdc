"""`status` warns of a site that one failed disk would destroy."""

import os
import sys
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from defaults.default_site import DefaultSite
from fixtures.posthorn_node import ROOT, Node
from fixtures.run_tests import run_tests


class BackupWarningsTest(unittest.TestCase):
    def test_no_backup_is_a_warning(self):
        with DefaultSite() as site:
            self.assertIn("warning: backup: no backup of this site is recorded", site.run("status").stdout)

    def test_a_development_node_warns_too(self):
        with Node() as node:
            self.assertIn("warning: backup: no backup of this site is recorded", node.run("status").stdout)

    def test_a_target_beside_the_volume_is_a_warning(self):
        with DefaultSite({"backup.target": os.path.join(ROOT, "build/e2e"), "backup.schedule": ""}) as site:
            self.assertIn("warning: backup.target: it is on the same file system", site.run("status").stdout)

    def test_a_backup_into_another_folder_beside_the_volume_warns(self):
        with DefaultSite() as site:
            folder = os.path.join(site.folder, "backups")
            self.assertIn(f"{folder}: it is on the same file system", site.run("backup", folder, "--quiet").stderr)
            self.assertRegex(site.run("status").stdout, "warning: backup: the last backup is on the same file system.*on another disk")


if __name__ == "__main__":
    run_tests()
