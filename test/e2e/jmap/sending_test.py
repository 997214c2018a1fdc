#!/usr/bin/env python3
"""Identity, EmailSubmission and VacationResponse (RFC 8621 §6 to §8), and mail that waits on the server."""

import datetime
import email
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.cluster_case import run_cluster_tests
from fixtures.jmap_client import Json
from fixtures.organisation import ALICE, BOB, CAROL, OrganisationCase
from fixtures.outgoing_mail import queue_is_empty
from fixtures.posthorn_node import wait_until
from fixtures.remote_server import RemoteServer
from jmap.writer import HOUR, Writer, envelope
from storage.volume_text import contains

# tools/ is on the path by posthorn_node.
from cluster_nodes import ClusterNode, await_fronts, settle

DAVE, TEAM, ALIAS = "dave@example.test", "info@example.test", "al@example.test"


def utc_in(seconds: float) -> str:
    return (datetime.datetime.now(datetime.UTC) + datetime.timedelta(seconds=seconds)).strftime("%Y-%m-%dT%H:%M:%SZ")


class SendingCase(OrganisationCase):
    def begin(self, more: str = "") -> Writer:
        self.start(more=more)
        self.add(CAROL, DAVE)
        return self.writer(CAROL)

    def writer(self, user: str, node: ClusterNode | None = None) -> Writer:
        return self.enterContext(Writer(node or self.node, self.https_port, user))

    def held(self) -> dict[str, str]:
        return {"S" + row["id"]: row["reason"] for row in self.rows("scheduled", "list")}

    def check_holds(self, carol: Writer) -> None:
        """A lock, even a short one, and a lost right."""
        self.posthorn("alias", "add", ALIAS, CAROL)
        locked = carol.send("locked", DAVE, delay=HOUR)
        self.posthorn("user", "lock", CAROL)
        self.assertIn("posthorn scheduled list", self.warnings)
        self.assertEqual(self.held(), {locked: "the account was locked"})
        wait_until(lambda: "scheduled mail is held" in self.node.run("status", check=False).stdout, "the warning")
        self.assertIn("now: held", self.posthorn("trace", locked[1:]))
        self.fails("unlock it first", "scheduled", "release", locked[1:])
        self.posthorn("user", "unlock", CAROL)
        carol.close()
        carol.await_hold(locked, "locked")
        self.assertEqual(carol.set_undo_status(locked, "final"), "")
        self.assertEqual([row["state"] for row in self.rows("scheduled", "list", CAROL)], ["scheduled"])
        self.posthorn("scheduled", "cancel", locked[1:], CAROL, "--yes")
        self.assertEqual(carol.submission(locked)["undoStatus"], "canceled")

        # Its time must come soon, but on a busy machine it may go before it is held.
        for delay in (1, 4, 16, 64):
            subject = f"lost right {delay}"
            lost = carol.send(subject, DAVE, sender=ALIAS, delay=delay)
            self.posthorn("scheduled", "hold", CAROL)
            if lost in self.held():
                break
        self.posthorn("alias", "remove", ALIAS)
        self.assertNotIn(ALIAS, carol.identities())
        self.posthorn("scheduled", "release", lost[1:])
        carol.await_hold(lost, "lost the right")
        self.posthorn("alias", "add", ALIAS, CAROL)
        wait_until(lambda: list(self.held()) == [lost], "the list of held mail")
        wait_until(lambda: f"Not sent: {subject}" in self.subjects_of(CAROL), "the notice")
        self.assertNotIn(subject, self.subjects_of(DAVE))
        self.posthorn("scheduled", "release", lost[1:])
        self.assertEqual(carol.await_end(lost), {DAVE: "yes"})
        self.assertEqual([self.subjects_of(DAVE).count(one) for one in ("locked", subject)], [0, 1])
        wait_until(lambda: "scheduled mail is held" not in self.node.run("status", check=False).stdout, "the end of the warning")

    def check_restore_of_an_account(self, carol: Writer) -> None:
        backups = os.path.join(self.folder, "of-account")
        waiting = carol.send("restored account", DAVE, delay=HOUR)
        self.posthorn("backup", backups)
        self.posthorn("user", "remove", CAROL, "--yes")
        self.assertEqual(self.held(), {waiting: "the account was removed"})
        self.posthorn("user", "purge", CAROL, "--yes")
        self.assertEqual(self.held(), {})
        self.assertIn(f"the scheduled mail {waiting[1:]} is held", self.posthorn("restore", backups, "--account", CAROL) + self.warnings)
        restored = self.writer(CAROL)
        restored.await_hold(waiting, "restored")
        self.assertNotEqual(restored.call("Email/query")["ids"], [])
        wait_until(lambda: list(self.held()) == [waiting], "the list of held mail")


class SendingTest(SendingCase):
    def test_sending_and_its_status(self) -> None:
        remote = self.enterContext(RemoteServer())
        carol = self.begin(f'[deliver]\nroutes = ["far.test smtp:127.0.0.1:{remote.port}"]\n')
        self.posthorn("list", "add", "all@example.test", BOB, "member@far.test")
        self.posthorn("alias", "add", "away@example.test", "no-target@far.test")
        self.posthorn("dkim", "add", "example.test", "--now")
        self.posthorn("domain", "set", "example.test", "--archive", ALICE)
        limits = carol.session["accounts"][carol.account]["accountCapabilities"]["urn:ietf:params:jmap:submission"]
        self.assertEqual(limits["submissionExtensions"]["FUTURERELEASE"][0], str(limits["maxDelayedSend"]))
        before = carol.ask("EmailSubmission/get")["state"]
        draft = carol.draft(f"From: Carol <{CAROL}>\r\nTo: {DAVE}, x@far.test, DAVE@example.test\r\n"
                            "Cc: Some: all@example.test, away@example.test;\r\n"
                            "Bcc: no-one@far.test\r\nSubject: first", "Grüße\r\n" * 20_000)
        folders = carol.mailboxes()
        submitted, filed = carol.request(("EmailSubmission/set", {
            "create": {"s": {"identityId": carol.identities()[CAROL]["id"], "emailId": draft}},
            "onSuccessUpdateEmail": {"#s": {"mailboxIds": {folders["Sent"]: True}}}}))
        self.assertEqual((filed[0], list(filed[1]["updated"]), filed[2]), ("Email/set", [draft], "0"))
        first = submitted[1]["created"]["s"]
        self.assertEqual(first["envelope"], envelope(CAROL, DAVE, "x@far.test", "all@example.test", "away@example.test", "no-one@far.test"))
        self.assertEqual(carol.await_end(first["id"]), {DAVE: "yes", "x@far.test": "unknown", "all@example.test": "unknown",
                                                        "away@example.test": "unknown", "no-one@far.test": "no"})
        self.assertRegex(carol.statuses(first["id"], "smtpReply")["no-one@far.test"], "^550 5.1.1 No such user")
        self.assertNotRegex(str(carol.submission(first["id"])), "member|target|bob")
        self.assertEqual(carol.ask("EmailSubmission/changes", sinceState=before)["created"], [first["id"]])
        self.assertEqual(carol.ask("EmailSubmission/changes", sinceState=submitted[1]["newState"])["updated"], [first["id"]])
        self.assertEqual(carol.set_undo_status(first["id"], "canceled"), "cannotUnsend")
        relayed = email.message_from_bytes(next(mail.text for mail in remote.mails if "x@far.test" in mail.recipients))
        self.assertEqual((relayed["Bcc"], remote.taken("x@far.test"), self.subjects_of(DAVE)), (None, 1, ["first"]))
        self.assertIn("d=example.test", relayed["DKIM-Signature"])
        wait_until(lambda: "first" in self.subjects_of(ALICE), "the archive's copy")
        self.assertIn(first["id"][1:], relayed["Message-ID"])
        self.assertRegex(self.posthorn("trace", first["id"][1:]), f"with JMAP.*, logged in as {CAROL}")

        with self.subTest("undo, and a schedule that outlives its draft"):
            undone = carol.send("undone", DAVE, delay=HOUR)
            self.assertEqual(carol.ask("EmailSubmission/set", destroy=[undone])["notDestroyed"][undone]["type"], "forbidden")
            query = {"filter": {"undoStatus": "pending", "after": utc_in(60)}, "sort": [{"property": "sentAt"}]}
            pending = carol.ask("EmailSubmission/query", **query)
            self.assertEqual(pending["ids"], [undone])
            self.assertEqual(carol.set_undo_status(undone, "canceled"), "")
            self.assertEqual(carol.set_undo_status(undone, "pending"), "invalidProperties")
            self.assertEqual(carol.ask("EmailSubmission/queryChanges", sinceQueryState=pending["queryState"], **query)["removed"], [undone])
            self.assertEqual(carol.ask("EmailSubmission/set", destroy=[undone])["destroyed"], [undone])
            record = carol.record("scheduled", DAVE, delay=1)
            state = carol.ask("EmailSubmission/get")["state"]
            scheduled = carol.create(record, onSuccessDestroyEmail=["#s"], ifInState=state)["id"]
            self.assertEqual(carol.error("EmailSubmission/set", create={"s": record}, ifInState=state), "stateMismatch")
            self.assertEqual(carol.ask("Email/get", ids=[record["emailId"]])["notFound"], [record["emailId"]])
            self.assertEqual(carol.await_end(scheduled), {DAVE: "yes"})
            self.assertEqual(self.subjects_of(DAVE), ["first", "scheduled"])

        with self.subTest("lists that need several queue entries"):
            for name in "ab":
                self.posthorn("list", "add", f"{name}@example.test", *(f"{name}{i}@far.test" for i in range(550)))
            self.assertEqual(carol.await_end(carol.send("to many", "a@example.test", "b@example.test", DAVE))[DAVE], "yes")
            wait_until(lambda: not self.rows("queue", "list"), "the delivery to all members")
            members = [one for mail in remote.mails if b"to many" in mail.text for one in mail.recipients]
            self.assertEqual((len(members), len(set(members))), (1100, 1100))

        with self.subTest("a deferral"):
            remote.behaviour = "tempfail"
            remote.hang_up()
            deferred = carol.send("deferred", "y@far.test")
            wait_until(lambda: carol.statuses(deferred, "smtpReply")["y@far.test"].startswith("451 4.7.1 Greylisted"), "the reply")
            self.posthorn("queue", "remove", self.rows("queue", "list")[0]["id"], "--yes")
            self.assertEqual(carol.await_end(deferred), {"y@far.test": "no"})

    def test_refusals(self) -> None:
        carol = self.begin()
        self.posthorn("policy", "set", "--account", CAROL, "--mails-per-hour", "1")
        good = carol.record("good", DAVE)

        def with_header(header: str) -> Json:
            return {"emailId": carol.draft(header), "envelope": None}
        for change, error in (({"emailId": "Mnone"}, {"type": "invalidProperties", "properties": ["emailId"]}),
                              ({"identityId": "Inone"}, {"type": "invalidProperties", "properties": ["identityId"]}),
                              ({"undoStatus": "canceled"}, {"type": "invalidProperties", "properties": ["undoStatus"]}),
                              ({"sendAt": utc_in(60)}, {"type": "invalidProperties", "properties": ["sendAt"]}),
                              ({"envelope": envelope(CAROL, DAVE, HOLDFOR=5, HOLDUNTIL=utc_in(5))}, {"properties": ["envelope"]}),
                              ({"envelope": envelope(CAROL, DAVE, BY="5;R")}, {"properties": ["envelope"]}),
                              ({"envelope": envelope(CAROL)}, {"type": "noRecipients"}),
                              ({"envelope": envelope(DAVE, DAVE)}, {"type": "forbiddenMailFrom"}),
                              ({"envelope": envelope(CAROL, DAVE, "gone@example.test", "no address")},
                               {"type": "invalidRecipients", "invalidRecipients": ["gone@example.test", "no address"]}),
                              ({"envelope": envelope(CAROL, *(f"r{i}@far.test" for i in range(1001)))},
                               {"type": "tooManyRecipients", "maxRecipients": 1000}),
                              (with_header(f"To: {DAVE}"), {"type": "invalidEmail", "properties": ["from"]}),
                              (with_header(f"From: {DAVE}\r\nTo: {DAVE}"), {"type": "forbiddenFrom"})):
            refusal = carol.create(good | change)
            self.assertEqual(refusal, refusal | error)
        self.posthorn("policy", "set", "--account", CAROL, "--recipients-per-hour", "1")
        self.assertEqual(carol.create(good | {"envelope": envelope(CAROL, DAVE, BOB)})["type"], "forbiddenToSend")
        by_another = with_header(f"From: {CAROL.replace('@', '+x@')}\r\nSender: {DAVE}\r\nTo: {DAVE}")
        self.assertEqual(carol.create(good | by_another)["envelope"], envelope(CAROL, DAVE))
        self.assertEqual(carol.create(good)["type"], "rateLimit")

        with self.subTest("a recipient that is gone when the mail is due"):
            dave = self.writer(DAVE)
            self.posthorn("alias", "add", ALIAS, BOB)
            partly = dave.send("partly", CAROL, ALIAS, delay=2)
            self.posthorn("alias", "remove", ALIAS)
            wait_until(lambda: self.held() or dave.submission(partly)["undoStatus"] == "final", "its time")
            if self.held():
                self.assertIn(f"No such user here: {ALIAS}", self.held()[partly])
                self.assertEqual(dave.set_undo_status(partly, "final"), "")
                self.assertEqual(dave.await_end(partly), {CAROL: "yes", ALIAS: "no"})

        with self.subTest("a stolen account"):
            stolen = self.writer(DAVE).send("stolen", CAROL, delay=HOUR)
            self.assertIn("hold its scheduled mail: 1", self.posthorn("user", "secure", DAVE, "--yes"))
            self.assertEqual(self.held(), {stolen: "an administrator has stopped it"})

        with self.subTest("erasure"):
            self.posthorn("user", "erase", DAVE, "--yes")
            self.assertEqual(self.held(), {})
            self.assertFalse(contains(os.path.join(self.node.folder, "volume.mffs"), b"Subject: stolen"))

        with self.subTest("a rename"):
            self.add("erin@example.test")
            renamed = self.writer("erin@example.test").send("renamed", CAROL, delay=2)
            self.posthorn("user", "rename", "erin@example.test", "erin.new@example.test")
            self.assertEqual(self.writer("erin.new@example.test").await_end(renamed), {CAROL: "yes"})

        with self.subTest("a draft that is larger than mail may be by now"):
            large = good | {"emailId": carol.draft(f"From: {CAROL}", "Hello.\r\n" * 150_000)}
            self.edit(self.node, "[mail]\n", '[mail]\nsize_max = "1MiB"\n')
            self.posthorn("reload")
            self.assertEqual(self.writer(CAROL).create(large), {"type": "tooLarge", "maxSize": 1 << 20})

    def test_signatures_and_scripts_follow_the_renames_of_a_team_and_its_domain(self) -> None:
        carol = self.begin()
        self.posthorn("domain", "add", "old.test")
        self.posthorn("team", "add", "desk@old.test", CAROL)
        self.posthorn("alias", "add", "carol@old.test", CAROL)
        carol.ask("Identity/set", update={identity["id"]: {"textSignature": address} for address, identity in carol.identities().items()})
        self.posthorn("sieve", "put", CAROL, "mine", "-", "--activate", stdin='require ["fileinto", "mailbox"];'
                      'if mailboxexists "Shared/desk@old.test/INBOX" { fileinto :create "Shared/desk@old.test/Bills"; }')
        self.posthorn("user", "rename", "desk@old.test", "help@old.test")
        self.assertIn("Sieve scripts", self.posthorn("domain", "rename", "old.test", "new.test", "--yes"))
        signatures = {address: identity["textSignature"] for address, identity in carol.identities().items()}
        self.assertEqual((signatures["help@new.test"], signatures["carol@new.test"]), ("desk@old.test", "carol@old.test"))
        self.assertEqual(self.deliver("bill", CAROL), 250)
        wait_until(lambda: queue_is_empty(self.node), "the delivery")
        self.assertEqual(self.subjects_of(CAROL, "Shared/help@new.test/Bills"), ["bill"])

    def test_identities_teams_and_vacation(self) -> None:
        carol, dave = self.begin(), self.writer(DAVE)
        before = carol.ask("Identity/get")["state"]
        self.posthorn("alias", "add", ALIAS, CAROL)
        self.posthorn("list", "add", "all@example.test", CAROL)
        self.posthorn("team", "add", TEAM, CAROL, DAVE)
        self.posthorn("send-as", "grant", BOB, CAROL)
        identities = carol.identities()
        self.assertEqual(sorted(identities), [ALIAS, BOB, CAROL, TEAM])
        self.assertEqual(len(carol.ask("Identity/changes", sinceState=before)["created"]), 3)
        own, settings = identities[CAROL]["id"], {"name": "Carol C.", "textSignature": "-- \nC.", "bcc": [{"name": None, "email": BOB}]}
        answer = carol.ask("Identity/set", create={"a": {"email": ALIAS, "name": "Al"}, "b": {"email": ALICE}},
                           update={own: settings, identities[TEAM]["id"]: {"email": CAROL}}, destroy=[own])
        self.assertTrue(answer["created"]["a"]["mayDelete"])
        self.assertEqual([error["type"] for name in ("notCreated", "notUpdated", "notDestroyed") for error in answer[name].values()],
                         ["forbiddenFrom", "invalidProperties", "forbidden"])
        self.assertEqual(carol.identities()[CAROL], identities[CAROL] | settings)
        self.posthorn("alias", "remove", ALIAS)
        self.assertNotIn(ALIAS, carol.identities())

        with self.subTest("a team has one copy, and colleagues see nothing"):
            self.assertEqual(carol.await_end(carol.send("from home", BOB, sender=TEAM)), {BOB: "yes"})
            carol.home, dave.home = carol.account_of(TEAM), dave.account_of(TEAM)
            self.assertEqual(list(carol.identities()), [TEAM])
            filed = carol.create(carol.record("filed", BOB, sender=TEAM),
                                 onSuccessUpdateEmail={"#s": {"mailboxIds": {carol.mailboxes(carol.home)["Sent"]: True}}})
            carol.await_end(filed["id"])
            self.await_queue(self.node, TEAM)
            self.assertEqual(self.subjects_of(DAVE, f"Shared/{TEAM}/Sent"), ["from home", "filed"])
            private = carol.send("private", BOB, sender=TEAM, delay=HOUR)
            self.assertEqual((dave.ask("EmailSubmission/get")["list"], dave.set_undo_status(private, "canceled")), ([], "notFound"))
            self.posthorn("acl", "revoke", TEAM, CAROL)
            carol.home, dave.home = carol.account, dave.account
            self.assertEqual(carol.set_undo_status(private, "canceled"), "")

        with self.subTest("the vacation response is the console's"):
            self.posthorn("sieve", "put", CAROL, "mine", "-", "--activate", stdin='require "fileinto"; fileinto "Archive";')
            self.node.call("vacation.set", address=CAROL, text="Away.", first_day="2099-01-01", zone="+0100")
            self.assertEqual(carol.ask("VacationResponse/get")["list"], [
                {"id": "singleton", "isEnabled": True, "fromDate": "2098-12-31T23:00:00Z", "toDate": None, "subject": None,
                 "textBody": "Away.", "htmlBody": None}])
            self.assertEqual(carol.ask("VacationResponse/set", destroy=["singleton"])["notDestroyed"]["singleton"]["type"], "singleton")
            for sender, since, until in ((BOB, -2 * HOUR, -60), (DAVE, -60, HOUR)):
                patch = {"fromDate": utc_in(since), "toDate": utc_in(until), "subject": "Away", "textBody": None,
                         "htmlBody": "<p>Back <b>soon</b></p><p>C.</p>"}
                answer = carol.ask("VacationResponse/set", update={"singleton": patch})
                self.assertEqual(answer["updated"], {"singleton": None}, answer)
                self.deliver("", CAROL, sender=sender, login=sender, text=f"From: {sender}\r\nTo: {CAROL}\r\nSubject: hello\r\n\r\n.")
                self.await_queue(self.node, CAROL)
            self.assertEqual(self.node.call("vacation.show", address=CAROL)["subject"], "Away")
            self.assertEqual((self.subjects_of(CAROL, "Archive"), self.subjects_of(BOB).count("Away")), (["hello", "hello"], 0))
            reply = next(mail for mail in self.mails(DAVE).values() if mail["Subject"] == "Away")
            self.assertEqual([str(part.get_payload()).split() for part in reply.walk() if not part.is_multipart()],
                             [["Back", "soon", "C."], ["<p>Back", "<b>soon</b></p><p>C.</p>"]])

    def test_restores_hold_what_waits(self) -> None:
        carol = self.begin()
        backups = os.path.join(self.folder, "backups")
        waiting = carol.send("restored", DAVE, delay=2)
        self.posthorn("backup", backups)
        was_waiting = [row["state"] for row in self.rows("scheduled", "list", CAROL)] == ["scheduled"]
        carol.await_end(waiting)
        self.node.stop()
        self.node.run("restore", "--allow-newer-mail", backups, "--force")
        self.node.start()
        carol = self.writer(CAROL)
        if was_waiting:
            carol.await_hold(waiting, "restored")
            self.assertEqual(self.subjects_of(DAVE), [])
            self.assertEqual(carol.set_undo_status(waiting, "final"), "")
            self.assertEqual(carol.await_end(waiting), {DAVE: "yes"})


class ClusterSendingTest(SendingCase):
    node_count = 3

    def test_holds_and_a_killed_leader(self) -> None:
        carol = self.begin()
        self.check_holds(carol)
        self.check_restore_of_an_account(carol)

        # The coordinator runs the queue. It dies while some mails are handed over, and before others are due.
        victim = settle(self.nodes)
        others = self.without(self.nodes, victim)
        self.give_all_leaders_to(victim, self.nodes)
        self.node = others[0]
        dave = self.writer(DAVE)
        records = {f"mail{i}": dave.record(f"mail{i}", ALICE, delay=i // 4) for i in range(12)}
        undone = dave.send("undone", ALICE, delay=HOUR)
        self.assertEqual(dave.set_undo_status(undone, "canceled"), "")
        created = dave.ask("EmailSubmission/set", create=records)["created"]
        self.kill(victim, others)
        await_fronts(self.without(others, settle(others)))
        dave = self.writer(DAVE, others[1])
        for submission in created.values():
            self.assertEqual(dave.await_end(submission["id"]), {ALICE: "yes"})
        self.assertEqual(sorted(self.subjects(self.node)), sorted(records))


if __name__ == "__main__":
    run_cluster_tests()
