"""Sieve in a cluster: scripts are edited at any node, count at all of them, and survive the coordinator."""

import os
import pathlib
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.cluster_case import ALICE, BOB, PATIENCE, ClusterCase, run_cluster_tests
from fixtures.outgoing_mail import queue_is_empty
from fixtures.posthorn_node import wait_until
from fixtures.remote_server import RemoteServer
from fixtures.sieve_node import REQUIRE, ManageSieve

# tools/ is on the path by posthorn_node.
from cluster_nodes import form, settle


class SieveTest(ClusterCase):
    def put(self, node, script):
        with ManageSieve(node.ports["managesieve"], node.ip) as client:
            for answer in (client.log_in(), client.do('PUTSCRIPT "main"', REQUIRE + script), client.do('SETACTIVE "main"')):
                self.assertRegex(answer, "^OK")

    def await_subjects(self, node, folder, expected, account=ALICE):
        wait_until(lambda: sorted(self.subjects(node, account, folder)) == sorted(expected), f"{expected} in {folder}", PATIENCE)

    def check_a_large_script_is_stored_by_each_leader(self, home):
        accounts = [f"user{number}@example.test" for number in range(12)]
        home.add_accounts(accounts)
        for account in accounts:
            home.run("sieve", "put", account, "large", "-", stdin="# A comment.\n" * 1000 + "keep;\n")

    def test_scripts_and_what_they_remember_hold_at_each_node_and_after_a_failover(self):
        remote = self.enterContext(RemoteServer())
        nodes = [self.make_node(number, more=f'[managesieve]\nlisten = ["{self.network}.{number}:0"]\n[sieve]\nbefore = []\n'
                                f'[filter]\nenabled = false\n[deliver]\nroutes = ["* smtp:127.0.0.1:{remote.port}"]')
                 for number in (1, 2, 3)]
        home = form(nodes)
        others = self.without(nodes, home)
        # Each node has then seen the account without a script, and later with an older one.
        for node in nodes:
            self.send(node, ALICE, f"plain {node.number}")
        self.await_subjects(home, "INBOX", ["plain 1", "plain 2", "plain 3"])
        for editor, folder in zip(others, ("First", "Second")):
            self.put(editor, f'fileinto :create "Unedited"; addheader "X-Rule" "1"; fileinto :create "{folder}"; vacation "away";')
            for node in nodes:
                self.send(node, ALICE, f"mail {node.number}")
            self.await_subjects(editor, folder, ["mail 1", "mail 2", "mail 3"])
        self.check_a_large_script_is_stored_by_each_leader(home)
        site = pathlib.Path(home.folder, "site.sieve")
        site.write_text(REQUIRE + 'if header :is "subject" "site" { fileinto :create "Site"; }')
        self.edit(home, "before = []", f'before = ["{site}"]')
        home.run("reload")
        site.unlink()
        wait_until(lambda: all("sieve.before" in node.log() for node in others), "that the site script is shared", PATIENCE)
        wait_until(lambda: remote.mails and queue_is_empty(home), "the reply", PATIENCE)

        self.kill(home, others)
        settle(others)
        self.send(others[0], ALICE, "later")
        self.send(others[1], BOB, "site")
        self.await_subjects(others[1], "Second", ["mail 1", "mail 2", "mail 3", "later"])
        self.await_subjects(others[1], "Unedited", ["mail 1", "mail 2", "mail 3"] * 2 + ["later"])
        self.await_subjects(others[0], "Site", ["site"], BOB)
        wait_until(lambda: "already answered" in others[0].run("trace", "--subject", "later").stdout, "the trace", PATIENCE)
        self.assertEqual(len(remote.mails), 1)
        self.put(others[1], "keep;")


if __name__ == "__main__":
    run_cluster_tests()
