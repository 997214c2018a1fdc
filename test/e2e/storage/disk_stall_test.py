"""A disk that stops answering: the file system below the volume's loop device is frozen.

While it stands, whoever does not need it is answered as always, and mail under way gets its 250 when it is back. If it stands longer than a
write may take, mail gets 451; when the disk is back the node starts anew, by itself or through systemd. Needs root and loop devices,
else it is skipped (exit code 77).

The freeze ends with this test, whatever kills it.
"""

import contextlib
import imaplib
import os
import shutil
import smtplib
import socket
import subprocess
import sys
import tempfile
import threading
import time
import unittest
import urllib.error
import urllib.request

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from storage.media_test import run
from fixtures.posthorn_node import ROOT, Node, message, wait_until
from fixtures.run_tests import long_test, run_tests, sample_or_whole, skip

ALICE = "alice@example.test"
STALL_SECONDS = sample_or_whole(5, 15)
WRITE_MAX_SECONDS = 100   # Two tries of at most 45 s each, and some more.
AGAIN_MAX_SECONDS = 30
SUPERVISOR_PAUSE = 2      # RestartSec of the package's unit.


def enter_namespace():
    """Runs this script again where its mounts end with it."""
    if os.environ.get("POSTHORN_DISK") == "inside":
        return
    if os.geteuid() != 0:
        skip("loop devices and mounts need root")
    missing = [tool for tool in ("losetup", "mount", "unshare", "mkfs.ext4", "fsfreeze") if shutil.which(tool) is None]
    if missing:
        skip(f"these programs are missing: {' '.join(missing)}")
    if not os.path.exists("/dev/loop-control"):
        skip("this machine has no loop devices")
    namespace = ["unshare", "--mount", "--propagation", "private"]
    if subprocess.run([*namespace, "true"], capture_output=True, check=False).returncode != 0:
        skip("this container may not make namespaces")
    os.environ["POSTHORN_DISK"] = "inside"
    os.execvp("unshare", [*namespace, sys.executable, *sys.argv])


@contextlib.contextmanager
def mounted(image, size, target):
    """An ext4 in a file that is on the disk whole."""
    with open(image, "wb") as file:
        os.posix_fallocate(file.fileno(), 0, size)
    run("mkfs.ext4", "-q", "-F", "-m", "0", image)
    os.mkdir(target)
    run("mount", "-o", "loop", image, target)
    try:
        yield target
    finally:
        run("umount", target)


class Freezer:
    """Freezes a file system, and thaws it at the latest when this process is gone."""

    def __init__(self, target):
        self.target = target
        self.guard = subprocess.Popen(["sh", "-c", 'cat > /dev/null; fsfreeze --unfreeze "$1" 2> /dev/null', "guard", target], stdin=subprocess.PIPE,
                                      start_new_session=True)

    @contextlib.contextmanager
    def frozen(self):
        run("fsfreeze", "--freeze", self.target)
        try:
            yield
        finally:
            run("fsfreeze", "--unfreeze", self.target)

    def end(self):
        self.guard.stdin.close()
        self.guard.wait()


@contextlib.contextmanager
def freezable_disk(folder, size):
    """The folder of a file system on it, and what makes it stand still."""
    with contextlib.ExitStack() as stack:
        below = stack.enter_context(mounted(os.path.join(folder, "below.image"), size * 4 // 3, os.path.join(folder, "below")))
        disk = stack.enter_context(mounted(os.path.join(below, "disk.image"), size, os.path.join(folder, "disk")))
        freezer = Freezer(below)
        stack.callback(freezer.end)
        yield disk, freezer


class Delivery(threading.Thread):
    """A mail on its way; what the server said of it."""

    def __init__(self, port, subject):
        super().__init__(daemon=True)
        self.port, self.subject, self.code, self.error = port, subject, None, None
        self.start()

    def run(self):
        try:
            with smtplib.SMTP("127.0.0.1", self.port, timeout=300) as client:
                client.ehlo()
                client.mail("you@example.org")
                client.rcpt(ALICE)
                self.code = client.data(message(self.subject))[0]
        except (OSError, smtplib.SMTPException) as error:
            self.error = error

    def result(self, seconds):
        self.join(seconds)
        return self.code if self.error is None else self.error


class Asker:
    """What people ask of a node who do not need its disk."""

    def __init__(self, node):
        self.node = node
        self.smtp = smtplib.SMTP("127.0.0.1", node.ports["smtp"])
        self.imap = self.login()

    def login(self):
        client = imaplib.IMAP4("127.0.0.1", self.node.ports["imap"])
        client.login(ALICE, "posthorn")
        client.select("INBOX")
        return client

    def greeting(self):
        with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"]) as client:
            assert client.ehlo()[0] == 250

    def mail(self):
        assert b"Subject: before" in self.imap.fetch("1", "(BODY.PEEK[])")[1][0][1]

    def health(self):
        with urllib.request.urlopen(f"http://127.0.0.1:{self.node.ports['http']}/healthz") as page:
            assert page.status == 200

    def smtp_noop(self):
        assert self.smtp.noop()[0] == 250

    def imap_noop(self):
        assert self.imap.noop()[0] == "OK"

    def listing(self):
        assert self.imap.fetch("1:*", "(UID FLAGS RFC822.SIZE)")[0] == "OK"

    def questions(self):
        return {"greeting": self.greeting, "SMTP NOOP": self.smtp_noop, "IMAP NOOP": self.imap_noop, "login": lambda: self.login().logout(),
                "message list": self.listing, "cached message": self.mail, "/healthz": self.health}

    def ask_all(self):
        for question in self.questions().values():
            question()


class DiskStallTest(unittest.TestCase):
    def setUp(self):
        os.makedirs(os.path.join(ROOT, "build/e2e"), exist_ok=True)
        self.folder = tempfile.mkdtemp(dir=os.path.join(ROOT, "build/e2e"))
        self.addCleanup(shutil.rmtree, self.folder, True)
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        self.stack = stack
        self.disk, self.freezer = stack.enter_context(freezable_disk(self.folder, 300 << 20))
        self.node = self.start_node("volume.mffs")

    def start_node(self, volume, *environment):
        node = Node(volume=f'path = "{self.disk}/{volume}"', volume_size="72MiB", segment_size="1MiB")
        node.program = ["env", *environment, *node.program]
        self.stack.callback(node.__exit__)
        node.start()
        self.assertEqual(Delivery(node.ports["smtp"], "before").result(30), 250)
        return node

    def subjects(self, node=None):
        client = imaplib.IMAP4("127.0.0.1", (node or self.node).ports["imap"])
        client.login(ALICE, "posthorn")
        client.select("INBOX")
        _, found = client.fetch("1:*", "(BODY.PEEK[HEADER.FIELDS (SUBJECT)])")
        client.logout()
        return [part[1].decode().strip().removeprefix("Subject: ") for part in found if isinstance(part, tuple)]

    def ready(self):
        try:
            with urllib.request.urlopen(f"http://127.0.0.1:{self.node.ports['http']}/readyz") as page:
                return page.status, page.read().decode()
        except urllib.error.HTTPError as error:
            return error.code, error.read().decode()

    def test_nobody_waits_for_a_disk_that_he_does_not_need(self):
        asker, mails = Asker(self.node), []
        asker.ask_all()  # Passwords and mailboxes are in memory now.
        with self.freezer.frozen():
            end = time.monotonic() + STALL_SECONDS
            while time.monotonic() < end:
                if len(mails) < 20:
                    mails.append(Delivery(self.node.ports["smtp"], f"mail {len(mails)}"))
                asker.ask_all()
                time.sleep(0.1)
            self.assertIn(None, [mail.code for mail in mails], "the disk did not stand still")
        self.assertEqual([mail.result(30) for mail in mails], [250] * len(mails))
        self.assertEqual(sorted(self.subjects()), sorted(["before", *(mail.subject for mail in mails)]))
        self.assertEqual(self.ready()[0], 200)

    @long_test
    def test_after_a_long_stand_the_node_takes_mail_again_by_itself(self):
        service = self.start_node("service.mffs", f"NOTIFY_SOCKET={self.folder}/notify")
        stopped = self.start_node("stopped.mffs")
        with self.freezer.frozen():
            waiting = [Delivery(node.ports["smtp"], "refused") for node in (self.node, service, stopped)]
            self.assertEqual([mail.result(WRITE_MAX_SECONDS) for mail in waiting], [451] * 3)
            stopped.process.terminate()
            status, why = self.ready()
            self.assertEqual(status, 503, why)
            self.assertIn("read-only", why)
            self.assertIsNone(self.node.process.poll(), "the node serves what it has while the disk stands")
        wait_until(lambda: " starting_anew " in self.node.log(), "the node starts anew", AGAIN_MAX_SECONDS)
        self.node.await_welcome()
        self.assertEqual(service.process.wait(AGAIN_MAX_SECONDS), 1, "systemd starts what fails")
        service.process.stdout.close()
        time.sleep(SUPERVISOR_PAUSE)
        service.start()
        for node in (self.node, service):
            self.assertEqual(Delivery(node.ports["smtp"], "after").result(AGAIN_MAX_SECONDS), 250)
            self.assertLessEqual({"before", "after"}, set(self.subjects(node)))
        self.assertEqual(self.node.stop(), 0)
        stopped.process.wait(AGAIN_MAX_SECONDS)
        self.assertNotIn("starting_anew", stopped.log())


if __name__ == "__main__":
    enter_namespace()
    socket.setdefaulttimeout(WRITE_MAX_SECONDS + AGAIN_MAX_SECONDS)
    run_tests()
