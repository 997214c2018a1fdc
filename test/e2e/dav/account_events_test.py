"""Calendars and contacts are part of the account: undelete, hold, restore, rescue, rename, offboarding and erasure."""

import csv
import email
import email.policy
import json
import os
import pathlib
import re
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from dav.dav_case import DavCase
from dav.dav_client import BOOK, CALENDAR, CALENDARS, DavClient, card, event, lines, unfolded
from fixtures.cluster_case import run_cluster_tests
from fixtures.organisation import ALICE, BOB, CAROL
from fixtures.posthorn_node import wait_until

WORK = CALENDARS + "work/"
RENAMED, ROOM = "alice.new@example.test", "atrium@example.test"


def meeting(uid: str, summary: str, *more: str, start: str = "20990301T090000Z") -> bytes:
    """Alice invites Bob."""
    return event(uid, f"ORGANIZER:mailto:{ALICE}", f"ATTENDEE:mailto:{BOB}", *more, summary=summary, start=start)


def lines_of(client: DavClient, uid: str) -> list[str]:
    """Of the event with that UID in the default calendar."""
    return next((one for one in map(unfolded, client.objects().values()) if f"UID:{uid}" in one), [])


def accept(client: DavClient, uid: str) -> None:
    """For all attendees of the client's copy, of whom only its owner counts."""
    (path,) = (path for path, content in client.objects().items() if f"UID:{uid}" in unfolded(content))
    client.store(path, lines(*lines_of(client, uid)).replace(b"NEEDS-ACTION", b"ACCEPTED"))


class AccountEventsTest(DavCase):
    def setUp(self) -> None:
        super().setUp()
        self.start(volume_size="96MiB")
        self.add(ALICE, BOB, CAROL)
        self.alice, self.bob = self.dav(ALICE), self.dav(BOB)
        self.backups = os.path.join(self.folder, "backups")

    def deleted(self) -> dict[str, str]:
        """The ids by title."""
        return {row["title"]: str(row["id"]) for row in self.rows("calendar", "deleted", ALICE)}

    def await_line(self, client: DavClient, uid: str, pattern: str) -> None:
        wait_until(lambda: any(re.search(pattern, line) for line in lines_of(client, uid)), f"{pattern} in {uid}")

    def assert_sent_nothing_more(self, *subjects: str) -> None:
        """A further invitation follows any that is still on its way."""
        self.alice.store(CALENDAR + "last.ics", meeting("last", "Last"))
        self.await_subjects(BOB, *subjects, "Invitation: Last")

    def test_undelete_brings_back_the_latest_versions_for_syncing_clients(self) -> None:
        self.alice.make(WORK, "Projects")
        self.alice.store(WORK + "plan.ics", event("plan"))
        self.alice.store(WORK + "gone.ics", event("gone", summary="Gone"))
        self.alice.store(BOOK + "erika.vcf", card("erika"))
        self.alice.store(CALENDAR + "talk.ics", meeting("talk", "Talk"))
        for summary in ("First", "Second"):
            self.alice.store(CALENDAR + "a.ics", event("a", summary=summary))
            self.alice.delete(CALENDAR + "a.ics")
        for path in (BOOK + "erika.vcf", CALENDAR + "talk.ics", WORK + "gone.ics", WORK):
            self.assertEqual(self.alice.delete(path), 204)
        token = self.alice.sync(CALENDAR)[1]
        self.assertEqual(list(self.deleted()), ["Projects", "Gone", "Talk", "Erika Muster", "Second", "First"])
        self.assertIn("nothing was found; the account has 0 deleted messages", self.posthorn("undelete", "list", ALICE))
        self.fails("has no deleted message", "undelete", "mail", ALICE, self.deleted()["First"])
        self.fails("or --since", "calendar", "undelete", ALICE)

        self.posthorn("calendar", "undelete", ALICE, self.deleted()["Projects"])
        self.assertEqual(self.alice.collections()[WORK], "Projects")
        self.assertEqual(self.alice.objects(WORK), {WORK + "plan.ics": event("plan")})
        self.assertEqual(self.rows("calendar", "undelete", ALICE, "--since", "1h"),
                         [{"collections": 0, "objects": 4, "were_there": 1, "damaged": 0, "replaced": 0, "not_replaced": 0}])
        self.assertEqual(self.alice.get(CALENDAR + "a.ics"), event("a", summary="Second"))
        self.assertEqual(self.alice.objects(BOOK), {BOOK + "erika.vcf": card("erika")})
        self.assertEqual(self.alice.sync(CALENDAR, token)[0], self.alice.etags())
        self.assert_sent_nothing_more("Invitation: Talk", "Cancelled: Talk")

    def test_an_overwritten_card_comes_back_by_undelete_and_by_a_restore(self) -> None:
        path = BOOK + "c.vcf"
        good, emptier, empty = (card("c", *more, name="Notary") for more in (("TEL:1", "NOTE:a"), ("TEL:1",), ()))
        self.alice.store(path, good)
        self.posthorn("backup", self.backups)
        for version in (emptier, empty, empty):
            self.alice.store(path, version)
        rows = self.rows("calendar", "deleted", ALICE)
        self.assertEqual([(row["title"], row["state"]) for row in rows], [("Notary", "replaced")] * 2)
        self.assertIn("--replace", self.posthorn("calendar", "undelete", ALICE, "--since", "1h"))
        self.assertEqual(self.alice.get(path), empty)
        self.alice.delete(path)
        for count in (1, 0):
            self.assertEqual(self.rows("calendar", "undelete", ALICE, "--since", "1h", "--replace")[0]["replaced"], count)
            self.assertEqual(self.alice.get(path), good)
        self.posthorn("calendar", "undelete", ALICE, str(rows[0]["id"]), "--replace")
        self.assertEqual(self.alice.get(path), emptier)
        self.assertIn("the backup's version: 1", self.posthorn("restore", self.backups, "--account", ALICE, "--replace"))
        self.assertEqual(self.alice.get(path), good)

    def test_the_guests_follow_an_organizer_back_to_an_earlier_version(self) -> None:
        for day in ("20990301", "20990302"):
            self.alice.store(CALENDAR + "talk.ics", meeting("talk", "Talk", start=f"{day}T090000Z"))
            self.await_line(self.bob, "talk", f"DTSTART:{day}")
        self.assertEqual(self.rows("calendar", "undelete", BOB, "--since", "1h", "--replace")[0]["not_replaced"], 1)
        self.posthorn("calendar", "undelete", ALICE, "--since", "1h", "--replace")
        self.await_line(self.bob, "talk", "DTSTART:20990301")

    def test_deleting_a_calendar_cancels_its_meetings_unless_they_were_imported(self) -> None:
        self.alice.store(CALENDAR + "talk.ics", meeting("talk", "Talk"))
        self.assertEqual(self.alice.delete(CALENDAR), 403)
        for title, delete in ("One", lambda: self.alice.delete(WORK)), ("Two", lambda: self.posthorn("calendar", "delete", ALICE, "work")):
            self.alice.make(WORK, "Projects")
            self.alice.store(WORK + "a.ics", meeting(title, title))
            self.assertEqual(self.alice.http("POST", WORK, meeting("old", "Imported"), Content_Type="text/calendar").status, 200)
            delete()
            self.assertNotIn(WORK, self.alice.collections())
        self.assert_sent_nothing_more("Invitation: Talk", "Invitation: One", "Cancelled: One", "Invitation: Two", "Cancelled: Two")

    def test_a_hold_keeps_each_version_for_the_audited_search(self) -> None:
        self.posthorn("hold", "add", ALICE, "--reason", "Case 17")
        first = meeting("deal", "Deal", "DESCRIPTION:about the her\r\n on")
        self.alice.store(CALENDAR + "deal.ics", first)
        self.alice.store(CALENDAR + "deal.ics", meeting("deal", "Lunch", "SEQUENCE:1"))
        self.alice.store(BOOK + "erika.vcf", card("erika", "NOTE:heron"))
        self.alice.delete(BOOK + "erika.vcf")
        self.assertEqual(list(self.deleted()), ["Erika Muster", "Deal"])
        found = [row for row in self.rows("compliance", "search", "--account", ALICE) if row["folder"] != "(legal hold)"]
        self.assertCountEqual([(row["folder"], row["subject"], row["is_deleted"]) for row in found],
                              [("(calendar) default", "Lunch", False), ("(calendar) default", "Deal", True),
                               ("(contacts) default", "Erika Muster", True)])

        folder = pathlib.Path(self.folder, "export")
        self.posthorn("compliance", "export", str(folder), "--account", ALICE, "--to", BOB, "--text", "heron", "--reason", "Case 17")
        (row,) = (row for row in csv.DictReader((folder / "manifest.csv").read_text().splitlines()) if row["folder"] != "(legal hold)")
        self.assertEqual((row["from"].strip("<>"), row["subject"], row["complete"]), (ALICE, "Deal", "yes"))
        text, attachment = email.message_from_bytes((folder / row["file"]).read_bytes(), policy=email.policy.default).iter_parts()
        self.assertIn("DESCRIPTION: about the heron", text.get_content())
        self.assertIn("DESCRIPTION:about the heron", unfolded(attachment.get_content()))

    def test_a_restore_adds_what_is_missing_and_the_next_owner_inherits_nothing(self) -> None:
        self.alice.make(WORK, "Projects")
        self.alice.store(CALENDAR + "talk.ics", meeting("talk", "Talk"))
        for uid in ("changed", "moved", "deleted"):
            self.alice.store(f"{CALENDAR}{uid}.ics", event(uid))
        self.alice.store(WORK + "twin.ics", event("changed"))
        self.alice.store(BOOK + "erika.vcf", card("erika"))
        self.alice.proppatch(BOOK, {"D:displayname": "Friends"})
        self.posthorn("calendar", "share", ALICE, "work", CAROL, "read")
        self.await_subjects(BOB, "Invitation: Talk")
        self.posthorn("backup", self.backups)
        self.assertIn("(calendar) work\n", self.posthorn("restore", self.backups, "--list", "--account", ALICE))
        saved = [self.alice.objects(path) for path in (CALENDAR, WORK, BOOK)]
        for uid in ("changed", "deleted"):
            self.alice.store(f"{CALENDAR}{uid}.ics", event(uid, summary="Later"))
        self.assertEqual(self.alice.http("MOVE", CALENDAR + "moved.ics", Destination=WORK + "moved.ics").status, 201)
        later = [self.alice.objects(path) for path in (CALENDAR, WORK, BOOK)]
        self.alice.delete(CALENDAR + "deleted.ics")
        self.assertIn("restored events and cards: 1;", self.posthorn("restore", self.backups, "--account", ALICE))
        self.assertEqual([self.alice.objects(path) for path in (CALENDAR, WORK, BOOK)], later)

        self.posthorn("user", "remove", ALICE, "--purge", "--yes")
        self.add(ALICE)
        self.assertEqual((self.dav(ALICE).objects(), list(self.dav(CAROL).collections())), ({}, [CALENDAR]))
        self.posthorn("user", "remove", ALICE, "--purge", "--yes")
        self.posthorn("restore", self.backups, "--account", ALICE)
        self.alice = self.dav(ALICE)
        self.assertEqual([self.alice.objects(path) for path in (CALENDAR, WORK, BOOK)], saved)
        self.assertEqual(self.alice.properties(BOOK, "D:displayname").text("D:displayname"), "Friends")
        self.assertIn(f"Projects ({ALICE})", self.dav(CAROL).collections().values())
        self.assert_sent_nothing_more("Invitation: Talk")

    def test_a_withdrawn_invitation_stays_away(self) -> None:
        self.alice.store(CALENDAR + "bait.ics", meeting("bait", "Bait"))
        self.await_subjects(BOB, "Invitation: Bait")
        self.posthorn("backup", self.backups)
        wait_until(lambda: self.node.call("trace.find", subject="Bait")["mails"], "the trace")
        (traced,) = self.node.call("trace.find", subject="Bait")["mails"]
        self.posthorn("withdraw", "message", traced["mail_id"], "--yes")
        wait_until(lambda: not self.bob.etags(), "the withdrawal")
        self.posthorn("calendar", "undelete", BOB, "--since", "1h")
        self.posthorn("restore", self.backups, "--account", BOB)
        self.assertEqual(self.bob.etags(), {})

    def test_meetings_follow_a_rename_and_not_the_address(self) -> None:
        self.alice.store(CALENDAR + "talk.ics", meeting("talk", "Talk"))
        self.await_line(self.bob, "talk", "SUMMARY:Talk")
        self.posthorn("user", "rename", ALICE, RENAMED)
        self.posthorn("user", "rename", BOB, "bob.new@example.test")
        alice, bob = self.dav(RENAMED), self.dav("bob.new@example.test")
        alice.store(CALENDAR + "talk.ics", meeting("talk", "Longer talk", "SEQUENCE:1"))
        self.await_line(bob, "talk", "SUMMARY:Longer talk")
        (path,) = bob.etags()
        bob.store(path, meeting("talk", "Longer talk", "SEQUENCE:1").replace(b"ATTENDEE:", b"ATTENDEE;PARTSTAT=ACCEPTED:"))
        self.await_line(alice, "talk", "PARTSTAT=ACCEPTED")

        self.posthorn("alias", "remove", ALICE)
        self.add(ALICE)
        self.dav(ALICE).store(CALENDAR + "talk.ics", meeting("talk", "Taken over", "SEQUENCE:9"))
        self.await_subjects("bob.new@example.test", "Invitation: Talk", "Updated invitation: Longer talk", "Invitation: Taken over")
        self.assertIn("SUMMARY:Longer talk", lines_of(bob, "talk"))

    def give_away(self, address: str, new: str) -> DavClient:
        """Renames the user, and gives the address to a new one. Returns the client of the first."""
        self.posthorn("user", "rename", address, new)
        self.posthorn("alias", "remove", address)
        self.add(address)
        return self.dav(new)

    def retitle(self, client: DavClient, uid: str, title: str) -> None:
        path = f"{CALENDAR}{uid}.ics"
        client.store(path, re.sub(rb"SUMMARY:.*", f"SUMMARY:{title}\r".encode(), client.get(path)))

    def test_the_next_owner_of_a_guests_address_does_not_get_the_meeting(self) -> None:
        for uid in ("before", "between"):
            self.alice.store(f"{CALENDAR}{uid}.ics", meeting(uid, "Talk"))
            self.await_line(self.bob, uid, "SUMMARY:Talk")
        time.sleep(1)  # Messages are stamped in whole seconds.
        self.posthorn("user", "rename", BOB, "bob.new@example.test")
        bob = self.dav("bob.new@example.test")
        self.retitle(self.alice, "between", "Longer talk")
        self.await_line(bob, "between", "SUMMARY:Longer talk")
        self.posthorn("alias", "remove", BOB)
        self.add(BOB)
        for uid in ("before", "between"):
            accept(bob, uid)
            self.await_line(self.alice, uid, "PARTSTAT=ACCEPTED")
            self.retitle(self.alice, uid, "Salary")
            self.await_line(bob, uid, "SUMMARY:Salary")
        self.assertEqual((self.dav(BOB).objects(), self.mails(BOB)), ({}, {}))

    def test_a_meeting_that_was_handed_over_stays_with_a_renamed_guest(self) -> None:
        self.alice.store(CALENDAR + "talk.ics", meeting("talk", "Talk"))
        self.await_line(self.bob, "talk", "SUMMARY:Talk")
        self.posthorn("user", "rename", BOB, "bob.new@example.test")
        self.posthorn("user", "offboard", ALICE, "--meetings-to", CAROL, "--yes")
        self.posthorn("alias", "remove", BOB)
        self.add(BOB)
        carol = self.dav(CAROL)
        (path,) = carol.etags()
        carol.store(path, carol.get(path).replace(b"SUMMARY:Talk", b"SUMMARY:Salary"))
        self.await_line(self.dav("bob.new@example.test"), "talk", "SUMMARY:Salary")
        self.assertEqual(self.dav(BOB).objects(), {})

    def test_an_account_id_that_a_client_makes_up_tells_no_address(self) -> None:
        self.alice.store(CALENDAR + "talk.ics", meeting("talk", "Talk"))
        self.await_line(self.bob, "talk", "X-POSTHORN-ACCOUNT")
        forged = lines(*lines_of(self.bob, "talk")).replace(ALICE.encode(), b"nobody@example.test").replace(BOB.encode(), CAROL.encode())
        carol = self.dav(CAROL)
        for _ in range(2):
            carol.store(CALENDAR + "talk.ics", forged)
        self.assertNotIn(ALICE, "".join(lines_of(carol, "talk")))

    def test_deleted_and_earlier_versions_of_meetings_outlast_the_organizers_address(self) -> None:
        for uid in ("deleted", "spoilt"):
            self.alice.store(f"{CALENDAR}{uid}.ics", meeting(uid, "Talk"))
            self.await_line(self.bob, uid, "SUMMARY:Talk")
        self.alice.delete(CALENDAR + "deleted.ics")
        self.await_line(self.bob, "deleted", "STATUS:CANCELLED")
        alice = self.give_away(ALICE, RENAMED)
        self.retitle(alice, "spoilt", "Wrong")
        self.await_line(self.bob, "spoilt", "SUMMARY:Wrong")
        self.posthorn("calendar", "undelete", RENAMED, "--since", "1h", "--replace")
        self.await_line(self.bob, "spoilt", "SUMMARY:Talk")
        self.retitle(alice, "deleted", "Back on")
        self.await_line(self.bob, "deleted", "SUMMARY:Back on")
        self.assertNotIn("STATUS:CANCELLED", lines_of(self.bob, "deleted"))

    def test_an_earlier_version_of_a_cancelled_meeting_invites_nobody(self) -> None:
        self.alice.store(CALENDAR + "talk.ics", meeting("talk", "Talk"))
        self.retitle(self.alice, "talk", "Longer talk")
        self.alice.delete(CALENDAR + "talk.ics")
        self.await_line(self.bob, "talk", "STATUS:CANCELLED")
        self.posthorn("calendar", "undelete", ALICE, "--since", "1h")
        self.posthorn("calendar", "undelete", ALICE, "--since", "1h", "--replace")
        self.assertIn("SUMMARY:Talk", lines_of(self.alice, "talk"))
        self.alice.store(CALENDAR + "later.ics", meeting("later", "Later"))
        self.await_line(self.bob, "later", "SUMMARY:Later")
        self.assertIn("STATUS:CANCELLED", lines_of(self.bob, "talk"))

    def test_a_member_who_has_answered_and_left_the_list_gets_a_cancellation(self) -> None:
        self.posthorn("list", "add", "staff@example.test", BOB, CAROL)
        self.posthorn("list", "add", "board@example.test", ALICE, CAROL)
        lists = meeting("talk", "Talk", "ATTENDEE:mailto:board@example.test").replace(BOB.encode(), b"staff@example.test")
        self.alice.store(CALENDAR + "talk.ics", lists)
        self.await_line(self.bob, "talk", "SUMMARY:Talk")
        accept(self.bob, "talk")
        self.await_line(self.alice, "talk", "PARTSTAT=ACCEPTED")
        self.posthorn("list", "remove", "staff@example.test", BOB)
        self.posthorn("list", "add", "board@example.test", BOB)
        self.retitle(self.alice, "talk", "Board talk")
        self.await_line(self.bob, "talk", "SUMMARY:Board talk")
        self.assertIn(BOB, "".join(lines_of(self.alice, "talk")))
        self.posthorn("list", "remove", "board@example.test", BOB)
        self.retitle(self.alice, "talk", "Salary")
        self.await_line(self.dav(CAROL), "talk", "SUMMARY:Salary")
        self.await_line(self.bob, "talk", "STATUS:CANCELLED")
        self.assertIn("SUMMARY:Board talk", lines_of(self.bob, "talk"))
        self.assertNotIn(BOB, "".join(lines_of(self.alice, "talk")))

    def test_a_private_invitation_that_was_deleted_returns_as_a_private_one(self) -> None:
        self.alice.store(CALENDAR + "talk.ics", meeting("talk", "Talk"))
        self.await_line(self.bob, "talk", "SUMMARY:Talk")
        (path,) = self.bob.etags()
        self.bob.store(path, self.bob.get(path).replace(b"SUMMARY:", b"CLASS:PRIVATE\r\nSUMMARY:"))
        self.bob.delete(path)
        self.give_away(ALICE, RENAMED).store(CALENDAR + "talk.ics", meeting("talk", "Talk", start="20990302T090000Z"))
        self.await_line(self.bob, "talk", "DTSTART:20990302")
        self.assertIn("CLASS:PRIVATE", lines_of(self.bob, "talk"))

    def test_offboarding_hands_meetings_over_or_cancels_them(self) -> None:
        self.alice.store(CALENDAR + "talk.ics", meeting("talk", "Talk"))
        self.alice.store(CALENDAR + "past.ics", meeting("past", "Past", start="20200301T090000Z"))
        self.await_line(self.bob, "talk", "SUMMARY:Talk")
        self.posthorn("user", "offboard", ALICE, "--dry-run")
        self.assertIn("handed over or cancelled: 1", self.warnings)
        self.fails("not both", "user", "offboard", ALICE, "--meetings-to", CAROL, "--cancel-meetings", "--yes")
        said = self.posthorn("user", "offboard", ALICE, "--meetings-to", CAROL, "--forward-to", CAROL, "--remove", "--yes")
        self.assertIn(f"make {CAROL} the organizer of its meetings: 1", said)
        self.assertIn("its calendars and contacts are not handed over", self.warnings)
        for client in (self.bob, self.dav(CAROL)):
            self.await_line(client, "talk", f"^ORGANIZER.*:mailto:{CAROL}")
        self.assertIn("cancel its meetings: 1", self.posthorn("user", "offboard", CAROL, "--cancel-meetings", "--remove", "--yes"))
        self.await_line(self.bob, "talk", "STATUS:CANCELLED")

    def test_offboarding_cancels_a_private_meeting_and_hands_nothing_of_it_over(self) -> None:
        self.alice.store(CALENDAR + "talk.ics", meeting("talk", "Therapy", "CLASS:PRIVATE"))
        self.await_line(self.bob, "talk", "SUMMARY:Therapy")
        self.assertIn("its meetings: 0", self.posthorn("user", "offboard", ALICE, "--meetings-to", CAROL, "--yes"))
        self.assertIn("cancelled and not handed over: 1", self.warnings)
        self.await_line(self.bob, "talk", "STATUS:CANCELLED")
        self.assertEqual(self.dav(CAROL).objects(), {})

    def test_meetings_still_work_when_their_addresses_are_gone(self) -> None:
        self.posthorn("domain", "add", "old.test")
        self.add("ann@old.test", "ben@old.test")
        for uid in ("moved", "deleted", "answered"):
            self.dav("ann@old.test").store(f"{CALENDAR}{uid}.ics", event(uid, "ORGANIZER:mailto:ann@old.test",
                                           "ATTENDEE;PARTSTAT=NEEDS-ACTION:mailto:ben@old.test", start="20990301T090000Z"))
            self.await_line(self.dav("ben@old.test"), uid, "SUMMARY")
        self.posthorn("domain", "rename", "old.test", "new.test", "--yes")
        self.posthorn("domain", "remove", "old.test")
        ann, ben = self.dav("ann@new.test"), self.dav("ben@new.test")
        ann.store(CALENDAR + "moved.ics", ann.get(CALENDAR + "moved.ics").replace(b"20990301", b"20990302"))
        self.await_line(ben, "moved", "DTSTART:20990302")
        ann.delete(CALENDAR + "deleted.ics")
        self.await_line(ben, "deleted", "STATUS:CANCELLED")
        accept(ben, "answered")
        self.await_line(ann, "answered", "PARTSTAT=ACCEPTED")

    def test_an_organizer_keeps_meetings_whose_address_is_removed_or_given_to_another(self) -> None:
        self.posthorn("alias", "add", "boss@example.test", ALICE)
        self.alice.store(CALENDAR + "talk.ics", meeting("talk", "Talk"))
        self.alice.store(CALENDAR + "alias.ics", meeting("alias", "Alias").replace(ALICE.encode(), b"boss@example.test"))
        self.await_subjects(BOB, "Invitation: Talk", "Invitation: Alias")
        self.posthorn("alias", "remove", "boss@example.test")
        alice = self.give_away(ALICE, RENAMED)
        for uid in ("talk", "alias"):
            alice.delete(f"{CALENDAR}{uid}.ics")
            self.await_line(self.bob, uid, "STATUS:CANCELLED")

    def test_an_undeleted_meeting_claims_no_answers_and_a_removal_warns_of_it(self) -> None:
        self.posthorn("calendar", "add-room", ROOM)
        self.alice.store(CALENDAR + "talk.ics", meeting("talk", "Talk", f"ATTENDEE:mailto:{ROOM}"))
        self.await_line(self.alice, "talk", "PARTSTAT=ACCEPTED")
        self.await_line(self.bob, "talk", "SUMMARY")
        accept(self.bob, "talk")
        self.bob.delete(*self.bob.etags())
        self.await_line(self.alice, "talk", "PARTSTAT=DECLINED")
        self.alice.delete(CALENDAR + "talk.ics")
        for user, client in (ALICE, self.alice), (BOB, self.bob):
            self.posthorn("calendar", "undelete", user, "--since", "1h")
            self.assertIn("SUMMARY:Talk", lines_of(client, "talk"))
            self.assertNotIn("ACCEPTED", "".join(lines_of(client, "talk")))
        self.posthorn("user", "remove", ALICE, "--yes")
        self.assertIn("keep their rooms: 1", self.warnings)

    def test_the_feed_of_a_deleted_calendar_is_not_listed(self) -> None:
        self.alice.make(WORK, "Projects")
        self.alice.store(WORK + "plan.ics", event("plan"))
        for name in ("default", "work"):
            self.posthorn("calendar", "add-feed", ALICE, name)
        for words in ("delete", ALICE, "work"), ("undelete", ALICE, "--since", "1h"):
            self.posthorn("calendar", *words)
            self.assertEqual([row["calendar"] for row in self.rows("calendar", "feeds", ALICE)], ["default"])

    def test_an_erasure_leaves_nothing_and_a_rescue_gives_files_of_the_others(self) -> None:
        secret = "zebra-" + os.urandom(8).hex()
        for version in ("first", "second"):
            self.alice.store(CALENDAR + "a.ics", event("a", f"DESCRIPTION:{secret}", summary=f"{secret} {version}"))
        self.alice.store(BOOK + "a.vcf", card("a", name=secret))
        self.alice.make(WORK, secret)
        self.alice.delete(WORK)
        for uid in ("kept", "too", "deleted"):
            self.bob.store(f"{CALENDAR}{uid}.ics", event(uid))
        self.bob.delete(CALENDAR + "deleted.ics")
        self.bob.store(BOOK + "erika.vcf", card("erika"))
        self.assertTrue(self.files_with([secret]))
        self.posthorn("user", "erase", ALICE, "--yes")
        self.assertEqual(self.files_with([secret]), [])

        self.node.stop()
        folder = pathlib.Path(self.folder, "rescued")
        self.posthorn("mffs", "rescue", str(next(pathlib.Path(self.node.folder).rglob("volume.mffs"))), str(folder))
        files = {one["file"][-3:]: one for one in json.loads((folder / "rescue.json").read_text())["collections"]}
        self.assertEqual({(one["account"], one["name"]) for one in files.values()}, {(BOB, "default")})
        self.assertEqual((folder / files["vcf"]["file"]).read_bytes(), card("erika"))
        self.node.start()
        carol = self.dav(CAROL)
        self.assertEqual(carol.http("POST", CALENDAR, (folder / files["ics"]["file"]).read_bytes()).json()["added"], 2)


if __name__ == "__main__":
    run_cluster_tests()
