"""Posthorn on each Debian release that it supports (`make test-debian`), and the way from one to the next.

Each system is minimal at first (scripts/test/in-debian.sh) and stays in build/debian. They share this machine's loopback,
where the README's ports must be free.
"""

import imaplib
import os
import shutil
import smtplib
import subprocess
import sys
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.posthorn_node import ROOT, Node, message
from fixtures.readme import send_and_read_first_mail
from fixtures.run_tests import run_tests
from package.debian_releases import SYSTEMS, in_debian, serving


def installed_program(release):
    """A script that runs the installed package of that release with that release's libraries, on this machine's files."""
    system = SYSTEMS / f"{release}-package"
    script = SYSTEMS / f"{release}-program/posthorn"
    script.parent.mkdir(exist_ok=True)
    shutil.copy(system / "usr/lib/posthorn/posthorn-raft.so", script.parent)  # Tests of clusters check that it is there.
    inside = f'mount --bind {system}/usr /usr && exec /usr/bin/posthorn "$@"'
    script.write_text(f"""#!/bin/sh\nexec unshare --mount sh -c '{inside}' sh "$@"\n""")
    script.chmod(0o755)
    return str(script)


class OnARelease:
    release = None

    def test_1_make_run_in_a_clone_gives_the_first_mail(self):
        shutil.rmtree(SYSTEMS / f"{self.release}-clone/src/var", ignore_errors=True)
        with serving(in_debian(self.release, "clone", "make", "run")):
            send_and_read_first_mail()

    def test_2_make_test_passes(self):
        subprocess.run(in_debian(self.release, "clone", "make", "test"), check=True)

    def test_3_the_package_gives_the_first_mail_on_a_system_without_build_tools(self):
        shutil.rmtree(SYSTEMS / f"{self.release}-clone/src/build/deb", ignore_errors=True)
        subprocess.run(in_debian(self.release, "clone", "make", "deb"), check=True)
        shutil.rmtree(SYSTEMS / f"{self.release}-package", ignore_errors=True)
        subprocess.run(in_debian(self.release, "package", "apt-get", "-qq", "update"), check=True)
        (package,) = (SYSTEMS / f"{self.release}-clone/src/build/deb").glob("posthorn_*.deb")
        shutil.copy(package, SYSTEMS / f"{self.release}-package/tmp")
        install = ["apt-get", "-qq", "install", "-y", "--no-install-recommends", f"/tmp/{package.name}"]
        subprocess.run(in_debian(self.release, "package", *install), stdout=subprocess.DEVNULL, check=True)
        as_its_user = ["setpriv", "--reuid=posthorn", "--regid=posthorn", "--clear-groups", "env", "--chdir=/var/lib/posthorn"]
        with serving(in_debian(self.release, "package", *as_its_user, "posthorn", "serve", "--config", "/src/config/dev.toml")):
            send_and_read_first_mail()


class Debian12(OnARelease, unittest.TestCase):
    release = 12


class Debian13(OnARelease, unittest.TestCase):
    release = 13


class UpgradeFrom12To13(unittest.TestCase):
    """With the packages that the tests above have installed."""

    def test_a_volume_and_its_index_go_there_and_back(self):
        node = Node()
        self.addCleanup(node.__exit__)
        for count, release in enumerate((12, 13, 12, 13)):
            node.program = [installed_program(release)]
            node.start()
            with imaplib.IMAP4("127.0.0.1", node.ports["imap"]) as imap:
                imap.login("alice@example.test", "posthorn")
                self.assertEqual(int(imap.select()[1][0]), 100 * count)
            with smtplib.SMTP("127.0.0.1", node.ports["smtp"]) as smtp:
                for number in range(100):
                    smtp.sendmail("you@example.org", ["alice@example.test"], message(f"{count} {number}"))
            self.assertEqual(node.stop(), 0)
        self.assertNotIn(" index_dropped ", node.log(), "each RocksDB takes the index of the other as it is")

    def test_a_cluster_goes_there_node_by_node_while_clients_go_on(self):
        programs = {"OLDER_POSTHORN": installed_program(12), "POSTHORN": installed_program(13)}
        for test in ("cluster_test.py", "cluster_queue_test.py"):
            subprocess.run([sys.executable, os.path.join(ROOT, "test/e2e/cluster", test), "-k", "upgraded"],
                           env=os.environ | programs, check=True)


if __name__ == "__main__":
    run_tests()
