"""`posthorn undelete` and the retention rules at a real node."""

import datetime
import os
import re
import shutil
import sys
import time
import unittest
import urllib.request

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from filtering.filter_test import ALICE, rows, send
from fixtures.full_volume import heavy_mail
from fixtures.mailbox_user import MailboxUser
from fixtures.posthorn_node import FAKETIME, Node, await_log, message, wait_until, with_clock
from fixtures.run_tests import run_tests
from storage.reader_test import Comparison


def next_second():
    """Waits for it, and returns it as an operator would type it."""
    second = int(time.time()) + 1
    wait_until(lambda: time.time() > second, "the next second")
    return datetime.datetime.fromtimestamp(second).isoformat()


class UndeleteTest(Comparison):
    def start(self, **keys):
        self.node = self.enterContext(Node(**keys))
        return self.enterContext(MailboxUser(self.node, ALICE))

    def undelete(self, command, *arguments):
        return self.node.run("undelete", command, ALICE, *arguments).stdout

    def refusal(self, *arguments):
        done = self.node.run("undelete", *arguments, check=False)
        self.assertNotEqual(done.returncode, 0, done.stdout)
        return done.stderr

    def test_a_message_is_found_and_comes_back_as_it_was(self):
        alice = self.start()
        alice.add("INBOX", "=?utf-8?q?Rechnung_f=C3=BCr_Mai?=", r"\Seen \Flagged paid")
        alice.add("INBOX", "other")
        before = alice.everything()
        alice.expunge("INBOX", "r")
        self.assertEqual(rows(self.node, "user", "list")[0]["mails"], 0)
        self.assertRegex(self.undelete("list"), r"2 .* expunged +INBOX .*Ann <ann@remote.test> +other\n.*für Mai\n.*2 deleted messages")
        (found,) = rows(self.node, "undelete", "list", ALICE, "--subject", "FÜR", "--from", "ann@", "--since", "1h", "--folder", "inbox")
        self.assertIn("dry run", self.undelete("mail", str(found["id"]), "--dry-run"))
        self.assertEqual(alice.messages("INBOX"), [])
        self.node.run("user", "quota", ALICE, "--mails", "1")
        self.assertIn("posthorn user quota", self.refusal("mail", ALICE, "1", "2"))
        self.node.run("user", "quota", ALICE, "--mails", "none")
        self.undelete("mail", "1", "2")
        self.assertEqual(alice.everything(), before)
        self.assertIn("has no deleted message 1", self.refusal("mail", ALICE, "1"))
        self.assertIn("is in the future", self.refusal("account", ALICE, "--at", "2999-01-01"))
        self.assertIn("nobody@example.test", self.refusal("list", "nobody@example.test"))

    def test_folders_come_back_also_from_a_backup(self):
        alice = self.start()
        for folder in ("Work", "Work/2026", "Work/Empty"):
            alice.do(f"CREATE {folder}")
        for folder in ("Work", "Work/2026", "Trash"):
            alice.add(folder, f"in {folder}", r"\Answered")
        before = alice.everything()
        alice.expunge("Trash", "in")
        for command in ("RENAME Work Trash/Work", "DELETE Trash/Work/2026", "DELETE Trash/Work/Empty", "DELETE Trash/Work"):
            alice.do(command)
        self.node.run("backup", os.path.join(self.folder, "backup"))
        self.node.kill()
        os.remove(os.path.join(self.node.folder, "volume.mffs"))
        shutil.rmtree(os.path.join(self.node.folder, "index"))
        self.node.run("restore", "--allow-newer-mail", os.path.join(self.folder, "backup"))
        self.node.start()
        self.assertIn("below Trash", self.refusal("folder", ALICE, "Work"))
        self.assertRegex(self.undelete("folder", "Trash/Work", "--into", "Work"), r"Work/2026 +1 +0 +folder created")
        self.assertIn("--expunged brings back", self.refusal("folder", ALICE, "Trash"))
        self.undelete("folder", "Trash", "--expunged")
        with MailboxUser(self.node, ALICE) as alice:
            self.assertEqual(alice.everything(), before)
            self.assertLessEqual({"Work", "Work/2026", "Work/Empty"}, alice.folders("LSUB"))

    def test_what_a_restore_has_brought_back_is_not_doubled(self):
        alice, backup = self.start(), os.path.join(self.folder, "backup")
        alice.do("CREATE Work")
        for subject in ("twin", "twin", "one"):
            alice.add("Work", subject)
        self.node.run("backup", backup)
        for subject in ("two", "twin"):  # All have the same date, and "two" has the size of "one".
            alice.add("Work", subject)
        before = alice.everything()
        alice.do("DELETE Work")
        self.node.run("restore", backup, "--account", ALICE)
        self.assertRegex(self.undelete("folder", "Work", "--dry-run"), r"Work +2 ")
        for command in (("folder", "Work"), ("folder", "Work"), ("account", "--at", "1h")):
            self.undelete(*command)
            self.assertEqual(alice.everything(), before)

    def test_an_undeleted_message_does_not_stand_for_its_twin(self):
        alice = self.start()
        for _ in range(2):
            alice.add("INBOX", "twin")
            alice.expunge("INBOX", "twin")
        self.undelete("mail", "1")
        self.undelete("folder", "INBOX", "--expunged")
        self.assertEqual(alice.subjects("INBOX"), ["twin", "twin"])

    def test_an_account_goes_back_to_a_point_in_time(self):
        alice = self.start()
        alice.do("CREATE Work")
        for folder, subject in (("INBOX", "stays"), ("INBOX", "moved"), ("INBOX", "trashed"), ("INBOX", "gone before"), ("Work", "work")):
            alice.add(folder, subject, "$Label1")
        alice.expunge("INBOX", "gone before")
        then, before = next_second(), alice.everything()
        alice.act("INBOX", "moved", "MOVE", "Archive")
        alice.act("INBOX", "trashed", "MOVE", "Trash")
        alice.expunge("Trash", "trashed")
        alice.do("DELETE Work")
        for subject in ("newer", "short-lived"):
            alice.add("Sent", subject, date=None)
        alice.expunge("Sent", "short-lived")
        self.undelete("folder", "Trash", "--expunged", "--into", "Drafts")
        alice.act("INBOX", "stays", "COPY", "Trash")
        for folder in ("INBOX", "Trash"):
            alice.expunge(folder, "stays")
        for _ in range(2):
            self.undelete("account", "--at", then)
            self.assertEqual({**alice.everything(), "Sent": []}, before)
            self.assertEqual(alice.subjects("Sent"), ["newer"])
        self.assertIn("kept for 14 days", self.undelete("account", "--at", "15d", "--dry-run"))
        self.node.kill()
        self.assertEqual(self.compare(os.path.join(self.node.folder, "volume.mffs"))[:2], (5, 0))

    def test_a_purge_makes_room_for_new_mail(self):
        alice = self.start(volume_size="64MiB", segment_size="1MiB")
        for _ in range(25):
            alice.append(heavy_mail("large", 960_000))
        alice.expunge("INBOX", "large")
        self.assertIn("has 25 deleted messages", self.undelete("list"))
        self.node.run("undelete", "purge", "--older-than", "0", "--yes")

        def is_taken():
            """A burst may be deferred until the freed space shows."""
            mail = heavy_mail("large", 960_000)
            alice.send(b"tag APPEND INBOX {%d+}\r\n%s\r\n" % (len(mail), mail))
            return b"tag OK" in alice.read_through(b"tag ")
        for _ in range(38):
            wait_until(is_taken, "room for new mail")
        await_log(self.node, "deleted_mail_removed_early")
        with urllib.request.urlopen(f"http://127.0.0.1:{self.node.ports['http']}/metrics") as page:
            self.assertRegex(page.read().decode(), r"posthorn_deleted_mails_removed_early_total [1-9]")

    def test_a_reload_turns_it_off(self):
        alice = self.start(top="undelete.keep_days = 14")
        alice.add("INBOX", "secret")
        alice.expunge("INBOX", "secret")
        self.node.change_config("keep_days = 14", "keep_days = 0")
        self.node.run("reload")
        wait_until(lambda: "nothing was found" in self.undelete("list"), "that the deleted mail is gone")

    @unittest.skipUnless(FAKETIME, "libfaketime is not installed")
    def test_trace_tells_what_a_retention_rule_has_removed(self):
        alice = self.start(top="retention.trash_days = 30")
        send(self.node, message("old news"))
        send(self.node, message("kept"))
        mail_id = rows(self.node, "trace", "--subject", "old news")[0]["mail_id"]
        alice.act("INBOX", "old news", "MOVE", "Trash")
        self.node.change_config("trash_days = 30", "trash_days = 20")
        self.node.run("reload")
        wait_until(lambda: "retention/" in self.node.run("user", "values", ALICE).stdout, "that the rule has seen the message")
        self.node.stop()
        self.node.program = with_clock("+3d")
        self.node.start()
        self.node.change_config("trash_days = 20", "trash_days = 2")
        self.node.run("reload")
        await_log(self.node, "retention_expunged")
        for what in (mail_id, ALICE):
            self.assertIn("removed from Trash by the retention rule for Trash, after 2 days", self.node.run("trace", what).stdout)
        self.undelete("mail", re.search(r"(\d+) .* retention +Trash", self.undelete("list"))[1], "--into", "INBOX")
        with MailboxUser(self.node, ALICE) as alice:
            self.assertEqual((alice.subjects("INBOX"), alice.subjects("Trash")), (["kept", "old news"], []))

    def test_no_retention_rule_applies_to_the_junk_of_an_archive(self):
        alice = self.start(top="retention.trash_days = 30\nretention.junk_days = 30")
        self.node.run("domain", "set", "example.test", "--archive", ALICE)
        for folder in ("Junk", "Trash"):
            alice.add(folder, "old news")
        self.node.change_config("trash_days = 30", "trash_days = 20")
        self.node.run("reload")
        # A round takes the folders in the order of their names, and notes each that it will expire.
        wait_until(lambda: "retention/" in self.node.run("user", "values", ALICE).stdout, "that a rule has seen a message")
        noted = re.findall(r"retention/(\d+)", self.node.run("user", "values", ALICE).stdout)
        self.assertEqual(noted, re.findall(r"UIDVALIDITY (\d+)", str(alice.do("STATUS Trash (UIDVALIDITY)"))))


if __name__ == "__main__":
    run_tests()
