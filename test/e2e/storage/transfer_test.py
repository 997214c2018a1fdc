"""Mail moved into and out of a real node: `posthorn import` and `posthorn export`, seen by IMAP and POP3 clients."""

import contextlib
import glob
import gzip
import hashlib
import imaplib
import json
import os
import poplib
import re
import shutil
import signal
import smtplib
import socket
import subprocess
import sys
import tempfile
import threading
import time
import unittest
import unittest.mock

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.dovecot_server import DovecotServer, why_not
from fixtures.outgoing_mail import queue_is_empty
from fixtures.posthorn_node import POSTHORN, ROOT, Node, message, wait_until
from fixtures.run_tests import long_test
from fixtures.terminal import progress_of
from storage.pst_file import pst_file, pst_item, pst_mail
from storage.volume_text import damage

ALICE = "alice@example.test"
BOB = "bob@example.test"
PASSWORD = "posthorn"
SLOW_DISK = "bytes_per_second = 500000"
VALIDITY = 1262234910  # 0x4b3c2d1e
BASE_DATE = 1700000000


def mail_text(number, size=200):
    """As a Maildir has it: with LF. Lines that mbox files must quote among them."""
    body = f"Mail number {number}.\nFrom here on\n>From there\n.dot\n\n" + "x" * 70 + "\n"
    body += "".join(hashlib.sha256(f"{number} {at}".encode()).hexdigest()[:60] + "\n" for at in range(len(body), size, 61))
    return f"From: you@example.org\nSubject: mail {number}\nMessage-ID: <{number}@example.org>\n\n{body}".encode()


class Maildir:
    """A Maildir as Dovecot leaves it."""

    def __init__(self, path):
        self.path = path
        self.make("")

    def folder(self, name):
        return os.path.join(self.path, name) if name else self.path

    def make(self, name):
        for sub in ("cur", "new", "tmp"):
            os.makedirs(os.path.join(self.folder(name), sub), exist_ok=True)

    def add(self, name, number, flags="", sub="cur", size=200):
        text = mail_text(number, size)
        base = f"{BASE_DATE + number}.M{number}P1.old,S={len(text)}"
        path = os.path.join(self.folder(name), sub, base + (f":2,{flags}" if sub == "cur" else ""))
        with open(path, "wb") as file:
            file.write(text)
        os.utime(path, (BASE_DATE + number, BASE_DATE + number))
        return base

    def write(self, name, file, text):
        with open(os.path.join(self.folder(name), file), "w") as out:
            out.write(text)


def sample_maildir(path, count=40):
    """INBOX with gaps in its UIDs, keywords and a P field; folders with levels and UTF-7; subscriptions; rubbish."""
    maildir = Maildir(path)
    lines = [f"3 V{VALIDITY} N9{count:03d} Gc1968807dcfd026b0442000083ecc375\n"]
    for number in range(1, count + 1):
        flags = {1: "S", 2: "FS", 3: "Ra", 4: "DSab", 5: "ST"}.get(number, "")
        base = maildir.add("", number, flags, "new" if number == 7 else "cur")
        field = " PUIDL-of-old" if number == 6 else ""
        lines.append(f"{number * 3}{field} :{base}\n")
    maildir.write("", "dovecot-uidlist", "".join(lines))
    maildir.write("", "dovecot-keywords", "0 $Label1\n1 Junk\n")
    maildir.write("", "subscriptions", "V\t2\n\nSent\t2024\n")
    for name, validity in ((".Sent.2024", VALIDITY - 7), (".Entw&APw-rfe", VALIDITY - 8)):
        maildir.make(name)
        base = maildir.add(name, 100, "S")
        maildir.write(name, "dovecot-uidlist", f"3 V{validity} N8 Gc1968807dcfd026b0442000083ecc375\n5 :{base}\n")
    maildir.add("", 500, sub="tmp")
    os.symlink("/etc/passwd", os.path.join(path, "cur", "1.link:2,"))
    return maildir


class TransferTest(unittest.TestCase):
    def setUp(self):
        os.makedirs(os.path.join(ROOT, "build/e2e"), exist_ok=True)
        self.folder = tempfile.mkdtemp(dir=os.path.join(ROOT, "build/e2e"))
        self.addCleanup(shutil.rmtree, self.folder)

    def path(self, name):
        return os.path.join(self.folder, name)

    def node(self, **sections):
        node = Node(**sections)
        node.start()
        self.addCleanup(shutil.rmtree, node.folder)
        self.addCleanup(lambda: node.process and node.stop())
        return node

    def imap(self, node, account=ALICE):
        client = imaplib.IMAP4("127.0.0.1", node.ports["imap"])
        client.login(account, PASSWORD)
        self.addCleanup(lambda: client.state != "LOGOUT" and client.shutdown())
        return client

    def status(self, node, mailbox, account=ALICE):
        client = self.imap(node, account)
        answer = client.status(mailbox, "(MESSAGES UIDVALIDITY UIDNEXT)")[1][0].decode()
        client.logout()
        return {key: int(value) for key, value in re.findall(r"(MESSAGES|UIDVALIDITY|UIDNEXT) (\d+)", answer)}

    def mails(self, node, mailbox="INBOX", account=ALICE):
        """UID -> (flags, date, bytes)."""
        return self.mails_of(self.imap(node, account), mailbox)

    @staticmethod
    def mails_of(client, mailbox="INBOX"):
        client.select(mailbox, readonly=True)
        _, data = client.uid("FETCH", "1:*", "(UID FLAGS INTERNALDATE BODY.PEEK[])")
        found = {}
        for part in data:
            if isinstance(part, tuple):
                head = part[0].decode()
                flags = frozenset(re.search(r"FLAGS \(([^)]*)\)", head).group(1).split()) - {"\\Recent"}
                # RFC 3501 allows a space or a zero before the days 1 to 9, and Dovecot writes the zero.
                date = re.search(r'INTERNALDATE "([^"]+)"', head).group(1).lstrip("0").rjust(26)
                found[int(re.search(r"UID (\d+)", head).group(1))] = (flags, date, part[1])
        client.logout()
        return found

    def uidls(self, node, account=ALICE):
        client = poplib.POP3("127.0.0.1", node.ports["pop3"])
        client.user(account)
        client.pass_(PASSWORD)
        lines = [line.split()[1].decode() for line in client.uidl()[1]]
        client.quit()
        return lines

    def check_sample(self, node, account=ALICE, count=40, own_uidl=True):
        self.assertEqual(self.status(node, "INBOX", account), {"MESSAGES": count, "UIDVALIDITY": VALIDITY, "UIDNEXT": 9000 + count})
        mails = self.mails(node, account=account)
        self.assertEqual(sorted(mails), [number * 3 for number in range(1, count + 1)])
        for number in range(1, count + 1):
            flags, date, text = mails[number * 3]
            self.assertEqual(text, mail_text(number).replace(b"\n", b"\r\n"), number)
            self.assertEqual(date, time.strftime("%d-%b-%Y %H:%M:%S +0000", time.gmtime(BASE_DATE + number)).lstrip("0").rjust(26))
            expected = {1: {"\\Seen"}, 2: {"\\Flagged", "\\Seen"}, 3: {"\\Answered", "$Label1"}, 4: {"\\Draft", "\\Seen", "$Label1", "Junk"},
                        5: {"\\Seen", "\\Deleted"}}.get(number, set())
            self.assertEqual(flags, expected, number)
        self.assertEqual(self.uidls(node, account), ["UIDL-of-old" if number == 6 and own_uidl else f"{number * 3:08x}{VALIDITY:08x}" for number in range(1, count + 1)])
        self.assertEqual(self.status(node, "Sent/2024", account), {"MESSAGES": 1, "UIDVALIDITY": VALIDITY - 7, "UIDNEXT": 8})
        self.assertEqual(self.status(node, '"Entw&APw-rfe"', account), {"MESSAGES": 1, "UIDVALIDITY": VALIDITY - 8, "UIDNEXT": 8})
        self.assertEqual(list(self.mails(node, "Sent/2024", account)), [5])
        client = self.imap(node, account)
        self.assertIn(b"Sent/2024", b" ".join(client.lsub()[1]))
        client.logout()

    def check_volume(self, node):
        """An independent reader and `mffs check` and `rescue` on the volume of a node that has ended."""
        volume = os.path.join(node.folder, "volume.mffs")
        read = subprocess.run([os.path.join(ROOT, "tools/mffs_reader.py"), volume, "--json"], capture_output=True, text=True, check=True)
        mails = [mail for mail in json.loads(read.stdout)["mails"] if mail["account"] == ALICE and mail["mailbox"] == "INBOX"]
        self.assertEqual([(mail["uid"], mail["uid_validity"]) for mail in mails], [(number * 3, VALIDITY) for number in range(1, 41)])
        self.assertEqual(mails[3]["flags"], ["\\Seen", "\\Draft", "$Label1", "Junk"])
        for number, mail in enumerate(mails, 1):
            self.assertEqual(mail["sha256"], hashlib.sha256(mail_text(number).replace(b"\n", b"\r\n")).hexdigest())
        checked = node.run("mffs", "check", volume, check=False)
        self.assertEqual(checked.returncode, 0, checked.stdout + checked.stderr)
        node.run("mffs", "rescue", volume, self.path("rescued"))
        rescued = [name for _, _, names in os.walk(self.path("rescued")) for name in names if name.endswith(".eml")]
        self.assertEqual(len(rescued), 42)

    def test_a_maildir_goes_in_and_out_again_as_it_was(self):
        sample_maildir(self.path("Maildir"))
        node = self.node()
        watcher = self.imap(node)
        watcher.select("INBOX")
        dry = node.run("import", "maildir", ALICE, self.path("Maildir"), "--dry-run", check=False)
        self.assertIn("there are 42 mails", dry.stdout)
        self.assertEqual(self.status(node, "INBOX")["MESSAGES"], 0)
        done = node.run("import", "maildir", ALICE, self.path("Maildir"), check=False)
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn("1.link:2,: this is no regular file", done.stderr)
        self.assertIn("imported 42 mails", done.stdout)
        watcher.noop()
        self.assertEqual(watcher.response("EXISTS")[1][-1], b"40", "a session that has the mailbox open sees the mail")
        self.check_sample(node)
        again = node.run("import", "maildir", ALICE, self.path("Maildir"), "--json", check=False)
        self.assertIn('"were_there":42', again.stdout)
        self.assertIn('"imported":0', again.stdout)
        # What the node has lives through a restart, and others than the node find it on the disk.
        node.stop()
        self.check_volume(node)
        node.start()
        self.check_sample(node)

        out = self.path("out")
        node.run("export", "maildir", ALICE, out)
        mistaken = node.run("import", "mbox", BOB, out, "--dry-run", check=False)
        self.assertEqual((mistaken.returncode, "use `posthorn import maildir`" in mistaken.stderr), (1, True), mistaken)
        inbox = os.listdir(os.path.join(out, "cur"))
        self.assertEqual(len(inbox), 40)
        for name in inbox:
            number = int(re.match(r"(\d+)\.", name).group(1)) - BASE_DATE
            path = os.path.join(out, "cur", name)
            with open(path, "rb") as file:
                self.assertEqual(file.read(), mail_text(number))
            self.assertEqual(os.stat(path).st_mtime, BASE_DATE + number)
        with open(os.path.join(out, "dovecot-uidlist")) as file:
            head, *lines = file.read().splitlines()
        self.assertRegex(head, rf"^3 V{VALIDITY} N9040 G[0-9a-f]{{32}}$")
        self.assertEqual([int(line.split()[0]) for line in lines], [number * 3 for number in range(1, 41)])
        self.assertIn(" PUIDL-of-old ", lines[5])
        with open(os.path.join(out, "subscriptions")) as file:
            self.assertIn("Sent.2024\n", file.read())
        self.assertIn("42 were there already", node.run("export", "maildir", ALICE, out).stdout)
        refused = node.run("export", "maildir", BOB, out, check=False)
        self.assertIn("another account", refused.stderr)
        # The other account takes it, and looks the same to every client.
        node.run("import", "maildir", BOB, out, "--more-follows")
        self.check_sample(node, BOB)

    def test_an_export_goes_on_past_a_mail_that_cannot_be_read(self):
        """stalwart#1632: one damaged record ended the export, so nobody could leave a damaged store."""
        maildir = Maildir(self.path("Maildir"))
        for number in (1, 2, 3):
            maildir.add("", number, "S", size=30000)
        node = self.node()
        node.run("import", "maildir", ALICE, self.path("Maildir"))
        node.stop()
        damage(os.path.join(node.folder, "volume.mffs"), b"Mail number 2.\r\n")
        node.start()
        for kind, out in (("maildir", "out"), ("mbox", "mboxes")):
            # What a run leaves that found the disk full, and said to run it again.
            os.mkdir(self.path(out))
            open(self.path(f"{out}/posthorn-export.unfinished"), "w").close()
            done = node.run("export", kind, ALICE, self.path(out), check=False)
            self.assertEqual(done.returncode, 1)
            self.assertIn("exported 2 mails", done.stdout)
            self.assertIn("1 could not be written", done.stdout)
            self.assertRegex(done.stderr, "INBOX, UID 2: ")
        written = sorted(os.listdir(self.path("out/cur")))
        self.assertEqual([re.search(r"U(\d+)\.", name).group(1) for name in written], ["1", "3"])

    def test_uids_are_kept_or_it_says_so(self):
        sample_maildir(self.path("Maildir"))
        os.unlink(self.path("Maildir/cur/1.link:2,"))
        node = self.node()
        client = self.imap(node)
        client.append("INBOX", None, None, b"Subject: first\r\n\r\nx\r\n")
        client.logout()
        refused = node.run("import", "maildir", ALICE, self.path("Maildir"), check=False)
        self.assertEqual(refused.returncode, 1)
        self.assertIn("has had mail", refused.stderr)
        self.assertIn("--new-uids", refused.stderr)
        self.assertEqual(self.status(node, "INBOX")["MESSAGES"], 1)
        node.run("import", "maildir", ALICE, self.path("Maildir"), "--new-uids")
        self.assertEqual(self.status(node, "INBOX")["MESSAGES"], 41)
        # POP3 clients know their mail all the same.
        self.assertEqual(self.uidls(node)[1:4], [f"{number * 3:08x}{VALIDITY:08x}" for number in (1, 2, 3)])
        # A second import brings what came to the old server; a UID that a delivery took meanwhile is not given twice.
        node.run("import", "maildir", BOB, self.path("Maildir"))
        with smtplib.SMTP("127.0.0.1", node.ports["smtp"]) as smtp:
            smtp.sendmail("you@example.org", [BOB], message("between"))
        wait_until(lambda: self.status(node, "INBOX", BOB)["MESSAGES"] == 41, "the mail that was delivered")
        with open(self.path("Maildir/dovecot-uidlist"), "a") as uids:
            for uid, number in ((9040, 600), (9050, 601)):
                uids.write(f"{uid} :{Maildir(self.path('Maildir')).add('', number)}\n")
        again = node.run("import", "maildir", BOB, self.path("Maildir"))
        self.assertIn("imported 2 mails", again.stdout)
        self.assertIn("1 got new UIDs", again.stdout)
        mails = self.mails(node, account=BOB)
        self.assertEqual(sorted(mails)[-3:], [9040, 9050, 9051])
        self.assertIn(b"Subject: between", mails[9040][2])
        self.assertIn(b"Subject: mail 600", mails[9051][2])
        self.assertEqual(self.uidls(node, BOB)[-3:], [f"{uid:08x}{VALIDITY:08x}" for uid in (9040, 9050, 9051)])
        self.assertEqual(node.run("import", "maildir", "nobody@example.test", self.path("Maildir"), check=False).returncode, 1)
        self.assertEqual(node.run("import", "maildir", ALICE, self.path("none"), check=False).returncode, 1)

    def test_folders_come_over_under_some_name(self):
        maildir = Maildir(self.path("Maildir"))
        too_deep = ".a" * 70
        for number, name in enumerate(("", too_deep, os.fsdecode(b".Entw\xfcrfe"), "Work/2026", ".Work.2026", ".a\tb"), 1):
            maildir.make(name)
            maildir.add(name, number)
        node = self.node()
        done = node.run("import", "maildir", ALICE, maildir.path)
        self.assertIn("imported 6 mails", done.stdout)
        self.assertIn('is called "Work/2026 (2)" here', done.stderr)
        self.assertIn('is called "a_b" here', done.stderr)
        for mailbox in ("INBOX", '"Entw&APw-rfe"', "Work/2026", '"Work/2026 (2)"', "a_b", "/".join("a" * 64) + "_a" * 6):
            self.assertEqual(self.status(node, mailbox)["MESSAGES"], 1, mailbox)
        self.assertIn("6 were there already", node.run("import", "maildir", ALICE, maildir.path).stdout)

    def flag(self, node, uid, change, flags, account=ALICE):
        client = self.imap(node, account)
        client.select("INBOX")
        self.assertEqual(client.uid("STORE", str(uid), change, flags)[0], "OK")
        client.logout()

    def test_a_rerun_brings_flags_that_changed_at_the_source_but_undoes_none_here(self):
        maildir = Maildir(self.path("Maildir"))
        bases = [maildir.add("", number, "S") for number in (1, 2, 3, 4)]
        maildir.write("", "dovecot-keywords", "0 $Label1\n1 Junk\n")
        node = self.node()
        node.run("import", "maildir", ALICE, self.path("Maildir"))
        self.flag(node, 2, "+FLAGS", "(\\Flagged)")
        self.flag(node, 3, "-FLAGS", "(\\Seen)")
        watcher = self.imap(node)
        watcher.select("INBOX")
        for number, flags in ((0, "FSa"), (1, "Sb"), (2, "RS")):
            os.rename(self.path(f"Maildir/cur/{bases[number]}:2,S"), self.path(f"Maildir/cur/{bases[number]}:2,{flags}"))
        maildir.add("", 5, "D")
        again = node.run("import", "maildir", ALICE, self.path("Maildir"))
        self.assertIn("imported 1 mail (", again.stdout)
        self.assertIn("4 were there already; 1 of these got the flags", again.stdout)
        self.assertIn("2 have other flags there, but were changed here", again.stdout)
        expected = {1: {"\\Seen", "\\Flagged", "$Label1"}, 2: {"\\Seen", "\\Flagged"}, 3: set(), 4: {"\\Seen"}, 5: {"\\Draft"}}
        self.assertEqual({uid: mail[0] for uid, mail in self.mails(node).items()}, expected)
        watcher.noop()
        self.assertIn(b"FLAGS", watcher.response("FETCH")[1][-1], "a session that has the mailbox open sees the flags")
        watcher.logout()
        # And again after a restart; what the node took from the log is what others read from the disk.
        os.rename(self.path(f"Maildir/cur/{bases[0]}:2,FSa"), self.path(f"Maildir/cur/{bases[0]}:2,"))
        self.flag(node, 4, "+FLAGS", "(Mine)")
        node.stop()
        node.start()
        again = node.run("import", "maildir", ALICE, self.path("Maildir"), "--json")
        self.assertEqual([json.loads(again.stdout)[key] for key in ("imported", "flags_changed", "flags_kept")], [0, 1, 3])
        expected[1], expected[4] = set(), {"\\Seen", "Mine"}
        self.assertEqual({uid: mail[0] for uid, mail in self.mails(node).items()}, expected)
        node.kill()  # So that the last entries are in no snapshot.
        read = subprocess.run([os.path.join(ROOT, "tools/mffs_reader.py"), os.path.join(node.folder, "volume.mffs"), "--json"], capture_output=True, text=True, check=True)
        self.assertEqual({mail["uid"]: set(mail["flags"]) for mail in json.loads(read.stdout)["mails"]}, expected)
        checked = node.run("mffs", "check", os.path.join(node.folder, "volume.mffs"), check=False)
        self.assertEqual(checked.returncode, 0, checked.stdout + checked.stderr)

    def test_courier_lists(self):
        maildir = Maildir(self.path("Maildir"))
        bases = [maildir.add("", number, "S") for number in (1, 2)]
        maildir.write("", "courierimapuiddb", f"1 {VALIDITY} 40\n12 {bases[0]}\n39 {bases[1]}\n")
        maildir.write("", "courierpop3dsizelist", f"/2 5 99\n{bases[0]}:2,S 260 3:99\n{bases[1]} 260 4:99\n")
        os.mkdir(self.path("Maildir/courierimapkeywords"))
        maildir.write("", "courierimapkeywords/:list", f"$Label1\nJunk\n\n{bases[0]}:1 0\n{bases[1]}:1\n")
        maildir.write("", f"courierimapkeywords/.4207450.{bases[1]}", "Work\n")
        node = self.node()
        node.run("import", "maildir", ALICE, self.path("Maildir"))
        self.assertEqual({uid: mail[0] for uid, mail in self.mails(node).items()}, {12: {"\\Seen", "$Label1", "Junk"}, 39: {"\\Seen", "Work"}})
        self.assertEqual(self.status(node, "INBOX"), {"MESSAGES": 2, "UIDVALIDITY": VALIDITY, "UIDNEXT": 40})
        self.assertEqual(self.uidls(node), ["UID3-99", "UID4-99"])

    def test_an_mbox_goes_in_and_out_again_as_it_was(self):
        texts = [mail_text(number) for number in (1, 2, 3)] + [mail_text(3)]
        with open(self.path("mbox"), "wb") as file:
            file.write(b"From x Tue Nov 14 22:13:20 2023\nX-IMAP: %d 0000000009\nSubject: DON'T DELETE THIS MESSAGE\n\nx\n\n" % VALIDITY)
            for uid, text in enumerate(texts, 5):
                head, body = text.split(b"\n\n", 1)
                body = re.sub(rb"^(>*From )", rb">\1", body, flags=re.M)
                extra = {5: b"Status: RO\nX-Status: AF\n", 6: b"X-Keywords: $Label1 Junk    \n"}.get(uid, b"")
                file.write(b"From you@example.org Tue Nov 14 22:13:%02d 2023\n%s\n%sX-UID: %d\n\n%s\n" % (uid, head, extra, uid, body))
        node = self.node()
        self.assertIn("imported 4 mails", node.run("import", "mbox", ALICE, self.path("mbox"), "--mailbox", "Old/mbox").stdout)
        self.assertIn("4 were there already", node.run("import", "mbox", ALICE, self.path("mbox"), "--mailbox", "Old/mbox").stdout)
        self.assertEqual(self.status(node, "Old/mbox"), {"MESSAGES": 4, "UIDVALIDITY": VALIDITY, "UIDNEXT": 10})
        mails = self.mails(node, "Old/mbox")
        self.assertEqual([mails[uid][2] for uid in (5, 6, 7, 8)], [text.replace(b"\n", b"\r\n") for text in texts])
        self.assertEqual(mails[5][:2], (frozenset(("\\Seen", "\\Answered", "\\Flagged")), "14-Nov-2023 22:13:05 +0000"))
        self.assertEqual(mails[6][0], frozenset(("$Label1", "Junk")))
        node.run("export", "mbox", ALICE, self.path("out"))
        special = ["Archive.mbox", "Drafts.mbox", "Junk.mbox", "Sent.mbox", "Trash.mbox"]
        self.assertEqual(sorted(os.listdir(self.path("out"))), sorted(["INBOX.mbox", "Old", "Old.mbox", "posthorn-export"] + special))
        self.assertIn("4 were there already", node.run("export", "mbox", ALICE, self.path("out")).stdout)
        node.run("import", "mbox", BOB, self.path("out/Old/mbox.mbox"), "--more-follows")
        self.assertEqual(self.mails(node, "Old/mbox", BOB), mails)
        self.assertEqual(self.status(node, "Old/mbox", BOB), self.status(node, "Old/mbox"))
        node.run("export", "mbox", BOB, self.path("one"), "--mailbox", "Old/mbox")
        with open(self.path("one"), "rb") as one, open(self.path("out/Old/mbox.mbox"), "rb") as other:
            mark = re.compile(rb"X-Posthorn-Export: [0-9a-f]{32} ")
            self.assertEqual(mark.sub(b"", one.read()), mark.sub(b"", other.read()))
        bad = self.path("bad")
        with open(bad, "w") as file:
            file.write("this is no mbox\n")
        self.assertIn("is no mbox", node.run("import", "mbox", ALICE, bad, check=False).stderr)

    def write(self, name, data):
        os.makedirs(os.path.dirname(self.path(name)), exist_ok=True)
        with open(self.path(name), "wb") as file:
            file.write(data)
        return self.path(name)

    def flags(self, node, mailbox="INBOX", account=ALICE):
        return [flags for flags, _, _ in self.mails(node, mailbox, account).values()]

    def test_takeout_and_saved_messages_arrive_in_their_folders(self):
        def write_takeout(*labels):
            self.write("saved/Takeout/all.mbox", b"".join(
                b"From 1@xxx Tue Nov 14 22:13:2%d +0000 2023\nX-GM-THRID: 1\nX-Gmail-Labels: %s\nSubject: mail %d\n\nx\n\n" % (number, one, number)
                for number, one in enumerate(labels)))

        others = b'=?UTF-8?Q?Gesendet,Ge=C3=B6ffnet,"Kunden,_alt"?=', b"Spam,Ungelesen"
        write_takeout(b"Posteingang,Ungelesen", *others)
        self.write("saved/Clients/offer.eml", mail_text(7))
        self.write("saved/Clients/offer.pdf", b"%PDF")
        node = self.node()
        self.assertIn("Clients/offer.pdf", node.run("import", "mbox", ALICE, self.path("saved")).stderr)
        wanted = {"INBOX": ["mail 0"], "Sent": ["mail 1"], "Kunden, alt": ["mail 1"], "Junk": ["mail 2"], "Clients": ["mail 7"]}
        self.assertEqual((self.subjects(node), self.flags(node)), (wanted, [set()]))
        write_takeout(b"Posteingang,Markiert", *others)
        self.write("saved/Clients/contract.msg", b"\xd0\xcf\x11\xe0")
        again = node.run("import", "mbox", ALICE, self.path("saved"), check=False)
        self.assertEqual(again.returncode, 1)
        self.assertIn("contract.msg is left out", again.stderr)
        self.assertEqual((self.subjects(node), self.flags(node)), (wanted, [{"\\Seen", "\\Flagged"}]))

    def test_a_compliance_export_and_a_rescue_give_each_account_its_own_mail(self):
        node = self.node()
        for account, mailbox, number in ((ALICE, "=Work", 1), (BOB, "INBOX", 2)):
            path = self.write("one", b"From a@b Tue Nov 14 22:13:20 2023\nStatus: RO\nSubject: mail %d\n\nx\n" % number)
            node.run("import", "mbox", account, path, "--mailbox", mailbox)
        before = self.mails(node, "=Work")
        node.run("compliance", "export", self.path("case"), "--subject", "mail")
        node.stop()
        node.run("mffs", "rescue", os.path.join(node.folder, "volume.mffs"), self.path("rescued"))

        fresh = self.node()
        self.assertIn("left out: 1 mail in", fresh.run("import", "mbox", ALICE, self.path("rescued")).stderr)
        self.assertEqual((self.subjects(fresh), self.mails(fresh, "=Work")), ({"=Work": ["mail 1"]}, before))
        refused = fresh.run("import", "mbox", BOB, self.path("case"), "--owner", "eve@example.test", check=False)
        self.assertIn("no mail of eve@example.test", refused.stderr)
        fresh.run("import", "mbox", BOB, self.path("case"), "--owner", "all")
        self.assertEqual(self.subjects(fresh, BOB), {f"{ALICE}/=Work": ["mail 1"], f"{BOB}/INBOX": ["mail 2"]})
        self.assertEqual(self.mails(fresh, f'"{ALICE}/=Work"', BOB)[1][1:], before[1][1:])

    def test_a_pst_file_arrives_once_or_the_command_says_why_not(self):
        whole = pst_file({"Posteingang": [pst_mail("read", True), pst_mail("new"), {".Old": [pst_mail("filed")]}],
                          "Gesendete Elemente": [pst_mail("sent")], "Deleted Items": [pst_mail("deleted")],
                          "Tasks": [pst_item("IPM.Task", "task")]})
        path = self.write("home/outlook.pst", whole)
        if os.geteuid() == 0:
            os.chmod(path, 0o600)
            os.chown(path, 12345, 12345)
        os.mkdir(self.path("scratch"))
        self.enterContext(unittest.mock.patch.dict(os.environ, TMPDIR=self.path("scratch")))
        node = self.node()
        self.assertIn('left out 1 items of the folder "Tasks"', node.run("import", "mbox", ALICE, path).stderr)
        self.assertEqual(self.subjects(node), {"INBOX": ["new", "read"], "INBOX/.Old": ["filed"], "Sent": ["sent"], "Trash": ["deleted"]})
        self.assertEqual(self.flags(node), [{"\\Seen"}, set()])
        self.assertIn("Grüße\r\nFrom here on\r\n".encode(), self.mails(node)[1][2])
        self.assertIn("5 were there already", node.run("import", "mbox", ALICE, path).stdout)

        def refusal(data):
            done = node.run("import", "mbox", BOB, self.write("bad.pst", data), check=False)
            self.assertEqual(done.returncode, 1)
            return done.stderr

        self.assertIn("cut off", refusal(whole[:-100]))
        self.assertIn("readpst failed", refusal(whole[:1024].ljust(len(whole), b"\0")))
        os.environ["PATH"] = self.path("bin")
        self.assertIn("install the package pst-utils", refusal(whole))
        self.assertIn("there is no account", node.run("import", "mbox", "eve@example.test", path, check=False).stderr)
        # This stand-in for readpst fails with a list of what it was allowed to do.
        os.chmod(self.write("bin/readpst", f"""#!/usr/bin/perl
my ($folder, $pst) = @ARGV[-3, -1];
print map(open(F, $_) ? 1 : 0, "<$pst", ">$folder/a", ">>$pst", "<{path}", ">$folder/../a"), unlink("$folder/a");
exit 3;
""".encode()), 0o755)
        self.assertIn('"110000"', refusal(whole))
        self.assertEqual(os.listdir(self.path("scratch")), [])

    def test_an_interrupted_pst_import_leaves_no_mail_behind(self):
        node = self.node()
        os.mkdir(self.path("scratch"))
        os.chmod(self.write("bin/readpst", b'#!/usr/bin/perl\nopen(F, ">$ARGV[-3]/1.eml");\nsleep 60;\n'), 0o755)
        command = [POSTHORN, "--config", node.config, "import", "mbox", ALICE, self.write("a.pst", pst_file({}))]
        environment = {**os.environ, "PATH": self.path("bin"), "TMPDIR": self.path("scratch")}
        for number in (signal.SIGTERM, signal.SIGKILL):
            with subprocess.Popen(command, env=environment, start_new_session=True) as running:
                wait_until(lambda: any(files for _, _, files in os.walk(self.path("scratch"))), "a mail is unpacked")
                os.killpg(running.pid, number)
            wait_until(lambda: not os.listdir(self.path("scratch")), "the folder is removed")

    def subjects(self, node, account=ALICE):
        """Of all mailboxes: mailbox -> subjects."""
        client = self.imap(node, account)
        names = [re.search(rb'"/" "?([^"]+)"?$', line).group(1).decode() for line in client.list()[1]]
        client.logout()
        found = {name: sorted(re.search(rb"Subject: ([^\r]+)", mail[2]).group(1).decode() for mail in self.mails(node, f'"{name}"', account).values()) for name in names}
        return {name: subjects for name, subjects in found.items() if subjects}

    def delete(self, node, uids, mailbox="INBOX", account=ALICE):
        client = self.imap(node, account)
        client.select(mailbox)
        client.uid("STORE", uids, "+FLAGS", "(\\Deleted)")
        client.expunge()
        client.logout()

    def send(self, node, account, *subjects):
        before = self.status(node, "INBOX", account)["MESSAGES"]
        with smtplib.SMTP("127.0.0.1", node.ports["smtp"]) as smtp:
            for subject in subjects:
                smtp.sendmail("you@example.org", [account], f"Subject: {subject}\r\n\r\nText.\r\n")
        wait_until(lambda: self.status(node, "INBOX", account)["MESSAGES"] == before + len(subjects), "the mail that was sent")

    def test_an_export_restores_what_was_deleted_and_doubles_nothing(self):
        node = self.node()
        for kind in ("maildir", "mbox"):
            account = {"maildir": ALICE, "mbox": BOB}[kind]
            self.send(node, account, *(f"m{number}" for number in range(6)))
            client = self.imap(node, account)
            client.create("Old")
            client.create("Work")
            client.select("INBOX")
            client.uid("MOVE", "6", "Work")
            client.logout()
            backup = self.path(kind)
            node.run("export", kind, account, backup)
            client = self.imap(node, account)
            client.select("INBOX")
            client.uid("MOVE", "1", "Old")
            client.rename("Work", "Done")
            client.logout()
            self.delete(node, "2,3", account=account)
            self.delete(node, "1", "Done", account)
            whole = {"INBOX": ["m1", "m2", "m3", "m4"], "Old": ["m0"], "Done": ["m5"]}
            for round in range(3):
                restored = json.loads(node.run("import", kind, account, backup, "--json").stdout)
                self.assertEqual([restored[key] for key in ("imported", "were_there", "deleted", "new_uids")], [3, 3, 0, 0], (kind, round))
                self.assertEqual(self.subjects(node, account), whole, (kind, round))
                again = json.loads(node.run("import", kind, account, backup, "--json").stdout)
                self.assertEqual([again["imported"], again["were_there"]], [0, 6])
                client = self.imap(node, account)
                client.select("INBOX")
                uids = client.uid("SEARCH", "OR", "SUBJECT", "m1", "SUBJECT", "m2")[1][0].decode().replace(" ", ",")
                client.logout()
                self.delete(node, uids, account=account)
                self.delete(node, "1:*", "Done", account)
            # A mailbox that was deleted comes back too.
            client = self.imap(node, account)
            client.delete("Done")
            client.logout()
            node.run("import", kind, account, backup)
            self.assertEqual(self.subjects(node, account), {"INBOX": whole["INBOX"], "Old": ["m0"], "Work": ["m5"]})

    def test_mail_of_another_server_that_was_deleted_here_comes_back_only_when_asked_for(self):
        maildir = Maildir(self.path("Maildir"))
        for number in (1, 2, 3):
            maildir.add("", number)
        node = self.node()
        node.run("import", "maildir", ALICE, maildir.path)
        client = self.imap(node)
        client.select("INBOX")
        client.uid("MOVE", "3", "Archive")
        client.logout()
        for _ in range(2):
            self.delete(node, "1:*")
            again = node.run("import", "maildir", ALICE, maildir.path)
            self.assertRegex(again.stdout, "imported 0 mails.* 3 were deleted or moved here since, and stay so without --deleted")
            node.run("import", "maildir", ALICE, maildir.path, "--deleted")
            self.assertEqual(self.subjects(node), {"INBOX": ["mail 1", "mail 2"], "Archive": ["mail 3"]})

    def test_a_mail_with_the_uid_and_date_of_another_one_is_imported(self):
        node = self.node()
        for number, options in ((1, []), (2, ["--deleted"])):
            maildir = Maildir(self.path(f"Maildir{number}"))
            base = maildir.add("", number)
            os.utime(os.path.join(maildir.path, "cur", base + ":2,"), (BASE_DATE, BASE_DATE))
            maildir.write("", "dovecot-uidlist", f"3 V{VALIDITY} N2\n1 :{base}\n")
            node.run("import", "maildir", ALICE, maildir.path, *options)
        self.assertEqual(self.subjects(node), {"INBOX": ["mail 1", "mail 2"]})

    def test_a_nightly_export_has_all_that_the_account_has_had(self):
        node = self.node()
        for kind in ("maildir", "mbox"):
            account = {"maildir": ALICE, "mbox": BOB}[kind]
            self.send(node, account, "stays", "is moved", "is deleted")
            backup = self.path(kind)
            node.run("export", kind, account, backup)
            self.send(node, account, "new")
            self.delete(node, "3", account=account)
            client = self.imap(node, account)
            client.select("INBOX")
            client.uid("MOVE", "2", "Archive")
            client.logout()
            self.assertEqual(self.subjects(node, account), {"INBOX": ["new", "stays"], "Archive": ["is moved"]})
            expected = {"INBOX": ["is deleted", "is moved", "new", "stays"], "Archive": ["is moved"]}
            node.run("export", kind, account, backup)
            other = self.node()
            for _ in range(2):
                other.run("import", kind, account, backup)
                self.assertEqual(self.subjects(other, account), expected)
                # What came to the lost node after the backup had the next UIDs: clients know them as other mail.
                self.assertEqual(self.status(other, "INBOX", account)["UIDNEXT"], 5 + 2**20)
            # An account that was made anew, empty, must not take the backup with it.
            refused = other.run("export", kind, account, backup, check=False)
            self.assertEqual(refused.returncode, 1)
            self.assertIn("from before the account was recreated", refused.stderr)

    def test_an_export_keeps_the_mail_that_a_restore_has_lost(self):
        node = self.node(volume_size="64MiB", segment_size="1MiB")
        kinds = {"maildir": ALICE, "mbox": BOB}
        node.run("backup", self.path("backup"))
        for kind, account in kinds.items():
            self.send(node, account, "after the backup")
            node.run("export", kind, account, self.path(kind))
        node.stop()
        node.run("restore", "--allow-newer-mail", self.path("backup"))
        node.start()
        for kind, account in kinds.items():
            self.send(node, account, "after the restore")
            refused = node.run("export", kind, account, self.path(kind), check=False)
            self.assertEqual(refused.returncode, 1)
            self.assertIn("before a restore", refused.stderr)
            node.run("import", kind, account, self.path(kind))
            self.assertEqual(self.subjects(node, account), {"INBOX": ["after the backup", "after the restore"]})
            for _ in range(2):
                node.run("export", kind, account, self.path(f"new {kind}"))

    def test_an_export_without_the_inbox_can_be_imported(self):
        node = self.node()
        self.imap(node).append("Archive", None, None, mail_text(1))
        node.run("export", "maildir", ALICE, self.path("out"), "--mailbox", "Archive")
        node.run("import", "maildir", BOB, self.path("out"))
        self.assertEqual(self.status(node, "Archive", BOB)["MESSAGES"], 1)

    def test_compressed_mail_is_decompressed_and_encrypted_mail_has_failed(self):
        """Dovecot's zlib_save and mail_crypt: the names of the files tell nothing."""
        maildir = Maildir(self.path("Maildir"))
        for number in range(1, 4):
            base = maildir.add("", number, "S", size=3_000_000 if number == 2 else 3000)
            path = self.path(f"Maildir/cur/{base}:2,S")
            with open(path, "rb") as file:
                text = file.read()
            with open(path, "wb") as file:
                file.write(b"CRYPTED\x03\x07\x02" + bytes(100) if number == 3 else gzip.compress(text))
        node = self.node()
        done = node.run("import", "maildir", ALICE, self.path("Maildir"), "--json", check=False)
        self.assertEqual(done.returncode, 1)
        self.assertEqual([json.loads(done.stdout)[key] for key in ("imported", "failed")], [2, 1])
        self.assertRegex(done.stderr, "M3P1.*encrypted by Dovecot.*import imap")
        texts = [mail_text(1, 3000), mail_text(2, 3_000_000)]
        self.assertEqual([mail[2] for _, mail in sorted(self.mails(node).items())], [text.replace(b"\n", b"\r\n") for text in texts])
        with gzip.open(self.path("mbox.gz"), "wb") as file:
            file.write(b"From you@example.org Tue Nov 14 22:13:20 2023\nSubject: old\n\nx\n")
        self.assertIn("imported 1 mail (", node.run("import", "mbox", BOB, self.path("mbox.gz")).stdout)
        self.assertEqual(list(self.mails(node, account=BOB).values())[0][2], b"Subject: old\r\n\r\nx\r\n")

    def test_pop3_clients_of_qpopper_fetch_nothing_again(self):
        ids = ["e3f0a51cb9d4f7b7d8b7ad4d4de9d7a5", '5;W"!Z=2!!j;0"!MU(!!']
        with open(self.path("spool"), "wb") as file:
            for second, uidl in enumerate(ids):
                file.write(b"From you@example.org Tue Nov 14 22:13:%02d 2023\nSubject: %d\nX-UIDL: %s\n\nx\n\n" % (second, second, uidl.encode()))
        node = self.node()
        node.run("import", "mbox", ALICE, self.path("spool"))
        self.assertEqual(self.uidls(node), ids)
        self.assertEqual(list(self.mails(node).values())[0][2], b"Subject: 0\r\n\r\nx\r\n")
        node.run("export", "mbox", ALICE, self.path("out"), "--mailbox", "INBOX")
        node.run("import", "mbox", BOB, self.path("out"))
        self.assertEqual(self.uidls(node, BOB), ids)

    def import_imap(self, node, port, *more, user="alice%40example.test", password=PASSWORD, check=True):
        done = node.run("import", "imap", BOB, f"imap://{user}@127.0.0.1:{port}", "--password-stdin", *more, stdin=password + "\n", check=False)
        if check:
            self.assertEqual(done.returncode, 0, done.stderr)
        return done

    def test_imap_import_from_another_node(self):
        sample_maildir(self.path("Maildir"))
        os.unlink(self.path("Maildir/cur/1.link:2,"))
        old, new = self.node(), self.node()
        old.run("import", "maildir", ALICE, self.path("Maildir"))
        before = self.mails(old)
        refused = self.import_imap(new, old.ports["imap"], check=False)
        self.assertEqual(refused.returncode, 1)
        self.assertIn("cannot be verified", refused.stderr)
        refused = self.import_imap(new, old.ports["imap"], "--no-verify-tls", password="wrong", check=False)
        self.assertIn("does not take the user and password", refused.stderr)
        done = self.import_imap(new, old.ports["imap"], "--no-verify-tls")
        self.assertIn("imported 42 mails", done.stdout)
        self.assertIn("not verified", done.stderr)
        self.check_sample(new, BOB, own_uidl=False)
        self.assertEqual(self.mails(new, account=BOB), before)
        # What comes later is brought by the same command, flags too, and nothing else.
        client = self.imap(old)
        client.append("INBOX", "\\Flagged", None, b"Subject: late\r\n\r\nx\r\n")
        client.logout()
        self.flag(old, 9, "FLAGS", "(\\Answered Late)")
        self.flag(old, 12, "FLAGS", "()")
        again = self.import_imap(new, old.ports["imap"], "--no-verify-tls")
        self.assertIn("imported 1 mail (", again.stdout)
        self.assertIn("2 of these got the flags", again.stdout)
        self.assertEqual(self.mails(new, account=BOB), self.mails(old))
        self.flag(old, 15, "FLAGS", "(\\Flagged)")
        self.flag(new, 15, "FLAGS", "(Mine)", BOB)
        self.assertIn("1 have other flags there", self.import_imap(new, old.ports["imap"], "--no-verify-tls").stdout)
        self.assertEqual(self.mails(new, account=BOB)[15][0], {"Mine"})

    def breaking(self, port, size):
        """A port that leads to `port`. After so many bytes the connection ends as when the server is killed: without TLS's own goodbye."""
        listener = socket.create_server(("127.0.0.1", 0))
        self.addCleanup(listener.close)

        def send_on(client, server):
            while data := client.recv(65536):
                server.sendall(data)

        def serve():
            client, _ = listener.accept()
            listener.close()
            with client, socket.create_connection(("127.0.0.1", port)) as server:
                sender = threading.Thread(target=send_on, args=(client, server))
                sender.start()
                left = size
                while left > 0 and (data := server.recv(min(left, 65536))):
                    client.sendall(data)
                    left -= len(data)
                client.shutdown(socket.SHUT_WR)
                sender.join()

        server = threading.Thread(target=serve)
        server.start()
        self.addCleanup(server.join)
        return listener.getsockname()[1]

    def test_an_imap_import_whose_connection_breaks_goes_on_with_the_same_uids(self):
        maildir = Maildir(self.path("Maildir"))
        for number in range(1, 201):
            maildir.add("", number, "S", size=20000)
        old, new = self.node(), self.node()
        old.run("import", "maildir", ALICE, self.path("Maildir"))
        broken = self.import_imap(new, self.breaking(old.ports["imap"], 2_000_000), "--no-verify-tls", "--quiet", check=False)
        self.assertNotEqual(broken.returncode, 0)
        self.assertNotIn("UID", broken.stderr, "each mail that was still to come counts as one that cannot be read")
        self.assertGreater(self.status(new, "INBOX", BOB)["MESSAGES"], 0)
        self.assertNotIn("new UIDs", self.import_imap(new, old.ports["imap"], "--no-verify-tls").stdout)
        self.assertEqual(self.mails(new, account=BOB), self.mails(old))

    def test_a_node_with_a_larger_volume_takes_over(self):
        """With what came between two runs, and what its queue still held."""
        old, new = self.node(deliver="workers = 0"), self.node(volume_size="1GiB")

        def send(subject, *options):
            with smtplib.SMTP("127.0.0.1", old.ports["smtp"]) as smtp:
                smtp.sendmail(BOB, [ALICE], message(subject), rcpt_options=options)

        def move():
            for account in (ALICE, BOB):
                old.run("export", "maildir", account, self.path(account))
                new.run("import", "maildir", account, self.path(account))

        send("first")
        send("waits", "NOTIFY=SUCCESS")  # Through the queue, where nobody works yet.
        self.assertIn(ALICE, old.run("queue", "list").stdout)
        move()
        send("between")
        old.stop()
        with open(old.config) as file:
            text = file.read()
        with open(old.config, "w") as file:
            file.write(text.replace('["127.0.0.1:0"]', "[]").replace("[http]\nlisten = []", '[http]\nlisten = ["127.0.0.1:0"]').replace("workers = 0", ""))
        old.start()
        self.assertEqual(list(old.ports), ["http"])
        move()
        old.run("queue", "flush")
        wait_until(lambda: queue_is_empty(old), "the old node's queue is empty")
        move()
        subjects = lambda account: sorted(re.search(rb"Subject: ([^\r]+)", mail[2]).group(1) for mail in self.mails(new, account=account).values())
        self.assertEqual(subjects(ALICE), [b"between", b"first", b"waits"])
        self.assertEqual(subjects(BOB), [b"Your mail was delivered"])

    @unittest.skipIf(why_not(), why_not())
    def test_a_real_dovecot_reads_what_is_exported_and_is_imported(self):
        sample_maildir(self.path("Maildir"))
        os.unlink(self.path("Maildir/cur/1.link:2,"))
        node = self.node()
        node.run("import", "maildir", ALICE, self.path("Maildir"))
        dovecot = DovecotServer()
        node.run("export", "maildir", ALICE, dovecot.maildir)
        with dovecot:
            client = dovecot.imap()
            self.assertIn(f"UIDVALIDITY {VALIDITY}".encode(), client.status("INBOX", "(UIDVALIDITY UIDNEXT)")[1][0])
            self.assertIn(b"UIDNEXT 9040", client.status("INBOX", "(UIDVALIDITY UIDNEXT)")[1][0])
            self.assertIn(b"Sent.2024", b" ".join(client.lsub()[1]))
            self.assertEqual(self.mails_of(client), self.mails(node))
            # It gives mail UIDs of its own, and a folder.
            client = dovecot.imap()
            # Both servers number mailboxes by their clocks, the node one a second ahead for each that it made at once.
            names = [re.search(rb'"\."? "?([^"]+)"?$', line)[1].decode() for line in client.list()[1]]
            last = max(int(re.search(rb"UIDVALIDITY (\d+)", client.status(f'"{name}"', "(UIDVALIDITY)")[1][0])[1]) for name in names)
            wait_until(lambda: time.time() > last + 1, "a second that no mailbox is numbered by")
            client.create("Work.2026")
            client.append("Work.2026", r"(\Seen $Label1)", '"01-Feb-2024 10:00:00 +0100"', mail_text(7).replace(b"\n", b"\r\n"))
            client.append("INBOX", None, None, mail_text(8).replace(b"\n", b"\r\n"))
            work = re.search(rb"UIDVALIDITY (\d+)", client.status("Work.2026", "(UIDVALIDITY)")[1][0]).group(1)
            client.logout()
            done = self.import_imap(node, dovecot.port, user="alice", password="secret")
            self.assertIn("imported 44 mails", done.stdout)
            self.assertEqual(self.mails(node, account=BOB), self.mails_of(dovecot.imap()))
            self.assertEqual(self.status(node, "INBOX", BOB), {"MESSAGES": 41, "UIDVALIDITY": VALIDITY, "UIDNEXT": 9041})
            self.assertEqual(self.status(node, "Work/2026", BOB), {"MESSAGES": 1, "UIDVALIDITY": int(work), "UIDNEXT": 2})
            # The Maildir as Dovecot left it, into the account that it came from: only what is new.
            again = node.run("import", "maildir", ALICE, dovecot.maildir, "--new-uids")
            self.assertIn("imported 2 mails", again.stdout)

    @unittest.skipIf(why_not(), why_not())
    @long_test
    def test_what_a_real_dovecot_has_compressed_is_imported(self):
        node = self.node()
        texts = [mail_text(number, size).replace(b"\n", b"\r\n") for number, size in ((1, 200), (2, 200_000))]
        for kind in ("gz", "bz2", "lz4", "zstd"):
            with self.subTest(kind), DovecotServer(compression=kind) as dovecot:
                client = dovecot.imap()
                for text in texts:
                    client.append("INBOX", None, None, text)
                client.logout()
                saved = [entry.path for folder in ("new", "cur") for entry in os.scandir(os.path.join(dovecot.maildir, folder))]
                self.assertEqual(len(saved), len(texts))
                for path in saved:
                    with open(path, "rb") as file:
                        self.assertFalse(file.read(10).startswith(b"From: "), "Dovecot has not compressed it")
                node.run("import", "maildir", ALICE, dovecot.maildir, "--new-uids")
                self.assertEqual([mail[2] for _, mail in sorted(self.mails(node).items())][-2:], texts)

    def test_both_ways_show_their_progress(self):
        maildir = Maildir(self.path("Maildir"))
        for number in range(1, 601):
            maildir.add("", number, size=3000)
        node = self.node()
        for way, path in (("import", "Maildir"), ("export", "out")):
            code, shown = progress_of([POSTHORN, "--config", node.config, way, "maildir", ALICE, self.path(path)])
            self.assertEqual(code, 0, shown)
            self.assertRegex(shown, r"INBOX: \d+ of 600 mails, .* left")

    @staticmethod
    @contextlib.contextmanager
    def slow_disk(node):
        """Meanwhile 600 mails take seconds, however late the test is."""
        node.stop()
        node.change_config("[volume]", f"[volume]\n{SLOW_DISK}")
        node.start()
        yield
        node.kill()
        node.change_config(SLOW_DISK, "")
        node.start()

    def interrupt(self, node, *command, account=ALICE, stdin=None):
        """Kills an import, and then the node during another one."""
        def start():
            process = subprocess.Popen([POSTHORN, "--config", node.config, "import", *command, "--quiet"],
                                       stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, text=True)
            process.stdin.write(stdin or "")
            process.stdin.close()
            return process

        def wait_for(mails):
            wait_until(lambda: self.status(node, "INBOX", account)["MESSAGES"] >= mails, f"{mails} mails")

        with self.slow_disk(node):
            process = start()
            wait_for(1)
            process.kill()
            self.assertEqual(process.wait(), -signal.SIGKILL, "it had ended")
            process = start()
            wait_for(200)
        self.assertNotEqual(process.wait(60), 0)

    def check_numbered(self, node, count, account=ALICE):
        """Mail n has UID n + 7."""
        self.assertEqual(self.status(node, "INBOX", account), {"MESSAGES": count, "UIDVALIDITY": VALIDITY, "UIDNEXT": 5000})
        mails = self.mails(node, account=account)
        self.assertEqual(sorted(mails), [number + 7 for number in range(1, count + 1)])
        for number in range(1, count + 1):
            self.assertEqual(mails[number + 7][2], mail_text(number, 3000).replace(b"\n", b"\r\n"))

    def numbered_maildir(self, count):
        maildir = Maildir(self.path("Maildir"))
        lines = [f"3 V{VALIDITY} N5000 Gc1968807dcfd026b0442000083ecc375\n"]
        for number in range(1, count + 1):
            lines.append(f"{number + 7} :{maildir.add('', number, size=3000)}\n")
        maildir.write("", "dovecot-uidlist", "".join(lines))
        return maildir.path

    def test_a_maildir_import_that_is_killed_goes_on(self):
        source = self.numbered_maildir(2000)  # The import must still be running when the node is killed, even if the test is seconds late.
        node = self.node()
        self.interrupt(node, "maildir", ALICE, source)
        node.run("import", "maildir", ALICE, source)
        self.check_numbered(node, 2000)

    @long_test
    def test_an_mbox_import_that_is_killed_goes_on(self):
        with open(self.path("mbox"), "wb") as file:
            file.write(b"From x Tue Nov 14 22:13:20 2023\nX-IMAP: %d 0000004999\nSubject: DON'T DELETE THIS MESSAGE\n\nx\n\n" % VALIDITY)
            for number in range(1, 601):
                head, body = mail_text(number, 3000).split(b"\n\n", 1)
                body = re.sub(rb"^(>*From )", rb">\1", body, flags=re.M)
                file.write(b"From you@example.org Tue Nov 14 22:13:20 2023\n%s\nX-UID: %d\n\n%s\n" % (head, number + 7, body))
        node = self.node()
        self.interrupt(node, "mbox", ALICE, self.path("mbox"))
        node.run("import", "mbox", ALICE, self.path("mbox"))
        self.check_numbered(node, 600)

    @long_test
    def test_an_imap_import_that_is_killed_goes_on(self):
        old, new = self.node(), self.node()
        old.run("import", "maildir", ALICE, self.numbered_maildir(600))
        url = f"imap://alice%40example.test@127.0.0.1:{old.ports['imap']}"
        self.interrupt(new, "imap", BOB, url, "--password-stdin", "--no-verify-tls", account=BOB, stdin=PASSWORD + "\n")
        self.import_imap(new, old.ports["imap"], "--no-verify-tls")
        self.check_numbered(new, 600, BOB)

    @long_test
    def test_exports_that_are_killed_go_on(self):
        node = self.node()
        node.run("import", "maildir", ALICE, self.numbered_maildir(600))
        for kind, unfinished in (("maildir", "tmp/*"), ("mbox", "INBOX.mbox.unfinished")):
            out, whole = self.path(kind), self.path(kind + "-whole")
            with self.slow_disk(node), subprocess.Popen([POSTHORN, "--config", node.config, "export", kind, ALICE, out, "--quiet"]) as process:
                end = time.monotonic() + 20
                while not glob.glob(os.path.join(out, unfinished)):  # Without a pause: a file is there only for a moment.
                    self.assertLess(time.monotonic(), end, "nothing was written")
                process.kill()
                self.assertEqual(process.wait(), -signal.SIGKILL, "it had ended")
            node.run("export", kind, ALICE, out)
            node.run("export", kind, ALICE, whole)
            self.assertEqual(self.contents(out), self.contents(whole), kind)

    @staticmethod
    def contents(folder):
        """Of all files, by name."""
        found = {}
        for path in glob.glob(os.path.join(folder, "**"), recursive=True):
            if os.path.isfile(path):
                with open(path, "rb") as file:
                    found[os.path.relpath(path, folder)] = file.read()
        return found


if __name__ == "__main__":
    unittest.main(verbosity=2)
