"""Mail and users come to nodes that do not serve. They run the sessions and the filter, and to clients all nodes are one server."""

import base64
import concurrent.futures
import contextlib
import json
import os
import pathlib
import poplib
import re
import smtplib
import socket
import ssl
import struct
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.cluster_case import ALICE, BOB, PATIENCE, ClusterCase, run_cluster_tests
from filtering.filter_learning_test import parcel
from filtering.implicit_labels_test import minutes
from fixtures.outgoing_mail import queue_is_empty
from fixtures.posthorn_node import SESSION_THREADS, message, wait_until
from fixtures.raw_imap import RawImap
from fixtures.user_sessions import OpenSessions, rest_of

# tools/ is on the path by posthorn_node.
from cluster_ledger import close, open_inbox
from cluster_nodes import DEFAULT_PARTITIONS, PASSWORD, await_fronts, form, settle


class FrontTest(ClusterCase):
    @staticmethod
    def connect(node):
        await_fronts([node])
        return smtplib.SMTP(node.ip, node.ports["smtp"], "client.test", PATIENCE)

    def hand_in(self, node, recipients, text):
        with self.connect(node) as client:
            self.assertEqual(client.sendmail("you@example.org", recipients, text), {})
        for recipient in recipients:
            self.await_queue(node, recipient)

    def check_kept_mail(self, home, fronts):
        """What is read at any front is learned once, by the node that serves."""
        self.edit(home, "dev = true", "dev = true\nfilter.kept_after = 1")
        home.run("reload")
        for node in fronts:
            self.hand_in(node, [ALICE], minutes(node.number))
            client, _ = open_inbox(node, ALICE)
            client.uid("FETCH", str(max(self.inbox(home).values())), "(BODY[])")
            close(client)
        kept = 'posthorn_filter_implicit_learned_mails_total{source="kept"}'
        wait_until(lambda: self.metric(home, kept) == 2, "that both are learned", PATIENCE)

    def check_forged_results(self, door, nodes):
        """A stranger cannot write Authentication-Results in the name of any node."""
        names = ["far.test"] + [f"node{node.number}.example.test" for node in nodes]
        self.hand_in(door, [BOB], message("forged", headers="".join(f"Authentication-Results: {name}; bimi=pass\r\n" for name in names)))
        uid = self.inbox(door, BOB)["forged"]
        client, _ = open_inbox(door, BOB)
        header = client.uid("FETCH", str(uid), "(BODY.PEEK[HEADER])")[1][0][1].decode()
        close(client)
        self.assertEqual(re.findall(r"(\S+); bimi=pass", header), ["far.test"])

    def send_and_read_no_answer(self, node, home, recipients, subject):
        """Returns the connection when the mail is there."""
        client = self.connect(node)
        self.addCleanup(client.close)
        client.ehlo()
        client.mail("you@example.org")
        for recipient in recipients:
            client.rcpt(recipient)
        client.docmd("DATA")
        client.send(message(subject) + ".\r\n")
        client.sock.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        wait_until(lambda: all(subject in self.subjects(home, one) for one in recipients), subject, PATIENCE)
        return client

    def open_maildrop(self, node):
        client = poplib.POP3(node.ip, node.ports["pop3"], PATIENCE)
        self.addCleanup(client.close)
        client.user(BOB)
        client.pass_(PASSWORD)
        return client

    def await_maildrop(self, node):
        """Other nodes hear of a QUIT a moment after its client has the answer."""
        opened = []

        def is_free():
            try:
                opened.append(self.open_maildrop(node))
            except poplib.error_proto as refusal:
                self.assertIn("IN-USE", str(refusal))
            return opened
        wait_until(is_free, "the maildrop", 5)
        return opened[0]

    def uidls(self, node):
        maildrop = self.await_maildrop(node)
        _, lines, _ = maildrop.uidl()
        maildrop.quit()
        return lines

    def made_up_salt(self, node):
        with smtplib.SMTP(node.ip, node.ports["submission"], "client.test", PATIENCE) as client:
            client.ehlo()
            _, challenge = client.docmd("AUTH", "SCRAM-SHA-256 " + base64.b64encode(b"n,,n=nobody@example.test,r=x").decode())
            client.docmd("*")
            return re.search(rb",s=([^,]+)", base64.b64decode(challenge))[1]

    def check_users(self, home, one, other):
        """Their sessions run where they come, and share what those of one server share."""
        self.assertEqual(len({self.made_up_salt(node) for node in (home, one, other)}), 1)
        with smtplib.SMTP(other.ip, other.ports["submission"], "client.test", PATIENCE) as client:
            client.login(ALICE, PASSWORD)
            client.sendmail(ALICE, [BOB], message("submitted"))
        wait_until(lambda: "login protocol=smtp" in other.log(), "its log", PATIENCE)
        self.await_queue(other, BOB)
        for node, recent in ((one, b"1"), (other, b"0"), (home, b"0")):
            client, _ = open_inbox(node, BOB)
            self.assertEqual(client.response("RECENT")[1], [recent])
            found = client.search(None, "TEXT", "submitted")[1]
            self.assertEqual(len(found[0].split()), 1)
            close(client)
        for first, second in ((one, other), (other, home), (home, one)):
            maildrop = self.await_maildrop(first)
            with self.assertRaisesRegex(poplib.error_proto, "IN-USE"):
                self.open_maildrop(second)
            maildrop.quit()
        wait_until(lambda: all("protocol=pop3" in node.log() for node in (one, other)), "their logs", PATIENCE)

    def check_imap_extensions(self, nodes):
        answers = set()
        for node in nodes:
            with RawImap(node.ports["imap"], BOB, PASSWORD, node.ip) as client:
                client.compress()
                client.do("ENABLE QRESYNC")
                client.do("EXAMINE INBOX")
                answers.add((client.line("SORT (REVERSE SUBJECT) UTF-8 ALL"), client.line("THREAD REFERENCES UTF-8 ALL"),
                             client.do('LIST "" INBOX RETURN (STATUS (MESSAGES))')))
                self.assertIn(b"PREVIEW", client.do("UID FETCH 1:* PREVIEW (CHANGEDSINCE 1 VANISHED)"))
                client.do(f'SETMETADATA INBOX (/private/node{node.number} "x")')
                self.assertEqual(client.do("GETMETADATA (DEPTH 1) INBOX /private").count(b"/node"), nodes.index(node) + 1)
                client.do("DELETE Archive")
                client.do(r"CREATE Old (USE (\Archive))")
                client.do(r"CREATE Older (USE (\Archive))", b"NO [USEATTR]")
                client.do("RENAME Old Archive")
        self.assertEqual([sorted(sort.split()[2:]) for sort, _, _ in answers], [list("12345")])

    def live_bytes(self, node):
        return self.metric(node, 'posthorn_volume_bytes{kind="live"}')

    def begin_large_mail(self, node, leader, recipients, text):
        """Returns the connection when most of it is at the leader, with its end unsent."""
        before = self.live_bytes(leader)
        client = self.connect(node)
        self.addCleanup(client.close)
        client.ehlo()
        client.mail("you@example.org")
        for recipient in recipients:
            client.rcpt(recipient)
        client.docmd("DATA")
        client.send(text)
        wait_until(lambda: self.live_bytes(leader) > before + len(text) / 2, "most of the mail at its leader", PATIENCE)
        return client

    @staticmethod
    def send_until_sent_away(node):
        """The subjects of the mails of which the node knows that their answers have arrived."""
        subjects = []
        with contextlib.suppress(OSError), smtplib.SMTP(node.ip, node.ports["smtp"], "client.test", PATIENCE) as client:
            while True:
                client.sendmail("you@example.org", ALICE, message(subject := f"alarm {len(subjects)}"))
                client.noop()
                subjects.append(subject)
        return subjects

    def test_large_mail_travels_while_it_arrives_and_who_is_overloaded_tells_the_others(self):
        nodes = self.make_nodes(3, more="[limits]\nconnections = 40")
        home = form(nodes)
        one, other = self.without(nodes, home)
        self.give_all_leaders_to(home, nodes)
        text = message("large", body="".join(f"Line {number} of a mail.\r\n" for number in range(200_000)))
        before = self.live_bytes(home)
        self.begin_large_mail(one, home, [ALICE], text).close()
        wait_until(lambda: self.live_bytes(home) < before + len(text) / 8, "that its leader lets go of it", 30)
        for recipients in ([ALICE], [ALICE, BOB]):
            self.assertEqual(self.begin_large_mail(one, home, recipients, text).docmd(".")[0], 250)
        self.assertEqual(list(self.inbox(other, BOB)), ["large"])
        self.await_queue(other, ALICE)
        client, _ = open_inbox(other, ALICE)
        self.assertEqual([row[1].decode().endswith(text) for row in client.fetch("1:*", "BODY[]")[1][::2]], [True, True])
        close(client)

        def is_told():
            warnings = other.call("cluster.status")["warnings"]
            return any(re.match(f"on nodes? [0-9, ]*{one.number}, .*raise limits.connections", text) for text in warnings)
        with contextlib.ExitStack() as clients:
            for _ in range(34):
                clients.enter_context(socket.create_connection((one.ip, one.ports["smtp"])))
            wait_until(is_told, "the warning at another node", PATIENCE)
        wait_until(lambda: not is_told(), "its end", PATIENCE)

    def test_the_next_node_to_serve_has_keys_and_lists_and_takes_an_equal_mail_for_a_second_one(self):
        self.partitions = DEFAULT_PARTITIONS
        nodes = self.make_nodes(3)
        home = form(nodes)
        accounts = [f"camera{number}@example.test" for number in range(120)]  # More partitions than are told of at a time.
        home.add_accounts(accounts)
        key = json.loads(home.run("--json", "dkim", "add", "example.test", "--now").stdout)["record"]
        home.run("filter", "bad", "spam.test")

        def send_to_all(doors):
            with contextlib.ExitStack() as stack:
                clients = [stack.enter_context(smtplib.SMTP(door.ip, door.ports["smtp"], "client.test", PATIENCE)) for door in doors]
                for number, account in enumerate(accounts):
                    clients[number % len(clients)].sendmail("you@example.org", account, message("alarm"))

        def await_heir(living):
            wait_until(lambda: settle(living) is not home, "an heir", PATIENCE)
            heir = settle(living)
            self.assertIn(key, heir.run("--json", "dkim", check=False).stdout)
            self.assertIn("spam.test", heir.run("filter", "senders").stdout)
            return heir

        with concurrent.futures.ThreadPoolExecutor() as pool:
            sending = pool.submit(self.send_until_sent_away, home)
            wait_until(lambda: self.subjects(home), "the first mail", PATIENCE)
            home.ask("drain", str(home.number))
        drained, home = home, await_heir(nodes)
        for subject in (last := sending.result()[-5:]):
            self.send(home, ALICE, subject)
        self.await_queue(home, ALICE)
        self.assertEqual([self.subjects(home).count(subject) for subject in last], [2] * len(last))

        home.ask("undrain", str(drained.number))
        await_fronts(fronts := self.without(nodes, home))
        send_to_all(fronts)
        self.kill(home, fronts)
        home = await_heir(fronts)
        await_fronts(self.without(fronts, home))
        send_to_all([home])
        wait_until(lambda: queue_is_empty(home), "an empty queue", PATIENCE)
        rows = map(json.loads, home.run("user", "list", "--json").stdout.splitlines())
        self.assertEqual({row["mails"] for row in rows if row["address"] in accounts}, {2})

    def test_they_serve_clients_as_one_server_judge_mail_alike_and_know_it_when_it_comes_again(self):
        nodes = self.make_nodes(3)
        nodes[2].stop()
        self.edit(nodes[2], f"session_threads = {SESSION_THREADS}", "session_threads = 0")
        nodes[2].start()
        home = form(nodes)
        one, other = fronts = self.without(nodes, home)
        await_fronts(fronts)
        self.assertIn("serves its clients itself", one.run("status").stdout)

        large = "A line of a mail.\r\n" * 40_000
        for node in fronts:
            self.hand_in(node, [ALICE], message(f"direct {node.number}"))
            self.hand_in(node, [ALICE, BOB], message(f"queued {node.number}", body=large))
            wait_until(lambda node=node: "path=queue" in node.log() and "path=direct" in node.log(), "its log", PATIENCE)
            with self.connect(node) as client:
                client.ehlo()
                client.mail("you@example.org")
                self.assertEqual(client.rcpt("nobody@example.test")[0], 550)
                self.assertIn(b"not a valid release address", client.rcpt(f"held-10000-77-0-{'a' * 26}@example.test")[1])
        wait_until(lambda: len(self.subjects(home)) == 4 and len(self.subjects(home, BOB)) == 2, "all mails", PATIENCE)
        self.assertNotIn("mail_accepted", home.log())

        # With our own fields it fills the first of its parts to the last byte.
        self.hand_in(one, [BOB], probe := message("exact"))
        wait_until(lambda: one.log().count("mail_accepted") == 3, "its log", PATIENCE)
        lacking = (256 << 10) - int(re.findall(r"mail_accepted .* size_bytes=(\d+)", one.log())[-1])
        exact = probe + "x" * (lacking % 100 + 98) + "\r\n" + ("x" * 98 + "\r\n") * (lacking // 100 - 1)
        self.hand_in(one, [BOB], exact)
        client, _ = open_inbox(other, BOB)
        self.assertTrue(client.fetch("4", "BODY.PEEK[]")[1][0][1].decode().endswith(exact))
        close(client)

        self.check_users(home, one, other)
        self.check_imap_extensions(nodes)

        # A click at one node counts at all.
        self.hand_in(one, [ALICE], parcel(1))
        client, _ = open_inbox(other, ALICE)
        client.uid("MOVE", str(self.inbox(home)["parcel 1"]), "Junk")
        close(client)
        wait_until(lambda: "filter_learned" in home.log(), "that it is learned", PATIENCE)
        for number, node in enumerate(fronts, 2):
            self.hand_in(node, [ALICE], parcel(number))
        self.assertEqual(self.subjects(home, mailbox="Junk"), ["parcel 1", "parcel 2", "parcel 3"])
        self.check_kept_mail(home, fronts)
        self.check_forged_results(one, nodes)

        # The answer is thrown away, or the node dies that has given it.
        for subject, recipients in (("again", [ALICE]), ("again for two", [ALICE, BOB])):
            self.send_and_read_no_answer(other, home, recipients, subject).close()
            self.hand_in(one, recipients, message(subject))
        self.send_and_read_no_answer(one, home, [ALICE], "in doubt")
        self.kill(one, [home, other])
        self.hand_in(other, [ALICE], message("in doubt"))
        wait_until(lambda: other.log().count("mail_repeated") == 1, "that it was known", PATIENCE)
        self.hand_in(other, [ALICE], message("in doubt"))
        subjects = self.subjects(home)
        self.assertEqual([subjects.count(subject) for subject in ("again", "again for two", "in doubt")], [1, 1, 2])

        # They follow whoever serves next, and mail programs that wait for news stay connected.
        self.edit(one, "[pop3]", '[pop3]\nuidl_format = "other-%v-%u"')
        one.start()
        settle(nodes)
        await_fronts(fronts)
        self.assertEqual(self.uidls(one), self.uidls(home))
        self.assertIn("pop3.uidl_format differs", one.run("status", check=False).stdout)
        readers = [open_inbox(node, BOB)[0] for node in fronts]
        for reader in readers:
            self.addCleanup(close, reader)
            reader.send(b"w IDLE\r\n")
            self.assertTrue(reader.readline().startswith(b"+"))
        writers = [open_inbox(node, ALICE)[0] for node in fronts]
        home.kill()
        for writer in writers:
            self.addCleanup(close, writer)
            self.assertEqual(writer.status("INBOX", "(MESSAGES)")[0], "OK")
        # A read waits for the next leader. A change that is on its way to one that dies fails.
        next_home = settle(fronts)
        for writer in writers:
            self.assertEqual(writer.append("INBOX", None, None, message("saved").encode())[0], "OK")
        self.hand_in(self.without(fronts, next_home)[0], [BOB], message("news"))
        for reader in readers:
            self.assertEqual(reader.readline(), b"* 8 EXISTS\r\n")
        self.hand_in(self.without(fronts, next_home)[0], [ALICE], parcel(4))
        self.assertIn("parcel 4", self.subjects(next_home, mailbox="Junk"))

    def test_an_accounts_sessions_end_at_all_nodes_also_at_one_that_was_away(self):
        nodes = self.make_nodes(3)
        home = form(nodes)
        one, other = fronts = self.without(nodes, home)
        await_fronts(fronts)
        with contextlib.ExitStack() as stack:
            everywhere = [stack.enter_context(OpenSessions(node, ALICE, PASSWORD, has_pop3=node is one)) for node in nodes]
            self.assertEqual(len(one.run("user", "sessions", ALICE, "--json").stdout.splitlines()), 13)
            first_page = other.call("user.sessions", limit=7)
            self.assertEqual(len(other.call("user.sessions", after=first_page["next"])["sessions"]), 6)
            one.call("user.passwd", address=ALICE, password="second", keep_sessions=True)
            for sessions in everywhere:
                sessions.check_open(self)
            ended = other.call("user.passwd", address=ALICE, password=PASSWORD)
            self.assertEqual((ended["sessions_ended"], ended["silent_nodes"]), (13, 0))
            for sessions in everywhere:
                sessions.check_ended(self, "the password was changed")
        self.assertEqual(self.subjects(home, BOB), [])

        # No request reaches it once the link is given up, so it has to find out by itself.
        reader, _ = open_inbox(one, ALICE)
        self.addCleanup(close, reader)
        with self.frozen(one):
            wait_until(lambda: not any(row["is_linked"] for row in home.call("cluster.status")["nodes"] if row["node"] == one.number),
                       "that it is missed", PATIENCE)
            self.assertIn("1 of the cluster's nodes did not answer", other.run("user", "remove", ALICE, "--yes").stderr)
            other.call("user.add", address=ALICE, password=PASSWORD)
        self.assertEqual(rest_of(reader.file), "* BYE the account was removed\r\n")

    def test_a_certificate_that_is_renewed_at_one_node_is_shown_by_the_other(self):
        certificate, key = (pathlib.Path(self.folder, name) for name in ("cert.pem", "key.pem"))

        def renew():
            subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=mail.example.test",
                            "-out", certificate, "-keyout", key], check=True, capture_output=True)
            return ssl.PEM_cert_to_DER_cert(certificate.read_text())

        def shown_by(node):
            with contextlib.suppress(OSError), smtplib.SMTP(node.ip, node.ports["smtp"], "client.test", PATIENCE) as client:
                client.starttls()
                return client.sock.getpeercert(binary_form=True)
            return None
        renew()
        first = self.make_node(1, "128MiB", more=f'[tls]\ncertificate = "{certificate}"\nkey = "{key}"')
        second = self.make_node(2, "128MiB")
        form([first, second])
        await_fronts([second])
        renewed = renew()
        first.run("reload")
        wait_until(lambda: shown_by(second) == renewed, "the new certificate", PATIENCE)


if __name__ == "__main__":
    run_cluster_tests()
