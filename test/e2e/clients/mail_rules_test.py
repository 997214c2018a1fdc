"""The rules for a user's mail, each tried at every entrance that it applies to (docs/design/mail-service.md)."""

import collections
import contextlib
import email.utils
import itertools
import os
import poplib
import smtplib
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.jmap_client import JmapClient, MethodError
from fixtures.monitoring import read_metric
from fixtures.posthorn_node import await_log, free_port, wait_until
from fixtures.run_tests import run_tests
from fixtures.sieve_node import ALICE, BOB, SieveCase, mail_text

TEAM, FAR = "info@example.test", "who@far.test"
BOBS = f"Other Users/{BOB}/"

# Alice adds a flagged message to a folder of Bob's. Her rights, his quota in messages, and the flags of his copy.
ADDING_RULES = {
    "the right to write": ("write", "none", {"\\Flagged"}),
    "no right to set flags": ("lri", "none", set()),
    "only the right to read": ("read", "none", None),
    "no right": (None, "none", None),
    "the owner's quota": ("write", "1", None),
}
# Alice creates a folder. Her rights on Bob's folders, the name, and whether Bob then has it.
CREATING_RULES = {
    "the right to create": ("admin", BOBS, True),
    "only the right to read": ("read", BOBS, False),
    "an account that shares nothing": (None, "Shared/nobody@example.test/", False),
}
# Alice moves a mail from a folder to her INBOX, and the filter learns so many good mails from that.
TRAINING_RULES = {"an ordinary folder": ("Archive", 0), "Junk": ("Junk", 1)}
# Alice searches her subjects for a text, and finds so many mails.
SEARCH_RULES = {"another case": ("INVOICE", 1), "a part of a word": ("voic", 1), "an encoded word": ("MÄRZ", 1),
                "the encoding itself": ("=C3=A4", 0), "a colleague's mail": ("salary", 0)}
# Alice sends to an address, and so many recipients at another server get the mail.
RECIPIENT_RULES = {
    "another server": (FAR, 1),
    "a members-only list of hers": ("staff@example.test", 1),
    "a members-only list of others": ("board@example.test", 0),
    "a long list": ("all@example.test", 150),
    "an address that does not exist": ("nobody@example.test", 0),
}
# Alice sends as an address, and whether she may.
SENDER_RULES = {"her alias": ("al@example.test", True), "her team": (TEAM, True), "a colleague": (BOB, False)}


class RulesCase(SieveCase):
    def start(self, top="", **more):
        self.https_port = free_port()
        super().start(top=f'public.listen_tls = ["127.0.0.1:{self.https_port}"]\n{top}', **more)

    def jmap(self, account=ALICE):
        return JmapClient("127.0.0.1", self.https_port, account)

    def ids_of(self, account, folder):
        """Of the account and of the folder, whether Alice may know them or not."""
        with self.jmap(account) as client:
            return client.account, client.mailboxes()[folder]

    def each(self, rules, entrances):
        """Yields a new subject with each pair."""
        for number, ((rule, row), entrance) in enumerate(itertools.product(rules.items(), entrances)):
            yield self.subTest(rule=rule, entrance=entrance.__name__), f"mail{number}", row, entrance

    def by_script(self, subject, action):
        self.put(action)
        self.send(subject)
        self.settle()
        self.node.run("sieve", "activate", ALICE, "--none")

    def grant(self, rights):
        self.node.run("acl", "revoke", BOB, ALICE, check=False)
        if rights:
            self.node.run("acl", "grant", BOB, ALICE, "--rights", rights)

    def folders(self, account):
        with self.imap(account) as client:
            return [line.decode().split(' "/" ')[1].strip('"') for line in client.list()[1]]


class Folders(RulesCase):
    def append(self, subject, folder):
        with self.imap() as client:
            client.append(f'"{folder}"', "(\\Flagged)", None, mail_text(subject).encode())

    def transfer(self, subject, folder, command):
        self.append(subject, "INBOX")
        with self.imap() as client:
            client.select()
            client.uid(command, "*", f'"{folder}"')

    def copy(self, subject, folder):
        self.transfer(subject, folder, "COPY")

    def move(self, subject, folder):
        self.transfer(subject, folder, "MOVE")

    def fileinto(self, subject, folder):
        self.by_script(subject, f'fileinto :flags "\\\\Flagged" "{folder}";')

    def add_by_jmap(self, subject, folder, method, record, **arguments):
        """`record` gets the client, and the id of a copy in Alice's INBOX."""
        self.append(subject, "INBOX")
        account, mailbox = self.ids_of(BOB, folder.removeprefix(BOBS))
        with self.jmap() as client, contextlib.suppress(MethodError):
            (email,) = client.call("Email/query", filter={"subject": subject}, limit=1)["ids"]
            records = {"new": record(client, email) | {"mailboxIds": {mailbox: True}, "keywords": {"$flagged": True}}}
            client.call(method, accountId=account, **{"emails" if method == "Email/import" else "create": records}, **arguments)

    def jmap_create(self, subject, folder):
        self.add_by_jmap(subject, folder, "Email/set", lambda *_: {"subject": subject})

    def jmap_import(self, subject, folder):
        self.add_by_jmap(subject, folder, "Email/import", lambda client,
                         _: {"blobId": client.upload(mail_text(subject).encode()).json()["blobId"]})

    def jmap_move(self, subject, folder):
        self.add_by_jmap(subject, folder, "Email/copy", lambda _, email: {"id": email},
                         fromAccountId=self.ids_of(ALICE, "Archive")[0], onSuccessDestroyOriginal=True)

    def test_adding_a_message(self):
        self.start()
        self.send("his own", to=BOB)
        entrances = (self.append, self.copy, self.move, self.fileinto, self.jmap_create, self.jmap_import, self.jmap_move)
        for case, subject, (rights, quota, flags), entrance in self.each(ADDING_RULES, entrances):
            with case:
                self.grant(rights)
                self.node.run("user", "quota", BOB, "--mails", quota)
                entrance(subject, BOBS + "Archive")
                copies = [mail.flags for mail in self.mails("Archive", BOB) if mail["Subject"] == subject]
                self.assertEqual(copies, [] if flags is None else [flags])
                if entrance in (self.move, self.fileinto, self.jmap_move):
                    self.assertEqual(self.subjects().count(subject), 1 if flags is None else 0)

    def create(self, _subject, folder):
        with self.imap() as client:
            client.create(f'"{folder}"')

    def fileinto_create(self, subject, folder):
        self.by_script(subject, f'fileinto :create "{folder}";')
        self.assertEqual(sum(self.subjects(f'"{name}"').count(subject) for name in self.folders(ALICE) if name.endswith(subject)), 1)

    def jmap_create_folder(self, subject, folder):
        account = self.ids_of(BOB, "Archive")[0] if folder.startswith(BOBS) else "nobody"
        with self.jmap() as client, contextlib.suppress(MethodError):
            client.call("Mailbox/set", accountId=account, create={"new": {"name": subject}})

    def test_creating_a_folder(self):
        self.start()
        for case, subject, (rights, prefix, is_created), entrance in self.each(CREATING_RULES, (self.create, self.fileinto_create,
                                                                                                self.jmap_create_folder)):
            with case:
                self.grant(rights)
                entrance(subject, prefix + subject)
                self.assertEqual((subject in self.folders(BOB), prefix + subject in self.folders(ALICE)), (is_created, is_created))

    def test_a_rule_creates_the_shared_folder_once_it_has_the_right(self):
        self.start()
        for subject, rights in (("before", "read"), ("after", "admin")):
            self.grant(rights)
            self.by_script(subject, f'fileinto :create "{BOBS}New";')
        self.assertEqual((self.subjects(f'"Other Users_{BOB}/New"'), self.subjects("New", BOB)), (["before"], ["after"]))

    def test_an_import_creates_no_folder_that_a_shared_one_would_hide(self):
        self.start()
        self.grant("admin")
        path = self.write("mbox", "From ann Thu Dec 24 06:00:00 2026\n" + mail_text("imported").replace("\r", ""))
        self.node.run("import", "mbox", ALICE, path, "--mailbox", BOBS + "Old")
        self.assertEqual((self.subjects(f'"Other Users_{BOB}/Old"'), "Old" in self.folders(BOB)), (["imported"], False))

    def test_a_script_files_for_itself_and_a_team_that_gets_the_mail_too(self):
        self.start(mail="file_by_detail = true")
        self.node.run("team", "add", TEAM, ALICE, BOB)
        archive = f"Shared/{TEAM}/Archive"
        self.put(f'if mailboxexists "{archive}" {{ fileinto :copy :flags "\\\\Seen" "{archive}"; }}')
        self.send("both", to=[ALICE, TEAM])
        self.settle()
        self.assertEqual((self.subjects(), self.subjects(f"Shared/{TEAM}/INBOX")), (["both"], ["both"]))
        self.assertEqual([[mail.flags for mail in self.mails(archive, user)] for user in (ALICE, BOB)], [[{"\\Seen"}], [set()]])
        self.put(f'if mailboxexists "{archive}" {{ keep; }}')
        self.send("planted", to=f'"alice+{archive}"@example.test')
        self.settle()
        self.assertEqual((self.subjects(), self.subjects(archive)), (["both", "planted"], ["both"]))


class OwnMail(RulesCase):
    def move(self, folder, uid):
        with self.imap() as client:
            client.select(folder)
            client.uid("MOVE", str(uid), "INBOX")

    def console_move(self, folder, uid):
        self.node.call("mail.move_to_inbox", address=ALICE, folder=folder, uid=uid)

    def jmap_move(self, folder, _uid):
        with self.jmap() as client:
            folders = client.mailboxes()
            (email,) = client.call("Email/query", filter={"inMailbox": folders[folder]})["ids"]
            client.call("Email/set", update={email: {"mailboxIds": {folders["Inbox"]: True}}})

    def test_a_move_trains_the_filter(self):
        self.start()
        uids, expected = collections.Counter(), 0
        for case, subject, (folder, learned), entrance in self.each(TRAINING_RULES, (self.move, self.console_move, self.jmap_move)):
            with case:
                self.by_script(subject, f'fileinto "{folder}";')
                uids[folder] += 1
                expected += learned
                entrance(folder, uids[folder])
                self.assertIn(subject, self.subjects())
                wait_until(lambda: read_metric(self.node, 'posthorn_filter_learned_mails_total{label="good"}') == expected, "the training")

    def mark_junk(self):
        with self.imap() as client:
            client.select()
            client.store("*", "+FLAGS", "$Junk")

    def update_newest(self, patch):
        with self.jmap() as client:
            client.call("Email/set", update={client.call("Email/query")["ids"][0]: patch})

    def jmap_mark_junk(self):
        self.update_newest({"keywords/$junk": True})

    def jmap_move_to_junk(self):
        self.update_newest({"mailboxIds": {self.ids_of(ALICE, "Junk")[1]: True}})

    def test_a_report_trains_the_filter(self):
        self.start()
        entrances = (self.mark_junk, self.jmap_mark_junk, self.jmap_move_to_junk)
        for count, (case, subject, _, entrance) in enumerate(self.each({"report": None}, entrances), 1):
            with case:
                self.send(subject)
                self.settle()
                entrance()
                wait_until(lambda: read_metric(self.node, 'posthorn_filter_learned_mails_total{label="spam"}') == count, "the training")

    def search(self, text):
        with self.imap() as client:
            client.select()
            client.literal = text.encode()
            return client.search("UTF-8", "SUBJECT")[1][0].split()

    def console_search(self, text):
        return self.node.call("mail.find", address=ALICE, text=text)["mails"]

    def jmap_search(self, text):
        with self.jmap() as client:
            return client.call("Email/query", filter={"subject": text})["ids"]

    def test_searching(self):
        self.start()
        with self.imap() as client:
            client.append("INBOX", None, None, mail_text("Invoice =?utf-8?q?M=C3=A4rz?=").encode())
        self.send("salary", to=BOB)
        for case, _, (text, count), entrance in self.each(SEARCH_RULES, (self.search, self.console_search, self.jmap_search)):
            with case:
                self.assertEqual(len(entrance(text)), count)

    def expunge(self):
        with self.imap() as client:
            client.select()
            client.store("1", "+FLAGS", "\\Deleted")
            client.expunge()

    def dele(self):
        client = poplib.POP3("127.0.0.1", self.node.ports["pop3"])
        client.user(ALICE)
        client.pass_("posthorn")
        client.dele(1)
        client.quit()

    def jmap_destroy(self):
        with self.jmap() as client:
            client.call("Email/set", destroy=client.call("Email/query")["ids"])

    def test_a_legal_hold_keeps_what_is_removed(self):
        self.start(top="undelete.keep_days = 0")
        self.node.run("hold", "add", ALICE, "--reason", "A case")
        for case, subject, _, entrance in self.each({"hold": None}, (self.expunge, self.dele, self.jmap_destroy)):
            with case:
                before = self.node.call("storage.show", count=True)["nodes"][0]["held_bytes"]
                self.send(subject)
                self.settle()
                entrance()
                self.assertGreater(self.node.call("storage.show", count=True)["nodes"][0]["held_bytes"], before)

    def test_a_removal_frees_the_quota_and_can_be_undone(self):
        self.start()
        for case, subject, _, entrance in self.each({"removal": None}, (self.expunge, self.dele, self.jmap_destroy)):
            with case:
                self.send(subject)
                self.settle()
                entrance()
                self.assertEqual(self.node.call("user.show", address=ALICE)["mails"], 0)
                self.assertIn(subject, self.node.run("undelete", "list", ALICE).stdout)


class Sending(RulesCase):
    def submit(self, subject, sender, to, finish):
        """Returns the code of the first refusal, or 250."""
        with smtplib.SMTP("127.0.0.1", self.node.ports["submission"], "client.test", 60) as client:
            client.login(ALICE, "posthorn")
            text = mail_text(subject, sender, to).encode()
            for step in (lambda: client.mail(sender), lambda: client.rcpt(to), lambda: finish(client, text)):
                try:
                    code = step()[0]
                except smtplib.SMTPDataError as error:
                    code = error.smtp_code
                if code != 250:
                    return code
        self.settle()
        return 250

    def data(self, subject, sender, to):
        return self.submit(subject, sender, to, smtplib.SMTP.data)

    def bdat(self, subject, sender, to):
        def send_chunk(client, text):
            client.send(b"BDAT %d LAST\r\n%s" % (len(text), text))
            return client.getreply()
        return self.submit(subject, sender, to, send_chunk)

    def jmap_submit(self, subject, sender, to):
        """Returns the type of the SetError, or None. Without an identity for the sender, it tries her own."""
        with self.jmap() as client:
            identities = {one["email"]: one["id"] for one in client.call("Identity/get")["list"]}
            email = {"blobId": client.upload(mail_text(subject, sender, to).encode()).json()["blobId"],
                     "mailboxIds": {client.mailboxes()["Drafts"]: True}}
            submission = {"emailId": "#email", "identityId": identities.get(sender, identities[ALICE])}
            answer = client.request(("Email/import", {"emails": {"email": email}}),
                                    ("EmailSubmission/set", {"create": {"new": submission}}))[1][1]
        # The mail goes from the user's outbox to the queue after the response.
        wait_until(lambda: not self.node.call("scheduled.list", address=ALICE)["mails"], "an empty outbox")
        self.settle()
        return answer["notCreated"] and answer["notCreated"]["new"]["type"]

    def redirect(self, subject, _sender, to):
        self.by_script(subject, f'redirect "{to}";')

    def notify(self, subject, sender, to):
        self.by_script(subject, f'notify :from "{sender}" :message "{subject}" "mailto:{to}";')

    def vacation(self, subject, sender, _to):
        self.by_script(subject, f'vacation :from "{sender}" :subject "{subject}" "away";')

    def sent(self, subject):
        return [mail for mail in self.remote.mails if f"Subject: {subject}\r\n".encode() in mail.text]

    def test_recipients(self):
        self.start()
        self.node.run("list", "add", "staff@example.test", "al@example.test", FAR, "--members-only", "--sender", ALICE)
        self.node.run("list", "add", "board@example.test", BOB, FAR, "--members-only")
        self.node.run("list", "add", "all@example.test", *(f"member{number}@far.test" for number in range(150)))
        for case, subject, (to, count), entrance in self.each(RECIPIENT_RULES,
                                                              (self.data, self.bdat, self.redirect, self.notify, self.jmap_submit)):
            with case:
                entrance(subject, ALICE, to)
                self.assertEqual(sum(len(mail.recipients) for mail in self.sent(subject)), count)
                if entrance == self.redirect:
                    self.assertEqual(self.subjects().count(subject), 0 if count else 1)

    def test_senders(self):
        self.start()
        self.node.run("alias", "add", "al@example.test", ALICE)
        self.node.run("team", "add", TEAM, ALICE)
        for case, subject, (sender, may), entrance in self.each(SENDER_RULES,
                                                                (self.data, self.bdat, self.vacation, self.notify, self.jmap_submit)):
            with case:
                entrance(subject, sender, FAR)
                authors = [email.utils.parseaddr(email.message_from_bytes(mail.text)["From"])[1] for mail in self.sent(subject)]
                self.assertEqual(sender in authors, may)
        self.assertEqual(self.subjects(f"Shared/{TEAM}/Sent"), ["mail5", "mail6", "mail9"])

    def test_a_submission_over_the_rate_limit_is_deferred(self):
        self.start()
        self.node.change_config("[submission]", "[submission]\nrecipients_per_hour = 2")
        self.node.run("reload")
        self.assertEqual([entrance("limited", ALICE, FAR) for entrance in (self.data, self.bdat) * 2], [250, 250, 450, 450])
        self.assertEqual(self.jmap_submit("limited", ALICE, FAR), "rateLimit")

    def test_what_scripts_send_over_their_limit_waits_and_the_users_copy_does_not(self):
        self.start(top="sieve.recipients_per_hour = 3")
        self.put(f'redirect :copy "{FAR}"; redirect :copy "{BOB}"; if header :is "subject" "b" {{ notify "mailto:pager@far.test"; }}')
        self.put(f'if header :is "subject" "his" {{ redirect "{FAR}"; }}', BOB)
        for subject in ("spam 1", "spam 2", "spam 3", "a", "b"):
            self.send(subject)
        self.settle()
        for subject in "cde":
            self.send(subject)
        self.send("his", to=BOB)
        await_log(self.node, "status=deferred.*delayed by sieve.recipients_per_hour", 3)
        wait_until(lambda: self.subjects() == self.subjects(account=BOB) == list("abcde") and self.sent("his"), "all other copies")
        self.assertEqual([self.sent(subject) for subject in "cde"], [[], [], []])
        self.assertIn("delayed by sieve.recipients_per_hour", self.trace("c"))

        waiting = next(mail["id"] for mail in self.queued())
        for command in ("hold", "release"):
            self.node.run("queue", command, waiting)
        wait_until(lambda: sum(len(self.sent(subject)) for subject in "cde") == 1, "the released mail")

        # It goes after half its lifetime at the latest, whatever the limit says.
        self.node.change_config("[queue]", "[queue]\nlifetime = 2")
        self.node.run("reload")
        self.settle()
        self.assertEqual([len(self.sent(subject)) for subject in "cde"], [1, 1, 1])


if __name__ == "__main__":
    run_tests()
