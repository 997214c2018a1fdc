"""Alice shares her mailbox with Bob, and hides some folders.

A folder inherits by every way in, and no answer to Bob depends on what is hidden.
"""

import itertools
import json
import os
import re
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.jmap_client import JmapClient
from fixtures.posthorn_node import free_port, wait_until
from fixtures.raw_imap import RawImap
from fixtures.run_tests import run_tests
from fixtures.sieve_node import ALICE, BOB, SieveCase, mail_text

CAROL = "carol@example.test"
STAFF = "staff@example.test"
ALICES = f"Other Users/{ALICE}/"
WRITE = "lrswipkxte"
MARKER = "zebrafish"
REPLY = "References: <plan@outside.test>\r\n"


class HiddenCase(SieveCase):
    def setUp(self):
        self.https_port = free_port()
        self.start(top=f'public.listen_tls = ["127.0.0.1:{self.https_port}"]', mail="file_by_detail = true")
        self.alice = self.enterContext(RawImap(self.node.ports["imap"], ALICE, "posthorn"))
        self.bob = self.enterContext(RawImap(self.node.ports["imap"], BOB, "posthorn"))
        self.alice.do("CREATE Private")
        self.node.run("acl", "grant", ALICE, BOB, "--rights", "write")
        self.node.run("acl", "revoke", ALICE, BOB, "--folder", "Private")

    def jmap(self, account=ALICE):
        return self.enterContext(JmapClient("127.0.0.1", self.https_port, account))

    def append(self, folder, subject, flags="", client=None, **parts):
        text = mail_text(subject, **parts)
        (client or self.alice).do(f'APPEND "{folder}" ({flags}) {{{len(text)}+}}\r\n{text}')

    def rights(self, folder):
        """Returns the letters by user, without the owner and the obsolete letters."""
        words = self.alice.do(f'GETACL "{folder}"').decode().replace('"', "").split()[2 + len(folder.split()):]
        return {user: re.sub("[cd]", "", letters) for user, letters in zip(words[::2], words[1::2]) if user != ALICE}


class WaysIn(HiddenCase):
    """Each way gets a name such as Private/by_imap/Sub, of which only the first level exists."""

    def setUp(self):
        super().setUp()
        self.node.run("user", "add", CAROL, "--password-stdin", stdin="posthorn\n")
        self.alice.do("CREATE Team")
        self.node.run("acl", "grant", ALICE, CAROL, "--folder", "Team", "--rights", "read")

    def by_imap(self, name):
        self.alice.do(f"CREATE {name}")

    def by_imap_with_a_special_use(self, name):
        use = "Archive" if name.startswith("Private") else "Drafts"
        self.alice.do(f"DELETE {use}")
        self.alice.do(f"CREATE {name} (USE (\\{use}))")

    def by_renaming_the_inbox(self, name):
        self.alice.do(f"RENAME INBOX {name}")

    def by_jmap(self, name):
        client = self.jmap()
        top, middle, last = name.split("/")
        records = {"a": {"name": middle, "parentId": client.mailboxes()[top]}, "b": {"name": last, "parentId": "#a"}}
        self.assertEqual(len(client.call("Mailbox/set", create=records)["created"]), 2)

    def by_sieve(self, name):
        self.put(f'fileinto :create "{name}";')
        self.send("filed")
        self.settle()
        self.node.run("sieve", "activate", ALICE, "--none")

    def by_subaddress(self, name):
        self.put('if envelope :detail :matches "to" "*" { fileinto :create "${1}"; }')
        self.send("detail", to=ALICE.replace("@", f"+{name}@"))
        self.settle()
        self.node.run("sieve", "activate", ALICE, "--none")

    def by_undelete(self, name):
        self.alice.do("CREATE Scrap")
        self.append("Scrap", name, "\\Deleted")
        for command in ("SELECT Scrap", "CLOSE"):
            self.alice.do(command)
        newest = self.node.call("undelete.list", address=ALICE, folder="Scrap")["items"][0]
        self.node.run("undelete", "mail", ALICE, str(newest["id"]), "--into", name)
        self.alice.do("DELETE Scrap")

    def by_import(self, name):
        """The folder brings a UIDVALIDITY along, which is how the access list names it."""
        path = "/".join(("maildir", name.replace("/", "-"), "." + name.replace("/", ".")))
        self.write(f"{path}/cur/1.a.host:2,S", mail_text("imported"))
        uid_validity = 4_000_000_000 + (1000 if name.startswith("Team") else 0)
        uidlist = self.write(f"{path}/dovecot-uidlist", f"3 V{uid_validity} N2\n1 :1.a.host\n")
        maildir = os.path.dirname(os.path.dirname(uidlist))
        for part in ("cur", "new"):
            os.mkdir(os.path.join(maildir, part))
        self.node.run("import", "maildir", ALICE, maildir)
        self.assertIn(f"UIDVALIDITY {uid_validity}".encode(), self.alice.do(f"STATUS {name} (UIDVALIDITY)"))

    def by_the_control_socket(self, name):
        self.node.call("mailbox.prepare", address=ALICE, mailbox=name)

    def by_a_handover(self, name):
        with RawImap(self.node.ports["imap"], CAROL, "posthorn") as carol:
            self.append("INBOX", name, client=carol)
        self.node.run("user", "handover", CAROL, ALICE, "--folder", name)

    def test_a_new_folder_and_its_new_parent_have_the_rights_of_the_folder_above(self):
        self.assertEqual((self.rights("Private"), self.rights("Team")), ({}, {BOB: WRITE, CAROL: "lrs"}))
        for way in [name for name in dir(self) if name.startswith("by_")]:
            for top in ("Private", "Team"):
                with self.subTest(way=way, below=top):
                    getattr(self, way)(f"{top}/{way}/Sub")
                    self.assertEqual([self.rights(f"{top}/{way}"), self.rights(f"{top}/{way}/Sub")], [self.rights(top)] * 2)

    def test_a_folder_that_is_moved_below_a_hidden_one_is_hidden(self):
        client = self.jmap()
        private = client.mailboxes()["Private"]
        moves = {"imap": lambda: self.alice.do("RENAME imap Private/imap"),
                 "jmap": lambda: client.call("Mailbox/set", update={client.mailboxes()["jmap"]: {"parentId": private}}),
                 "control": lambda: self.node.call("mailbox.rename", address=ALICE, mailbox="control", to="Private/control")}
        for way, move in moves.items():
            with self.subTest(way=way):
                self.alice.do(f"CREATE {way}/Sub")
                move()
                self.assertEqual([self.rights(f"Private/{way}"), self.rights(f"Private/{way}/Sub")], [{}, {}])

    def test_a_rule_recreates_a_hidden_folder_hidden(self):
        self.by_sieve("Fresh")
        self.assertEqual(self.rights("Fresh"), {BOB: WRITE})
        self.alice.do("RENAME Private People")
        self.by_sieve("Private/Pay")
        self.assertEqual((self.subjects("Private/Pay"), self.rights("Private"), self.rights("Private/Pay")), (["filed"], {}, {}))

    def test_a_rule_recreates_a_hidden_folder_hidden_after_a_purge_and_a_restore(self):
        self.alice.do("RENAME Private People")
        backup = os.path.join(self.node.folder, "backup")
        self.node.run("backup", backup)
        self.node.run("user", "remove", "--yes", "--purge", ALICE)
        self.node.run("restore", backup, "--account", ALICE)
        self.alice = self.enterContext(RawImap(self.node.ports["imap"], ALICE, "posthorn"))
        self.by_sieve("Private")
        self.assertEqual([self.rights(name) for name in ("Private", "People", "INBOX")], [{}, {}, {BOB: WRITE}])

    def test_the_rule_of_another_user_recreates_a_hidden_folder_hidden(self):
        self.node.run("acl", "grant", ALICE, CAROL, "--rights", "write")
        self.alice.do("DELETE Private")
        self.put(f'fileinto :create "{ALICES}Private";', account=CAROL)
        self.send("filed", to=CAROL)
        self.settle()
        self.assertEqual((self.subjects("Private"), self.rights("Private")), (["filed"], {CAROL: WRITE}))

    def test_mail_for_a_missing_folder_reaches_the_inbox_only_if_nothing_is_hidden_from_its_readers(self):
        def deliver(subject, action="keep", detail=""):
            self.put(action + ";")
            self.send(subject, to=ALICE.replace("@", detail + "@"))
            self.settle()

        deliver("ordinary", detail="+shop")
        deliver("missing", 'fileinto "Private/Missing"')
        deliver("invalid", 'fileinto :create "Private//Invalid"')
        deliver("detail", detail="+Private/Missing")
        self.assertEqual((self.subjects(), self.subjects("Private")), (["ordinary"], ["detail", "invalid", "missing"]))
        self.alice.do("CREATE Unfiled")
        self.alice.do("RENAME Private People")
        deliver("renamed", 'fileinto "Private"')
        deliver("renamed detail", detail="+Private")
        self.assertEqual((self.subjects(), self.subjects("Unfiled")), (["ordinary"], []))
        self.assertEqual((self.subjects('"Unfiled 2"'), self.rights("Unfiled 2")), (["renamed", "renamed detail"], {}))

    def test_a_folder_that_comes_back_is_no_more_open_than_it_was(self):
        tops = "Team/Secret", "Private/Doctor"
        for top in tops:
            self.alice.do(f"CREATE {top}/Sub")
            for name in (top, f"{top}/Sub"):
                self.append(name, name)
        self.node.run("acl", "revoke", ALICE, CAROL, "--folder", "Team/Secret")
        backup = os.path.join(self.node.folder, "backup")
        self.node.run("backup", backup)
        for top, rights in zip(tops, ({BOB: WRITE}, {})):
            for command in (("undelete", "folder", ALICE, top), ("restore", backup, "--account", ALICE, "--mailbox", top)):
                with self.subTest(folder=top, way=command[0]):
                    self.alice.do(f"DELETE {top}/Sub")
                    self.alice.do(f"DELETE {top}")
                    self.node.run(*command)
                    self.assertEqual([self.rights(top), self.rights(f"{top}/Sub")], [rights] * 2)

    def test_a_folder_that_was_created_while_its_reader_was_removed_is_hidden_when_he_is_back(self):
        self.node.run("user", "remove", "--yes", BOB)
        self.alice.do("CREATE Private/Meanwhile")
        self.node.run("user", "undelete", BOB)
        self.assertEqual((self.rights("Private/Meanwhile"), self.rights("INBOX")), ({}, {BOB: WRITE}))
        self.assertEqual(self.subjects(), [], "a mail would tell him the name")

    def test_what_left_a_hidden_folder_while_its_readers_were_removed_is_hidden_when_they_are_back(self):
        self.alice.do("CREATE Team/Secret")
        self.node.run("acl", "revoke", ALICE, CAROL, "--folder", "Team/Secret")
        for user in (BOB, CAROL):
            self.node.run("user", "remove", "--yes", user)
        for command in ("CREATE Private/Sub", "RENAME Private/Sub Moved", "RENAME Private People", "DELETE Team/Secret",
                        "CREATE Open", "CREATE Team/Open"):
            self.alice.do(command)
        self.by_sieve("Private")
        for user in (BOB, CAROL):
            self.node.run("user", "undelete", user)
        self.by_sieve("Team/Secret")
        self.assertEqual([self.rights(name) for name in ("Private", "Moved", "People", "Team/Secret")], [{}] * 4)
        self.assertEqual([self.rights(name) for name in ("INBOX", "Open")], [{BOB: WRITE}] * 2)
        self.assertEqual([self.rights(name) for name in ("Team", "Team/Open")], [{BOB: WRITE, CAROL: "lrs"}] * 2)

    def file_into_missing(self, subject):
        self.put('fileinto "Private/Missing";')
        self.send(subject)
        self.settle()

    def test_mail_for_a_missing_folder_avoids_the_inbox_until_its_removed_reader_is_purged(self):
        self.node.run("user", "remove", "--yes", BOB)
        self.node.run("user", "add", BOB, "--password-stdin", stdin="posthorn\n")
        self.file_into_missing("while removed")
        self.assertEqual((self.subjects(), self.subjects("Private")), ([], ["while removed"]))
        self.assertEqual(self.rights("INBOX"), {})
        self.assertEqual([row["user"] for row in self.node.call("acl.list", address=ALICE)["grants"]], [CAROL])

        robert = "robert@example.test"
        self.node.run("user", "undelete", BOB, "--to", robert)
        self.assertEqual((self.rights("INBOX"), self.rights("Private")), ({robert: WRITE}, {}))
        self.node.run("user", "remove", "--yes", robert)
        self.node.run("user", "purge", robert, "--yes")
        self.file_into_missing("after the purge")
        self.assertIn("after the purge", self.subjects())

    def test_such_mail_avoids_the_inbox_of_an_owner_who_is_back_before_a_member_of_her_group(self):
        self.node.run("acl", "revoke", ALICE, BOB)
        self.share_with_carol_as_a_member()
        self.node.run("acl", "revoke", ALICE, CAROL, "--folder", "Private")
        for first, second in ((CAROL, ALICE), (ALICE, CAROL)):
            with self.subTest(removed_first=first):
                for user in (first, second):
                    self.node.run("user", "remove", "--yes", user)
                self.node.run("user", "undelete", ALICE)
                self.file_into_missing(first)
                self.assertEqual((self.subjects(), first in self.subjects("Private")), ([], True))
                self.node.run("user", "undelete", CAROL)
                self.alice = self.enterContext(RawImap(self.node.ports["imap"], ALICE, "posthorn"))
                wait_until(lambda: CAROL in self.rights("INBOX"), "the rights of the group")
                self.assertEqual((self.rights("INBOX"), self.rights("Private")), ({CAROL: "lrs"}, {}))

    def test_a_purged_reader_from_whom_something_was_hidden_is_restored_without_rights(self):
        """Carol reads as a member. Nothing was hidden from Dave."""
        dave = "dave@example.test"
        self.node.run("user", "add", dave, "--password-stdin", stdin="posthorn\n")
        self.node.run("acl", "grant", ALICE, dave, "--rights", "read")
        self.node.run("list", "add", STAFF, CAROL, dave)
        self.node.run("acl", "grant", ALICE, STAFF, "--group", "--rights", "read")
        self.node.run("acl", "revoke", ALICE, CAROL, "--folder", "Private")
        backup = os.path.join(self.node.folder, "backup")
        self.node.run("backup", backup)
        for user in (BOB, CAROL, dave):
            self.node.run("user", "remove", "--yes", "--purge", user)
        self.file_into_missing("while purged")
        self.assertIn("while purged", self.subjects())
        for user in (BOB, CAROL, dave):
            done = self.node.run("restore", backup, "--account", user)
            self.assertEqual("has no rights on the folders" in done.stdout + done.stderr, user != dave)
        self.alice.do("CREATE Later")
        wait_until(lambda: CAROL in self.rights("Later"), "the rights of the group")
        self.assertEqual([self.rights(name) for name in ("INBOX", "Private")], [{dave: "lrs"}] * 2)

    def test_such_a_folder_is_hidden_from_one_whose_rights_come_back_by_a_group(self):
        self.node.run("list", "add", STAFF, CAROL)
        self.node.run("acl", "grant", ALICE, STAFF, "--group", "--rights", "read")
        self.node.run("acl", "revoke", ALICE, CAROL, "--folder", "Private")
        self.node.run("user", "remove", "--yes", CAROL)
        self.alice.do("CREATE Private/Meanwhile")
        self.node.run("user", "undelete", CAROL)
        wait_until(lambda: CAROL in self.rights("INBOX"), "the rights of the group")
        self.assertEqual(self.rights("Private/Meanwhile"), {})

    def test_such_a_folder_is_hidden_without_a_mail_if_its_owner_comes_back_after_the_reader(self):
        self.node.run("user", "remove", "--yes", BOB)
        self.alice.do("CREATE Private/Meanwhile")
        self.node.run("user", "remove", "--yes", ALICE)
        self.node.run("user", "undelete", BOB)
        self.node.run("user", "undelete", ALICE)
        self.alice = self.enterContext(RawImap(self.node.ports["imap"], ALICE, "posthorn"))
        self.assertEqual((self.rights("Private/Meanwhile"), self.subjects()), ({}, []))

    def test_the_mail_about_closed_folders_names_none_that_a_reader_of_the_inbox_could_not_list(self):
        self.node.run("acl", "grant", ALICE, CAROL, "--rights", "read")
        for folder in ("Diary/2026", f"Diary/{MARKER}"):
            self.alice.do(f"CREATE {folder}")
        self.alice.do(f'SETACL Diary {BOB} ""')
        self.alice.do(f'SETACL Diary/{MARKER} {CAROL} ""')
        self.node.run("user", "remove", "--yes", ALICE)
        self.node.run("user", "undelete", ALICE)
        self.alice = self.enterContext(RawImap(self.node.ports["imap"], ALICE, "posthorn"))
        self.assertEqual(self.rights(f"Diary/{MARKER}"), {})
        (notice,) = self.mails()
        self.assertIn("  Diary/2026", notice.get_content())
        self.assertNotIn(MARKER, notice.get_content())
        self.assertEqual((self.subjects(f"Diary/{MARKER}"), self.subjects("Diary/2026")), ([notice["Subject"]], []))

    def share_with_carol_as_a_member(self):
        self.node.run("list", "add", STAFF, CAROL)
        self.node.run("acl", "grant", ALICE, STAFF, "--group", "--rights", "read")

    def create_more_folders_than_grants_fit(self, top, users):
        for number in range(2500 // users // 50 + 1):
            self.alice.do(f"CREATE {top}/{number}" + "/a" * 49)

    def test_a_full_access_list_ends_the_rights_that_it_cannot_restrict(self):
        self.share_with_carol_as_a_member()
        self.create_more_folders_than_grants_fit("Diary", users=2)
        for user in (BOB, CAROL):
            self.alice.do(f'SETACL Diary {user} ""')
        self.node.run("user", "remove", "--yes", ALICE)
        self.node.run("user", "undelete", ALICE)
        self.alice = self.enterContext(RawImap(self.node.ports["imap"], ALICE, "posthorn"))
        self.assertEqual((self.rights("Diary/0/a"), self.rights("Team")), ({}, {CAROL: "lrs"}))
        self.assertNotIn("groups", self.node.call("acl.list", address=ALICE))
        self.assertEqual(self.subjects(), ["Some of your folders are no longer shared", "Your mailbox is shared with fewer people"])

    def test_a_reader_whose_exceptions_do_not_fit_comes_back_without_rights(self):
        self.share_with_carol_as_a_member()
        self.create_more_folders_than_grants_fit("Diary", users=1)
        self.alice.do(f'SETACL Diary {CAROL} ""')
        self.node.run("user", "remove", "--yes", CAROL)
        self.node.run("user", "undelete", CAROL)
        self.assertEqual(self.rights("Diary/0/a"), {BOB: WRITE})
        self.assertNotIn("groups", self.node.call("acl.list", address=ALICE))

    def test_a_reader_whose_placeholder_does_not_fit_comes_back_without_rights(self):
        """The list is near its limit in bytes, and a placeholder's address is longer than Bob's."""
        team = f"{'t' * 64}@example.test"
        self.node.call("team.add", address=team)
        self.node.call("acl.grant", address=ALICE, user=team, folder="Private", rights="read")
        for number in range(22):
            self.alice.do(f"CREATE Private/{number}" + "/a" * 49)
        self.node.run("user", "remove", "--yes", BOB)
        self.file_into_missing("while removed")
        self.assertIn("while removed", self.subjects())
        done = self.node.run("user", "undelete", BOB)
        self.assertEqual(self.rights("INBOX"), {})
        self.assertIn(f"has no rights on the folders of {ALICE}", done.stdout + done.stderr)

    def test_a_reader_whose_only_folder_is_deleted_meanwhile_keeps_the_rights_of_anyone(self):
        self.alice.do("CREATE Public")
        self.alice.do("SETACL Public anyone lrs")
        self.node.run("user", "remove", "--yes", CAROL)
        self.alice.do("DELETE Team")
        self.node.run("user", "undelete", CAROL)
        with RawImap(self.node.ports["imap"], CAROL, "posthorn") as carol:
            self.assertIn(f"{ALICES}Public", carol.do('LIST "" "Other*"').decode())

    def test_a_folder_stays_hidden_from_a_reader_who_is_renamed(self):
        """The new grant on all folders stands behind the exception in the access list."""
        self.node.run("acl", "grant", ALICE, BOB, "--rights", "read")
        self.node.run("user", "rename", BOB, "robert@example.test")
        self.assertEqual((self.rights("Private"), self.rights("INBOX")), ({}, {"robert@example.test": "lrs"}))

    def test_mail_stays_hidden_if_its_new_folder_does_not_fit_into_the_access_list(self):
        """Each new level takes an entry for each of these users."""
        for number in range(50):
            self.node.call("team.add", address=f"reader{number}@example.test")
            self.node.call("acl.grant", address=ALICE, user=f"reader{number}@example.test", folder="Private", rights="read")
        self.alice.do("CREATE Private" + "/a" * 25)
        self.put(f'fileinto :create "Private{"/b" * 25}";')
        self.send("secret")
        self.settle()
        self.assertEqual((self.subjects(), self.subjects("Private")), ([], ["secret"]))

    def test_status_warns_while_mail_waits_at_the_limit_of_folders(self):
        def warnings():
            return [row["warning"] for row in self.node.call("status")["warnings"] if row["key"] == "account"]

        self.alice.do("DELETE Private")
        for depth in (50, 1):
            for number in itertools.count():
                self.alice.send(f"tag CREATE {depth}-{number}{'/a' * (depth - 1)}\r\n".encode())
                if b"tag OK" not in self.alice.read_through(b"tag "):
                    break
        self.put('fileinto "Private";')
        self.send("secret")
        wait_until(warnings, "the warning")
        self.assertRegex(warnings()[0], f"mail for {ALICE} is deferred: .* at most 10000 folders")
        self.alice.do("DELETE Team")
        self.alice.do("DELETE 50-0" + "/a" * 49)
        wait_until(lambda: self.node.run("queue", "flush") and not warnings(), "the end of the warning")
        self.assertEqual(self.subjects("Unfiled"), ["secret"])

    def test_the_undelete_of_the_owner_closes_what_the_upgrade_could_not(self):
        self.alice.do("CREATE Diary/2026")
        self.alice.do(f'SETACL Diary {BOB} ""')
        self.node.run("user", "remove", "--yes", ALICE)
        self.node.run("user", "undelete", ALICE)
        self.alice = self.enterContext(RawImap(self.node.ports["imap"], ALICE, "posthorn"))
        self.assertEqual((self.rights("Diary/2026"), self.subjects()), ({}, ["Some of your folders are no longer shared"]))

    def test_the_restore_of_an_account_closes_what_is_open_below_a_hidden_folder_and_tells_the_owner(self):
        self.alice.do("CREATE Diary/2026")
        self.append("Diary/2026", "secret")
        self.alice.do(f'SETACL Diary {BOB} ""')
        self.assertEqual(self.rights("Diary/2026"), {BOB: WRITE})
        backup = os.path.join(self.node.folder, "backup")
        self.node.run("backup", backup)
        self.node.run("restore", backup, "--account", ALICE)
        self.assertEqual(self.rights("Diary/2026"), {})
        (notice,) = [mail for mail in self.mails() if "folders" in mail["Subject"]]
        self.assertIn("  Diary/2026", notice.get_content())


class Answers(HiddenCase):
    def setUp(self):
        super().setUp()
        self.alice.do("CREATE Work")
        self.append("INBOX", "plan", "\\Flagged")
        self.append("Work", "Re: plan", headers=REPLY)
        self.append("Work", "other")
        self.client = self.jmap(BOB)
        self.account = self.client.account_of(ALICE)

    def hide_things(self):
        """Mail with the marker, also in the threads that Bob sees, and copies of his mail with other flags."""
        self.alice.do(f"CREATE Private/{MARKER}")
        self.alice.do("CREATE Work/Hidden")
        self.node.run("acl", "revoke", ALICE, BOB, "--folder", "Work/Hidden")
        for folder in ("Private", f"Private/{MARKER}", "Work/Hidden"):
            self.append(folder, MARKER, MARKER, body=MARKER + "\r\n")
            self.append(folder, "Re: Re: plan", f"\\Flagged \\Answered {MARKER}", headers=REPLY, body=MARKER)
        for command in ("SELECT Work", "COPY 1:* Private", "SELECT Private", f"STORE 1:* +FLAGS (\\Flagged \\Seen {MARKER})",
                        "STORE 1 +FLAGS (\\Deleted)", "CLOSE"):
            self.alice.do(command)

    def ask(self, method, **arguments):
        return self.client.request((method, {"accountId": self.account, **arguments}))[0][:2]

    def ask_imap(self, command):
        self.bob.send(f"tag {command}\r\n".encode())
        return self.bob.read_through(b"tag ").decode()

    def jmap_questions(self):
        emails, mailboxes = self.ask("Email/query")[1]["ids"], list(self.client.mailboxes(self.account).values())
        threads = [email["threadId"] for email in self.ask("Email/get", ids=emails)[1]["list"]]
        filters = [None, *({name: MARKER} for name in ("text", "subject", "body", "hasKeyword", "notKeyword")),
                   *({name: keyword} for name in ("someInThreadHaveKeyword", "allInThreadHaveKeyword", "noneInThreadHaveKeyword")
                     for keyword in (MARKER, "$flagged", "$answered", "$seen")),
                   {"inMailboxOtherThan": mailboxes}, {"operator": "NOT", "conditions": [{"text": MARKER}]}]
        sorts = [None, [{"property": "size"}],
                 *([{"property": name, "keyword": MARKER}] for name in ("hasKeyword", "someInThreadHaveKeyword"))]
        queries = [("Email/query", {"filter": one, "sort": sort, "collapseThreads": collapses, "calculateTotal": True})
                   for one in filters for sort in sorts for collapses in (False, True)]
        queries += [("Mailbox/query", {"filter": one, "calculateTotal": True}) for one in (None, {"name": MARKER}, {"hasAnyRole": False})]
        yield from queries
        for method, query in queries:
            yield f"{method}Changes", query | {"sinceQueryState": self.ask(method, **query)[1]["queryState"]}
        for window in ({"position": -1}, {"position": 3}, {"anchor": emails[-1], "anchorOffset": -1}, {"limit": 1}):
            yield "Email/query", window
        for kind, ids in (("Email", emails), ("Thread", threads), ("Mailbox", None)):
            yield f"{kind}/get", {"ids": ids}
            yield f"{kind}/changes", {"sinceState": self.ask(f"{kind}/get", ids=[])[1]["state"], "maxChanges": 1}
        yield "SearchSnippet/get", {"emailIds": emails, "filter": {"text": MARKER}}
        yield "Quota/get", {}

    def test_no_answer_changes_with_what_is_hidden(self):
        commands = ['LIST "" * RETURN (CHILDREN STATUS (MESSAGES UNSEEN UIDNEXT HIGHESTMODSEQ SIZE))', 'LIST "" "Other Users/%/%"',
                    'LSUB "" *', f'GETQUOTAROOT "{ALICES}INBOX"', f'EXAMINE "{ALICES}Work"', "FETCH 1:* (FLAGS EMAILID THREADID)",
                    f"SEARCH OR TEXT {MARKER} KEYWORD {MARKER}", "THREAD REFERENCES UTF-8 ALL", "UNSELECT"]
        self.node.run("user", "quota", ALICE, "--bytes", "10MiB")
        questions = list(self.jmap_questions())

        def answers():
            return [self.ask(method, **arguments) for method, arguments in questions] + [self.ask_imap(command) for command in commands]

        before = answers()
        self.assertEqual([question for question, answer in zip(questions, before) if answer[0] == "error"], [("Quota/get", {})])
        self.assertEqual([answer for answer in before[len(questions):] if "tag OK" not in answer], [])
        self.hide_things()
        for question, earlier, later in zip(questions + commands, before, answers()):
            with self.subTest(question=question):
                self.assertEqual(later, earlier)

    def test_a_hidden_name_is_refused_like_a_place_without_the_right_to_create(self):
        self.node.run("acl", "grant", ALICE, BOB, "--folder", "Archive", "--rights", "read")
        archive, work = (self.client.mailboxes(self.account)[name] for name in ("Archive", "Work"))
        for command in ("CREATE {}", f'RENAME "{ALICES}Work" {{}}'):
            self.assertEqual(*(self.ask_imap(command.format(f'"{ALICES}{name}"')) for name in ("Private", "Archive/New")))
        for record in ({"name": "Private"}, {"name": "New", "parentId": archive}):
            answer = self.ask("Mailbox/set", create={"a": record}, update={work: record})[1]
            self.assertEqual((answer["notCreated"]["a"]["type"], answer["notUpdated"][work]["type"]), ("forbidden",) * 2)

    def test_what_is_hidden_is_refused_like_what_is_gone(self):
        self.hide_things()
        folder = f"Private/{MARKER}"
        alice = self.jmap()
        mailbox, inbox = alice.mailboxes()[MARKER], alice.mailboxes()["Inbox"]
        found = alice.call("Email/query", filter={"inMailbox": mailbox, "subject": MARKER})["ids"]
        (email,) = alice.call("Email/get", ids=found)["list"]
        shown = self.ask("Email/query")[1]["ids"][0]
        own = next(iter(self.client.mailboxes().values()))
        questions = [
            ("Email/get", {"ids": found}), ("Thread/get", {"ids": [email["threadId"]]}), ("Mailbox/get", {"ids": [mailbox]}),
            ("Email/query", {"anchor": email["id"]}), ("Email/query", {"filter": {"inMailbox": mailbox}, "calculateTotal": True}),
            ("Email/query", {"filter": {"inMailboxOtherThan": [mailbox]}}), ("Mailbox/query", {"filter": {"parentId": mailbox}}),
            ("Mailbox/query", {"anchor": mailbox}), ("SearchSnippet/get", {"emailIds": found, "filter": {"text": MARKER}}),
            ("Email/parse", {"blobIds": [email["blobId"]]}),
            ("Blob/copy", {"fromAccountId": self.account, "accountId": self.client.account, "blobIds": [email["blobId"]]}),
            ("Email/set", {"update": {email["id"]: {"keywords/x": True}, shown: {f"mailboxIds/{mailbox}": True}}}),
            ("Email/set", {"destroy": found}),
            ("Email/import", {"emails": {"a": {"blobId": email["blobId"], "mailboxIds": {inbox: True}}}}),
            ("Email/copy", {"fromAccountId": self.account, "accountId": self.client.account,
                            "create": {"a": {"id": email["id"], "mailboxIds": {own: True}}}}),
            ("Mailbox/set", {"create": {"a": {"name": "a", "parentId": mailbox}}, "update": {mailbox: {"name": "b"}}}),
            ("Mailbox/set", {"destroy": [mailbox]})]
        commands = [command.format(f'"{ALICES}{folder}"') for command in (
            "SELECT {}", "STATUS {} (MESSAGES)", "MYRIGHTS {}", "GETACL {}", f"LISTRIGHTS {{}} {BOB}", f"SETACL {{}} {BOB} lr",
            "GETQUOTAROOT {}", "GETMETADATA {} /shared/comment", "CREATE {}", "DELETE {}", f'RENAME {{}} "{ALICES}Mine"',
            "APPEND {} {{1+}}\r\nx", 'LIST "" {}')]

        def answers():
            download = self.client.download(email["blobId"], account=self.account)
            return ([json.dumps(self.ask(method, **arguments)) for method, arguments in questions]
                    + [self.ask_imap(command) for command in commands] + [(download.status, download.body)])

        hidden = answers()
        for command in (f"DELETE {folder}", "DELETE Work/Hidden", "SELECT Private", "STORE 1:* +FLAGS (\\Deleted)", "CLOSE"):
            self.alice.do(command)
        for question, of_hidden, of_gone in zip([*questions, *commands, "download"], hidden, answers()):
            with self.subTest(question=question):
                self.assertEqual(of_hidden, of_gone)


if __name__ == "__main__":
    run_tests()
