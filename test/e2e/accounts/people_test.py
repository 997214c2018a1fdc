"""People come and go: import, lock, rename, handover, app passwords, and an administrator's login as a user."""

import base64
import hashlib
import imaplib
import os
import smtplib
import subprocess
import sys
import threading

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.api_client import client_with_role
from fixtures.cluster_case import run_cluster_tests
from fixtures.organisation import ALICE, BOB, CAROL, OrganisationCase
from fixtures.outgoing_mail import queue_is_empty
from fixtures.posthorn_node import PEERS, await_log, message, wait_until
from fixtures.user_sessions import OpenSessions, rest_of

SCHEMES = ["MD5-CRYPT", "SHA256-CRYPT", "SHA512-CRYPT", "BLF-CRYPT", "ARGON2I", "ARGON2ID", "SSHA", "SSHA256", "SSHA512", "SHA512.HEX",
           "SMD5", "PLAIN-MD5", "PLAIN"]


def hash_by_dovecot(scheme, password):
    command = [os.path.join(PEERS, "doveadm"), "-O", "pw", "-s", scheme, "-p", password]
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout.strip()


class ImportTest(OrganisationCase):
    def setUp(self):
        super().setUp()
        self.start()

    def test_a_passwd_file_brings_the_hashes_that_dovecot_makes_and_a_login_renews_them(self):
        lines = [f"user{n}:{hash_by_dovecot(scheme, f'Grüße {n}')}:1000:1000:User {n},,,:/home/x::userdb_quota_rule=*:storage=2G"
                 for n, scheme in enumerate(SCHEMES)]
        path = self.file("users", "# From the old server.\n" + "\n".join(lines))
        self.fails("users:2: the address has no domain", "user", "import", path)
        self.assertIn(f"created: {len(SCHEMES)}", self.posthorn("user", "import", path, "--domain", "example.test"))
        self.assertFalse(self.logs_in("user0@example.test", "Grüße 1"))
        for n, scheme in enumerate(SCHEMES):
            with self.subTest(scheme):
                self.assertTrue(self.logs_in(f"user{n}@example.test", f"Grüße {n}"))
                (shown,) = self.rows("user", "show", f"user{n}@example.test")
                self.assertEqual((shown["scram"], shown["name"], shown["bytes_max"]), (True, f"User {n}", 2 << 30))
                self.assertTrue(self.logs_in(f"user{n}@example.test", f"Grüße {n}"))
        await_log(self.node, "password_renewed", len(SCHEMES) - 1)

    def test_csv_is_read_as_spreadsheets_save_it(self):
        salted = base64.b64encode(hashlib.sha256(b"third" + b"salt").digest() + b"salt").decode()
        rows = [["E-Mail", "Name", "Password", "Quota", "Room", "Locked"],
                ["{}1@Example.Test ", 'Zoë "Z" Example', "a;b,c", "1,5 GB", "7", ""],
                ["{}2@example.test", "", "", "", "", ""], ["{}3@example.test", "", "{{SSHA256}}" + salted, "none", "", "TRUE"], [""] * 6]
        forms = {"excel": (",", "\r\n", "utf-8-sig"), "german": (";", "\r\n", "utf-8"), "unicode": ("\t", "\r\n", "utf-16"),
                 "mac": (",", "\r", "utf-8")}
        for form, (separator, line_end, encoding) in forms.items():
            with self.subTest(form):
                cells = [[cell.format(form) for cell in row] for row in rows]
                text = line_end.join(separator.join('"' + cell.replace('"', '""') + '"' if {'"', separator} & set(cell) else cell
                                                    for cell in row)
                                     for row in cells)
                self.assertIn("created: 3", self.posthorn("user", "import", self.file("people.csv", text.encode(encoding))))
                self.assertIn("ignored: Room", self.warnings)
                self.assertTrue(self.logs_in(f"{form}1@example.test", "a;b,c"))
                listed = [(row["bytes_max"], row["password"], row["locked"]) for row in self.rows("user", "list", form)]
                self.assertEqual(listed, [(3 << 29, "own", False), (0, "none", False), (0, "own", True)])
                self.assertEqual(self.rows("user", "show", f"{form}1@example.test")[0]["name"], 'Zoë "Z" Example')

    def test_no_placeholder_or_hash_becomes_a_password(self):
        cells = ["******", "NULL", "<hidden>", "{PLAIN}****"]
        rows = "".join(f"masked{n}@example.test,{cell}\n" for n, cell in enumerate(cells))
        self.posthorn("user", "import", "-", stdin="Email Address [Required],Password [Required]\n" + rows)
        self.assertIn("cannot log in: 4", self.warnings)
        self.assertEqual([row["password"] for row in self.rows("user", "list", "masked")], ["none"] * 4)
        digest = hashlib.sha1(b"secret").hexdigest()
        for cell in (f"$new-scheme$salt${digest}", f"sha1$salt${digest}", digest):
            self.fails("hash", "user", "import", "-", stdin=f"address,password\n{CAROL},{cell}\n")
        api, scim = client_with_role(self, "admin"), client_with_role(self, "domain-admin", "--domain", "example.test", prefix="/scim/v2")
        for text in ("****", f"$new-scheme$salt${digest}"):
            self.fails("looks like", "user", "add", CAROL, "--password-stdin", stdin=text)
            self.fails("looks like", "user", "passwd", BOB, "--password-stdin", stdin=text)
            batch = [{"address": CAROL, "password_hash": "{PLAIN}" + text}]
            for answer in (api.call("POST", "/accounts", {"address": CAROL, "password": text}, 400),
                           api.call("PUT", f"/accounts/{BOB}/password", {"password": text}, 400),
                           api.call("POST", "/account-imports", {"accounts": batch}),
                           scim.call("POST", "/Users", {"userName": CAROL, "password": text}, 400)):
                self.assertIn("looks like", str(answer))
        self.assertIn("created: 1", self.posthorn("user", "import", "-", stdin=f"address,password\n{CAROL},{{PLAIN}}{digest}\n"))
        self.assertTrue(self.logs_in(CAROL, digest))

    def test_errors_name_their_lines_and_a_dry_run_changes_nothing(self):
        good = "address,password\ncarol@example.test,first\nalice@example.test,other\n"
        path = self.file("people.csv", good + "dave@elsewhere.test,x\nCarol@example.test,y\n\nerin@example.test,{WHAT}secret\n")
        said = self.fails("3 lines have errors; nothing was imported", "user", "import", path)
        self.assertRegex(said, r"(?s)csv:4: elsewhere.test is not a domain.*csv:5: carol@example.test is in line 2 already.*csv:7: ")
        self.assertNotIn("secret", said)
        path = self.file("people.csv", good)
        self.assertIn("would be created: 1; that exist and are left as they are: 1", self.posthorn("user", "import", path, "--dry-run"))
        self.assertEqual(len(self.rows("user", "list")), 2)
        self.posthorn("user", "import", path)
        self.assertTrue(self.logs_in(CAROL, "first") and self.logs_in(ALICE))
        self.fails("old.csv:2: the password has characters outside ASCII", "user", "import",
                   self.file("old.csv", "address,password\nzoe@example.test,Zoë".encode("cp1252")))
        self.fails("save it as", "user", "import", self.file("people.xlsx", b"PK\3\4"))


class PeopleTest(OrganisationCase):
    def setUp(self):
        super().setUp()
        self.start()
        self.add(CAROL)

    def test_a_locked_account_gets_mail_but_lets_nobody_in(self):
        phone = self.posthorn("app-password", "add", CAROL, "phone").strip()
        with OpenSessions(self.node, CAROL, "posthorn") as sessions:
            self.assertIn("sessions ended: 5", self.posthorn("user", "lock", CAROL))
            self.assertIn("* BYE", rest_of(sessions.idling.file))
        self.posthorn("user", "passwd", CAROL, "--keep-app-passwords", "--password-stdin", stdin="second\n")
        self.assertEqual([self.logs_in(CAROL, password) for password in ("second", phone)], [False, False])
        self.assertEqual(self.deliver("while locked", CAROL), 250)
        self.assertRegex(self.posthorn("user", "list"), r"carol@example.test .* locked\n")
        self.posthorn("user", "unlock", CAROL)
        self.assertEqual([self.logs_in(CAROL, password) for password in ("second", phone)], [True, True])

    def test_mail_in_transit_for_several_addresses_of_a_renamed_account_arrives_once(self):
        new = "carol.new@example.test"
        self.posthorn("alias", "add", "sales@example.test", CAROL)
        with smtplib.SMTP(self.node.ip, self.node.ports["smtp"], "client.test", 60) as client:
            client.ehlo()
            replies = [client.mail("you@example.org"), *map(client.rcpt, (CAROL, "sales@example.test", BOB))]
            self.posthorn("user", "rename", CAROL, new)
            replies += [client.rcpt(new), client.data(message("once"))]
        self.assertEqual({code for code, _ in replies}, {250})
        wait_until(lambda: queue_is_empty(self.node), "an empty queue")
        self.await_subjects(new, "once")

    def test_a_renamed_account_keeps_all_and_no_mail_is_refused_meanwhile(self):
        new = "carol.new@example.test"
        self.posthorn("team", "add", "info@example.test", CAROL)
        self.posthorn("acl", "grant", CAROL, BOB, "--folder", "INBOX", "--rights", "read")
        self.posthorn("list", "add", "staff@example.test", CAROL, "--members-only")
        self.posthorn("user", "quota", CAROL, "--bytes", "1GiB")
        self.posthorn("filter", "good", "friend@example.org", "--user", CAROL)
        self.posthorn("sieve", "put", CAROL, "main", "-", "--activate",
                      stdin='require "fileinto"; if header :is "subject" "filed" { fileinto "Archive"; }')
        phone = self.posthorn("app-password", "add", CAROL, "phone").strip()
        self.submit("before", BOB, CAROL, "info@example.test")
        wait_until(lambda: queue_is_empty(self.node), "both copies")
        self.await_subjects(CAROL, "before")
        with self.imap(CAROL) as client:
            identity = client.status("INBOX", "(UIDVALIDITY)")[1], list(self.mails(CAROL))
            client.select("Shared/info@example.test/INBOX")
            self.assertEqual(client.store("1", "+FLAGS", "\\Seen")[0], "OK")
        codes, is_done = [], threading.Event()

        def keep_sending():
            while not is_done.is_set():
                codes.append(self.submit("meanwhile", BOB, CAROL))
        (sender := threading.Thread(target=keep_sending)).start()
        with self.imap(CAROL) as client:
            self.posthorn("user", "rename", CAROL, new)
            self.assertIn("* BYE", rest_of(client.file))
        is_done.set()
        sender.join()
        self.assertEqual([code for code in codes if code >= 500], [])
        self.assertEqual([self.logs_in(CAROL), self.logs_in(new, phone)], [False, True])
        self.assertEqual([self.submit("filed", BOB, new), self.submit("to the list", new, "staff@example.test")], [250, 250])
        self.assertEqual(self.deliver("under the old name", BOB, sender=CAROL, login=new), 250)
        wait_until(lambda: queue_is_empty(self.node), "an empty queue")
        self.await_subjects(new, "before", "to the list", *["meanwhile"] * codes.count(250))
        self.assertEqual(self.subjects_of(new, "Archive"), ["filed"])
        with self.imap(new) as client:
            self.assertEqual((client.status("INBOX", "(UIDVALIDITY)")[1], list(self.mails(new))[:1]), identity)
            self.assertIn(b"UNSEEN 0", client.status("Shared/info@example.test/INBOX", "(UNSEEN)")[1][0])
        with self.imap(BOB) as client:
            self.assertEqual([line.split(b"Users/")[1] for line in client.lsub('""', '"Other Users/*"')[1]], [f'{new}/INBOX"'.encode()])
            self.assertEqual(client.select(f'"Other Users/{new}/INBOX"', readonly=True)[0], "OK")
        self.assertEqual(self.rows("list", "show", "staff@example.test")[0]["members"], [new])
        self.assertEqual([row["user"] for row in self.rows("acl", "list", "info@example.test")[0]["grants"]], [new])
        self.assertIn("friend@example.org", self.posthorn("filter", "senders", "--user", new))
        self.assertEqual(self.rows("user", "show", new)[0]["bytes_max"], 1 << 30)
        self.fails("exists", "user", "rename", new, BOB)
        self.posthorn("user", "rename", new, CAROL)
        self.assertEqual(self.rows("alias", "list"), [{"address": new, "targets": [CAROL]}])
        self.assertEqual(self.subjects_of(CAROL, "Archive"), ["filed"])

    def test_a_handover_copies_each_mail_once_into_a_folder_of_the_colleague(self):
        with self.imap(CAROL) as client:
            client.create("Projects/2026")
            client.append("Projects/2026", "(\\Seen Work)", '"01-Feb-2026 10:00:00 +0000"', message("plan", "x" * 600_000).encode())
            client.append("INBOX", None, None, message("mail").encode())
            client.select()
            for _ in range(9):
                client.copy("1:*", "INBOX")
        self.assertIn("513 copied now, 0 before", self.posthorn("user", "handover", CAROL, BOB, "--folder", "Carol"))
        self.assertIn("0 copied now, 513 before", self.posthorn("user", "handover", CAROL, BOB, "--folder", "Carol"))
        self.assertEqual([len(self.mails(BOB, "Carol/INBOX")), len(self.mails(BOB)), len(self.mails(CAROL))], [512, 0, 512])
        with self.imap(BOB) as client:
            client.select("Carol/Projects/2026", readonly=True)
            self.assertRegex(client.fetch("1", "(FLAGS INTERNALDATE)")[1][0].decode(), r'\\Seen.* Work.*1-Feb-2026 10:00:00')
        self.assertEqual(self.mails(BOB, "Carol/Projects/2026")[1].get_payload(), "x" * 600_000)

    def test_app_passwords_have_a_scope_and_a_last_use_and_are_revoked_one_by_one(self):
        phone = self.posthorn("app-password", "add", BOB, "phone").strip()
        scanner = self.posthorn("app-password", "add", BOB, "scanner", "--scope", "smtp").strip()
        self.fails("already", "app-password", "add", BOB, "phone")
        self.assertEqual([self.logs_in(BOB, scanner), self.logs_in(CAROL, phone)], [False, False])
        self.assertEqual([row["name"] for row in self.rows("app-password", "list", BOB) if "last_used" in row], [])
        self.posthorn("user", "passwd", BOB, "--keep-app-passwords", "--password-stdin", stdin="second\n")
        with (smtplib.SMTP(self.node.ip, self.node.ports["submission"]) as printer, self.imap(BOB, "second") as own,
              self.imap(BOB, phone) as lost):
            printer.login(BOB, scanner.upper().replace("-", " "))
            self.assertEqual([(row["name"], row["scope"], row["last_client"][:4]) for row in self.rows("app-password", "list", BOB)],
                             [("phone", ["imap", "pop3", "smtp", "sieve", "jmap", "dav"], "127."), ("scanner", ["smtp"], "127.")])
            self.posthorn("app-password", "revoke", BOB, "phone")
            self.assertIn("* BYE", rest_of(lost.file))
            self.assertEqual([own.noop()[0], printer.noop()[0]], ["OK", 250])
        self.assertFalse(self.logs_in(BOB, phone))
        self.assertEqual(self.files_with([phone, scanner, phone.replace("-", "")]), [])
        self.assertIn("app passwords revoked: 1", self.posthorn("user", "passwd", BOB, "--password-stdin", stdin="third\n"))
        self.assertEqual(self.rows("app-password", "list", BOB), [])

    def test_an_administrator_logs_in_as_a_user_who_is_told(self):
        def log_in_as(user, administrator):
            with imaplib.IMAP4(self.node.ip, self.node.ports["imap"]) as client:
                client.authenticate("PLAIN", lambda _: f"{user}\0{administrator}\0posthorn".encode())
                return client.select()[0]
        self.assertRaises(imaplib.IMAP4.error, log_in_as, CAROL, BOB)
        self.posthorn("role", "set", BOB, "helpdesk")
        self.assertRaises(imaplib.IMAP4.error, log_in_as, CAROL, BOB)
        self.posthorn("role", "set", BOB, "domain-admin", "--domain", "example.test")
        self.posthorn("role", "set", ALICE, "admin")
        self.assertRaises(imaplib.IMAP4.error, log_in_as, ALICE, BOB)
        self.assertEqual(log_in_as(CAROL, BOB), "OK")
        self.assertTrue(self.logs_in(f"{CAROL}*{BOB}"))
        self.await_subjects(CAROL, "An administrator has logged in to your account")
        self.assertIn(BOB, self.mails(CAROL)[1].get_payload())
        self.assertEqual([login["administrator"] for login in self.rows("user", "show", CAROL)[0]["administrator_logins"]], [BOB])
        self.assertEqual([(row["actor"], row["target"]) for row in self.rows("audit", "login.as_user")], [(BOB, CAROL)] * 2)
        await_log(self.node, f"administrator_login administrator={BOB} account={ALICE} .*result=denied")


class PeopleInClusterTest(PeopleTest):
    node_count = 2


if __name__ == "__main__":
    run_cluster_tests()
