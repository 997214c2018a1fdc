"""Mail to other servers: next hops that tempfail, hang, refuse one recipient of three, cut the connection at each step and lie about what they
can; a ledger of every recipient's fate. Then smtp-sink, and a second node of ours."""

import email
import email.message
import email.policy
import os
import re
import signal
import smtplib
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.request

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.outgoing_mail import inbox, queue_is_empty, reports, submit
from fixtures.posthorn_node import PEERS, Node, await_log, free_port, message, wait_until
from fixtures.remote_server import STEPS, TLS_STEPS, RemoteServer

RETRY = "retry_min = 1"


def node_with(routes, **sections):
    """A node that sends the mail of each domain where `routes` says."""
    listed = ", ".join(f'"{domain} {hop}"' for domain, hop in routes.items())
    return Node(deliver=f"routes = [{listed}]", queue=RETRY, **sections)


def hop(remote):
    return f"smtp:127.0.0.1:{remote.port}"


def texts(mail):
    """What a reader sees of each part."""
    return [part.get_content() for part in email.message_from_bytes(mail, policy=email.policy.SMTP).iter_parts()]


class Outgoing(unittest.TestCase):
    def test_every_cut_of_the_dialogue_is_survived(self):
        # One that cuts TLS off does so for ever: its mail has to come without.
        remotes = {step: RemoteServer("cut", step=step, times=None if step in TLS_STEPS else 1) for step in STEPS}
        try:
            for remote in remotes.values():
                remote.__enter__()
            with node_with({f"{step}.test": hop(remote) for step, remote in remotes.items()}) as node:
                for step in STEPS:
                    submit(node, [f"a@{step}.test", f"b@{step}.test"])
                wait_until(lambda: queue_is_empty(node), "all mail is sent", seconds=60)
            for step, remote in remotes.items():
                for recipient in (f"a@{step}.test", f"b@{step}.test"):
                    with self.subTest(step=step, recipient=recipient):
                        self.assertEqual(remote.accepted(recipient), 1)
                        # Cut before the answer to the last byte: only then may the next hop have it twice (RFC 1047).
                        self.assertEqual(remote.taken(recipient), 2 if step == "end" else 1)
        finally:
            for remote in remotes.values():
                remote.__exit__()

    def test_one_refused_of_three_bounces_and_the_others_arrive(self):
        with RemoteServer() as remote, node_with({"far.test": hop(remote)}) as node:
            submit(node, ["one@far.test", "no-two@far.test", "three@far.test"])
            wait_until(lambda: reports(node), "the bounce arrives")
            self.assertEqual(reports(node), [("no-two@far.test", "failed", "5.1.1")])
            self.assertEqual([remote.accepted(f"{who}@far.test") for who in ("one", "no-two", "three")], [1, 0, 1])
            wait_until(lambda: queue_is_empty(node), "the queue is empty")
            bounce = inbox(node)[0]
            self.assertIn("No such user", bounce.as_string())
            self.assertEqual(bounce["Auto-Submitted"], "auto-replied")
            metrics = urllib.request.urlopen(f"http://127.0.0.1:{node.ports['http']}/metrics", timeout=10).read().decode().splitlines()
            for line in ('posthorn_deliveries_total{to="next_hop",outcome="delivered"} 2', 'posthorn_deliveries_total{to="next_hop",outcome="rejected"} 1',
                         'posthorn_deliveries_total{to="mailbox",outcome="delivered"} 1', 'posthorn_notices_total{action="failed"} 1',
                         'posthorn_next_hop_connections_total{kind="opened"} 1', 'posthorn_queue_destinations{state="open"} 0'):
                self.assertIn(line, metrics)

    def test_notices_reach_whom_the_senders_address_leads_to(self):
        with tempfile.NamedTemporaryFile("w+") as table, RemoteServer() as remote:

            def write_aliases(owner):
                table.seek(0)
                table.write(f"sales: alice\nteam: alice, bob\nlist: no-member@far.test\nowner-list: {owner}\nout: no-one@far.test\npostmaster: bob\n")
                table.truncate()
                table.flush()

            def from_outside(sender, recipient):
                with smtplib.SMTP("127.0.0.1", node.ports["smtp"]) as client:
                    client.sendmail(sender, [recipient], message("in"))

            write_aliases("bob")
            node = node_with({"far.test": hop(remote)}, mail=f'alias_files = ["{table.name}"]\ndomain_aliases = ["other.test = example.test"]')
            node.change_config('postmaster = "alice@example.test"', 'postmaster = ""')
            with node:
                submit(node, ["no-1@far.test"], sender="sales@example.test")
                submit(node, ["no-2@far.test"], sender="alice@other.test")
                submit(node, ["team@example.test"], sender="sales@example.test", recipient_options=["NOTIFY=SUCCESS"])
                wait_until(lambda: len(reports(node)) == 3, "alice hears of her mail")
                self.assertEqual(sorted(reports(node)), [("no-1@far.test", "failed", "5.1.1"), ("no-2@far.test", "failed", "5.1.1"),
                                                         ("team@example.test", "expanded", "2.0.0")])
                from_outside("you@far.test", "list@example.test")
                wait_until(lambda: reports(node, "bob@example.test") == [("no-member@far.test", "failed", "5.1.1")], "the owner hears of his list")
                write_aliases("alice")
                os.kill(node.pid, signal.SIGHUP)
                await_log(node, " reloaded ")
                from_outside("you@far.test", "list@example.test")
                wait_until(lambda: ("no-member@far.test", "failed", "5.1.1") in reports(node), "the new owner hears of it")
                # Its sender cannot be told either.
                from_outside("no-sender@far.test", "out@example.test")
                wait_until(lambda: len(reports(node, "bob@example.test")) == 2, "the postmaster hears of it")
                self.assertEqual(reports(node, "bob@example.test")[1], ("no-sender@far.test", "failed", "5.1.1"))
                wait_until(lambda: queue_is_empty(node), "nothing is held")

    def test_a_next_hop_that_says_later_gets_the_mail_later(self):
        for behaviour in ("tempfail", "busy"):
            with self.subTest(behaviour=behaviour), RemoteServer(behaviour, times=2) as remote, node_with({"far.test": hop(remote)}) as node:
                submit(node, ["one@far.test"])
                wait_until(lambda: remote.accepted("one@far.test") == 1, "the mail arrives", seconds=30)
                wait_until(lambda: queue_is_empty(node), "the outcome is recorded")
                self.assertEqual(reports(node), [])

    def test_who_waits_is_told_once_and_at_the_end_gets_the_mail_back(self):
        with RemoteServer("tempfail") as remote, node_with({"far.test": hop(remote)}) as node:
            node.stop()
            node.change_config(RETRY, f"{RETRY}\ndelay_notice_after = 2\nlifetime = 8")
            node.start()
            submit(node, ["one@far.test"])
            wait_until(lambda: len(reports(node)) == 2, "both notices", seconds=40)
            self.assertEqual(reports(node), [("one@far.test", "delayed", "4.7.1"), ("one@far.test", "failed", "4.4.7")])
            await_log(node, r" delivery .* to=one@far\.test .* dsn=4\.4\.7 status=expired answer=\"gave up after ")
            wait_until(lambda: queue_is_empty(node), "the queue is empty")

    def test_a_next_hop_that_hangs_does_not_slow_another(self):
        with RemoteServer("hang") as hanging, RemoteServer() as remote, node_with({"slow.test": hop(hanging), "far.test": hop(remote)}) as node:
            for number in range(50):
                submit(node, [f"r{number}@slow.test"])
            wait_until(lambda: hanging.open_now > 0, "the hanging one is tried")
            began = time.monotonic()
            for number in range(50):
                submit(node, [f"r{number}@far.test"])
            wait_until(lambda: all(remote.accepted(f"r{n}@far.test") == 1 for n in range(50)), "the others arrive", seconds=60)
            print(f"50 mails in {time.monotonic() - began:.2f} s beside a next hop that hangs")
            hanging.behaviour = "ok"
            hanging.hang_up()

            def all_arrive():
                node.run("queue", "flush")  # Ends the pause that the destination may have.
                return all(hanging.accepted(f"r{n}@slow.test") for n in range(50))

            wait_until(all_arrive, "what waited for the hanging one arrives", seconds=60)
            wait_until(lambda: queue_is_empty(node), "the outcomes are recorded")
            self.assertEqual({hanging.accepted(f"r{n}@slow.test") for n in range(50)}, {1})
            self.assertEqual(reports(node), [])

    def test_a_next_hop_that_lies_about_its_extensions_gets_the_mail(self):
        with RemoteServer("liar") as remote, node_with({"far.test": hop(remote)}) as node:
            submit(node, ["one@far.test"])
            wait_until(lambda: remote.accepted("one@far.test") == 1, "the mail arrives", seconds=30)
            wait_until(lambda: queue_is_empty(node), "the outcome is recorded")

    def test_what_is_sent_is_what_came(self):
        body = "".join(f"{'.' * (n % 4)}line {n}\r\n" for n in range(3000))
        with RemoteServer() as remote, node_with({"far.test": hop(remote)}) as node:
            submit(node, ["one@far.test"], message("dots", body))
            wait_until(lambda: remote.accepted("one@far.test") == 1, "the mail arrives")
            self.assertTrue(remote.mails[0].text.decode().endswith("\r\n\r\n" + body))
            self.assertTrue(remote.mails[0].text.startswith(b"Received: "))

    def test_a_next_hop_that_takes_7_bits_gets_the_same_text(self):
        body = "Grüße aus Köln, 12 €\n.\n" + "ä" * 300 + "\n=3D stays =3D\n"
        mail = email.message.EmailMessage(policy=email.policy.SMTP)
        mail["From"], mail["To"], mail["Subject"] = "alice@example.test", "one@far.test", "8 bits"
        mail.set_content(body, cte="8bit")
        mail.add_attachment("Zweiter Teil: ß\n", cte="8bit", filename="zwei.txt")
        with RemoteServer(takes_8bit=False) as plain, RemoteServer() as remote, node_with({"plain.test": hop(plain), "far.test": hop(remote)}) as node:
            submit(node, ["one@plain.test", "one@far.test"], mail.as_bytes(), options=["BODY=8BITMIME"])
            wait_until(lambda: plain.accepted("one@plain.test") == remote.accepted("one@far.test") == 1, "the mail arrives at both")
            self.assertTrue(plain.mails[0].text.isascii())
            self.assertFalse(remote.mails[0].text.isascii())
            for server in (plain, remote):
                self.assertEqual(texts(server.mails[0].text), texts(mail.as_bytes()))

    def test_an_invalid_header_is_repaired_and_a_valid_one_is_kept(self):
        people = [f"reader{n}@far.test" for n in range(80)]
        text = (f"From: alice@example.test\r\nTo: {','.join(people)}\r\nDate:\r\nMessage-ID: \r\n"
                "Subject: Maße für Zoë\r\n\r\nhello\r\n").encode()
        with RemoteServer() as remote, node_with({"far.test": hop(remote)}) as node:
            submit(node, ["ascii@far.test"], text)
            wait_until(lambda: remote.accepted("ascii@far.test") == 1, "the mail arrives")
            submit(node, ["utf8@far.test"], text, options=["SMTPUTF8"])
            wait_until(lambda: remote.accepted("utf8@far.test") == 1, "the mail with SMTPUTF8 arrives")
            repaired, kept = (mail.text for mail in remote.mails)
        self.assertTrue(repaired.isascii())
        self.assertLessEqual(max(map(len, repaired.splitlines())), 998)
        mail = email.message_from_bytes(repaired, policy=email.policy.SMTP)
        self.assertEqual(mail["Subject"], "Maße für Zoë")
        self.assertEqual([one.addr_spec for one in mail["To"].addresses], people)
        self.assertEqual([bool(date.datetime) for date in mail.get_all("Date")], [True])
        self.assertRegex("".join(mail.get_all("Message-ID")), r"^<[^<>]+@[^<>]+>$")
        self.assertIn("Subject: Maße für Zoë\r\n".encode(), kept)

    def test_an_alias_leads_to_an_address_that_is_not_ascii(self):
        with tempfile.NamedTemporaryFile("w", encoding="utf-8") as table, RemoteServer(takes_8bit=False) as plain, RemoteServer() as remote:
            table.write("uni: grün@far.test, ascii@plain.test, grün@plain.test\n")
            table.flush()
            with node_with({"plain.test": hop(plain), "far.test": hop(remote)}, mail=f'alias_files = ["{table.name}"]') as node:
                submit(node, ["uni@example.test"])
                wait_until(lambda: remote.accepted("grün@far.test") == plain.accepted("ascii@plain.test") == 1, "the mail arrives at both")
                wait_until(lambda: len(inbox(node)) == 1, "the sender hears of the one that cannot be reached")
                await_log(node, "does not offer SMTPUTF8")

    def test_nobody_relays_without_logging_in(self):
        with RemoteServer() as remote, node_with({"far.test": hop(remote)}) as node:
            with smtplib.SMTP("127.0.0.1", node.ports["smtp"]) as client:
                client.ehlo()
                client.mail("you@example.org")
                code, _ = client.rcpt("one@far.test")
                self.assertEqual(code // 100, 5)

    def test_a_second_node_of_ours(self):
        with Node(domain="second.test") as second, node_with({"second.test": f"smtp:127.0.0.1:{second.ports['smtp']}"}) as node:
            submit(node, ["alice@second.test", "nobody@second.test", "bob@second.test"])
            wait_until(lambda: reports(node), "the bounce arrives")
            self.assertEqual(reports(node), [("nobody@second.test", "failed", "5.1.1")])
            for user in ("alice@second.test", "bob@second.test"):
                wait_until(lambda user=user: len(inbox(second, user)) == 1, f"the mail of {user}")
            wait_until(lambda: queue_is_empty(node), "the queue is empty")

    def test_smtp_sink_takes_all(self):
        port = free_port()
        taken = tempfile.TemporaryDirectory()
        self.addCleanup(taken.cleanup)
        os.chmod(taken.name, 0o777)
        user = ["-u", "daemon"] if os.geteuid() == 0 else []  # It refuses to run as root.
        sink = subprocess.Popen([os.path.join(PEERS, "smtp-sink"), *user, "-d", f"{taken.name}/mail.", f"127.0.0.1:{port}", "100"])
        try:
            with node_with({"far.test": f"smtp:127.0.0.1:{port}"}) as node:
                for number in range(200):
                    submit(node, [f"r{number}@far.test"])
                wait_until(lambda: queue_is_empty(node), "all mail is sent")
                self.assertEqual(reports(node), [])
            arrived = []
            for name in os.listdir(taken.name):
                with open(os.path.join(taken.name, name), encoding="ascii") as file:
                    arrived += re.findall(r"^X-Rcpt-Args: <(.*?)>", file.read(), re.MULTILINE)
            self.assertEqual(sorted(arrived), sorted(f"r{n}@far.test" for n in range(200)))
        finally:
            sink.terminate()
            sink.wait()


if __name__ == "__main__":
    sys.exit(unittest.main(verbosity=2))
