"""`posthorn restore --account` into a running node."""

import imaplib
import json
import os
import poplib
import re
import shutil
import smtplib
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from backup.backup_case import ALICE, BackupCase, damage_mail_in_backup, send
from backup.target_servers import S3Server, needs_garage
from fixtures.posthorn_node import Node, message
from fixtures.run_tests import run_tests
from storage.volume_text import damage


class AccountRestoreTest(BackupCase):
    def test_one_mail_or_one_account_comes_back_into_the_running_node(self):
        self.node.start()
        with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"]) as client:
            for name in ("one", "two", "three"):
                client.sendmail("ann@x.test", [ALICE], message(name, headers=f"Message-ID: <{name}@x.test>\r\n"))
        before = self.mails()
        self.posthorn("backup", self.backups)
        with imaplib.IMAP4("127.0.0.1", self.node.ports["imap"]) as client:
            client.login(ALICE, "posthorn")
            client.select("INBOX")
            client.store("1:2", "+FLAGS", "\\Deleted")
            client.expunge()
        one = self.posthorn("restore", self.backups, "--account", ALICE, "--mail", "one@x.test")
        self.assertEqual(one["imported"], 1)
        self.assertEqual(set(self.mails()), {"one", "three"})
        self.assertEqual(self.posthorn("restore", self.backups, "--account", ALICE)["imported"], 1)
        self.assertEqual(set(self.mails()), set(before))
        self.assertEqual(self.posthorn("restore", self.backups, "--account", ALICE)["imported"], 0)

        # With its password, when it was removed.
        self.posthorn("user", "remove", ALICE, "--yes", "--purge")
        self.posthorn("restore", self.backups, "--account", ALICE)
        self.assertEqual(set(self.mails()), set(before))
        self.assertIn("no mail lost@x.test", self.posthorn("restore", self.backups, "--account", ALICE, "--mail", "lost@x.test", code=1))
        self.assertEqual(self.posthorn("restore", self.backups, "--account", f"Alice <{ALICE}>")["imported"], 0)
        self.assertIn("write it as", self.posthorn("restore", self.backups, "--account", "alice", code=2))

    def test_a_renamed_account_gets_its_mail_back_and_nobody_else_does(self):
        married = "married@example.test"

        def counts():
            return [self.posthorn("user", "show", address)["mails"] for address in (married, ALICE)]

        def delete_all():
            with imaplib.IMAP4("127.0.0.1", self.node.ports["imap"]) as client:
                client.login(married, "posthorn")
                client.select("INBOX")
                client.store("1:*", "+FLAGS", "\\Deleted")
                client.expunge()
        self.node.start()
        with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"]) as client:
            client.sendmail("ann@x.test", [ALICE], message("private"))
        self.posthorn("backup", self.backups)
        self.posthorn("user", "rename", ALICE, married)
        delete_all()
        self.assertEqual(self.posthorn("restore", self.backups, "--account", ALICE)["address"], married)
        self.assertIn("no account", self.posthorn("user", "show", ALICE, code=1))

        self.posthorn("alias", "remove", ALICE)
        self.node.run("user", "add", ALICE, "--password-stdin", stdin="the newcomer's password\n")
        for name in (ALICE, married):
            delete_all()
            self.assertEqual(self.posthorn("restore", self.backups, "--account", name)["imported"], 1)
            self.assertEqual(counts(), [1, 0])

        # What a backup lacks is also sought in those from before the rename.
        self.assertIn("there is no mailbox", self.posthorn("restore", self.backups, "--account", married, "--mailbox", "Typo", code=1))
        first, = self.posthorn("restore", self.backups, "--list")["runs"]
        delete_all()
        self.posthorn("backup", self.backups)
        self.assertIn(f"--run {first}", self.posthorn("restore", self.backups, "--account", married, "--mailbox", "INBOX", code=1))

    def test_a_newcomer_with_mail_gets_a_leavers_mail_only_by_force(self):
        def receive(subject):
            with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"]) as client:
                client.sendmail("ann@x.test", [ALICE], message(subject))
        self.node.start()
        receive("private")
        self.posthorn("backup", self.backups)
        self.posthorn("user", "remove", ALICE, "--yes", "--purge")
        self.node.run("user", "add", ALICE, "--password-stdin", stdin="posthorn\n")
        receive("welcome")
        self.assertIn("--force", self.posthorn("restore", self.backups, "--account", ALICE, code=1))
        self.assertEqual(set(self.mails()), {"welcome"})
        self.assertIn("a later one", self.node.run("restore", self.backups, "--account", ALICE, "--force").stderr)
        self.assertEqual(set(self.mails()), {"welcome", "private"})

    def test_a_restored_account_that_an_alias_hides_is_named(self):
        self.node.start()
        self.posthorn("backup", self.backups)
        self.posthorn("user", "rename", ALICE, "married@example.test")
        self.posthorn("user", "remove", "married@example.test", "--yes", "--purge")
        self.posthorn("alias", "add", ALICE, "successor@example.test")
        self.assertIn("gets no new mail", self.node.run("restore", self.backups, "--account", ALICE).stderr)

    def test_an_account_of_another_site_with_the_same_id_gets_nothing(self):
        self.node.start()
        with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"]) as client:
            client.sendmail("ann@x.test", [ALICE], message("private"))
        self.posthorn("backup", self.backups)
        validity = self.node.call("mailbox.prepare", address=ALICE, mailbox="INBOX")["uid_validity"]
        with Node() as other:
            # As if both accounts had been created in the same second.
            self.assertEqual(other.call("mailbox.prepare", address=ALICE, mailbox="INBOX", uid_validity=validity)["uid_validity"], validity)
            other.run("user", "rename", ALICE, "stranger@example.test")
            other.run("alias", "remove", ALICE)
            restored = json.loads(other.run("restore", self.backups, "--account", ALICE, "--json").stdout)
            self.assertEqual((restored["address"], restored["account_created"]), (ALICE, True))

    def account(self):
        """All that alice's mail clients and the operator see of her account."""
        with self.imap() as client:
            seen = {"list": sorted(client.list()[1]), "lsub": sorted(client.lsub()[1])}
            for line in seen["list"]:
                name = line.split(b'"/" ', 1)[1].decode()
                count = int(client.select(name, readonly=True)[1][0])
                mails = client.uid("FETCH", "1:*", "(UID FLAGS INTERNALDATE BODY.PEEK[])")[1] if count else []
                texts = [(re.sub(rb" ?\\Recent ?", b"", part[0]), part[1]) for part in mails if isinstance(part, tuple)]
                seen[name] = (client.response("UIDVALIDITY")[1], texts)
        pop = poplib.POP3("127.0.0.1", self.node.ports["pop3"])
        pop.user(ALICE)
        pop.pass_("posthorn")
        seen["uidl"] = pop.uidl()[1]
        pop.quit()
        seen["quota"] = self.posthorn("user", "quota", ALICE)
        seen["senders"] = self.node.run("filter", "senders", "--user", ALICE).stdout
        values = map(json.loads, self.node.run("user", "values", ALICE, "--json").stdout.splitlines())
        seen["values"] = {value["name"]: (value["bytes"], value.get("preview")) for value in values}
        return seen

    def fill_account(self):
        maildir = os.path.join(self.folder, "Maildir")
        for part in ("cur", "new", "tmp"):
            os.makedirs(os.path.join(maildir, part))
        with open(os.path.join(maildir, "cur", "1700000000.M1.old:2,S"), "w") as file:
            file.write(message("imported"))
        with open(os.path.join(maildir, "dovecot-uidlist"), "w") as file:
            file.write("3 V1262234910 N8\n7 Pits-own-uidl :1700000000.M1.old\n")
        self.posthorn("import", "maildir", ALICE, maildir, "--no-learn")
        with self.imap() as client:
            client.rename("Sent", "Gesendet")
            client.subscribe("Gesendet")
            client.unsubscribe("Sent")
            client.unsubscribe("Archive")
            client.subscribe("Gone")
            for name in ("Projects", "Projects/Alpha", "Projects/Empty", "Projects2", "Hidden"):
                client.create(name)
                if name != "Hidden":
                    client.subscribe(name)
            for name in ("INBOX", "Gesendet", "Projects", "Projects/Alpha", "Projects2", "Hidden"):
                client.append(name, "(\\Seen $Label1 todo)", '"01-Feb-2020 09:00:00 +0000"', message("in " + name).encode())
        self.posthorn("user", "quota", ALICE, "--bytes", "50MiB", "--mails", "none")
        self.posthorn("filter", "bad", "news@x.test", "--user", ALICE)
        for name in ("site/office", "secret/token"):
            self.node.run("user", "values", ALICE, "--set", name, stdin=f"of {name}")

    def test_an_account_comes_back_with_all_that_it_had(self):
        self.node.start()
        self.fill_account()
        before = self.account()
        self.assertIn(b"1 its-own-uidl", before["uidl"])
        self.posthorn("backup", self.backups)
        with self.imap() as client:
            lost_uid = client.append("Drafts", None, None, message("after the backup").encode())[1]

        # A setting that was changed since the backup is no loss.
        self.posthorn("user", "quota", ALICE, "--bytes", "default")
        done = self.node.run("restore", self.backups, "--account", ALICE)
        self.assertIn("nothing to restore", done.stdout)
        self.assertIn(f"posthorn user quota {ALICE} --bytes 52428800`", done.stderr)
        self.assertFalse(self.posthorn("user", "quota", ALICE)["own_bytes_max"])

        self.posthorn("filter", "forget", "news@x.test", "--user", ALICE)
        self.posthorn("user", "remove", ALICE, "--yes", "--purge")
        self.posthorn("restore", self.backups, "--account", ALICE, "--mailbox", "Typo", code=1)
        self.assertNotIn(ALICE, self.node.run("user", "list").stdout)
        report = self.posthorn("restore", self.backups, "--account", ALICE)
        self.assertEqual([report[key] for key in ("account_created", "quota_restored", "senders", "imported")], [True, True, 1, 7])
        self.assertEqual(report["values"], 2)
        after = self.account()
        # An address takes an imported UIDVALIDITY only once, so this mailbox has new UIDs. Its UIDLs are the old ones.
        self.assertEqual([text for _, text in after.pop("INBOX")[1]], [text for _, text in before.pop("INBOX")[1]])
        self.assertEqual(after, before)
        # A secret that was revoked since does not come back.
        self.posthorn("user", "values", ALICE, "--remove", "secret/token")
        done = self.node.run("restore", self.backups, "--account", ALICE)
        self.assertIn("nothing to restore", done.stdout)
        self.assertIn("secret/token is not restored", done.stderr)
        with self.imap() as client:
            self.assertNotEqual(client.append("Drafts", None, None, message("new").encode())[1], lost_uid)

    def test_a_deleted_folder_is_found_in_an_older_backup_and_comes_back_with_its_subfolders(self):
        self.node.start()
        self.fill_account()
        before = self.account()
        older = self.posthorn("backup", self.backups)["name"]
        with self.imap() as client:
            for name in ("Projects/Alpha", "Projects/Empty", "Projects", "Projects2", "Gesendet"):
                client.unsubscribe(name)
                client.delete(name)
            client.select("Hidden")
            client.store("1", "+FLAGS", "\\Deleted")
            client.expunge()
        newer = self.posthorn("backup", self.backups)["name"]

        restore = ("restore", self.backups, "--account", ALICE)
        self.assertRegex(self.posthorn(*restore, "--mailbox", "Projects", code=1), f"(?s)no mailbox Projects.*--run {older}")
        self.assertRegex(self.posthorn(*restore, "--mailbox", "Hidden", code=1), f"(?s)no mail in Hidden.*--run {older}")
        contents = self.posthorn(*restore, "--list", "--mailbox", "Projects")["contents"]
        self.assertEqual([(row["run"], row.get("mails")) for row in contents], [(older, 2), (newer, None)])

        report = self.posthorn(*restore, "--run", older, "--mailbox", "Projects/", "--mailbox", "Gesendet")
        self.assertEqual(report["mailboxes_created"], ["Gesendet", "Projects", "Projects/Alpha", "Projects/Empty"])
        after = self.account()
        for key in ("list", "lsub"):
            self.assertEqual(after[key], [line for line in before[key] if b"Projects2" not in line])
        self.assertEqual(after["Projects/Alpha"][1], before["Projects/Alpha"][1])

        # Mail goes into its mailbox under the name that this has now.
        with self.imap() as client:
            client.rename("Hidden", "Renamed")
        self.assertEqual(self.posthorn(*restore, "--run", older, "--mailbox", "Hidden")["imported"], 1)
        self.assertEqual(len(self.account()["Renamed"][1]), 1)

    def test_damage_in_the_backup_costs_only_the_mail_that_it_touches(self):
        self.node.start()
        self.fill_account()
        send(self.node, ["large"])
        self.posthorn("backup", self.backups)
        damage_mail_in_backup(self.backups)
        self.posthorn("user", "remove", ALICE, "--yes", "--purge")
        report = self.posthorn("restore", self.backups, "--account", ALICE, code=1)
        self.assertEqual([report[key] for key in ("imported", "failed", "values")], [7, 1, 2])
        self.assertIn("UID 9 in INBOX is damaged in the backup", str(report["warnings"]))

    def test_mail_that_the_site_or_a_full_restore_has_damaged_is_replaced(self):
        def expect_replaced(mailbox):
            with self.imap() as client:
                client.select(mailbox)
                client.store("1", "+FLAGS", "\\Flagged")
                self.assertEqual([self.posthorn("restore", self.backups, "--account", ALICE)["repaired"] for _ in range(2)], [1, 0])
                self.assertEqual(client.select(mailbox)[1], [b"1"])
                flags, text = client.fetch("1", "(FLAGS BODY.PEEK[])")[1][0]
            self.assertEqual((b"\\Flagged" in flags, b"$Damaged" in flags, text), (True, False, original))
        self.node.start()
        send(self.node, ["large"])
        with self.imap() as client:
            client.select("INBOX")
            original = client.fetch("1", "BODY.PEEK[]")[1][0][1]
        self.posthorn("backup", self.backups)
        damaged = shutil.copytree(self.backups, os.path.join(self.folder, "damaged"))
        damage_mail_in_backup(damaged)
        with self.imap() as client:
            client.select("INBOX")
            client.uid("MOVE", "1", "Archive")
        self.node.stop()
        damage(os.path.join(self.node.folder, "volume.mffs"), b"large....")
        self.node.start()
        expect_replaced("Archive")

        self.node.stop()
        self.node.run("restore", "--allow-newer-mail", damaged, "--allow-damage", check=False)
        self.node.start()
        expect_replaced("INBOX")

    @needs_garage
    def test_a_run_at_s3_is_browsed_and_chosen_messages_come_back(self):
        server = self.enterContext(S3Server())
        self.node.start()
        key = os.path.join(self.folder, "key")
        self.posthorn("backup", "key", key)
        target = (server.target("browsed"), "--key-file", key, *server.options())
        with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"]) as client:
            for subject in ("traced", "two", "=?utf-8?q?dr=C3=A9i?=", "four"):
                client.sendmail("ann@x.test", [ALICE], message(subject))
        self.posthorn("backup", *target)
        with self.imap() as client:
            client.select("INBOX")
            client.store("1:*", "+FLAGS", "\\Deleted")
            client.expunge()

        first = self.posthorn("restore", *target, "--list", "--accounts", "--limit", "1")
        second = self.posthorn("restore", *target, "--list", "--accounts", "--after", first["next"])
        self.assertEqual([(row["address"], row["mails"], row["state"]) for page in (first, second) for row in page["accounts"]],
                         [(ALICE, 4, "present"), ("bob@example.test", 0, "present")])
        inbox = ("restore", *target, "--account", first["accounts"][0]["id"], "--mailbox", "INBOX")
        page = self.posthorn(*inbox, "--list", "--messages", "--limit", "2", "--after", "4")
        self.assertEqual(([(row["uid"], row["subject"]) for row in page["messages"]], page["next"]), ([(3, "dréi"), (2, "two")], "2"))
        self.assertEqual(self.posthorn(*inbox, "--uid", "2", "--uid", "4")["imported"], 2)
        self.posthorn(*inbox, "--mail", self.posthorn("trace", "--subject", "traced")["mail_id"])
        self.assertEqual(set(self.mails()), {"traced", "two", "four"})


if __name__ == "__main__":
    run_tests()
