"""Calendars and contacts as files: the commands, a whole site from PST files, and the form for the webmail."""

import json
import os
import pathlib
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from dav.dav_case import DavCase
from dav.dav_client import BOOK, CALENDAR, card, event, unfolded
from fixtures.cluster_case import run_cluster_tests
from fixtures.organisation import ALICE, BOB
from storage.pst_file import pst_appointment, pst_contact, pst_file, pst_mail

MEETING = event("meeting", f"ORGANIZER:mailto:{ALICE}", f"ATTENDEE:mailto:{BOB}", start="20990301T090000Z")
CONTACTS = "Vorname;Nachname;E-Mail-Adresse\r\nJörg;Müller;jo@example.org\r\n".encode("cp1252")


def titled(title: str, calendar: bytes) -> bytes:
    return calendar.replace(b"VERSION:2.0", f"VERSION:2.0\r\nMETHOD:PUBLISH\r\nX-WR-CALNAME:{title}".encode())


class FilesTest(DavCase):
    def counts(self, code: int, *words: str) -> dict[str, int]:
        """Those that are not 0."""
        done = self.node.run("calendar", *words, "--json", check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        self.warnings = done.stderr
        return {name: count for name, count in json.loads(done.stdout).items() if count}

    def test_the_commands_import_once_invite_nobody_and_export_with_an_audit_entry(self) -> None:
        self.start()
        os.mkdir(os.path.join(self.folder, "Takeout"))
        self.file("Takeout/main.ics", titled(ALICE, MEETING + event("bad", "PRIORITY:1", "no colon")))
        self.file("Takeout/club.ics", titled("Club", b"".join(event(f"c{number}") for number in range(60))))
        folder = os.path.dirname(self.file("Takeout/contacts.csv", CONTACTS))
        self.assertEqual(self.counts(1, "import", ALICE, folder, "--dry-run"), {"added": 62, "failed": 1})
        self.assertEqual(self.dav().etags(), {})
        self.assertEqual(self.counts(1, "import", ALICE, folder), {"added": 62, "failed": 1})
        self.assertIn("main.ics: line 21: line 28 is not", self.warnings)
        self.assertEqual(self.counts(1, "import", ALICE, folder), {"unchanged": 62, "failed": 1})
        self.assertEqual((len(self.dav().etags()), len(self.dav().collections())), (1, 2))

        (club,) = (path.split("/")[-2] for path, title in self.dav().collections().items() if title == "Club")
        exported = pathlib.Path(self.folder, "exported")
        self.assertEqual(self.counts(0, "export", ALICE, club, str(exported)), {"exported": 60})
        self.assertEqual(self.counts(0, "import", ALICE, str(exported)), {"unchanged": 60})
        self.counts(0, "export", ALICE, "default", str(exported), "--contacts")
        self.assertIn("FN:Jörg Müller", unfolded(exported.read_bytes()))
        link = pathlib.Path(self.folder, "link")
        link.symlink_to(exported)
        self.fails("not a regular file", "calendar", "export", ALICE, "default", str(link))
        self.assertRegex(self.posthorn("audit"), "(?s)(?=.*collection.import)(?=.*collection.export)")
        self.assertEqual((self.subjects_of(BOB), self.dav(BOB).etags()), ([], {}))

    def test_one_command_imports_a_site_from_pst_and_other_files(self) -> None:
        self.start()
        os.makedirs(os.path.join(self.folder, "site", BOB))
        self.file(f"site/{ALICE}.pst", pst_file({
            "Inbox": [pst_mail("mail")],
            "Kalender": [pst_appointment("Dentist", 1_799_049_600), {"Sport": [pst_appointment("Run", 1_799_049_600)]}],
            "Kontakte": [pst_contact("Ann", "Lee")]}))
        self.file(f"site/{BOB}/cards.vcf", card("1"))
        site = os.path.dirname(self.file("site/aaron@example.test.ics", event("a")))
        self.assertEqual(self.counts(1, "import-site", site, "--time-zone", "Europe/Berlin"), {"added": 4, "failed": 1})
        self.assertIn("there is no account aaron@example.test", self.warnings)
        self.assertEqual(self.counts(1, "import-site", site, "--time-zone", "Europe/Berlin"), {"unchanged": 4, "failed": 1})
        (dentist,), (ann,) = self.dav().objects().values(), self.dav().objects(BOOK).values()
        self.assertIn("DTSTART;VALUE=DATE-TIME:20270104T080000Z", unfolded(dentist))
        self.assertIn("CLASS:PRIVATE", unfolded(dentist))
        self.assertEqual(self.counts(0, "import", ALICE, f"{site}/{ALICE}.pst", "--not-private"), {"changed": 2, "unchanged": 1})
        self.assertNotIn(b"CLASS", b"".join(self.dav().objects().values()))
        self.assertIn("FN:Ann Lee", unfolded(ann))
        self.assertIn("Sport", self.dav().collections().values())
        self.assertEqual(len(self.dav(BOB).etags(BOOK)), 1)

    def test_a_line_that_is_folded_within_a_character_is_repaired(self) -> None:
        self.start()
        alice = self.dav()
        for path, whole in ((CALENDAR + "a.ics", event("a", summary="Café")), (BOOK + "a.vcf", card("a", "NOTE:Café"))):
            answer = alice.put(path, whole.replace(b"\xc3", b"\xc3\r\n "))
            self.assertEqual((answer.status, answer.headers.get("ETag"), alice.get(path)), (201, None, whole))

    def test_post_imports_and_get_exports_within_the_rights(self) -> None:
        self.start()
        alice, bob = self.dav(), self.dav(BOB)
        answer = alice.http("POST", CALENDAR, MEETING + event("secret", "CLASS:PRIVATE", summary="Doctor") + event("bad", start="never"))
        counts = json.loads(answer.body)
        self.assertEqual((counts["added"], counts["failed"], len(counts["problems"])), (2, 1, 1))
        self.assertEqual(json.loads(alice.http("POST", BOOK, CONTACTS).body)["added"], 1)
        refusal = alice.http("POST", CALENDAR, CONTACTS)
        self.assertEqual((refusal.status, refusal.body), (400, b"the file has contacts; import it into an address book\n"))
        self.assertEqual(json.loads(alice.http("POST", CALENDAR, alice.get(CALENDAR)).body)["unchanged"], 2)

        self.posthorn("calendar", "share", ALICE, "default", BOB, "read")
        (shared,) = set(bob.collections()) - {CALENDAR}
        self.assertEqual([line for line in unfolded(bob.get(shared)) if line.startswith("SUMMARY")], ["SUMMARY:Meeting", "SUMMARY:Private"])
        self.assertEqual(bob.http("POST", shared, event("new")).status, 403)


if __name__ == "__main__":
    run_cluster_tests()
