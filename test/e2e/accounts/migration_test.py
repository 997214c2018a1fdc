"""Accounts move in from a real Dovecot, and nobody but their users knows the passwords (`posthorn migrate`).

MIGRATION_SEED=N replays the mail and the points of the kills.
"""

import calendar
import concurrent.futures
import contextlib
import imaplib
import os
import pathlib
import random
import re
import select
import socket
import socketserver
import sys
import tempfile
import threading
import time
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.authority import Authority
from fixtures.cluster_case import ClusterCase, require_raft_engine
from fixtures.dovecot_server import OldDovecot, StoredMail, why_not
from fixtures.jmap_client import CookieClient, JmapNode
from fixtures.monitoring import complete_status
from fixtures.posthorn_node import Node, await_log, wait_until
from fixtures.run_tests import run_tests, sample_or_whole, skip

# tools/ is on the path by posthorn_node.
from cluster_nodes import await_fronts, form

SEED = int(os.environ.get("MIGRATION_SEED", random.randrange(1 << 32)))
OLD_HOST = "localhost"
CAROL, DAVE, ERIN, FRANK = (f"{name}@example.test" for name in ("carol", "dave", "erin", "frank"))
PASSWORD_MARK = "old-password-"  # All passwords at Dovecot begin with it.
FLAGS = ("\\Seen", "\\Answered", "\\Flagged", "\\Deleted", "\\Draft", "$Forwarded", "project-x")
# Dovecot's folders, and their names here. "Sent Items" has the special use \Sent.
FOLDERS = {"INBOX": "INBOX", "Sent Items": "Sent", "Projects": "Projects", "Projects.Gr&APw-n": "Projects/Gr&APw-n"}
OK, WRONG, TRY_LATER = "OK", "AUTHENTICATIONFAILED", "UNAVAILABLE"


def password_of(account):
    return PASSWORD_MARK + account.partition("@")[0]


def make_mails(chance, label, count, lines=3):
    """Each has its own text and date. The dates are in no order, so the highest UID at Dovecot is not the newest mail."""
    mails = []
    for number, date in enumerate(chance.sample(range(1_300_000_000, 1_700_000_000), count)):
        body = "".join(f"{chance.randbytes(30).hex()} Grüße\r\n" for _ in range(lines))
        text = f"From: you@example.org\r\nSubject: {label} {number}\r\n\r\n{body}".encode()
        mails.append(StoredMail(text, frozenset(chance.sample(FLAGS, chance.randrange(4))), date))
    return mails


def by_date(mails):
    return sorted(mails, key=lambda mail: mail.date)


def address_of(node):
    return getattr(node, "ip", "127.0.0.1"), node.ports["imap"]


@contextlib.contextmanager
def session(node, account):
    with imaplib.IMAP4(*address_of(node), timeout=60) as client:
        client.login(account, password_of(account))
        yield client


def try_login(node, account, password=None):
    """OK, or the response code of the refusal."""
    with imaplib.IMAP4(*address_of(node), timeout=60) as client:
        try:
            client.login(account, password or password_of(account))
        except imaplib.IMAP4.error as refusal:
            code = re.search(r"\[(\w+)\]", str(refusal))
            return code[1] if code else str(refusal)
    return OK


def side_by_side(function, values, at_once=4):
    with concurrent.futures.ThreadPoolExecutor(at_once) as pool:
        return list(pool.map(function, values))


def folder_names(client):
    return [re.fullmatch(rb'\(.*?\) "/" "?(.*?)"?', line)[1].decode() for line in client.list()[1]]


def read_folder(client, name):
    """Its mails in the order of their UIDs."""
    if client.select(f'"{name}"', readonly=True) == ("OK", [b"0"]):
        return []
    mails = []
    for head, text in (part for part in client.fetch("1:*", "(FLAGS INTERNALDATE BODY.PEEK[])")[1] if isinstance(part, tuple)):
        flags = frozenset(flag.decode() for flag in imaplib.ParseFlags(head)) - {"\\Recent"}
        day, zone = re.search(r'INTERNALDATE " ?(.*?) ([-+]\d{4})"', head.decode()).groups()
        parsed = time.strptime(f"{day} {zone}", "%d-%b-%Y %H:%M:%S %z")
        mails.append(StoredMail(text, flags, calendar.timegm(parsed) - parsed.tm_gmtoff))
    return mails


def read_account(node, account):
    """The mails of each folder that has any."""
    with session(node, account) as client:
        return {name: mails for name in folder_names(client) if (mails := read_folder(client, name))}


def status_of(node):
    return {row["address"]: row for row in node.rows("migrate.status", "accounts", limit=1000)}


def await_state(node, accounts, state, seconds=25):
    def others():
        status = status_of(node)
        return [status[account] for account in accounts if status[account]["state"] != state]
    try:
        wait_until(lambda: not others(), f"the state {state}", seconds)
    except AssertionError as error:
        raise AssertionError(f"{error}\n{others()[:5]}\n{node.log()[-2000:]}") from None


def files_with(folder, text):
    return [path.name for path in pathlib.Path(folder).rglob("*") if path.is_file() and text.encode() in path.read_bytes()]


class Relay(socketserver.ThreadingTCPServer):
    """Passes TCP connections on to a port, and stalls them when the server has sent enough. So a fetch cannot end before a kill."""

    daemon_threads = True
    request_queue_size = 64

    def __init__(self, target_port):
        super().__init__(("127.0.0.1", 0), None)
        self.port, self.target_port = self.server_address[1], target_port
        self.lock = threading.Lock()
        self.limit()
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def limit(self, each=sys.maxsize, total=sys.maxsize):
        """The bytes from the server, for each new connection and for all new ones together."""
        self.budget = {"each": each, "total": total, "stalled": 0}

    def await_stalled(self, count):
        wait_until(lambda: self.budget["stalled"] >= count, f"{count} stalled connections")

    def finish_request(self, client, _):
        budget, passed = self.budget, 0
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", self.target_port)) as server:
            for end in (client, server):
                end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while passed < budget["each"] and budget["total"] > 0:
                source = select.select([client, server], [], [])[0][0]
                data = source.recv(4096)
                if not data:
                    return
                (server if source is client else client).sendall(data)
                if source is server:
                    passed += len(data)
                    with self.lock:
                        budget["total"] -= len(data)
            with self.lock:
                budget["stalled"] += 1
            while client.recv(4096):
                pass


class MigrationCase(unittest.TestCase):
    maxDiff = 2000

    @classmethod
    def setUpClass(cls):
        cls.authority = Authority(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.certificate = cls.authority.issue(OLD_HOST)

    def setUp(self):
        super().setUp()
        self.chance = random.Random(SEED)

    def small_account(self, account):
        return {name: make_mails(self.chance, f"{account} {name}", self.chance.randrange(2, 5)) for name in FOLDERS}

    def start_dovecot(self, mail, **options):
        """`mail` has the StoredMails by login and folder."""
        dovecot = OldDovecot({login: password_of(login) for login in mail}, **{"certificate": self.certificate, **options})
        for login, folders in mail.items():
            for name, mails in folders.items():
                dovecot.fill(login, name, mails)
        return self.enterContext(dovecot)

    def keys(self, server):
        return f'migration.server = "{server}"\nmigration.ca_file = "{self.authority.file}"\n'

    def start_node(self, port, *listed, scheme="imaps"):
        node = self.enterContext(Node(volume_size="128MiB", segment_size="2MiB", top=self.keys(f"{scheme}://{OLD_HOST}:{port}")))
        for account in listed:
            node.run("migrate", "add", account)
        return node

    def assert_has(self, found, folders, account=CAROL):
        """Each mail once, with its bytes, flags and date, and no other mail."""
        self.assertEqual({name: by_date(mails) for name, mails in found.items()},
                         {FOLDERS.get(name, name): by_date(mails) for name, mails in folders.items()}, account)


class ManyAccounts(MigrationCase):
    def test_all_accounts_have_each_mail_once_after_four_kills(self):
        accounts = [f"user{number:03}@example.test" for number in range(sample_or_whole(30, 200))]
        large = accounts[:4]  # As many as are fetched at once.
        mail = {account: self.small_account(account) for account in accounts}
        for account in large:
            mail[account]["INBOX"] = make_mails(self.chance, account, self.chance.randrange(420, 480), lines=15)
        dovecot = self.start_dovecot(mail)
        relay = self.enterContext(Relay(dovecot.tls_port))
        node = self.start_node(relay.port)
        listing = pathlib.Path(node.folder, "accounts.txt")
        listing.write_text("# Everybody\n" + "\n".join(accounts) + "\n")
        node.run("migrate", "add", "--file", str(listing))
        self.assertEqual({account: row["state"] for account, row in status_of(node).items()}, dict.fromkeys(accounts, "waiting"))

        # The large accounts stall in the middle of their second batch of 100 mails, and hold up the fetch of all others.
        relay.limit(each=270_000)
        self.assertEqual([try_login(node, account) for account in large], [OK] * len(large))
        relay.await_stalled(len(large))
        for account in large:
            self.assert_has_only_the_newest(read_account(node, account), mail[account], account)
        self.assertEqual(set(side_by_side(lambda account: try_login(node, account), accounts[len(large):])), {OK})
        node.kill()

        for _ in range(3):
            relay.limit(total=self.chance.randrange(400_000, 900_000) // sample_or_whole(3, 1))
            node.start()
            relay.await_stalled(1)
            node.kill()
        relay.limit()
        node.start()
        await_state(node, accounts, "following", seconds=120)
        self.assertEqual({account: (row["mails"], row["left_out"], row["trouble"]) for account, row in status_of(node).items()},
                         {account: (sum(map(len, folders.values())), 0, "") for account, folders in mail.items()})

        dovecot.stop()
        for account, found in zip(accounts, side_by_side(lambda account: read_account(node, account), accounts)):
            self.assert_has(found, mail[account], account)
            for name, mails in found.items():
                self.assertEqual(mails[-100:], by_date(mails)[-100:], f"the highest UIDs in {name} of {account}")
        node.stop()
        self.assertIn("volume.mffs", files_with(node.folder, accounts[-1]))
        self.assertEqual(files_with(node.folder, PASSWORD_MARK), [])

    def assert_has_only_the_newest(self, found, folders, account):
        """Of the INBOX. The other folders are small, so they have not had to wait for its old mail."""
        count = len(found["INBOX"])
        self.assertLess(count, len(folders["INBOX"]))
        self.assert_has(found, {**folders, "INBOX": by_date(folders["INBOX"])[-count:]}, account)


class OneAccount(MigrationCase):
    def move_in(self, folders):
        dovecot = self.start_dovecot({CAROL: folders})
        node = self.start_node(dovecot.tls_port, CAROL)
        self.assertEqual(try_login(node, CAROL), OK)
        await_state(node, [CAROL], "following")
        return dovecot, node

    def finish(self, node):
        node.run("migrate", "finish", CAROL)
        await_state(node, [CAROL], "done")

    def arrive(self, dovecot, name):
        """A new mail at Dovecot."""
        (mail,) = make_mails(self.chance, f"late in {name}", 1)
        with dovecot.imap_of(CAROL) as client:
            client.create(f'"{name}"')
            self.assertEqual(client.append(f'"{name}"', f"({' '.join(mail.flags)})", mail.date, mail.text)[0], "OK")
        return mail

    def test_finish_brings_late_mail_and_nothing_that_the_user_has_removed(self):
        folders = {name: make_mails(self.chance, name, 4) for name in ("INBOX", "Renamed", "Deleted")}
        folders["INBOX"] = [mail._replace(flags=frozenset()) for mail in by_date(folders["INBOX"])]
        dovecot, node = self.move_in(folders)
        with session(node, CAROL) as client:
            client.rename("Renamed", "Kept")
            client.delete("Deleted")
            client.select("INBOX")
            client.store("1", "+FLAGS", "(\\Deleted)")
            client.xatom("MOVE", "2", "Archive")
            client.expunge()
        _, moved, *others = folders["INBOX"]
        late = {name: self.arrive(dovecot, name) for name in ("INBOX", "Renamed", "New")}
        self.finish(node)
        self.assert_has(read_account(node, CAROL), {"INBOX": [*others, late["INBOX"]], "Archive": [moved],
                                                    "Kept": [*folders["Renamed"], late["Renamed"]], "New": [late["New"]]})
        with session(node, CAROL) as client:
            self.assertEqual({"Renamed", "Deleted"} & set(folder_names(client)), set())
        self.assertEqual(status_of(node)[CAROL]["mails"], 15)

    def test_a_deleted_folder_stays_away_when_a_mail_has_come_and_gone_at_dovecot(self):
        dovecot, node = self.move_in({"INBOX": [], "Deleted": make_mails(self.chance, "old", 2)})
        with session(node, CAROL) as client:
            self.assertEqual(client.delete("Deleted")[0], "OK")
        self.arrive(dovecot, "Deleted")
        with dovecot.imap_of(CAROL) as client:
            client.select("Deleted")
            client.store("3", "+FLAGS", "(\\Deleted)")
            client.expunge()
        self.finish(node)
        with session(node, CAROL) as client:
            self.assertNotIn("Deleted", folder_names(client))

    def test_the_stored_password_goes_when_the_migration_is_done(self):
        _, node = self.move_in(self.small_account(CAROL))
        self.assertIn("secret/migration", node.run("user", "values", CAROL).stdout)
        self.finish(node)
        wait_until(lambda: "secret/migration" not in node.run("user", "values", CAROL).stdout, "the removal of the password")
        self.assertEqual(try_login(node, CAROL), OK)

    def test_the_newest_have_the_highest_uids_also_when_few_mails_fill_a_batch(self):
        padding = (b"x" * 998 + b"\r\n") * 2000
        mails = [mail._replace(text=mail.text + padding) for mail in make_mails(self.chance, "large", 10)]
        _, node = self.move_in({"INBOX": mails})
        found = read_account(node, CAROL)["INBOX"]
        self.assertTrue(by_date(found) == by_date(mails))
        self.assertEqual([mail.date for mail in found[-3:]], sorted(mail.date for mail in mails)[-3:])

    def test_starttls_and_another_login_name(self):
        login, folders = "carol", self.small_account(CAROL)
        dovecot = self.start_dovecot({login: folders})
        node = self.start_node(dovecot.port, scheme="imap")
        node.run("migrate", "add", CAROL, "--login", login)
        self.assertEqual(try_login(node, CAROL), OK)
        await_state(node, [CAROL], "following")
        self.assert_has(read_account(node, CAROL), folders)
        logins = re.findall(rf"Login: user=<{login}>.*", dovecot.whole_log())
        self.assertEqual({", TLS" in line for line in logins}, {True})


class Passwords(MigrationCase):
    @staticmethod
    def guesses_at(dovecot):
        return re.findall(r"given password: (.*?)\)", dovecot.whole_log())

    def test_only_listed_accounts_without_a_password_or_a_lock_reach_dovecot(self):
        unlisted, locked, with_password, unknown = CAROL, DAVE, ERIN, "nobody@example.test"
        dovecot = self.start_dovecot(dict.fromkeys((unlisted, locked, with_password, unknown, FRANK), {}))
        node = self.start_node(dovecot.tls_port, locked, with_password, FRANK)
        node.run("user", "import", "-", stdin=f"address,name\n{unlisted},Carol\n")
        node.run("user", "lock", locked)
        node.run("user", "passwd", with_password, "--password-stdin", stdin="set here\n")
        self.assertEqual(try_login(node, FRANK), OK)
        refused = (unlisted, locked, with_password, unknown)
        self.assertEqual(side_by_side(lambda account: try_login(node, account), refused), [WRONG] * 4)
        self.assertEqual(try_login(node, FRANK, "a guess after the first login"), WRONG)
        self.assertEqual(set(re.findall(r"\w+@example\.test", dovecot.whole_log())), {FRANK})
        self.assertEqual(self.guesses_at(dovecot), [])
        node.run("user", "unlock", locked)
        self.assertEqual(try_login(node, locked), OK)

    def test_a_first_login_by_jmap_or_in_the_webmail_brings_the_mail(self):
        folders = {account: {"INBOX": make_mails(self.chance, account, 3)} for account in (CAROL, DAVE)}
        dovecot = self.start_dovecot(folders)
        node = self.enterContext(JmapNode(self.keys(f"imaps://{OLD_HOST}:{dovecot.tls_port}"), volume_size="128MiB", segment_size="2MiB"))
        for account in folders:
            node.run("migrate", "add", account)
        browser = self.enterContext(CookieClient("127.0.0.1", node.ports["public-https"]))
        self.assertEqual([self.enterContext(node.client(CAROL, "a guess")).status(), browser.log_in(DAVE, "a guess")], [401, 401])
        clients = [self.enterContext(node.client(CAROL, password_of(CAROL))) for _ in range(3)]
        self.assertEqual(side_by_side(lambda client: client.status(), clients), [200] * 3)
        self.assertEqual(browser.log_in(DAVE, password_of(DAVE)), 200)
        # They also look while the mail is arriving.
        for client in clients[0], browser:
            client.mailboxes()
        await_state(node, list(folders), "following")
        for client, account in (clients[0], CAROL), (browser, DAVE):
            visible = [mail for mail in folders[account]["INBOX"] if "\\Deleted" not in mail.flags]
            self.assertEqual(len(client.call("Email/query", filter={"inMailbox": client.mailboxes()["Inbox"]})["ids"]), len(visible))

    def test_an_account_with_a_password_cannot_be_listed(self):
        dovecot = self.start_dovecot({})
        node = self.start_node(dovecot.tls_port)
        refused = node.run("migrate", "add", "alice@example.test", check=False)
        self.assertNotEqual(refused.returncode, 0)
        self.assertIn("has a password here", refused.stderr)
        self.assertEqual(status_of(node), {})

    def test_a_repeated_wrong_password_is_sent_once(self):
        dovecot = self.start_dovecot({CAROL: {}})
        node = self.start_node(dovecot.tls_port, CAROL)
        self.assertEqual(side_by_side(lambda _: try_login(node, CAROL, "outdated"), range(8)), [WRONG] * 8)
        self.assertEqual(self.guesses_at(dovecot), ["outdated"])
        self.assertEqual(status_of(node)[CAROL]["state"], "waiting")
        self.assertEqual(try_login(node, CAROL), OK)

    def test_at_most_five_different_wrong_passwords_are_sent(self):
        dovecot = self.start_dovecot({CAROL: {}, DAVE: {}})
        node = self.start_node(dovecot.tls_port, CAROL, DAVE)
        guesses = [f"guess-{number}" for number in range(7)]
        answers = dict(zip(guesses, side_by_side(lambda guess: try_login(node, CAROL, guess), guesses, at_once=len(guesses))))
        self.assertEqual(sorted(answers.values()), [WRONG] * 5 + [TRY_LATER] * 2)
        self.assertEqual(sorted(self.guesses_at(dovecot)), [guess for guess in guesses if answers[guess] == WRONG])
        self.assertEqual(try_login(node, DAVE), OK)


class UnusableServer(MigrationCase):
    """The client is told to try later: one that hears "wrong password" asks its user for another."""

    def assert_gets_no_password(self, dovecot, node, logged):
        self.assertEqual(try_login(node, CAROL), TRY_LATER)
        await_log(node, f"migration_login_failed.*{logged}")
        self.assertNotIn(CAROL, dovecot.whole_log())
        self.assertNotIn(PASSWORD_MARK, node.log())
        self.assertEqual(status_of(node)[CAROL]["state"], "waiting")

    def test_a_certificate_of_an_unknown_authority(self):
        other = Authority(self.enterContext(tempfile.TemporaryDirectory()))
        dovecot = self.start_dovecot({CAROL: {}}, certificate=other.issue(OLD_HOST))
        for scheme, port in (("imap", dovecot.port), ("imaps", dovecot.tls_port)):
            node = self.start_node(port, CAROL, scheme=scheme)
            self.assert_gets_no_password(dovecot, node, "cannot be verified.*migration.ca_file")
        node.change_config(self.authority.file, other.file)
        node.run("reload")
        self.assertEqual(try_login(node, CAROL), OK)

    def test_a_certificate_for_another_name(self):
        dovecot = self.start_dovecot({CAROL: {}}, certificate=self.authority.issue("other.test"))
        self.assert_gets_no_password(dovecot, self.start_node(dovecot.tls_port, CAROL), "hostname mismatch")

    def test_a_server_without_tls(self):
        dovecot = self.start_dovecot({CAROL: {}}, certificate=None)
        self.assert_gets_no_password(dovecot, self.start_node(dovecot.port, CAROL, scheme="imap"), "offers no TLS")

    def test_a_server_that_is_down_does_not_count_as_a_wrong_password(self):
        dovecot = self.start_dovecot({CAROL: {}})
        node = self.start_node(dovecot.tls_port, CAROL)
        dovecot.stop()
        self.assertEqual([try_login(node, CAROL) for _ in range(7)], [TRY_LATER] * 7)
        dovecot.start()
        self.assertEqual(try_login(node, CAROL), OK)


class InCluster(MigrationCase, ClusterCase):
    def test_a_first_login_at_a_node_that_is_not_the_coordinator_and_an_unreadable_file(self):
        require_raft_engine()
        folders = self.small_account(CAROL)
        dovecot = self.start_dovecot({CAROL: folders})
        unreadable = min(pathlib.Path(dovecot.folder, "home", CAROL, "Maildir/cur").iterdir())
        unreadable.chmod(0)
        table = "[migration]\n" + self.keys(f"imaps://{OLD_HOST}:{dovecot.tls_port}").replace("migration.", "")
        nodes = self.make_nodes(3, more=table)
        coordinator = form(nodes)
        first, second = self.without(nodes, coordinator)
        await_fronts([first, second])
        second.run("migrate", "add", CAROL)
        self.assertEqual(try_login(first, CAROL), OK)
        await_log(first, "password_renewed")  # So it has not passed the connection on.
        await_state(second, [CAROL], "following")
        self.assert_has(read_account(second, CAROL), {**folders, "INBOX": folders["INBOX"][1:]})
        for node in nodes:
            wait_until(lambda: self.metric(node, "posthorn_migrations_stuck") == 1, "the metric")
            for command in (("status",), ("cluster", "status")):
                said = complete_status(node, *command, check=False)
                self.assertIn(f"{CAROL} is stuck (INBOX, UID 1 left out", " ".join(said.split()))
                self.assertNotIn("Mail is safe", said)
        unreadable.chmod(0o644)
        first.run("migrate", "finish", CAROL)
        await_state(second, [CAROL], "done")
        wait_until(lambda: self.metric(second, "posthorn_migrations_stuck") == 0, "the end of the warning")
        dovecot.stop()
        for node in nodes:
            self.assert_has(read_account(node, CAROL), folders)


if __name__ == "__main__":
    if reason := why_not():
        skip(reason)
    print(f"MIGRATION_SEED={SEED}", flush=True)
    run_tests()
