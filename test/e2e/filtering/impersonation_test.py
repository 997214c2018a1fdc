"""Impersonation and subscription floods, on a node alone and in a cluster. A gateway brings the mail, so that SPF verifies its senders."""

import base64
import contextlib
import email
import email.message
import email.utils
import itertools
import os
import re
import smtplib
import sys
from collections.abc import Sequence
from typing import Any, NamedTuple

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.cluster_case import PATIENCE, run_cluster_tests
from fixtures.dns_server import DnsServer
from fixtures.organisation import ALICE, BOB, CAROL, OrganisationCase
from fixtures.posthorn_node import free_port, wait_until

# tools/ is on the path by posthorn_node.
from cluster_nodes import ClusterNode, await_fronts, settle
from node_process import CommandFailed

TENANT = "tina@tenant.test"
INES = "Ines Duarte <ines.duarte@copperline.test>"
FAKE_INES = "Ines Duarte <ines.duarte@coppreline.test>"
KEYWORD, FLOOD_FOLDER, NOTICE = "$Impersonation", "Mail flood", "A flood of sign-up mail may be hiding a real warning"
IN_THREAD = "In-Reply-To: <1@example.test>\r\n"
SETTINGS = """
[dns]
servers = ["{dns}"]
[deliver]
routes = ["* smtp:127.0.0.1:{closed_port}"]
[filter]
relays_in_front = ["{gateway}"]
rules = "{rules}"
domain_lists = "{lists}"
flood_senders = 9
flood_window = 3600
after_commit = "never"
# What the content is worth does not matter here.
steps_off = ["learn", "signals"]
"""


class Copy(NamedTuple):
    folder: str
    flags: str
    header: email.message.Message

    @property
    def verdict(self) -> str:
        return " ".join(self.header["X-Posthorn-Verdict"].split())

    @property
    def warnings(self) -> list[str]:
        return [field.split(";")[0] for field in self.header.get_all("X-Posthorn-Warning", [])]


class SiteCase(OrganisationCase):
    def start_site(self) -> None:
        self.dns, self.gateway, self.numbers = self.enterContext(DnsServer()), f"{self.network}.99", itertools.count()
        self.start(more=SETTINGS.format(dns=self.dns.server, closed_port=free_port(), gateway=self.gateway,
                                        rules=self.file("rules", "lock_up 25 Subject: ^quarantine\n"),
                                        lists=self.file("lists", "freemail free.test\nnotifier tickets.test\n")))
        self.add(CAROL)
        self.verified: set[str] = set()

    def hand_in(self, author: str, *recipients: str, subject: str = "Question", fields: str = "", text: str = "Do you have a minute?",
                date: float | None = None, node: ClusterNode | None = None, origin: str = "198.51.100.7", envelope: str = "") -> str:
        """Gives the subject, with a number of its own."""
        sender, subject = envelope or email.utils.parseaddr(author)[1], f"{subject} #{next(self.numbers)}#"
        domain = sender.partition("@")[2]
        if domain not in self.verified:
            self.verified.add(domain)
            self.dns.add(domain, "TXT", f"v=spf1 ip4:{origin} -all")
        node = node or self.node
        with smtplib.SMTP(node.ip, node.ports["smtp"], "gateway.test", PATIENCE, (self.gateway, 0)) as client:
            client.sendmail(sender, list(recipients or [ALICE]),
                            f"Received: from mx.{domain} (mx.{domain} [{origin}]) by gateway.test; {email.utils.formatdate()}\r\n"
                            f"From: {author}\r\nTo: {ALICE}\r\nSubject: {subject}\r\nDate: {email.utils.formatdate(date)}\r\n"
                            f"Message-ID: {email.utils.make_msgid(domain=domain)}\r\n{fields}\r\n{text}\r\n")
        return subject

    def copy(self, subject: str, account: str = ALICE) -> Copy:
        found: list[Copy] = []

        def is_found() -> bool:
            for folder in ("INBOX", "Junk", FLOOD_FOLDER, "Filed"):
                exists = client.select(f'"{folder}"', readonly=True)[0] == "OK"
                if exists and (numbers := client.search(None, "SUBJECT", f'"{subject}"')[1][0]):
                    parts: list[Any] = client.fetch(numbers.split()[0], "(FLAGS BODY.PEEK[HEADER])")[1]
                    found.append(Copy(folder, parts[0][0].decode(), email.message_from_bytes(parts[0][1])))
                    return True
            return False
        with self.imap(account) as client:
            wait_until(is_found, f"'{subject}' for {account}", PATIENCE)
        return found[0]

    def expect(self, subject: str, folder: str, *warnings: str, account: str = ALICE) -> Copy:
        copy = self.copy(subject, account)
        self.assertEqual((copy.folder, copy.warnings), (folder, list(warnings)), copy.verdict)
        self.assertEqual(KEYWORD in copy.flags, bool(set(warnings) - {"subscription_flood"}), copy.flags)
        self.assertNotIn("X-Posthorn-Personal", copy.header)
        return copy

    def reasons(self, author: str, recipient: str = ALICE, node: ClusterNode | None = None) -> str:
        text = f"From: {author}\r\nTo: {recipient}\r\nSubject: Question\r\n\r\nDo you have a minute?\r\n"
        output: str = (node or self.node).run("filter", "check", "--to", recipient, "-", stdin=text, check=False).stdout
        return output

    def await_reason(self, reason: str, author: str, recipient: str = ALICE, *, is_given: bool = True,
                     nodes: Sequence[ClusterNode] = ()) -> None:
        def is_so() -> bool:
            return all((reason in self.reasons(author, recipient, node)) == is_given for node in nodes or [self.node])
        wait_until(is_so, f"{reason} for {author} to be {is_given}", PATIENCE)

    def write_to(self, recipient: str, fields: str = "", account: str = ALICE, name: str = "") -> None:
        self.deliver("", email.utils.parseaddr(recipient)[1], sender=account, login=account,
                     text=f"From: {name} <{account}>\r\nTo: {recipient}\r\nSubject: Cables\r\n{fields}\r\nWhat do they cost?\r\n")

    def correspond(self, partner: str, account: str = ALICE) -> None:
        self.write_to(partner, account=account)
        wait_until(lambda: self.copy(self.hand_in(partner, account, fields=IN_THREAD), account).verdict.startswith("known"),
                   f"{partner} to be a correspondent", PATIENCE)

    def sign_up(self, *recipients: str, **options: Any) -> str:
        shop = f"store{next(self.numbers)}.test"
        return self.hand_in(f"Store <news@{shop}>", *recipients, subject="Verify your address", text=f"https://{shop}/yes", **options)

    def is_flooded(self, account: str = ALICE) -> bool:
        return bool(self.node.call("flood.show", address=account)["active"])

    def await_trace(self, sender: str, pattern: str) -> None:
        wait_until(lambda: re.search(pattern, self.posthorn("trace", "--from", sender)), f"{pattern} in the trace", PATIENCE)

    def await_saved_contact(self, account: str) -> None:
        """Until the only one is stored as heard from: its traits come before a month of two bytes (docs/format/known.md)."""
        def is_saved() -> bool:
            with contextlib.suppress(CommandFailed):
                return bool(base64.b64decode(self.node.call("user.values.get", address=account, name="filter/contacts")["base64"])[-3] & 2)
            return False
        wait_until(is_saved, f"the contact of {account}", PATIENCE)

    def act_on(self, subject: str, *command: str, account: str = ALICE, node: ClusterNode | None = None) -> None:
        folder, usual = self.copy(subject, account).folder, self.node
        self.node = node or usual
        with self.imap(account) as client:
            client.select(folder)
            uid = client.uid("SEARCH", "SUBJECT", f'"{subject}"')[1][0].decode()
            self.assertEqual(client.uid(command[0], uid, *command[1:])[0], "OK")
        self.node = usual

    def allowlist(self, account: str = ALICE) -> list[str]:
        return [row["sender"] for row in self.node.call("senders.list", address=account)["senders"]]

    def await_allowlist(self, sender: str, account: str = ALICE, *, has_it: bool = True) -> None:
        wait_until(lambda: (sender in self.allowlist(account)) == has_it, f"{sender} on the allowlist to be {has_it}", PATIENCE)

    def reconfigure(self, old: str, new: str) -> None:
        self.edit(self.node, old, new)
        self.posthorn("reload")


class OneNode(SiteCase):
    def test_impersonation(self) -> None:
        self.start_site()
        self.posthorn("domain", "add", "tenant.test")
        self.add(TENANT)
        self.posthorn("user", "set", BOB, "--name", "Dr. Robert Kühn")
        self.await_reason("name_of_colleague", "Robert Kuehn <rk@free.test>")
        self.correspond(INES)
        for task in (self.a_name_alone_is_a_warning, self.a_known_name_at_a_lookalike_is_junk, self.replies_that_go_elsewhere,
                     self.each_recipient_has_a_verdict_of_its_own, self.the_keyword_arrives_on_every_path,
                     self.an_account_without_a_name_has_the_one_that_it_sends_under, self.names_and_contacts_follow_their_accounts,
                     self.spam_under_a_known_name_earns_a_bad_reputation, self.a_second_domain_is_excused,
                     self.a_decision_lasts_until_it_is_taken_back, self.a_release_is_a_decision, self.it_can_be_turned_off):
            with self.subTest(task.__name__):
                task()

    def a_name_alone_is_a_warning(self) -> None:
        subject = self.hand_in('"KUHN, Robert" <rk@free.test>')
        copy = self.expect(subject, "INBOX", "name_of_colleague")
        self.assertIn("name_of_colleague 2.0", copy.verdict)
        self.assertEqual((copy.header["From"], copy.header["Subject"]), ('"KUHN, Robert" <rk@free.test>', subject))
        self.await_trace("rk@free.test", "the name of a colleague at the outside address rk@free.test")
        self.expect(self.hand_in("Ines Duarte <ines@free.test>"), "INBOX", "name_of_correspondent")
        self.expect(self.hand_in("Robert Kuhn via Chess <chess@lists.test>", fields=f"Reply-To: {BOB}\r\n"), "INBOX")
        self.expect(self.hand_in("Robert Kuhn <case-7@tickets.test>"), "INBOX")
        forged = "X-Posthorn-Warning: subscription_flood; forged\r\nx-posthorn-personal: 0; 6.0; suspect; score 9.0\r\n"
        self.expect(self.hand_in("Kim Park <kim@free.test>", fields=forged), "INBOX")
        self.write_to("robert@free.test")
        self.expect(self.hand_in("Robert Kuhn <robert@free.test>"), "INBOX")

    def a_known_name_at_a_lookalike_is_junk(self) -> None:
        self.expect(self.hand_in(FAKE_INES), "Junk", "impersonation")
        self.expect(self.hand_in("Robert Kuhn <bob@exarnple.test>"), "Junk", "impersonation")
        self.expect(self.hand_in("Accounts <accounts@c0pperline.test>"), "INBOX", "lookalike_domain")
        self.write_to(FAKE_INES, IN_THREAD)
        self.assertNotIn("correspondent -", self.expect(self.hand_in(FAKE_INES), "Junk", "impersonation").verdict)
        self.assertTrue(self.expect(self.hand_in(INES), "INBOX").verdict.startswith("known"))
        self.posthorn("filter", "good", "coppreline.test", "--user", ALICE)
        self.expect(self.hand_in(FAKE_INES), "INBOX")

    def replies_that_go_elsewhere(self) -> None:
        self.expect(self.hand_in(INES, fields=IN_THREAD + "Reply-To: sales@copperline.test\r\n"), "INBOX")
        self.expect(self.hand_in(INES, fields=IN_THREAD + "Reply-To: ines.duarte@copperlime.test\r\n"), "Junk", "reply_to_lookalike")
        changed = self.expect(self.hand_in(INES, fields=IN_THREAD + "Reply-To: duarte@free.test\r\n"), "INBOX", "reply_to_changed")
        self.assertTrue(changed.verdict.startswith("normal"), changed.verdict)

    def each_recipient_has_a_verdict_of_its_own(self) -> None:
        subject = self.hand_in("Ines Duarte <ines.duarte@copperlinne.test>", ALICE, CAROL, TENANT)
        self.assertEqual(self.expect(subject, "Junk", "impersonation").header["X-Spam-Flag"], "YES")
        for account in (CAROL, TENANT):
            self.assertNotIn("impersonation", self.expect(subject, "INBOX", account=account).header.as_string())
        self.await_trace("ines.duarte@copperlinne.test", f"{ALICE}: delivered to the Junk folder .*a known name at copperlinne.test")
        subject = self.hand_in("Robert Kuhn <rk@free.test>", CAROL, TENANT)
        self.expect(subject, "INBOX", "name_of_colleague", account=CAROL)
        self.assertNotIn("colleague", self.expect(subject, "INBOX", account=TENANT).header.as_string())

    def the_keyword_arrives_on_every_path(self) -> None:
        author = "Robert Kuhn <rk@free.test>"
        self.posthorn("sieve", "put", CAROL, "main", self.file("script", 'require ["fileinto", "mailbox"]; fileinto :create "Filed";'),
                      "--activate")
        self.expect(self.hand_in(author, CAROL), "Filed", "name_of_colleague", account=CAROL)
        subject = self.hand_in(author, ALICE, TENANT, subject="quarantine")
        (held,) = self.rows("queue", "list", "--class", "held")
        self.posthorn("queue", "release", held["id"])
        self.expect(subject, "INBOX", "name_of_colleague")
        self.expect(subject, "INBOX", account=TENANT)
        self.reconfigure('after_commit = "never"', 'after_commit = "always"')
        self.expect(self.hand_in(author), "INBOX", "name_of_colleague")
        subject = self.hand_in("Ines Duarte <ines.duarte@copperlinne.test>", ALICE, TENANT)
        self.expect(subject, "Junk", "impersonation")
        self.expect(subject, "INBOX", account=TENANT)
        self.reconfigure('after_commit = "always"', 'after_commit = "never"')

    def an_account_without_a_name_has_the_one_that_it_sends_under(self) -> None:
        self.write_to("someone@far.test", account=CAROL, name="Carol Achebe")
        self.await_reason("name_of_colleague", "Carol Achebe <carol@free.test>")

    def names_and_contacts_follow_their_accounts(self) -> None:
        dana, renamed, outsider = "dana@example.test", "dana@tenant.test", "Dana Whitfield <dw@free.test>"
        fake = "Ines Duarte <ines.duarte@copperlinne.test>"
        self.add(dana)
        self.posthorn("user", "set", dana, "--name", "Dana Whitfield")
        self.correspond(INES, dana)
        self.await_saved_contact(dana)
        self.await_reason("name_of_colleague", outsider)
        self.node.stop()
        self.node.start()
        self.assertIn("name_of_colleague", self.reasons(outsider))
        self.assertIn("impersonation", self.reasons(fake, dana))
        self.posthorn("user", "rename", dana, renamed)
        self.await_reason("name_of_colleague", outsider, is_given=False)
        self.await_reason("name_of_colleague", outsider, TENANT)
        self.assertIn("impersonation", self.reasons(fake, renamed))
        backup = os.path.join(self.folder, "backup")
        self.posthorn("backup", backup)
        self.posthorn("user", "remove", renamed, "--purge", "--yes")
        self.await_reason("name_of_colleague", outsider, TENANT, is_given=False)
        self.posthorn("restore", backup, "--account", renamed)
        self.await_reason("name_of_colleague", outsider, TENANT)
        self.await_reason("impersonation", fake, renamed)

    def spam_under_a_known_name_earns_a_bad_reputation(self) -> None:
        def verdict_after(author: str, subject: str, origin: str) -> str:
            for _ in range(6):
                self.hand_in(author, subject=subject, origin=origin)
            return self.copy(self.hand_in(author, origin=origin)).verdict
        self.assertIn("bad_reputation", verdict_after("Robert Kuhn <rk@pest.test>", "quarantine", "192.0.2.66"))
        self.assertNotIn("bad_reputation", verdict_after("Robert Kuhn <rk@exampel.test>", "Question", "203.0.113.66"))

    def a_second_domain_is_excused(self) -> None:
        moved, hyphenated = "Ines Duarte <ines.duarte@copperline-group.test>", "Ines Duarte <ines.duarte@copper-line.test>"
        self.act_on(self.hand_in(moved), "MOVE", "INBOX")
        self.await_allowlist("ines.duarte@copperline-group.test")
        self.expect(self.hand_in(moved), "INBOX")
        neighbour = "Ines Duarte <sales@copperline-group.test>"
        wait_until(lambda: self.copy(self.hand_in(neighbour)).folder == "INBOX", "the good record", PATIENCE)
        self.expect(self.hand_in(neighbour), "INBOX", "lookalike_domain")
        self.expect(self.hand_in(hyphenated), "Junk", "impersonation")
        self.correspond("orders@copper-line.test")
        self.expect(self.hand_in(hyphenated), "INBOX")

    def a_decision_lasts_until_it_is_taken_back(self) -> None:
        author, address = "Robert Kuhn <robert@home.test>", "robert@home.test"
        self.act_on(self.hand_in("Robert Kuhn <fraud@home.test>"), "STORE", "FLAGS", "($NotJunk)")
        self.act_on(self.hand_in("Robert Kuhn <fraud@home.test>"), "STORE", "-FLAGS", f"({KEYWORD})")
        with self.imap(ALICE) as client:
            client.create("Evidence")
        filed, reported = self.hand_in("Ines Duarte <fraud@c0pperline.test>"), self.hand_in("Robert Kuhn <fraud@home.test>")
        for mail, folders in ((filed, ["Evidence"]), (reported, ["Junk", "INBOX"])):
            self.act_on(mail, "STORE", "FLAGS", "(\\Seen)")  # This drops the keyword.
            for folder in folders:
                self.act_on(mail, "MOVE", folder)
        self.act_on(self.hand_in(author), "STORE", "+FLAGS", "($KnownSender)")
        self.await_allowlist(address)
        self.assertNotIn("fraud@", " ".join(self.allowlist()))
        self.expect(self.hand_in(author, CAROL), "Filed", "name_of_colleague", account=CAROL)
        self.expect(self.hand_in(author, origin="203.0.113.5"), "Junk", "name_of_colleague")
        self.assertEqual(self.copy(self.hand_in("Robert Kuhn <robert@other.test>", envelope=address)).warnings, ["name_of_colleague"])
        quiet = self.hand_in(author)
        self.expect(quiet, "INBOX")
        self.act_on(quiet, "MOVE", "Junk")
        self.await_allowlist(address, has_it=False)

    def a_release_is_a_decision(self) -> None:
        self.hand_in("Lotte Berg <lotte@auction.test>", TENANT, subject="quarantine")
        wait_until(lambda: self.node.call("quarantine.list", address=TENANT)["mails"], "the quarantine", PATIENCE)
        self.node.call("quarantine.release", address=TENANT, id=self.node.call("quarantine.list", address=TENANT)["mails"][0]["id"])
        self.assertEqual(self.allowlist(TENANT), ["lotte@auction.test"])

    def it_can_be_turned_off(self) -> None:
        self.reconfigure("flood_senders", "colleague_names_max = 1\nflood_senders")
        self.assertNotIn("name_of_colleague", self.reasons("Robert Kuhn <rk@free.test>"))
        self.write_to(f"Robert Kuhn <{BOB}>")
        self.assertIn("name_of_colleague", self.reasons("Robert Kuhn <rk@free.test>"))
        self.reconfigure('"signals"]', '"signals", "impersonation"]')
        self.expect(self.hand_in("Robert Kuhn <bob@exarnple.test>"), "INBOX")

    def test_a_subscription_flood(self) -> None:
        support = "support@example.test"
        self.start_site()
        self.add(support)
        self.correspond(INES, BOB)
        self.copy(self.hand_in("Bank <statements@bank.test>", BOB), BOB)
        for number in range(10):
            self.sign_up(support)
            self.sign_up(CAROL, date=1e9)
            self.hand_in(f"Customer <buyer@firm{number}.test>", CAROL)
        for _ in range(14):
            self.sign_up(BOB)
        for account in (BOB, ALICE):  # The second is the postmaster.
            self.copy(NOTICE, account)
        self.assertEqual([self.is_flooded(account) for account in (BOB, support, CAROL)], [True, False, False])
        self.assertIn(FLOOD_FOLDER, self.posthorn("filter", "flood", BOB))

        subject = self.sign_up(BOB, CAROL)
        self.expect(subject, FLOOD_FOLDER, "subscription_flood", account=BOB)
        self.assertNotIn("flood", self.expect(subject, "INBOX", account=CAROL).header.as_string())
        for author in (INES, "Sales <sales@copperline.test>", "Bank <alerts@bank.test>", "Kim Park <kim@free.test>"):
            self.expect(self.hand_in(author, BOB), "INBOX", account=BOB)

        wait_until(lambda: "subscription_flood" in self.node.log(), "the report")
        self.node.stop()
        self.node.start()
        self.expect(self.hand_in("Shop <orders@hidden.test>", BOB), FLOOD_FOLDER, "subscription_flood", account=BOB)
        self.await_trace("orders@hidden.test", f'set aside in the folder "{FLOOD_FOLDER}"')
        self.assertEqual(self.subjects_of(BOB).count(NOTICE), 1)

        for off in (f'flood_exempt = ["{BOB}"]\nflood_senders = 9', "flood_senders = 0"):
            self.reconfigure("flood_senders = 9", off)
            self.expect(self.sign_up(BOB), "INBOX", account=BOB)
            self.reconfigure(off, "flood_senders = 9")
        self.reconfigure("flood_window = 3600", "flood_window = 1")
        wait_until(lambda: not self.is_flooded(BOB), "the flood to end by itself")
        self.expect(self.hand_in("Shop <orders@later.test>", BOB), "INBOX", account=BOB)


class Cluster(SiteCase):
    node_count = 3

    def test_all_nodes_judge_alike_also_after_a_failover(self) -> None:
        self.start_site()
        self.posthorn("user", "set", BOB, "--name", "Robert Kuhn")
        self.correspond(INES)
        self.await_saved_contact(ALICE)
        self.await_reason("name_of_colleague", "Robert Kuhn <rk@free.test>", nodes=self.nodes)
        self.await_reason("impersonation", FAKE_INES, nodes=self.nodes)
        for node in self.nodes:
            self.expect(self.hand_in(FAKE_INES, ALICE, BOB, node=node), "Junk", "impersonation")
            for _ in range(7):  # No node sees enough of them.
                self.sign_up(CAROL, node=node)
        self.copy(NOTICE, CAROL)
        private = [f"Robert Kuhn <robert@home{node.number}.test>" for node in self.nodes]
        for node, author in zip(self.nodes, private):
            self.act_on(self.hand_in(author), "STORE", "+FLAGS", "($KnownSender)", node=node)
        wait_until(lambda: len(self.allowlist()) == len(private), "a decision from each node", PATIENCE)

        coordinator = settle(self.nodes)
        others = self.without(self.nodes, coordinator)
        self.kill(coordinator, others)
        await_fronts(self.without(others, settle(others)))
        for self.node in others:
            def is_judged_as_before() -> bool:
                with contextlib.suppress(smtplib.SMTPException, OSError):
                    return (self.copy(self.hand_in(FAKE_INES)).folder == "Junk"
                            and self.copy(self.sign_up(CAROL), CAROL).folder == FLOOD_FOLDER)
                return False
            wait_until(is_judged_as_before, f"the verdicts of node {self.node.number}", PATIENCE)
            self.expect(self.hand_in(private[0]), "INBOX")
        self.assertIn("no mail is being set aside", self.posthorn("filter", "end-flood", CAROL))
        wait_until(lambda: self.copy(self.sign_up(CAROL), CAROL).folder == "INBOX", "the end of the flood", PATIENCE)


if __name__ == "__main__":
    run_cluster_tests()
