"""Domains, aliases and lists that commands manage, their limits, and the archive."""

import http.client
import os
import shutil
import ssl
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.api_client import client_with_role
from fixtures.cluster_case import run_cluster_tests
from fixtures.organisation import ALICE, BOB, CAROL, OrganisationCase
from fixtures.outgoing_mail import queue_is_empty
from fixtures.posthorn_node import wait_until

ANN, STAFF = "ann@second.test", "staff@example.test"


class AddressesTest(OrganisationCase):
    def test_a_domain_is_served_as_soon_as_it_is_added(self):
        self.start()
        self.assertEqual(self.deliver("early", ANN), 550)
        self.posthorn("domain", "add", "Second.Test.")
        self.posthorn("domain", "add", "bücher.test", "--alias-of", "second.test")
        self.add(ANN)
        self.assertEqual([self.deliver("direct", ANN), self.submit("queued", BOB, "ann@xn--bcher-kva.test", ALICE)], [250, 250])
        self.await_subjects(ANN, "direct", "queued")
        self.assertEqual([(row["domain"], row["source"]) for row in self.rows("domain", "list")],
                         [("example.test", "configuration"), ("second.test", "command"), ("xn--bcher-kva.test", "command")])
        self.assertIn("second.test", self.posthorn("status"))
        self.assertIn("_dmarc.second.test", self.posthorn("dns", "--address", "192.0.2.1"))
        self.assertIn("second.test", self.posthorn("dkim", "list") + self.warnings)
        self.assertIn(f"the account {ANN}", self.posthorn("config", "resolve", "ann@bücher.test"))
        self.assertNotIn("second.test is not served", self.node.run("config", "check", check=False).stdout)
        web = http.client.HTTPSConnection(self.node.ip, self.https_port, context=ssl._create_unverified_context())
        self.addCleanup(web.close)
        web.request("GET", "/.well-known/mta-sts.txt", headers={"Host": "mta-sts.second.test"})
        self.assertIn("STSv1", web.getresponse().read().decode())
        self.fails("already", "domain", "add", "example.test")
        self.fails(f"still has the account {ANN}", "domain", "remove", "second.test")
        self.posthorn("user", "remove", ANN, "--yes")
        self.fails("still has the alias domain", "domain", "remove", "second.test")
        for domain in ("bücher.test", "second.test"):
            self.posthorn("domain", "remove", domain)
        self.assertEqual(self.deliver("late", ANN), 550)

    def start(self, mail="", more=""):
        super().start(mail, more + '\n[mta_sts]\nmx = ["mx.example.test"]')

    def test_a_domain_has_defaults_and_limits(self):
        self.start()
        self.posthorn("domain", "add", "second.test", "--quota", "1GB", "--quota-max", "2GB", "--accounts-max", "2", "--aliases-max", "1")
        self.add(ANN)
        self.assertEqual(self.rows("user", "show", ANN)[0]["bytes_max"], 1 << 30)
        self.posthorn("user", "quota", ANN, "--bytes", "2GB")
        for size in ("3GB", "none"):
            self.fails("at most", "user", "quota", ANN, "--bytes", size)
        self.fails("may have 2 accounts", "user", "import", "-", stdin="address\nb@second.test\nc@second.test\n")
        self.posthorn("team", "add", "info@second.test")
        self.fails("may have 2 accounts", "user", "add", "b@second.test", "--no-password")
        self.fails("may have 2 accounts", "user", "rename", BOB, "b@second.test")
        self.posthorn("alias", "add", "one@second.test", ANN)
        self.posthorn("alias", "add", "one@second.test", BOB)
        self.fails("may have 1 aliases", "list", "add", "two@second.test")
        self.posthorn("domain", "set", "second.test", "--accounts-max", "none")
        self.posthorn("user", "add", "b@second.test", "--no-password")
        self.assertEqual(self.rows("domain", "show", "second.test")[0]["accounts"], 3)

    def test_aliases_count_at_once_and_files_win(self):
        self.start(mail=f'virtual_files = ["{self.file("virtual", f"boss@example.test {ALICE}")}"]')
        self.posthorn("alias", "add", "boss@example.test", BOB)
        self.assertIn("the file wins", self.warnings)
        self.posthorn("alias", "add", "sales@example.test", "boss@example.test", BOB, "nobody@example.test")
        self.assertIn("there is no account nobody@example.test", self.warnings)
        self.posthorn("alias", "remove", "sales@example.test", "nobody@example.test")
        self.assertEqual([self.deliver(name, f"{name}@example.test") for name in ("boss", "sales", "typo")], [250, 250, 550])
        self.posthorn("alias", "add", "@example.test", BOB)
        self.assertEqual(self.deliver("typo", "typo@example.test"), 250)
        self.assertEqual(self.deliver("as sales", ALICE, sender="sales@example.test", login=BOB), 250)
        self.await_subjects(ALICE, "boss", "sales", "as sales")
        self.await_subjects(BOB, "sales", "typo")
        self.posthorn("alias", "add", "ping@example.test", "pong@example.test")
        self.posthorn("alias", "add", "pong@example.test", "ping@example.test")
        self.assertIn("leads back to itself", self.warnings)
        self.assertEqual(self.deliver("loop", "ping@example.test"), 451)
        self.fails("looks like a pattern", "alias", "add", "order-*@example.test", BOB)
        self.fails("looks like a pattern", "list", "add", "%@example.test", BOB)
        self.fails("looks like a pattern", "alias", "import", "-", stdin=f"/^order/@example.test {BOB}\n")
        self.posthorn("alias", "remove", "@example.test")
        self.assertEqual(self.deliver("typo", "typo@example.test"), 550)

    def test_a_stored_alias_that_looks_like_a_pattern_stays_literal_and_can_be_changed(self):
        self.start()
        starred = "shop-*@example.test"
        self.add(starred)
        self.posthorn("alias", "add", starred, ALICE)
        self.posthorn("user", "remove", starred, "--purge", "--yes")
        self.posthorn("alias", "import", "-", stdin=f"{starred} {ALICE}\n")
        self.posthorn("alias", "add", starred, BOB)
        self.assertEqual([self.deliver("literal", starred), self.deliver("matching", "shop-1@example.test")], [250, 550])
        for target in (ALICE, BOB):
            self.await_subjects(target, "literal")
        self.posthorn("alias", "remove", starred)
        self.fails("looks like a pattern", "alias", "add", starred, BOB)

    def test_an_alias_has_the_protection_of_the_accounts_that_it_leads_to(self):
        self.start()
        self.add(CAROL)
        self.posthorn("role", "set", CAROL, "admin")
        self.posthorn("user", "rename", CAROL, "boss@example.test")
        self.posthorn("alias", "add", "ceo@example.test", CAROL, "boss@home.test")
        self.posthorn("alias", "add", "sales@example.test", CAROL, ALICE)
        self.posthorn("alias", "add", "@example.test", CAROL)
        self.posthorn("list", "add", "board@example.test", CAROL)
        api = client_with_role(self, "domain-admin", "--domain", "example.test")
        for address in (CAROL, "carol+bank@example.test", "ceo@example.test"):
            api.call("POST", "/aliases", {"address": address, "targets": [BOB]}, 403)
        api.call("DELETE", f"/aliases/{CAROL}", status=403)
        api.call("GET", f"/aliases/{CAROL}")
        for address in ("sales@example.test", "new@example.test"):
            api.call("POST", "/aliases", {"address": address, "targets": [BOB]})
        api.call("POST", "/lists", {"address": "board@example.test", "members": [BOB]})

    def test_aliases_are_imported_and_listed_in_pages(self):
        self.start()
        lines = "".join(f"alias{n:04}@example.test\t{BOB},\n  {ALICE}\n" for n in range(2500))
        self.fails("-:5001: elsewhere.test is no domain", "alias", "import", "-", stdin=lines + f"x@elsewhere.test {BOB}\n")
        self.assertEqual(self.rows("alias", "list"), [])
        self.assertIn("created: 2500", self.posthorn("alias", "import", "-", stdin=lines + f"Alias0000@Example.Test {CAROL}, {BOB}\n"))
        self.assertIn("alias0000@example.test gets the targets of 2 lines", self.warnings)
        entries = [{"address": "alias0001@example.test", "targets": [target]} for target in (CAROL, BOB)]
        client_with_role(self, "admin").call("POST", "/alias-imports", {"aliases": entries})
        self.assertEqual([row["targets"] for row in self.rows("alias", "list")[:2]], [[BOB, ALICE, CAROL], [CAROL, BOB]])
        self.assertEqual([row["address"] for row in self.rows("alias", "list")], [f"alias{n:04}@example.test" for n in range(2500)])
        self.assertEqual(self.deliver("last", "alias2499@example.test"), 250)
        self.await_subjects(BOB, "last")

    def test_only_members_write_to_a_members_only_list(self):
        self.start()
        self.add(CAROL)
        self.posthorn("list", "add", "board@example.test", ALICE)
        self.posthorn("list", "add", STAFF, "board@example.test", BOB, "--members-only", "--sender", "auditor@example.org")
        self.posthorn("alias", "add", "everybody@example.test", STAFF)
        for recipient in (STAFF, "everybody@example.test", "staff+x@example.test"):
            self.assertEqual([self.deliver("stranger", recipient), self.deliver("forged", recipient, sender=BOB),
                              self.submit("colleague", CAROL, recipient), self.deliver("bounce", recipient, sender="")], [550] * 4)
        of_auditor = "From: auditor@example.org\r\nSubject: allowed\r\n\r\nA mail.\r\n"
        self.assertEqual([self.submit("member", ALICE, STAFF), self.deliver("", STAFF, text=of_auditor)], [250, 250])
        self.assertEqual(self.deliver("as the list", CAROL, sender=STAFF, login=BOB), 550)
        self.posthorn("list", "add", STAFF, "--anyone")
        self.assertEqual(self.deliver("open", STAFF), 250)
        self.await_subjects(BOB, "member", "allowed", "open")

    def test_rights_follow_the_members_of_a_list(self):
        def opens(account):
            with self.imap(account) as client:
                return client.select("Shared/info@example.test/INBOX", readonly=True)[0] == "OK"
        self.start()
        self.add(CAROL)
        self.posthorn("team", "add", "info@example.test", ALICE, "--rights", "read")
        self.posthorn("list", "add", STAFF, ALICE, BOB)
        self.posthorn("alias", "add", BOB, BOB, CAROL)
        self.posthorn("acl", "grant", "info@example.test", STAFF, "--group")
        self.assertEqual([opens(account) for account in (ALICE, BOB, CAROL)], [True, True, False])
        self.posthorn("list", "add", STAFF, CAROL, "--replace")
        self.assertEqual([opens(account) for account in (ALICE, BOB, CAROL)], [True, False, True])
        self.posthorn("acl", "revoke", "info@example.test", STAFF, "--group")
        self.assertEqual([opens(account) for account in (ALICE, BOB, CAROL)], [True, False, False])

        self.posthorn("acl", "grant", "info@example.test", STAFF, "--group")
        self.posthorn("list", "remove", STAFF)
        self.assertIn("its rights on shared mailboxes (1) have ended", self.warnings)
        self.posthorn("list", "add", STAFF, BOB)
        self.assertEqual([opens(account) for account in (ALICE, BOB, CAROL)], [True, False, False])

    def test_the_archives_get_one_copy_of_all_mail_and_no_right(self):
        self.start(mail=f'archive = "{CAROL}"')
        self.posthorn("domain", "add", "second.test")
        self.fails("no account", "domain", "set", "second.test", "--archive", "vault@second.test")
        self.add(CAROL, ANN, "vault@second.test")
        self.posthorn("domain", "set", "second.test", "--archive", "vault@second.test")
        self.deliver("received", ANN, BOB)
        self.submit("sent", ANN, "far@elsewhere.test")
        self.submit("other domain", ALICE, BOB)
        self.submit("to the archive", ALICE, CAROL)
        self.await_subjects(CAROL, "received", "sent", "other domain", "to the archive")
        self.await_subjects("vault@second.test", "received", "sent")
        for mail in self.mails(BOB).values():
            self.assertNotRegex(mail.as_string(), "carol|vault")
        self.assertEqual(self.deliver("as another", BOB, sender=ANN, login=CAROL), 550)

    def test_the_former_address_of_the_archive_stays_while_the_configuration_names_it(self):
        self.start(mail='archive = "vault@second.test"')
        self.posthorn("domain", "add", "second.test")
        self.add("vault@second.test")
        self.posthorn("user", "rename", "vault@second.test", "safe@second.test")
        self.fails("set that key to safe@second.test", "alias", "remove", "vault@second.test")
        self.fails("mail.archive", "alias", "add", "vault@second.test", BOB)
        self.posthorn("domain", "rename", "second.test", "third.test", "--yes")
        self.fails("mail.archive", "domain", "remove", "second.test")
        self.deliver("received", BOB)
        self.await_subjects("safe@third.test", "received")


class AddressesInClusterTest(AddressesTest):
    node_count = 2


class AddressesStayTest(OrganisationCase):
    def test_they_outlive_a_kill_a_lost_index_and_a_restore(self):
        self.start()
        self.posthorn("domain", "add", "second.test")
        self.posthorn("user", "rename", BOB, ANN)
        self.posthorn("list", "add", STAFF, ANN)
        backups = os.path.join(self.folder, "backups")
        self.posthorn("backup", backups)
        for round_number, lost in enumerate([[], ["index"], ["index", "volume.mffs"]]):
            self.node.kill()
            for name in lost:
                path = os.path.join(self.node.folder, name)
                (shutil.rmtree if os.path.isdir(path) else os.remove)(path)
            if "volume.mffs" in lost:
                self.posthorn("restore", "--allow-newer-mail", backups)
            self.node.start()
            self.assertEqual(self.deliver(f"round {round_number}", STAFF, BOB), 250)
            wait_until(lambda: queue_is_empty(self.node), "the delivery")
            self.assertIn(f"round {round_number}", self.subjects_of(ANN) + self.subjects_of(ANN, "Junk"))
            self.assertEqual(len(self.rows("audit", "list.add")), 1)


if __name__ == "__main__":
    run_cluster_tests()
