"""A site that changes no setting destroys nothing that nobody has asked it to: on a full volume, in a release of the queue, in an
export and in a full restore."""

import base64
import contextlib
import fcntl
import imaplib
import json
import os
import pathlib
import re
import smtplib
import sys
import unittest
import unittest.mock

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from defaults.default_site import ADMIN, ANN, BOB, PASSWORD, DefaultSite, message, with_files
from fixtures.full_volume import UNPACKED_SIZE, heavy_mail
from fixtures.posthorn_node import wait_until
from fixtures.run_tests import run_tests

CAROL, DAVE = "carol@example.org", "dave@example.org"


def append(site, account, *subjects):
    with site.imap(account) as client:
        for subject in subjects:
            assert client.append("INBOX", None, None, message(subject).encode())[0] == "OK"


def expunge_first(site, account):
    with site.imap(account) as client:
        client.select()
        client.store("1", "+FLAGS", r"(\Deleted)")
        assert client.expunge()[0] == "OK"


def warnings_of(site):
    return " ".join(row["warning"] for row in site.call("status")["warnings"])


def quick_findings():
    """A site that starts in this context mails a lasting finding within seconds."""
    return unittest.mock.patch.dict(os.environ, POSTHORN_TEST_ROUND_MS="500")


def is_mailed(site, finding):
    """Findings that begin together share a mail, whose subject names only one of them."""
    texts = (mail.get_payload(decode=True).decode() for subject, mail in site.mails(account=ADMIN).items() if subject.endswith(" found"))
    return any(f"\n{finding}: " in text for text in texts)


class VolumeTest(unittest.TestCase):
    def test_it_grows_as_far_as_its_file_system_allows(self):
        site = self.enterContext(DefaultSite())
        wait_until(lambda: site.call("status")["space"]["capacity_bytes"] > 256 << 20, "the first step")
        space = site.call("status")["space"]
        self.assertGreater(space["limit_bytes"], space["capacity_bytes"])

    def test_a_full_one_defers_mail_tells_the_administrator_and_keeps_what_was_deleted(self):
        self.enterContext(quick_findings())
        site = self.enterContext(DefaultSite({"volume.size_max": 0}))  # The limit stands for a full file system.
        append(site, ANN, "of the removed account")
        site.run("user", "remove", ANN, "--yes")
        append(site, BOB, "deleted before", "deleted afterwards")
        expunge_first(site, BOB)

        def is_full():
            with site.imap(BOB) as client, contextlib.suppress(imaplib.IMAP4.error):
                while client.append("INBOX", None, None, heavy_mail("large", UNPACKED_SIZE))[0] == "OK":
                    pass
            return site.call("status")["volume"]["space_level"] == "new_refused"
        # Cleaning may free a segment in between.
        wait_until(lambda: is_full() and is_mailed(site, "volume_full"), "the administrator's mail", 180)
        self.assertTrue(is_mailed(site, "volume_space_low"))
        self.assertIn("posthorn undelete purge", warnings_of(site))
        with self.assertRaisesRegex(smtplib.SMTPException, r"\b45\d\b"):
            for _ in range(100):  # A volume that has just filled is cleaned, which may free a segment.
                site.receive(message("new") + base64.encodebytes(os.urandom(90_000)).decode().replace("\n", "\r\n"), BOB)
        expunge_first(site, BOB)

        def purge(days):
            return json.loads(site.run("undelete", "purge", "--older-than", days, "--yes", "--json").stdout)
        self.assertEqual(purge("1"), {"accounts": 0, "mails": 0})
        self.assertEqual([row["address"] for row in site.call("user.removed")["accounts"]], [ANN])
        self.assertEqual(purge("0"), {"accounts": 1, "mails": 2})

    def test_mail_that_waits_for_a_quota_defers_no_other_mail(self):
        site = self.enterContext(DefaultSite({"volume.size": "128MiB", "volume.size_max": 0}))
        site.run("user", "quota", BOB, "--bytes", "16MiB")
        for number in range(4):
            site.receive(with_files(f"large {number}", {"scan.dat": bytes(4) + os.urandom(8_000_000)}), [ANN, BOB], declares_size=False)
            wait_until(lambda sent=number + 1: len(site.mails("INBOX", ANN)) + len(site.mails("Junk", ANN)) >= sent, "Ann's copy")
        wait_until(lambda: json.dumps(site.call("queue.list")).count("4.2.2") >= 3, "Bob's deferred copies")
        site.receive(message("small"), [ANN])

    def test_all_mail_that_a_filling_one_has_accepted_arrives(self):
        site = self.enterContext(DefaultSite({"volume.size": "64MiB", "volume.size_max": 0}))
        accepted = set()
        # The queue takes mail for two recipients. Smaller mail follows at once, and competes for the room of its copies.
        for size in (12_000_000, 3_000_000, 200_000):
            with self.assertRaisesRegex(smtplib.SMTPException, r"\b45\d\b"):
                while True:
                    subject = f"mail {len(accepted)}"
                    site.receive(with_files(subject, {"scan.dat": bytes(4) + os.urandom(size)}), [ANN, BOB])
                    accepted.add(subject)
        self.assertTrue(accepted)
        wait_until(lambda: site.call("status")["queue"]["mails"] == 0, "an empty queue")
        for account in (ANN, BOB):
            self.assertEqual(site.mails("INBOX", account).keys() | site.mails("Junk", account).keys(), accepted)

    def test_an_account_cannot_fill_it_with_deleted_mail(self):
        self.enterContext(quick_findings())
        site = self.enterContext(DefaultSite({"volume.size_max": 0, "quota.bytes": "3MiB"}))

        def churn():
            with site.imap(BOB) as client:
                is_taken = client.append("INBOX", None, None, heavy_mail("large", 2_000_000))[0] == "OK"
            if is_taken:
                expunge_first(site, BOB)
            return is_taken
        for _ in range(12):  # Many quotas, but less than a tenth of the volume.
            self.assertTrue(churn())
        for _ in range(4):
            churn()
        wait_until(lambda: f"{BOB} counts as full" in warnings_of(site), "the warning")
        self.assertFalse(churn())
        with self.assertRaisesRegex(smtplib.SMTPRecipientsRefused, "452"):
            site.receive(message("deferred"), BOB)
        append(site, ANN, "of another account")
        wait_until(lambda: is_mailed(site, f"deleted_mail_excessive ({BOB})"), "the administrator's mail")
        self.assertGreater(site.call("undelete.list", address=BOB)["mails"], 12)
        site.run("undelete", "purge", "--older-than", "0", "--yes")
        wait_until(lambda: "counts as full" not in warnings_of(site), "the end of the warning")
        self.assertTrue(churn())


class CommandsTest(unittest.TestCase):
    def setUp(self):
        self.site = self.enterContext(DefaultSite({"volume.size_max": 0}))
        self.folder = pathlib.Path(self.site.folder)

    def test_a_repeated_export_keeps_what_the_account_has_lost(self):
        append(self.site, ANN, "lost", "kept")
        for kind in ("maildir", "mbox"):
            self.site.run("export", kind, ANN, self.folder / kind)
        expunge_first(self.site, ANN)
        for kind, reader in (("maildir", ADMIN), ("mbox", BOB)):
            self.site.run("export", kind, ANN, self.folder / kind)
            self.site.run("import", kind, reader, self.folder / kind)
            self.assertLessEqual({"lost", "kept"}, self.site.mails(account=reader).keys(), kind)

    def test_a_full_restore_stops_before_newer_mail(self):
        site, backups = self.site, self.folder / "backups"
        append(site, ANN, "older")
        site.run("backup", backups)
        append(site, ANN, "newer")
        site.stop()
        refused = site.run("restore", backups, check=False)
        self.assertEqual(refused.returncode, 1)
        self.assertRegex(refused.stderr, "has 1 message that .*--allow-newer-mail")
        site.start()
        self.assertCountEqual(site.mails(), ["older", "newer"])
        site.stop()
        site.run("restore", backups, "--allow-newer-mail")
        site.start()
        self.assertCountEqual(site.mails(), ["older"])

    def test_a_full_restore_stops_before_newer_held_mail_and_names_a_hold_that_it_drops(self):
        site, backups = self.site, self.folder / "backups"
        append(site, BOB, "in the backup")
        site.run("backup", backups)
        site.call("user.add", address=CAROL, password=PASSWORD)
        for account in (ANN, CAROL):
            append(site, account, "newer")
        for account in (BOB, CAROL):
            site.call("hold.add", name=account, reason="Case 17")
        for account in (ANN, BOB, CAROL):
            expunge_first(site, account)
        site.stop()
        self.assertIn("has 1 message that", site.run("restore", backups, check=False).stderr)
        self.assertIn(f"holds on {BOB}, {CAROL} cover only", site.run("restore", backups, "--allow-newer-mail").stdout)
        site.start()
        self.assertRegex(site.log(), f"restore_hold_dropped.*{CAROL}")

    def test_a_full_restore_that_undoes_another_begins_a_later_era(self):
        site, backups, eras = self.site, self.folder / "backups", []
        site.run("backup", backups)
        for _ in range(3):  # The clock starts an era every two minutes, which may separate two of them.
            site.stop()
            site.run("restore", backups, "--allow-newer-mail")
            site.start()
            with site.imap() as client:
                eras.append(int(re.findall(rb"\d+", client.status("INBOX", "(HIGHESTMODSEQ)")[1][0])[-1]) >> 28)
        self.assertEqual(eras, sorted(set(eras)))

    def test_no_login_is_checked_until_the_locks_of_a_full_restore_are_in_force(self):
        site, state = self.site, self.folder / "carried-state"
        site.stop()
        state.write_text("damaged")
        site.start()
        with self.assertRaisesRegex(imaplib.IMAP4.error, "UNAVAILABLE"):
            site.mails()
        state.unlink()
        self.assertEqual(site.mails(), {})

    def test_a_full_restore_keeps_later_locks_erasures_and_holds_and_forgets_no_copy(self):
        site, backups = self.site, self.folder / "backups"
        for address in (CAROL, DAVE):
            site.call("user.add", address=address, password=PASSWORD)
        site.run("backup", backups)
        site.run("user", "lock", ANN)
        site.call("hold.add", name=BOB, reason="Case 17")
        site.run("user", "erase", CAROL, "--yes")
        site.run("user", "remove", DAVE, "--yes")
        site.stop()
        # The second one must not lose what the first has left for the node.
        copies = [json.loads(site.run("restore", backups, "--allow-newer-mail", "--json").stdout)["kept"] for _ in range(2)]
        site.start()

        def locks():
            return {row["address"]: row["locked"] for row in site.call("user.list")["accounts"]}
        self.assertEqual([locks().get(address, True) for address in (ANN, BOB, CAROL, DAVE)], [True, False, True, True])
        self.assertEqual([row["reason"] for row in site.call("hold.list")["holds"]], ["Case 17"])
        wait_until(lambda: copies[0] in str(site.call("user.erasures")["erasures"]), "that the erasure names the copy", 60)
        self.assertNotIn(CAROL, locks())
        self.assertIn(copies[0], warnings_of(site))
        for copy in copies:
            pathlib.Path(copy).unlink()
        wait_until(lambda: not site.call("user.erasures")["erasures"], "the end of the erasure")
        self.assertNotIn("copy of the mail", warnings_of(site))

    def test_a_full_restore_keeps_the_locks_and_erasures_of_a_volume_that_has_to_make_room_for_it(self):
        site, backups, volume = self.site, self.folder / "backups", self.folder / "volume.mffs"
        restore = ("restore", backups, "--allow-newer-mail")
        site.run("backup", backups)
        site.stop()
        pathlib.Path(json.loads(site.run(*restore, "--json").stdout)["kept"]).unlink()
        site.start()
        site.call("user.add", address=CAROL, password=PASSWORD)  # Her id is certain only for a backup of this volume.
        site.run("backup", backups)
        site.run("user", "lock", ANN)
        site.run("user", "erase", CAROL, "--yes")
        site.stop()
        with volume.open("rb") as in_use:
            fcntl.flock(in_use, fcntl.LOCK_EX)
            self.assertIn("stop the node first", site.run(*restore, check=False).stderr)
        self.assertIn(f"move {volume} elsewhere", site.run(*restore, "--volume-size", "1000TiB", check=False).stderr)
        volume.unlink()
        site.run(*restore)
        site.start()
        wait_until(lambda: not (self.folder / "carried-state").exists(), "that the node has taken the state over")
        self.assertEqual([row["address"] for row in site.call("user.list")["accounts"] if row["locked"]], [ANN])
        self.assertIn(f"{volume}.moved", warnings_of(site))

    def test_a_full_restore_erases_no_other_account_that_has_got_the_same_id(self):
        site, first, second = self.site, self.folder / "first", self.folder / "second"

        def restore(backups):
            site.stop()
            pathlib.Path(json.loads(site.run("restore", backups, "--allow-newer-mail", "--json").stdout)["kept"]).unlink()
            site.start()

        def add_carol():
            """A migration can give two accounts the same UIDVALIDITY."""
            site.call("user.add", address=CAROL, password=PASSWORD)
            site.run("import", "maildir", CAROL, self.folder / "maildir")
            with site.imap(CAROL) as client:
                self.assertIn(b"UIDVALIDITY 7)", client.status("INBOX", "(UIDVALIDITY)")[1][0])
        for name in ("cur", "new", "tmp"):
            (self.folder / "maildir" / name).mkdir(parents=True)
        (self.folder / "maildir/cur/1.mail:2,").write_text(message("migrated"))
        (self.folder / "maildir/dovecot-uidlist").write_text("3 V7 N2\n1 :1.mail\n")
        site.run("backup", first)
        restore(first)
        add_carol()
        site.run("backup", second)
        restore(first)
        add_carol()
        site.run("user", "erase", CAROL, "--yes")
        restore(second)
        wait_until(lambda: not (self.folder / "carried-state").exists(), "that the node has taken the state over")
        self.assertIn(CAROL, [row["address"] for row in site.call("user.list")["accounts"]])
        self.assertRegex(site.log(), f"restore_erasure_refused.*{CAROL}")


class QueueTest(unittest.TestCase):
    def test_a_release_of_all_leaves_the_quarantine(self):
        site = self.enterContext(DefaultSite({"volume.size_max": 0}))
        rules = pathlib.Path(site.folder, "rules")
        rules.write_text("unwanted 60 Subject: unwanted\n")
        site.stop()
        config = pathlib.Path(site.config)
        config.write_text(f'filter.rules = "{rules}"\n{config.read_text()}')
        site.start()
        site.receive(message("unwanted"))
        site.run("queue", "hold", "--all")
        self.assertIn("quarantined mail is left", site.run("queue", "release", "--all").stderr)
        self.assertEqual(len(site.call("quarantine.list", address=ANN)["mails"]), 1)


if __name__ == "__main__":
    run_tests()
