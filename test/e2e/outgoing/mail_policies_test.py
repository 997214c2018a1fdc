#!/usr/bin/env python3
"""The policies for mail: an account that receives nothing, one that writes only to colleagues, and copies of sent mail."""

import json
import os
import smtplib
import socketserver
import struct
import subprocess
import sys
import threading
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.api_client import ApiClient, client_with_role
from fixtures.cluster_case import run_cluster_tests
from fixtures.dns_server import DnsServer
from fixtures.monitoring import complete_status
from fixtures.organisation import ALICE, BOB, CAROL, Json, OrganisationCase
from fixtures.outgoing_mail import queue_is_empty
from fixtures.posthorn_node import FAKETIME, POSTHORN, wait_until, with_clock
from fixtures.remote_server import RemoteServer
from fixtures.sieve_node import REQUIRE, mail_text
from jmap.writer import HOUR, Writer

from cluster_nodes import PASSWORD

DAVE, BOSS, TEAM, ALIAS, STAFF = (f"{name}@example.test" for name in ("dave", "boss", "info", "al", "staff"))
PAT, FULL = "pat@far.test", "Your mailbox is full"


class RedirectingMilter(socketserver.StreamRequestHandler):
    """It adds Carol and Dave to a mail for Bob, and removes Alice from any mail."""

    def handle(self) -> None:
        changes = []
        while size := self.rfile.read(4):
            packet = self.rfile.read(int.from_bytes(size))
            if packet.startswith(f"R<{BOB}>".encode()):
                changes += [f"+<{one}>\0".encode() for one in (CAROL, DAVE)]
            elif packet.startswith(f"R<{ALICE}>".encode()):
                changes.append(f"-<{ALICE}>\0".encode())
            replies = {b"O": [b"O" + struct.pack(">III", 6, 0x0c, 0)], b"E": [*changes, b"c"], b"D": [], b"A": [], b"Q": []}
            for reply in replies.get(packet[:1], [b"c"]):
                self.wfile.write(len(reply).to_bytes(4) + reply)
            if packet[:1] in b"EA":
                changes = []


class MailPoliciesCase(OrganisationCase):
    """All mail for other servers goes to `self.far`."""

    def start_site(self, mail: str = "", filters: str = "") -> None:
        dns, self.far = self.enterContext(DnsServer()), self.enterContext(RemoteServer())
        lmtp = f'[lmtp]\nsocket = "{self.folder}/lmtp"\n' if self.node_count == 1 else ""
        self.start(mail=mail, volume_size="256MiB", more=f'[dns]\nservers = ["{dns.server}"]\n[filter]\nsuspect_at = 30\nheld_at = 80\n'
                   f'{filters}[deliver]\nroutes = ["* smtp:127.0.0.1:{self.far.port}"]\n{lmtp}')
        self.add(CAROL, DAVE)

    def set(self, account: str, *options: str) -> None:
        self.posthorn("policy", "set", "--account", account, *options)

    def policy(self, *holder: str) -> Json:
        return dict(self.rows("policy", "show", *holder)[0]["effective"])

    def put(self, account: str, script: str) -> None:
        self.posthorn("sieve", "put", account, "mine", "-", "--activate", stdin=REQUIRE + script)

    def write(self, subject: str, sender: str, recipient: str) -> int:
        """With a header that gets an automatic reply. An account of the site logs in."""
        return self.deliver("", recipient, sender=sender, login="" if sender == PAT else sender, text=mail_text(subject, sender, recipient))

    def queue_for_full_mailbox(self, account: str, sender: str, recipient: str) -> None:
        self.posthorn("user", "quota", account, "--mails", "1")
        self.assertEqual(self.deliver("first", account), 250)
        self.await_subjects(account, "first", FULL)
        self.assertEqual(self.submit("queued", sender, recipient), 250)
        wait_until(lambda: "the mailbox is full" in self.node.run("trace", "--subject", "queued", check=False).stdout, "the attempt")

    def gone_outside(self) -> list[str]:
        wait_until(lambda: queue_is_empty(self.node), "an empty queue", 60)
        return [recipient for mail in self.far.mails for recipient in mail.recipients]


class TextsTest(MailPoliciesCase):
    def test_texts_are_checked_inherited_and_restored(self) -> None:
        self.start_site()
        domain, long = ("--domain", "example.test"), "x" * 15000
        self.posthorn("policy", "set", *domain, "--footer-text-file", self.file("footer", "Müller Ltd\r\nBonn\r\n".encode("utf-16")))
        self.assertEqual(self.policy("--account", BOB)["footer_text"], "Müller Ltd\nBonn")
        self.assertRegex(self.posthorn("policy", "show", "--account", BOB), r"footer-text +Müller Ltd \.\.\. +domain")
        self.set(BOB, "--footer-text-file", self.file("windows", "“Müller” 5 €".encode("cp1252")))
        self.assertEqual(self.policy("--account", BOB)["footer_text"], "“Müller” 5 €")
        self.set(BOB, "--footer-text", "NONE")
        self.set(ALICE, "--footer-text-file", self.file("word", "Inherit\r\n"))
        self.set(ALICE, "--signature-html", "<header>{name}</header>")
        self.assertEqual([self.policy("--account", one)["footer_text"] for one in (BOB, ALICE)], ["none", "Müller Ltd\nBonn"])
        for why, *options in (("save it as UTF-8", "--footer-text-file", self.file("binary", b"M\0ller")),
                              ("control characters", "--signature-text", "a\x1bb"),
                              ("at most 16384 bytes", "--footer-text", "x" * 16385),
                              ("40 KiB together", "--footer-text", long, "--footer-html", long, "--signature-text", long),
                              ("is empty; give a value, none or inherit", "--login-networks", ""),
                              ("is empty", "--footer-text-file", self.file("blank", "\ufeff\r\n".encode())),
                              ("none or inherit", "--enrolment-days", ""),
                              ("whole HTML document", "--footer-html", "<!DOCTYPE html><p>Ltd</p>"),
                              ("whole HTML document", "--signature-html", "<STYLE media=all>p{color:red}</STYLE>"),
                              ("is not a network", "--login-networks", "office")):
            self.fails(why, "policy", "set", *domain, *options)
        self.fails("whole HTML document", "policy", "preview", BOB, "--html", "<p>Ltd</p></body>")

        self.set(CAROL, "--login-networks", "127.0.0.0/8; ::1", "--receiving", "forbidden", "--signature-text", "Carol " * 1000,
                 "--sent-copy", ALICE)
        before, backups = self.policy("--account", CAROL), os.path.join(self.folder, "backups")
        self.assertEqual(before["login_networks"], "127.0.0.0/8, ::1")
        self.posthorn("policy", "set", *domain, "--footer-text", "inherit")
        before["footer_text"] = "none"
        self.posthorn("backup", backups)
        self.posthorn("user", "remove", CAROL, "--purge", "--yes")
        self.posthorn("restore", backups, "--account", CAROL)
        self.assertEqual((self.policy("--account", CAROL), self.deliver("restored", CAROL)), (before, 550))


class ReceivingTest(MailPoliciesCase):
    def test_every_address_that_leads_only_to_the_account_is_refused(self) -> None:
        self.start_site()
        self.posthorn("alias", "add", ALIAS, CAROL)
        self.posthorn("alias", "add", "both@example.test", CAROL, DAVE)
        self.posthorn("list", "add", STAFF, CAROL, DAVE)
        self.posthorn("alias", "add", "@example.test", CAROL)
        self.assertEqual(self.deliver("before", CAROL), 250)
        for account in (CAROL, ALICE):  # Alice is the postmaster.
            self.set(account, "--receiving", "forbidden")
        for address in (CAROL, "carol+detail@example.test", ALIAS, "caught@example.test"):
            self.assertEqual((self.deliver("refused", address), self.submit("refused", BOB, address)), (550, 550), address)
            self.assertRegex(self.posthorn("config", "resolve", address), r"carol\S+: gets nothing, because its policy")
        self.assertNotIn("gets nothing", self.posthorn("config", "resolve", "postmaster@example.test"))
        with smtplib.LMTP(f"{self.folder}/lmtp") as lmtp, self.assertRaisesRegex(smtplib.SMTPRecipientsRefused, r"550, b'5\.2\.1"):
            lmtp.sendmail(PAT, [CAROL], mail_text("refused"))
        with Writer(self.node, self.https_port, BOB) as bob:
            self.assertEqual(bob.create(bob.record("refused", CAROL))["invalidRecipients"], [CAROL])
        for subject, address in (("both", "both@example.test"), ("staff", STAFF), ("postmaster", "postmaster@example.test")):
            self.assertEqual(self.deliver(subject, address), 250)
        self.assertEqual(self.gone_outside(), [])
        self.await_subjects(DAVE, "both", "staff")
        self.await_subjects(CAROL, "before")
        self.await_subjects(ALICE, "postmaster")

    def test_no_accepted_mail_disappears(self) -> None:
        self.start_site()
        self.put(BOB, f'redirect "{CAROL}";')
        self.put(DAVE, 'vacation "Away.";')
        self.put(ALICE, 'reject "No.";')
        self.queue_for_full_mailbox(CAROL, DAVE, CAROL)
        self.set(CAROL, "--receiving", "forbidden")
        self.posthorn("user", "quota", CAROL, "--mails", "none")
        self.posthorn("queue", "flush")
        for mail in (("redirected", PAT, BOB), ("away", CAROL, DAVE), ("bounced", CAROL, ALICE)):
            self.assertEqual(self.write(*mail), 250)
        self.assertEqual(self.gone_outside(), [])
        self.assertIn("redirected", self.subjects_of(BOB) + self.subjects_of(BOB, "Junk"))
        self.assertEqual([mail["Subject"] if mail.get_content_type() != "multipart/report" else "a bounce"
                          for mail in self.mails(CAROL).values()], ["first", FULL, "queued", "a bounce"])


class ColleaguesTest(MailPoliciesCase):
    def test_every_way_of_sending_stays_inside(self) -> None:
        self.start_site(mail='trusted_networks = ["127.0.0.0/8"]')
        self.posthorn("alias", "add", ALIAS, CAROL, PAT)
        self.posthorn("alias", "add", "shop-*@example.test", CAROL, PAT, "--pattern")
        self.posthorn("list", "add", STAFF, DAVE, PAT)
        self.posthorn("send-as", "grant", CAROL, BOB)
        self.posthorn("send-as", "grant", DAVE, CAROL)
        with Writer(self.node, self.https_port, CAROL) as carol:
            self.set(CAROL, "--recipients", "colleagues")
            self.assertEqual(carol.create(carol.record("refused", DAVE, PAT))["invalidRecipients"], [PAT])
            carol.send("by JMAP", DAVE)
        for login, sender, recipient in ((CAROL, CAROL, PAT), (CAROL, "", PAT), (CAROL, CAROL, ALIAS), (CAROL, CAROL, STAFF),
                                         (CAROL, DAVE, PAT), (BOB, CAROL, PAT), ("", CAROL, PAT), (CAROL, CAROL, "shop-1@example.test"),
                                         (CAROL, ALIAS, DAVE), (CAROL, "shop-1@example.test", DAVE)):  # Their bounces would go outside.
            self.assertEqual(self.deliver("refused", recipient, sender=sender, login=login), 550, (login, sender, recipient))
        self.assertEqual((self.submit("inside", CAROL, DAVE), self.submit("by another", BOB, PAT)), (250, 250))
        self.await_subjects(DAVE, "by JMAP", "inside")
        self.assertEqual(self.gone_outside(), [PAT])

    def test_scripts_are_no_way_around(self) -> None:
        self.start_site()
        self.put(CAROL, f'if header :is "subject" "no" {{ reject "A secret."; stop; }} vacation "A secret."; redirect "{PAT}"; '
                        f'notify "mailto:{PAT}";')
        self.put(DAVE, f'redirect "{PAT}";')
        self.set(CAROL, "--recipients", "colleagues")
        self.assertEqual([self.write("outside", PAT, CAROL), self.write("inside", BOB, CAROL), self.write("on", CAROL, DAVE)], [250] * 3)
        self.assertEqual(self.gone_outside(), [])
        self.await_subjects(CAROL, "outside", "inside")
        self.await_subjects(DAVE, "on")
        self.assertEqual(len(self.mails(BOB)), 1, "the automatic reply")
        self.assertIn("may write only to colleagues", self.posthorn("trace", "--subject", "on"))
        self.assertEqual(self.write("no", BOB, CAROL), 250)
        self.gone_outside()
        self.assertEqual([b"A secret" in mail.as_bytes() for mail in self.mails(BOB).values()], [True, False])
        self.fails("forbids forwarding", "sieve", "put", CAROL, "new", "-", "--activate", stdin='redirect "other@far.test";')

    def test_a_colleague_does_not_pass_on_what_a_script_has_sent(self) -> None:
        self.start_site()
        self.put(CAROL, f'redirect "{DAVE}"; notify :message "A secret." "mailto:{DAVE}";')
        self.put(DAVE, f'redirect "{PAT}";')
        self.set(CAROL, "--recipients", "colleagues")
        self.assertEqual(self.write("news", BOB, CAROL), 250)
        self.assertEqual((self.gone_outside(), sorted(self.subjects_of(DAVE))), ([], ["A secret.", "news"]))

    @unittest.skipUnless(FAKETIME, "libfaketime is not installed")
    def test_scheduled_mail_follows_the_policy_at_the_time_of_sending(self) -> None:
        self.start_site()
        with Writer(self.node, self.https_port, CAROL) as carol:
            outside, inside = (carol.send(subject, to, delay=HOUR) for subject, to in (("outside", PAT), ("inside", BOB)))
        self.set(CAROL, "--recipients", "colleagues", "--sent-copy", DAVE)
        self.node.stop()
        self.node.program = with_clock("+2h")
        self.node.start()
        with Writer(self.node, self.https_port, CAROL) as carol:
            self.assertEqual(carol.await_end(inside) | carol.await_end(outside), {BOB: "yes", PAT: "no"})
            self.assertIn("only to colleagues", carol.statuses(outside, "smtpReply")[PAT])
        self.assertEqual((self.gone_outside(), self.subjects_of(DAVE)), ([], ["inside"]))

    def test_sendmail_follows_the_policy_of_its_sender(self) -> None:
        self.start_site(mail='trusted_networks = ["127.0.0.0/8"]')
        self.set(CAROL, "--recipients", "colleagues", "--sent-copy", DAVE)
        config = self.file("sendmail.toml", f'[smtp]\nlisten = ["{self.node.ip}:{self.node.ports["smtp"]}"]\n')
        for recipient, complaint in ((PAT, "only to colleagues"), (ALICE, "^$")):
            run = subprocess.run([POSTHORN, "sendmail", "-C", config, "-f", CAROL, recipient], check=False, text=True,
                                 capture_output=True, input=mail_text(f"for {recipient}", CAROL, recipient))
            self.assertRegex(run.stderr, complaint)
        self.await_subjects(DAVE, f"for {ALICE}")
        self.assertEqual(self.gone_outside(), [])


class MilterTest(MailPoliciesCase):
    def test_added_recipients_are_checked_and_a_copy_does_not_count_as_one(self) -> None:
        milter = self.enterContext(socketserver.ThreadingTCPServer(("127.0.0.1", 0), RedirectingMilter))
        milter.daemon_threads = True
        threading.Thread(target=milter.serve_forever, daemon=True).start()
        self.addCleanup(milter.shutdown)
        self.start_site(mail=f'archive = "{BOSS}"', filters=f'milters = ["inet:127.0.0.1:{milter.server_address[1]}"]\n')
        self.set(CAROL, "--receiving", "forbidden")
        self.add(BOSS)
        self.assertEqual(self.deliver("added", BOB), 250)
        self.assertEqual((self.gone_outside(), self.subjects_of(CAROL), self.subjects_of(DAVE)), ([], [], ["added"]))
        self.assertEqual(self.deliver("removed", ALICE), 250)
        self.assertEqual([mail["class"] for mail in self.rows("queue", "list")], ["held"])


class SentCopyTest(MailPoliciesCase):
    def test_copies_follow_the_receiver_and_never_reach_a_newcomer(self) -> None:
        self.start_site()
        self.posthorn("send-as", "grant", CAROL, BOB)
        self.set(CAROL, "--sent-copy", f"Dave <{DAVE.upper()}>")
        self.assertEqual([self.submit("out", CAROL, PAT), self.submit("named", CAROL, DAVE), self.submit("of another", BOB, PAT),
                          self.deliver("as her", ALICE, sender=CAROL, login=BOB), self.deliver("forged", ALICE, sender=CAROL)], [250] * 5)
        with Writer(self.node, self.https_port, CAROL) as carol:
            carol.send("by JMAP", ALICE)
        self.await_subjects(DAVE, "out", "named", "as her", "by JMAP")
        self.assertIn("(copy of sent mail)", self.posthorn("trace", "--subject", "as her"))

        self.posthorn("user", "rename", DAVE, BOSS)
        self.posthorn("alias", "remove", DAVE)
        self.add(DAVE)
        self.assertEqual((self.policy("--account", CAROL)["sent_copy"], self.submit("renamed", CAROL, PAT)), (BOSS, 250))
        self.await_subjects(BOSS, "out", "named", "as her", "by JMAP", "renamed")

        self.posthorn("user", "remove", BOSS, "--yes")
        self.assertIn(f"nobody gets copies of the mail that {CAROL} sends", self.warnings)
        self.posthorn("user", "undelete", BOSS)
        self.assertEqual(self.policy("--account", CAROL)["sent_copy"], BOSS)
        self.posthorn("user", "remove", BOSS, "--yes")
        self.add(BOSS)
        self.assertEqual((self.policy("--account", CAROL)["sent_copy"], self.submit("removed", CAROL, PAT)), ("a removed account", 250))
        self.assertEqual(self.gone_outside(), [PAT] * 4)
        self.assertEqual(self.subjects_of(DAVE) + self.subjects_of(BOSS), [])


class SentCopyInClusterTest(SentCopyTest):
    node_count = 3


class SentCopyGuardsTest(MailPoliciesCase):
    def await_held(self, count: int, receiver: str = DAVE) -> None:
        """Until the queue has that many mails, each of them held for the receiver, and nothing waits."""
        lists = (("--state", "waiting"), ("--state", "claimed"), (), ("--state", "held", "--recipient", receiver))
        wait_until(lambda: [len(self.rows("queue", "list", *one)) for one in lists] == [0, 0, count, count], "the held copies", 60)

    def warns_of_held_copies(self) -> bool:
        return "copies of sent mail are held" in " ".join(complete_status(self.node, "status", check=False).split())

    def test_a_queued_copy_of_a_removed_receiver_is_held_and_goes_to_nobody_else(self) -> None:
        self.start_site()
        self.posthorn("alias", "add", "@example.test", BOB)
        self.set(CAROL, "--sent-copy", DAVE)
        self.queue_for_full_mailbox(DAVE, CAROL, ALICE)
        self.posthorn("user", "remove", DAVE, "--yes")
        self.posthorn("queue", "flush")
        self.await_held(1)
        self.assertTrue(self.warns_of_held_copies())
        self.add(DAVE)
        self.posthorn("queue", "release", "--recipient", DAVE)
        self.await_held(1)
        self.assertEqual([self.subjects_of(account) for account in (BOB, CAROL, DAVE)], [[]] * 3)

        self.posthorn("user", "undelete", DAVE, "--to", BOSS)
        self.posthorn("user", "quota", BOSS, "--mails", "10")
        self.posthorn("queue", "release", "--recipient", DAVE)
        self.await_subjects(BOSS, "first", FULL, "queued")
        self.assertEqual((self.gone_outside(), self.warns_of_held_copies()), ([], False))

    def test_the_held_sent_copy_of_a_team_is_not_relayed_and_goes_with_an_erasure(self) -> None:
        self.start_site()
        team = "info@other.test"
        self.posthorn("domain", "add", "other.test")
        self.posthorn("team", "add", team, CAROL)
        self.posthorn("user", "quota", team, "--bytes", "10")
        self.assertEqual(self.deliver("sent", ALICE, sender=team, login=CAROL), 250)
        self.await_held(1, team)
        self.posthorn("user", "remove", team, "--yes")
        self.posthorn("domain", "remove", "other.test")
        self.node.stop()
        self.node.start()  # It routes the queued mail again.
        self.posthorn("queue", "release", "--all")
        self.await_held(1, team)
        self.assertIn("no longer local", self.posthorn("queue", "list"))
        self.posthorn("user", "erase", team, "--removed", "--yes")
        self.assertEqual((self.gone_outside(), self.subjects_of(ALICE), self.subjects_of(CAROL)), ([], ["sent"], []))

    def test_a_receiver_who_is_also_a_recipient_gets_the_mail_once_although_it_has_bounced(self) -> None:
        self.start_site()
        self.set(CAROL, "--sent-copy", DAVE)
        self.posthorn("user", "quota", DAVE, "--bytes", "10")
        self.put(CAROL, f'if header :is "subject" "redirected" {{ redirect "{DAVE}"; }}')
        self.assertEqual([self.submit("named", CAROL, ALICE, DAVE), self.write("redirected", BOB, CAROL)], [250] * 2)
        self.await_held(2)
        self.assertIn("copy of sent mail: 5.2.", self.posthorn("queue", "list"))
        self.posthorn("user", "quota", DAVE, "--bytes", "none")
        self.posthorn("queue", "release", "--all")
        self.assertEqual([self.submit("named", CAROL, ALICE, DAVE), self.write("redirected", BOB, CAROL)], [250] * 2)
        self.assertEqual((self.gone_outside(), sorted(self.subjects_of(DAVE))), ([], ["named"] * 2 + ["redirected"] * 2))

    def test_a_fourth_redirect_that_names_the_receiver_keeps_its_copy(self) -> None:
        self.start_site()
        self.set(CAROL, "--sent-copy", DAVE)
        self.posthorn("user", "quota", DAVE, "--bytes", "10")
        self.put(CAROL, "".join(f'redirect "{target}";' for target in ("a@far.test", "b@far.test", "c@far.test", DAVE)))
        self.assertEqual(self.write("redirected", BOB, CAROL), 250)
        self.await_held(4)

    def test_a_spread_archive_gets_only_the_marked_copy(self) -> None:
        self.start_site()
        self.posthorn("domain", "add", "other.test")
        self.posthorn("domain", "set", "other.test", "--archive", DAVE)
        self.posthorn("user", "spread-archive", DAVE, "--yes")
        self.set(CAROL, "--sent-copy", DAVE)
        self.assertEqual(self.submit("sent", CAROL, ALICE), 250)
        self.await_subjects(DAVE, "sent")
        self.assertIn("(copy of sent mail)", self.posthorn("trace", "--subject", "sent"))
        self.posthorn("domain", "set", "example.test", "--archive", DAVE)
        self.assertEqual(self.submit("archived", CAROL, ALICE), 250)
        self.assertEqual((self.gone_outside(), self.subjects_of(DAVE)), ([], ["sent", "archived"]))
        self.assertEqual(self.rows("user", "show", DAVE)[0]["mails"], 2)
        self.assertEqual(self.submit("in a shard", BOB, ALICE), 250)
        self.assertEqual((self.gone_outside(), self.rows("user", "show", DAVE)[0]["mails"]), ([], 3))

    def test_a_team_that_sends_the_mail_has_it_only_in_its_sent_folder(self) -> None:
        self.start_site()
        self.posthorn("team", "add", TEAM, CAROL)
        self.set(CAROL, "--sent-copy", TEAM)
        self.assertEqual((self.deliver("sent", ALICE, sender=TEAM, login=CAROL), self.gone_outside()), (250, []))
        self.assertEqual(self.rows("user", "show", TEAM)[0]["mails"], 1)

    def test_what_scripts_send_is_copied(self) -> None:
        self.start_site()
        self.put(CAROL, f'if header :is "subject" "no" {{ reject "A secret."; stop; }} vacation :subject "away" "Away."; redirect "{PAT}"; '
                        f'notify :message "notified" "mailto:{PAT}";')
        self.set(CAROL, "--sent-copy", DAVE)
        self.assertEqual([self.write("redirected", BOB, CAROL), self.write("no", ALICE, CAROL)], [250] * 2)
        self.assertEqual((self.gone_outside(), sorted(self.subjects_of(DAVE))), ([PAT] * 2, ["away", "notified", "redirected"]))
        self.assertIn("(copy of sent mail)", self.posthorn("trace", "--subject", "notified"))
        self.assertEqual([b"A secret" in mail.as_bytes() for mail in self.mails(ALICE).values()], [False])

    def test_the_receiver_passes_no_copy_on_and_causes_no_bounce(self) -> None:
        self.start_site()
        self.put(BOB, f'redirect "{ALICE}";')
        self.put(DAVE, f'if header :is "subject" "no" {{ reject "No."; stop; }} redirect "{PAT}"; notify "mailto:{PAT}"; '
                       f'vacation :addresses "{ALICE}" "Away.";')
        for account in (BOB, CAROL):
            self.set(account, "--sent-copy", DAVE)
        self.assertEqual([self.write("sent", CAROL, ALICE), self.write("no", CAROL, ALICE), self.write("no", PAT, BOB)], [250] * 3)
        self.await_held(2)
        self.assertEqual((self.far.mails, self.subjects_of(DAVE), self.subjects_of(CAROL)), ([], ["sent"], []))

    def test_who_may_set_it_and_who_hears_of_it(self) -> None:
        self.start_site()
        self.posthorn("policy", "set", "--notices", "on")
        self.posthorn("role", "set", ALICE, "admin")
        self.posthorn("role", "set", BOB, "domain-admin", "--domain", "example.test")
        bob, carol = (ApiClient(self, ApiClient(self).call("POST", "/login", {"address": one, "password": PASSWORD})["token"])
                      for one in (BOB, CAROL))
        for caller, account in ((carol, CAROL), (client_with_role(self, "helpdesk"), CAROL), (bob, ALICE), (bob, BOB)):
            caller.call("PATCH", f"/accounts/{account}/policy", {"sent_copy": DAVE}, 403)
        for why, *options in (("is for one account", "--domain", "example.test", "--sent-copy", DAVE),
                              ("an account or a team of this site", "--account", CAROL, "--sent-copy", PAT),
                              ("another account", "--account", CAROL, "--sent-copy", CAROL)):
            self.fails(why, "policy", "set", *options)

        route = f"/accounts/{CAROL}/policy"
        bob.call("PATCH", route, {"footer_text": "x" * 3000, "sent_copy": DAVE})
        bob.call("PATCH", route, carol.call("GET", route))
        self.assertEqual(self.submit("sent", CAROL, ALICE), 250)
        self.await_subjects(DAVE, "sent")
        self.set(CAROL, "--sent-copy", "inherit")
        entries = [row for row in self.rows("audit") if row["action"] == "policy.sent_copy"]
        self.assertEqual([(row["target"], json.loads(row["details"])["to"]) for row in entries], [(CAROL, "none"), (CAROL, DAVE)])
        self.assertEqual(entries[1]["actor"], BOB)
        self.assertRegex(self.posthorn("audit"), f"policy.sent_copy +{CAROL} to {DAVE}")
        self.assertIn(f"now go to {DAVE}", " ".join(" ".join(self.subjects_of(CAROL)).split()))


if __name__ == "__main__":
    run_cluster_tests()
