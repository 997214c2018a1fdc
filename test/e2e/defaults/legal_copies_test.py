"""A legal hold keeps what its account sends at each entrance, and what it receives without storing it."""

import csv
import email
import json
import os
import pathlib
import sys
import tempfile
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from dav.dav_client import CALENDAR, DavClient, event
from defaults.default_site import ADMIN, ANN, BOB, PARTNER, PASSWORD, DefaultSite, message
from fixtures.jmap_client import JmapClient
from fixtures.posthorn_node import free_port, wait_until

RIVAL, HOME = "rival@far.test", "home@far.test"
SCRIPT = f'''require ["editheader", "fileinto", "reject", "vacation"];
if header :is "subject" "Redirected" {{ redirect "{HOME}"; }}
if header :is "subject" "Rejected" {{ reject "No."; }}
if header :is "subject" "Edited" {{ deleteheader "X-Deal"; }}
if header :is "subject" "Discarded" {{ discard; }}
if header :is "subject" "Answered" {{ vacation :subject "Away" "Back on Monday."; }}
'''


class HoldCopiesTest(unittest.TestCase):
    def start(self, keys=None):
        self.site = self.enterContext(DefaultSite(keys))
        self.site.run("hold", "add", ANN, "--reason", "Case 17")

    def kept(self, account=ANN, **query):
        """The subjects of the copies that only the hold has."""
        rows = self.site.rows("compliance.search", "mails", accounts=[account], **query)
        return sorted(row["subject"] for row in rows if row["folder"] == "(legal hold)")

    def await_empty_queue(self):
        wait_until(lambda: not self.site.call("queue.list")["mails"], "an empty queue")

    def test_mail_that_no_client_saves_is_kept_with_its_bcc_and_hidden_from_the_user(self):
        self.start({"smtp.listen": [f"127.0.0.1:{free_port()}"]})  # sendmail takes the port from the configuration.
        self.site.call("user.quota", address=ANN, bytes_max=1)
        large = ("x" * 70 + "\r\n") * 40_000 + "The end.\r\n"
        self.site.submit(message("Prices", ANN, PARTNER, body=large), [PARTNER, RIVAL])
        self.site.submit(message("Lunch", ANN, BOB, body=large), BOB)
        self.site.submit(message("Unheld", BOB, PARTNER), login=BOB)
        self.site.receive(message("Forged", ANN, BOB), BOB, sender=ANN)
        self.site.run("sendmail", "-f", ANN, PARTNER, stdin=message("Report", ANN, PARTNER))
        self.assertEqual((self.kept(), self.kept(BOB)), (["Lunch", "Prices", "Report"], []))
        self.assertEqual((self.kept(to=RIVAL), self.kept(text="The end.")), (["Prices"], ["Lunch", "Prices"]))
        self.assertEqual(self.site.call("undelete.list", address=ANN), {"items": [], "mails": 0, "bytes": 0})
        self.assertIn("has no deleted message", self.site.run("undelete", "mail", ANN, "1", check=False).stderr)
        wait_until(lambda: self.site.far.accepted(RIVAL), "the relayed mail")
        self.assertEqual([mail.recipients for mail in self.site.far.mails if b"X-Envelope" in mail.text], [])
        self.assertTrue(self.site.mails(self.site.folder_of("Lunch", BOB), BOB)["Lunch"].get_payload().endswith("The end.\r\n"))
        self.site.run("hold", "lift", ANN, "--reason", "Case closed")
        self.assertEqual(self.site.call("undelete.list", address=ANN), {"items": [], "mails": 0, "bytes": 0})

    def test_an_export_does_not_call_a_copy_deleted(self):
        self.start()
        self.site.submit(message("Prices", ANN, PARTNER))
        self.assertEqual([row["is_deleted"] for row in self.site.rows("compliance.search", "mails", accounts=[ANN])], [False])
        case = pathlib.Path(self.site.folder, "case")
        self.site.run("compliance", "export", str(case), "--account", ANN)
        (row,) = csv.DictReader((case / "manifest.csv").read_text().splitlines())
        self.assertEqual((row["folder"], row["deleted"]), ("(legal hold)", "no"))
        self.assertNotIn("deleted", row["file"])

    def test_what_a_script_sends_or_does_not_store_is_kept(self):
        self.start()
        self.site.run("sieve", "put", ANN, "main", "-", "--activate", stdin=SCRIPT)
        for subject in ("Redirected", "Rejected", "Edited", "Discarded", "Answered"):
            self.site.submit(message(subject, BOB, ANN, "X-Deal: heron\r\n"), ANN, login=BOB)
        self.await_empty_queue()
        self.assertEqual(self.kept(), ["Away", "Edited", "Redirected", "Rejected"])
        self.assertEqual(self.kept(to=HOME), ["Redirected"])
        found = {row["subject"] for row in self.site.rows("compliance.search", "mails", accounts=[ANN], text="X-Deal: heron")}
        self.assertEqual(found, {"Redirected", "Rejected", "Edited", "Discarded", "Answered"})

    def test_mail_that_an_alias_leads_past_the_account_is_kept(self):
        aliases = self.enterContext(tempfile.NamedTemporaryFile("w"))
        print(f"ann: {HOME}\nsales: desk\ndesk: ann, bob", file=aliases, flush=True)
        os.chmod(aliases.name, 0o644)
        self.start({"mail.alias_files": [aliases.name]})
        self.site.run("hold", "add", BOB, "--reason", "Case 17")
        self.site.run("alias", "add", "@example.org", ANN)
        self.site.run("list", "add", "club@example.org", ANN, BOB, "--list-fields")
        addresses = [ANN, "club@example.org", "sales@example.org", "unknown@example.org"]
        for address in addresses:
            self.site.submit(message(address, BOB, address), address, login=BOB)
        self.assertEqual(self.kept(), addresses)
        self.assertEqual(self.kept(BOB), addresses, "he has the copies of a sender, and none of a recipient")
        wait_until(lambda: self.site.far.accepted(HOME) == len(addresses), "the forwarded mail")

    def test_mail_that_the_server_makes_is_kept_when_an_alias_leads_it_past_the_account(self):
        self.start()
        self.site.run("alias", "add", ANN, HOME)
        self.site.run("sieve", "put", BOB, "main", "-", "--activate", stdin=SCRIPT.replace(HOME, ANN))
        self.site.submit(message("Redirected", ADMIN, BOB), BOB, login=ADMIN)
        for subject in ("Rejected", "Answered"):
            self.site.submit(message(subject, ANN, BOB), BOB)
        wait_until(lambda: self.site.far.accepted(HOME) == 3, "the redirect, the bounce and the reply")
        (bounce,) = (email.message_from_bytes(mail.text)["Subject"] for mail in self.site.far.mails if b"multipart/report" in mail.text)
        self.assertCountEqual(self.kept(), ["Redirected", "Rejected", bounce, "Answered", "Away"])

    def test_a_message_that_is_submitted_again_is_kept_once_for_each_envelope(self):
        self.start()
        offer, alarm = message("Offer", ANN, PARTNER), f"From: {ANN}\r\nSubject: Alarm\r\n\r\nThe door is open.\r\n"
        for text in (offer, offer, alarm, alarm):
            self.site.submit(text)
        self.site.submit(offer, RIVAL)
        self.assertEqual((self.kept(), self.kept(to=RIVAL)), (["Alarm", "Alarm", "Offer", "Offer"], ["Offer"]))

    def test_a_rescue_names_the_account_of_a_copy_and_an_import_keeps_it_from_the_user(self):
        self.start()
        self.site.submit(message("Prices", ANN, PARTNER))
        self.site.submit(message("Lunch", BOB, ANN), ANN, login=BOB)
        self.await_empty_queue()
        self.site.stop()
        rescued = pathlib.Path(self.site.folder, "rescued")
        self.site.run("mffs", "rescue", os.path.join(self.site.folder, "volume.mffs"), str(rescued))
        (copy,) = (path for path in rescued.rglob("*.eml") if path.read_bytes().startswith(b"X-Legal-Hold: sent"))
        where = json.loads(copy.with_suffix(".json").read_text())["where"]
        self.assertEqual((copy.parent.name, where["kind"], where["account"]), ("deleted", "deleted", ANN))
        self.site.start()
        self.site.run("import", "mbox", ADMIN, str(rescued), "--owner", ANN)
        self.assertEqual([row["subject"] for row in self.site.rows("compliance.search", "mails", accounts=[ADMIN], to=ANN)
                          if row["subject"] == "Lunch"], ["Lunch"])
        self.assertEqual(list(self.site.rows("compliance.search", "mails", accounts=[ADMIN], subject="Prices")), [])

    def test_submissions_by_jmap_and_invitations_from_any_calendar_are_kept(self):
        port = free_port()
        self.start({"public.listen_tls": [f"127.0.0.1:{port}"]})
        client = self.enterContext(JmapClient("127.0.0.1", port, ANN, PASSWORD))
        blob = client.upload(message("Prices", ANN, PARTNER).encode()).json()["blobId"]
        draft = client.call("Email/import", emails={"new": {"blobId": blob, "mailboxIds": {client.mailboxes()["Drafts"]: True}}})
        client.call("EmailSubmission/set", create={"new": {"identityId": client.call("Identity/get")["list"][0]["id"],
                                                           "emailId": draft["created"]["new"]["id"]}})
        DavClient(self.enterContext(JmapClient("127.0.0.1", port, BOB, PASSWORD))).collections()
        self.site.run("calendar", "share", BOB, "default", ANN, "write")
        dav = DavClient(client)
        (shared,) = (path for path in dav.collections() if "~" in path)
        for path, organizer, name in ((CALENDAR, ANN, "Own"), (shared, BOB, "Delegated")):
            dav.store(f"{path}{name}.ics", event(name, f"ORGANIZER:mailto:{organizer}", f"ATTENDEE:mailto:{PARTNER}", summary=name,
                                                 start="20990301T090000Z"))
        wait_until(lambda: self.site.far.accepted(PARTNER) == 3, "the three mails")
        self.assertEqual(self.kept(), ["Invitation: Delegated", "Invitation: Own", "Prices"])


if __name__ == "__main__":
    unittest.main()
