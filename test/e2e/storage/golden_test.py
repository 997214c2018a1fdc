"""Data that earlier programs have written is whole and goes on (test/golden/README.md): a real node opens each golden volume, with its mailbox index and
without it, shows all that was there, value by value, takes changes, and has them after a kill.

OLDER_POSTHORN=PROGRAM also shows what a program does that is older than these volumes: it refuses them with a sentence of docs/format/versions.md, and
harms nothing.
"""

import base64
import contextlib
import email
import gzip
import http.client
import imaplib
import json
import os
import pathlib
import re
import shutil
import ssl
import subprocess
import sys
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from dav.dav_client import CALENDAR, DavClient, precondition
from fixtures.cluster_case import require_raft_engine
from filtering.filter_learning_test import User, parcel
from filtering.filter_test import ALICE, GOOD, mails, send
from storage.golden_state import HALF_ERASED, REPORTS, formats_of, rows, state_of, values_of
from storage.golden_volume import (BOSS, CLERK, DORA, ERASED, FORMER_ADDRESS, GOLDEN, KEEPER, LOCKED, MODERATED, RENAMED, TEAM, VAULT,
                                   dav_state_of, expected_of, golden_node, is_backup, jmap_client, jmap_state_of, release_address,
                                   secrets_of, serve_jmap, source_of, start, unpack)
from filtering.quarantine_test import BOB, write
from fixtures.posthorn_node import ROOT, free_port, message, wait_until
from fixtures.run_tests import IS_LONG_RUN, run_tests
from storage.reader_test import Comparison, read

from mffs_read import calendars, packing, queue, store  # tools/ is on the path by golden_state

VOLUMES = sorted(os.listdir(GOLDEN))
VERSIONS = os.path.join(ROOT, "docs/format/versions.md")
RELEASED = os.path.join(ROOT, "test/released/dd22946")
OLDER = os.environ.get("OLDER_POSTHORN")
FIRST_MAILBOX_ENTRIES = {store.CREATE_ACCOUNT, store.SET_PASSWORD}  # Today's programs write others. Volumes in test/released have them.
NOT_STORED = {"src/cluster/peer/hello.h", "src/cluster/map/user_map.h", "src/filter/external/milter_packet.h", "src/filter/sender/spf/spf_record.cc",
              "src/filter/learn/general_model.cc", "src/transfer/decompressor.cc", "src/mffs/check/image_geometry.cc", "src/gateway/calls.h",
              "src/gateway/rpc.h", "src/gateway/mixed_versions/entry_versions.h", "src/gateway/mail_access.cc",
              "src/app/transfer/pst_file.cc", "src/accounts/lifecycle/placeholder_grants.h"}
WITHOUT_GOLDEN = {"src/mail/envelope/spool_file.cc", "src/mffs/check/undo_file.cc", "src/search/index_file.cc",
                  "src/search/documents/document_table.cc", "src/replog/chunks/chunk_rows.h"}  # versions.md says why.


@contextlib.contextmanager
def opened(name, without_index=False, **settings):
    """A node that has started on a copy of this volume."""
    with golden_node(**settings) as node:
        unpack(name, node)
        if without_index:
            shutil.rmtree(os.path.join(node.folder, "index"))
            shutil.rmtree(os.path.join(node.folder, "chunks"), ignore_errors=True)
        start(node)
        yield node


def expected_after_migrations(name, node):
    """Waits for the migration that hides the possible former names of Bob's shared folder from Alice, by one more grant."""
    state = expected_of(name)
    if "-sharing" not in name:
        return state

    def access_list():
        return values_of(node, [BOB])[BOB]["acl"]
    before = base64.b64decode(state["values"][BOB]["acl"]["base64"])
    no_right_on_deleted_mailboxes = bytes([len(ALICE)]) + ALICE.encode() + b"\xff\xff\xff\xff\x0f\x00"
    after = before[:2] + bytes([before[2] + 1]) + before[3:] + no_right_on_deleted_mailboxes
    wait_until(lambda: base64.b64decode(access_list()["base64"]) == after, "the migrated access list", seconds=60)
    state["values"][BOB]["acl"] = access_list()
    return state


def without_next_ids(state):
    """After a restore they are raised."""
    boxes = {account: {name: {key: value for key, value in box.items() if key not in ("uidnext", "highestmodseq")} for name, box in found.items()}
             for account, found in state["mailboxes"].items()}
    return {**state, "mailboxes": boxes}


def without_notes_in_map(state):
    """At each start a node writes into the user map what its configuration is, and as it runs what its partitions hold."""
    return {**state, "cluster": {**state["cluster"], "digest": None, "loads": None}} if "cluster" in state else state


class GoldenVolumes(unittest.TestCase):
    maxDiff = 4000

    def assert_same(self, found, expected):
        for part in sorted(expected.keys() | found.keys()):
            with self.subTest(part=part):
                self.assertEqual(*(without_notes_in_map(state).get(part) for state in (found, expected)))

    def assert_quiet(self, node):
        """What cannot be read is told of in the log."""
        told = re.findall(r"^\S+ (?:warning|error) (?!ids_raised|cluster_client_not_passed|io_uring_refused).*", node.log(), re.MULTILINE)
        self.assertEqual(told, [])

    def test_each_has_all_that_was_there_and_keeps_what_is_changed(self):
        for name in VOLUMES:
            # A backup has no index, and its ids are raised.
            seen = without_next_ids if is_backup(name) else lambda state: state
            for without_index in (False,) if is_backup(name) else (False, True):
                with self.subTest(volume=name, without_index=without_index), opened(name, without_index) as node:
                    expected = expected_after_migrations(name, node)
                    self.assert_same(seen(state := state_of(node)), seen(expected))
                    if without_index and not IS_LONG_RUN:
                        self.assert_quiet(node)
                        continue
                    changed = self.change(node, state)
                    node.kill()
                    start(node)
                    self.assert_same(state_of(node), changed)
                    self.assert_quiet(node)

    def change(self, node, expected):
        """A mail comes, is copied and removed, and another one is flagged. All else stays as it is. The state after it."""
        send(node, message("new"))
        with User(node) as alice:
            alice.client.select("INBOX")
            first = alice.client.uid("SEARCH", "ALL")[1][0].decode().split()[0]
            alice.client.uid("STORE", first, "+FLAGS.SILENT", r"(\Answered later)")
            alice.do("INBOX", "new", "COPY", "Archive")
            alice.do("INBOX", "new", "STORE", "+FLAGS", r"(\Deleted)")
            alice.client.expunge()
        found = state_of(node)
        before, after = expected["mailboxes"][ALICE], found["mailboxes"][ALICE]
        before["INBOX"]["mails"][first]["flags"] = sorted([*before["INBOX"]["mails"][first]["flags"], "\\Answered", "later"])
        self.assertEqual(after["INBOX"]["mails"], before["INBOX"]["mails"])
        self.assertEqual(after["INBOX"]["uidnext"], before["INBOX"]["uidnext"] + 1)
        ((uid, copy),) = after["Archive"]["mails"].items()
        self.assertEqual((int(uid), copy["subject"]), (before["Archive"]["uidnext"], "new"))
        others = [{account: boxes for account, boxes in state["mailboxes"].items() if account != ALICE} for state in (found, expected)]
        self.assertEqual(*others)
        return found

    def test_what_no_client_sees_is_read_too(self):
        """The key of digests, what the filter knows, and counts for reports."""
        for name in VOLUMES:
            if "held" not in {mail["class"] for mail in expected_of(name)["queue"]}:
                continue
            with self.subTest(volume=name), opened(name, report_every=4) as node:
                write(node, release_address(node, BOB))
                wait_until(lambda node=node: "worst" in mails(node, "INBOX", BOB), "the address in a digest releases the mail")
                for sender, text, reason in (("parcels@remote.test", parcel(2), "reported"), ("pest@remote.test", GOOD.replace("ann@", "pest@"), "bad_sender")):
                    send(node, text, sender=sender)
                    self.assertIn(f"{reason} ", node.run("trace", "--from", sender).stdout)
                wait_until(lambda node=node: self.has_report(node), "the report of what outside.test has sent")

    @staticmethod
    def has_report(node):
        for mail in rows(node, "queue", "list", "--recipient", REPORTS):
            report = email.message_from_string(node.run("queue", "cat", mail["id"]).stdout).get_payload()[1]
            if b"<source_ip>192.0.2.7</source_ip>" in gzip.decompress(report.get_payload(decode=True)):
                return True
        return False


class GoldenPackedMail(Comparison):
    def test_the_offline_tools_and_the_second_reader_find_every_mail(self):
        for name in [name for name in VOLUMES if name.endswith("-packed")]:
            with self.subTest(volume=name), golden_node() as node:
                unpack(name, node)
                volume = os.path.join(node.folder, "volume.mffs")
                node.run("mffs", "check", volume)
                boxes = [box for account in expected_of(name)["mailboxes"].values() for box in account.values()]
                self.assertCountEqual([mail["sha256"] for mail in self.compare(volume)[2]["mails"]],
                                      [mail["sha256"] for box in boxes for mail in box["mails"].values()])


class GoldenGrants(Comparison):
    def test_the_second_reader_arrives_at_the_same_access_list(self):
        with golden_node() as node:
            unpack(next(name for name in VOLUMES if name.endswith("-grants")), node)
            values = self.compare(os.path.join(node.folder, "volume.mffs"))[2]["values"]
            self.assertIn("acl", [value["name"] for value in values])


class GoldenJmap(unittest.TestCase):
    def test_clients_keep_their_ids_and_their_state(self):
        names = [name for name in VOLUMES if name.endswith("-jmap")]
        self.assertTrue(names)
        for name in names:
            with self.subTest(volume=name), golden_node() as node, open(os.path.join(GOLDEN, name, "jmap.json")) as expected:
                serve_jmap(node)
                unpack(name, node)
                shutil.rmtree(os.path.join(node.folder, "index"))
                start(node)
                self.assertEqual(jmap_state_of(node), json.load(expected))


class GoldenDav(unittest.TestCase):
    def volumes(self):
        """Each as a node that has not started, with what a client saw."""
        names = [name for name in VOLUMES if source_of(name).endswith("-dav")]
        self.assertTrue(names)
        for name in names:
            with golden_node() as node, open(os.path.join(GOLDEN, source_of(name), "dav.json")) as seen:
                serve_jmap(node)
                unpack(name, node)
                yield name, node, json.load(seen)

    def test_clients_keep_their_objects_and_lose_their_sync_token_only_by_a_restore(self):
        for name, node, seen in self.volumes():
            shutil.rmtree(os.path.join(node.folder, "index"), ignore_errors=True)
            start(node)
            self.assertEqual(dav_state_of(node), seen["collections"], name)
            with jmap_client(node) as transport:
                alice = DavClient(transport)
                if is_backup(name):
                    self.assertEqual(precondition(alice.request_sync(CALENDAR, seen["token"])), "D:valid-sync-token")
                    continue
                changed = CALENDAR + "changed.ics"
                self.assertEqual(alice.sync(CALENDAR, seen["token"])[0],
                                 {changed: seen["collections"][CALENDAR]["etags"][changed],
                                  CALENDAR + "deleted.ics": None, CALENDAR + "moved.ics": None})

    def test_the_second_reader_finds_every_object(self):
        for name, node, seen in self.volumes():
            folder = pathlib.Path(node.folder, "read")
            code, result, errors = read(os.path.join(node.folder, "volume.mffs"), "--eml", str(folder))
            self.assertEqual((code, errors), (0, ""), name)
            hidden = [mail["name"] for mail in result["mails"] if mail.get("mailbox", "").startswith(calendars.MARK)]
            bodies = [(folder / f"{one}.eml").read_bytes().partition(b"\r\n\r\n")[2].decode() for one in hidden]
            self.assertCountEqual(filter(None, bodies), [text for one in seen["collections"].values() for text in one["objects"].values()], name)


class GoldenLists(unittest.TestCase):
    def test_the_waiting_post_is_read_by_the_second_reader_and_can_be_approved(self):
        names = [name for name in VOLUMES if name.endswith("-lists")]
        self.assertTrue(names)
        for name in names:
            with golden_node() as node:
                unpack(name, node)
                code, _, errors = read(os.path.join(node.folder, "volume.mffs"))
                self.assertEqual((code, errors), (0, ""))
                start(node)
                [post] = rows(node, "list", "posts", MODERATED)
                node.run("list", "approve", MODERATED, post["id"])
                wait_until(lambda node=node: mails(node, "INBOX", BOB).keys() == {"approved", "waiting"}, "the post")


class GoldenRoles(unittest.TestCase):
    def test_queued_mail_has_the_same_origins_and_roles_whichever_program_wrote_it(self):
        expected = {
            "copies@far.test": ("submission", BOB, {CLERK: "addressee", TEAM: "team_sent_copy", VAULT: "archive", KEEPER: "archive",
                                                    BOSS: "policy_copy"}),
            "named@far.test": ("submission", BOB, {KEEPER: "addressed_archive"}),
            "redirect@far.test": ("smtp", DORA, {}),
            "reply@far.test": ("rule", DORA, {}),
            "postmaster@far.test": ("postmaster_notice", None, {})}
        names = [name for name in VOLUMES if name.endswith(("-marks", "-roles"))]
        self.assertGreaterEqual(len(names), 2)
        for name in names:
            with self.subTest(volume=name), golden_node() as node:
                unpack(name, node)
                code, _, errors = read(os.path.join(node.folder, "volume.mffs"))
                self.assertEqual((code, errors), (0, ""))
                start(node)
                self.assertEqual({recipient: self.roles_beside(node, recipient) for recipient in expected}, expected)

    def roles_beside(self, node, recipient):
        [row] = rows(node, "queue", "list", "--recipient", recipient)
        [mail] = rows(node, "queue", "show", row["id"])
        roles = {one["address"]: one["role"] for one in mail["recipients"]}
        self.assertEqual(roles.pop(recipient), "addressee")
        return mail["origin"], mail.get("owner"), roles


class GoldenAccounts(unittest.TestCase):
    """GoldenVolumes compares what the commands show. Here the rows and secrets have to take effect."""

    def test_logins_addresses_and_the_unfinished_erasure_work(self):
        names = [name for name in VOLUMES if name.endswith("-accounts")]
        self.assertTrue(names)
        for name in names:
            with self.subTest(volume=name), golden_node() as node:
                https = free_port()
                node.change_config("dev = true", f'dev = true\napi.enabled = true\npublic.listen_tls = ["127.0.0.1:{https}"]')
                unpack(name, node)
                start(node)
                self.check_logins(node, secrets_of(name)["app_password"])
                self.assertEqual(self.accounts_by_api(https, secrets_of(name)["token"]), [RENAMED, LOCKED])
                self.assertEqual([token["origin"] for token in rows(node, "token", "list")], ["unknown"])
                self.check_addresses(node)
                wait_until(lambda node=node: not rows(node, "user", "erasures"), "the end of the erasure", seconds=60)
                ends = [entry["target"] for entry in rows(node, "audit", "user.erase.done")]
                self.assertEqual(ends, [HALF_ERASED, ERASED])

    def check_logins(self, node, app_password):
        with imaplib.IMAP4("127.0.0.1", node.ports["imap"]) as client:
            for account in (LOCKED, ERASED):
                with self.assertRaisesRegex(imaplib.IMAP4.error, "AUTHENTICATIONFAILED"):
                    client.login(account, "posthorn")
            client.login(RENAMED, app_password)
        node.run("user", "unlock", LOCKED)
        self.assertEqual(list(mails(node, "INBOX", LOCKED)), [f"for {LOCKED}"])

    def check_addresses(self, node):
        for address in (RENAMED, FORMER_ADDRESS, "sales@managed.test"):
            send(node, message(address), recipients=(address,))
        expected = {f"for {FORMER_ADDRESS}", RENAMED, FORMER_ADDRESS, "sales@managed.test"}
        wait_until(lambda: mails(node, "INBOX", RENAMED).keys() == expected, "mail by all addresses of the renamed account")

    def accounts_by_api(self, port, token):
        context = ssl.create_default_context()
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE  # The node has made its certificate itself.
        with contextlib.closing(http.client.HTTPSConnection("127.0.0.1", port, context=context)) as api:
            api.request("GET", "/api/v1/accounts", headers={"Authorization": f"Bearer {token}"})
            answer = api.getresponse()
            body = answer.read()
        self.assertEqual(answer.status, 200, body)
        return [account["address"] for account in json.loads(body)["accounts"]]


def table_of_versions():
    """Rows of docs/format/versions.md: (newest version, source, golden)."""
    with open(VERSIONS) as page:
        return re.findall(r"^\| .* \| `([^`]+)` \| `(src/[^`]+)` \| `([^`]+)` \|$", page.read(), re.MULTILINE)


def messages_of_older_programs():
    """Those that the page names, each as its pieces between the numbers."""
    with open(VERSIONS) as page:
        told = re.findall(r"^\| [^|]* \| [^|`]*: `([^`]+)`", page.read(), re.MULTILINE)
    return [re.split(r"\bN\b", sentence) for sentence in told]


def versions_in(text):
    """Of a source file: the greatest number, and texts. Account records have golden samples of their own."""
    text = text.replace("kRecordVersion", "")
    found = re.findall(r'constexpr [\w:]+ k(?:\w*Version\w*|\w*Magic|FirstLine) = (?:"((?:[^"\\]|\\.)*)"|(\d+));', text)
    numbers = [int(number) for _, number in found if number]
    return {one.removesuffix("\\n") for one, _ in found if one} | ({str(max(numbers))} if numbers else set())


def sources():
    for folder, _, names in os.walk(os.path.join(ROOT, "src")):
        for name in names:
            if name.endswith((".h", ".cc")) and not re.search(r"_(test|fuzz|testing)\.", name):
                path = os.path.join(folder, name)
                with open(path) as file:
                    yield os.path.relpath(path, ROOT), file.read()


class GoldenFormats(unittest.TestCase):
    """What fails here for a new format version is mended by a new golden volume: test/golden/README.md."""

    @classmethod
    def setUpClass(cls):
        cls.formats, cls.files = set(), set(os.listdir(os.path.dirname(GOLDEN)))
        for name in os.listdir(GOLDEN):
            with golden_node() as node:
                before = set(os.listdir(node.folder))
                unpack(name, node)
                cls.formats |= formats_of(os.path.join(node.folder, "volume.mffs")).keys()
                cls.files |= set(os.listdir(node.folder)) - before

    def test_all_types_of_log_entries_are_there_in_their_newest_versions(self):
        mailbox = {f"mailbox entry {kind}.{store.NEWEST_VERSIONS.get(kind, 1)}" for kind in range(1, store.NEWEST_TYPE + 1) if kind not in FIRST_MAILBOX_ENTRIES}
        queued = {f"queue entry {kind}.{queue.NEWEST_VERSIONS.get(kind, 1)}" for kind in range(1, queue.NEWEST_TYPE + 1)}
        self.assertEqual((mailbox | queued) - self.formats, set())

    def test_all_forms_of_packed_mail_are_there(self):
        """Base64 with LF is not, because a node stores mail with CRLF."""
        methods = (packing.AS_THEY_ARE, packing.ZSTD)
        forms = {"packed entry", "packed part", *(f"piece {kind}" for kind in (packing.LITERAL, packing.CHUNK_RANGE, packing.BASE64_CRLF)),
                 *(f"{what} with compression {method}" for what in ("chunk 1", "literals") for method in methods)}
        self.assertEqual(forms - self.formats, set())

    def test_the_second_reader_knows_the_newest_type_of_mailbox_entries(self):
        with open(os.path.join(ROOT, "src/store/log/entries.h")) as file:
            types = re.search(r"enum class EntryType .*?};", file.read(), re.DOTALL)[0]
        self.assertEqual(store.NEWEST_TYPE, max(map(int, re.findall(r"= (\d+),", types))))

    def test_all_formats_of_the_sources_are_there_in_their_newest_versions(self):
        table = {source: (newest, golden) for newest, source, golden in table_of_versions()}
        for path, text in sources():
            versions = versions_in(text)
            if not versions or path in NOT_STORED | WITHOUT_GOLDEN:
                continue
            with self.subTest(source=path):
                self.assertIn(path, table, "docs/format/versions.md lacks this format")
                newest, golden = table[path]
                self.assertIn(newest, versions, "a new version needs a golden volume, and its row in docs/format/versions.md")
                self.assertTrue(golden in self.files or any(found.startswith(golden) for found in self.formats), f"no golden volume has {golden}")

    def test_what_older_programs_say_is_what_the_page_says(self):
        """Today's program is an older one for tomorrow's data."""
        everything = re.sub(r'"\s*"', "", " ".join(text for _, text in sources()))
        told = messages_of_older_programs()
        self.assertGreaterEqual(len(told), 4)
        for piece in [piece for pieces in told for piece in pieces]:
            self.assertIn(piece, everything)


@unittest.skipUnless(OLDER, "OLDER_POSTHORN names no older program")
class OlderProgram(unittest.TestCase):
    maxDiff = 4000

    def test_refuses_what_it_does_not_know_and_harms_nothing(self):
        """Also when `epochs` was moved away, as the released program proposes."""
        patterns = ["\\d+".join(map(re.escape, pieces)) for pieces in messages_of_older_programs()]
        for name in VOLUMES:
            for moved_away in ((), ("epochs",)):
                with self.subTest(volume=name, moved_away=moved_away), golden_node() as node:
                    unpack(name, node)
                    for file in moved_away:
                        if os.path.exists(os.path.join(node.folder, file)):
                            os.remove(os.path.join(node.folder, file))
                    done = self.run_older(node)
                    self.assertEqual(done.returncode, 1, done.stderr)
                    self.assertRegex(done.stderr, "|".join(patterns))
                    start(node)
                    expected = expected_after_migrations(name, node)
                    self.assertEqual(without_next_ids(state_of(node)), without_next_ids(expected))

    @staticmethod
    def run_older(node):
        """With a configuration that every released program knows, and the data of this node."""
        config = os.path.join(node.folder, "older.toml")
        with open(os.path.join(RELEASED, "node.toml")) as file, open(config, "w") as older:
            older.write(file.read().replace('data_folder = "data"', f'data_folder = "{node.folder}"'))
        return subprocess.run([OLDER, "serve", "--config", config], capture_output=True, text=True, timeout=60, check=False)


if __name__ == "__main__":
    require_raft_engine()
    run_tests()
