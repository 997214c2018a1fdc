"""The filter with the real program and a real client: spam goes to Junk, what is beyond the held threshold waits for an operator, good mail is
untouched, and `trace` and `filter check` say why."""

import base64
import email
import imaplib
import json
import os
import pathlib
import smtplib
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.dns_server import DnsServer
from fixtures.monitoring import read_metric
from fixtures.posthorn_node import POSTHORN, Node, await_log, wait_until

ALICE = "alice@example.test"
PROGRAM = base64.b64encode(b"MZ\x90\0\3\0\0\0\4\0\0\0\xff\xff\0\0" + bytes(100)).decode()
GOOD = ("From: Ann <ann@remote.test>\r\nTo: alice@example.test\r\nDate: Thu, 24 Dec 2026 06:00:00 +0000\r\n"
        "Message-ID: <good@remote.test>\r\nSubject: good\r\n\r\nSee you on Friday.\r\n")


def spam(subject, headers=""):
    """A made-up kind: a program, called a letter, in a mail that lacks what every program of people writes."""
    return (f"Subject: {subject}\r\n{headers}MIME-Version: 1.0\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\n\r\nYour letter\r\n--b\r\n"
            f'Content-Type: application/pdf; name="letter.pdf"\r\nContent-Transfer-Encoding: base64\r\n\r\n{PROGRAM}\r\n--b--\r\n')


def received_from(client):
    """The field by which a server in front (filter.relays_in_front) names the client."""
    return f"Received: from mx.remote.test (mx.remote.test [{client}]) by front.example.test with ESMTP; Thu, 24 Dec 2026 06:00:00 +0000\r\n"


def send(node, text, sender="ann@remote.test", recipients=(ALICE,)):
    to = [word for recipient in recipients for word in ("--mail-rcpt", recipient)]
    subprocess.run(["curl", "-sS", f"smtp://127.0.0.1:{node.ports['smtp']}/client.remote.test", "--mail-from", sender, *to, "-T", "-"],
                   input=text.encode(), check=True, timeout=60)


def mails(node, mailbox, account=ALICE):
    """{subject: message}"""
    client = imaplib.IMAP4("127.0.0.1", node.ports["imap"])
    client.login(account, "posthorn")
    found = {}
    if client.select(mailbox, readonly=True)[0] == "OK":
        for number in client.search(None, "ALL")[1][0].split():
            message = email.message_from_bytes(client.fetch(number, "(RFC822)")[1][0][1])
            found[message["Subject"]] = message
    client.logout()
    return found


def rows(node, *arguments):
    return [json.loads(line) for line in node.run(*arguments, "--json").stdout.splitlines()]


class Filter(unittest.TestCase):
    def test_spam_goes_to_junk_and_good_mail_to_the_inbox(self):
        with Node() as node:
            send(node, spam("letter"))
            send(node, GOOD)
            # As people try a server out.
            send(node, "Subject: hello\r\n\r\nFirst mail.\r\n", sender="you@example.org")
            wait_until(lambda: mails(node, "Junk"), "the spam is in Junk")
            self.assertEqual(set(mails(node, "INBOX")), {"good", "hello"})
            (junk,) = mails(node, "Junk").values()
            self.assertEqual(junk["X-Spam-Flag"], "YES")
            self.assertRegex(junk["X-Posthorn-Verdict"], r"^suspect; score \d+\.\d; program_attached 5\.0")
            good = mails(node, "INBOX")["good"]
            self.assertIsNone(good["X-Spam-Flag"])
            self.assertEqual(good.as_bytes().replace(b"\r\n", b"\n").split(b"+0000\n", 1)[1], GOOD.encode().replace(b"\r\n", b"\n"))
            (traced,) = [mail for mail in rows(node, "trace", ALICE) if mail["class"] == "suspect"]
            self.assertIn("program_attached", [reason["name"] for reason in traced["verdict"]["reasons"]])
            text = node.run("trace", traced["mail_id"]).stdout
            self.assertRegex(text, r'verdict \d+\.\d, suspect: program_attached 5\.0 \("letter\.pdf" is a Windows program\)')
            await_log(node, rf"mail_judged id={traced['mail_id']} class=suspect score=\d+\.\d reasons=.*program_attached=5\.0")

    def test_junk_is_made_when_the_user_has_none(self):
        with Node() as node:
            client = imaplib.IMAP4("127.0.0.1", node.ports["imap"])
            client.login(ALICE, "posthorn")
            client.delete("Junk")
            client.logout()
            send(node, spam("letter"))
            wait_until(lambda: mails(node, "Junk"), "the spam is in a new Junk")

    def test_mail_beyond_the_held_threshold_is_found_released_and_read(self):
        with Node(top="filter.held_at = 8") as node:
            send(node, spam("worst", "From: alice@example.test\r\n"), sender=ALICE)
            (held,) = rows(node, "queue", "list", "--class", "held")
            self.assertEqual(held["state"] if "state" in held else "held", "held")
            self.assertEqual((mails(node, "INBOX"), mails(node, "Junk")), ({}, {}))
            node.run("queue", "release", held["id"])
            wait_until(lambda: "worst" in mails(node, "INBOX"), "the released mail is in the INBOX")
            released = mails(node, "INBOX")["worst"]
            # No rule of a mail program takes it for spam again.
            self.assertIsNone(released["X-Spam-Flag"])
            self.assertIn("held", released["X-Posthorn-Verdict"])
            self.assertEqual(mails(node, "Junk"), {})

    def test_mail_that_is_judged_later_has_its_verdict_before_anybody_gets_it(self):
        with Node(top='filter.after_commit = "always"') as node:
            send(node, spam("letter"))
            send(node, GOOD)
            wait_until(lambda: mails(node, "Junk") and mails(node, "INBOX"), "both mails are delivered")
            self.assertEqual((set(mails(node, "Junk")), set(mails(node, "INBOX"))), ({"letter"}, {"good"}))
            self.assertRegex(mails(node, "Junk")["letter"]["X-Posthorn-Verdict"], r"^suspect; score \d+\.\d; program_attached 5\.0")
            traced = [mail for mail in rows(node, "trace", ALICE) if mail["sender"] == "ann@remote.test"]
            self.assertEqual({mail["class"] for mail in traced}, {"unjudged"})
            self.assertEqual({mail["events"][0]["class"] for mail in traced}, {"suspect", "normal"})
            self.assertRegex(node.run("trace", ALICE).stdout, r"verdict \d+\.\d, suspect: program_attached 5\.0")

    def test_mail_of_a_server_in_front_stays_as_the_filter_saw_it(self):
        with Node(top='filter.relays_in_front = ["127.0.0.1"]', mail='trusted_networks = ["127.0.0.1"]') as node:
            send(node, GOOD.replace("Ann <ann@remote.test>", "ceo"))
            self.assertEqual(mails(node, "INBOX")["good"]["From"], "ceo")

    def test_a_reload_turns_it_off(self):
        with Node(top="filter.enabled = true") as node:
            node.change_config("filter.enabled = true", "filter.enabled = false")
            node.run("reload")
            send(node, spam("letter"))
            self.assertIn("letter", mails(node, "INBOX"))
            self.assertIsNone(mails(node, "INBOX")["letter"]["X-Posthorn-Verdict"])

    def test_steps_are_left_out(self):
        with Node() as node:
            def reasons():
                return {reason["name"] for reason in json.loads(node.run("filter", "check", "--json", "-", stdin=spam("letter")).stdout)["reasons"]}
            before = reasons()
            self.assertIn("program_attached", before)
            node.change_config("dev = true", 'dev = true\nfilter.steps_off = ["attachment"]')
            node.run("reload")
            self.assertEqual(reasons(), before - {"program_attached"})
            for wrong, why in (('["attachments"]', "is none of header, attachment"), ('["spf"]\ndmarc.enforce = true', "dmarc.enforce needs")):
                node.change_config('["attachment"]', wrong)
                self.assertIn(why, node.run("reload", check=False).stderr)
                node.change_config(wrong, '["attachment"]')

    def test_on_the_first_day_a_fraud_goes_to_junk_and_a_receipt_does_not(self):
        """Both mails are made up by a model."""
        def html(author, subject, body):
            return (GOOD.replace("Ann <ann@remote.test>", author).replace("Subject: good", f"Subject: {subject}\r\nContent-Type: text/html")
                    .replace("<good@", f"<{len(body)}@").replace("See you on Friday.", f"<table><tr><td>{body}</table>"))
        fraud = html("Netflix <billing@remote.test>", "fraud", '<a href="https://example.web.app/">Update your card</a> or lose your account')
        receipt = html("Garden shop <orders@remote.test>", "receipt", "".join(
            f'<a href="https://click.sender.test/{n}"><img src="https://img.sender.test/{n}.png"></a>'
            f"<p>Thank you for your order of {n} tulips. Click here to verify your payment and view your account.\r\n" for n in range(6)))
        with Node() as node:
            for text, expected in ((fraud, "suspect"), (receipt, "normal")):
                self.assertEqual(json.loads(node.run("filter", "check", "--alone", "--json", "-", stdin=text).stdout)["class"], expected)
                send(node, text)
            wait_until(lambda: mails(node, "Junk"), "the fraud is in Junk")
            self.assertRegex(mails(node, "Junk")["fraud"]["X-Posthorn-Verdict"], r"(?s)(?=.*name_of_brand)(?=.*link_to_hosting)")
            self.assertEqual(set(mails(node, "INBOX")), {"receipt"})

    def test_the_operator_extends_the_domain_lists(self):
        with Node() as node:
            def reasons(*how):
                mail = GOOD.replace("Friday.", "https://short.example/a")
                return {reason["name"] for reason in json.loads(node.run("filter", "check", *how, "--json", "-", stdin=mail).stdout)["reasons"]}
            self.assertNotIn("link_to_shortener", reasons())
            lists = pathlib.Path(node.folder, "domain-lists")
            lists.write_text("shortener short.example\n")
            node.change_config("dev = true", f'dev = true\nfilter.domain_lists = "{lists}"')
            node.run("reload")
            self.assertIn("link_to_shortener", reasons() & reasons("--alone"))
            lists.write_text("\nshort.example\n")
            self.assertIn("line 2: a line starts with shortener", node.run("reload", check=False).stderr)
            self.assertEqual(node.run("config", "check", check=False).returncode, 1)
            send(node, GOOD.replace("Friday.", "https://short.example/a"))
            self.assertIn("link_to_shortener", mails(node, "INBOX")["good"]["X-Posthorn-Verdict"])

    def test_files_are_checked_without_a_node(self):
        with Node() as node:
            path = os.path.join(node.folder, "mail.eml")
            node.stop()
            for text, expected in ((GOOD, "normal"), (spam("letter"), "suspect")):
                with open(path, "w", newline="") as file:
                    file.write(text)
                (answer,) = rows(node, "filter", "check", path)
                self.assertEqual((answer["file"], answer["class"]), (path, expected))
                self.assertAlmostEqual(answer["score"], sum(reason["weight"] for reason in answer["reasons"]))
            with open(path, "w", newline="") as file:
                file.writelines(f"From x@y.test Thu Dec 24 06:00:00 2026\n{text}\n" for text in (GOOD, spam("letter")))
            answers = rows(node, "filter", "check", path)
            self.assertEqual([(answer["mail"], answer["class"]) for answer in answers], [(1, "normal"), (2, "suspect")])
            node.start()

    def test_a_huge_file_is_refused_by_name_with_little_memory(self):
        with tempfile.NamedTemporaryFile("w") as file:
            file.write(GOOD)
            file.truncate(3 << 30)
            for command in (("filter", "check", "--alone"), ("tls-reports",), ("config", "check", "--config")):
                done = subprocess.run(["prlimit", "--as=2000000000", POSTHORN, *command, file.name], capture_output=True, text=True)
                self.assertEqual(done.returncode, 1, command)
                self.assertRegex(done.stdout + done.stderr, f"{file.name} .*more than [0-9]+ MiB")


    def test_clients_from_outside(self):
        """FromOutside, in a network of its own where this machine has addresses that the Internet could have."""
        if OUTSIDE:
            self.skipTest("runs already")
        prepare = "ip link set lo up && ip address add 192.0.2.66/32 dev lo && ip address add 192.0.2.7/32 dev lo"
        if subprocess.run(["unshare", "--net", "sh", "-c", prepare], capture_output=True, check=False).returncode != 0:
            self.skipTest("no network of its own: it takes root and iproute2")
        command = f'{prepare} && exec "$0" "$@"'
        done = subprocess.run(["unshare", "--net", "sh", "-c", command, sys.executable, __file__, "FromOutside"], capture_output=True, text=True,
                              env={**os.environ, "POSTHORN_TEST_OUTSIDE": "1"}, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)


OUTSIDE = "POSTHORN_TEST_OUTSIDE" in os.environ


@unittest.skipUnless(OUTSIDE, "test_clients_from_outside runs them")
class FromOutside(unittest.TestCase):
    def setUp(self):
        self.dns = self.enterContext(DnsServer())
        self.dns.add("remote.test", "TXT", "v=spf1 ip4:192.0.2.7 -all")
        self.dns.add("_dmarc.remote.test", "TXT", "v=DMARC1; p=reject")
        self.dns.add("7.2.0.192.in-addr.arpa", "PTR", "mx.remote.test")
        self.dns.add("mx.remote.test", "A", "192.0.2.7")
        self.node = self.enterContext(Node(top=f'filter.dns_wait = 10\ndns.servers = ["{self.dns.server}"]'))

    def send(self, client, text):
        with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"], "mx.remote.test", source_address=(client, 0)) as smtp:
            smtp.sendmail("ann@remote.test", [ALICE], text)

    def test_who_is_not_the_sender_goes_to_junk_and_cannot_say_that_we_liked_it(self):
        forged = "Authentication-Results: mx.example.test; dmarc=pass\r\nx-spam-flag:\r\n NO\r\nX-Posthorn-Verdict: normal; score -9\r\n"
        self.send("192.0.2.66", forged + GOOD)
        self.send("192.0.2.7", forged + GOOD.replace("good", "honest"))
        wait_until(lambda: mails(self.node, "Junk"), "the forged mail is in Junk")
        junk, honest = mails(self.node, "Junk")["good"], mails(self.node, "INBOX")["honest"]
        for mail, result in ((junk, "fail"), (honest, "pass")):
            (results,) = mail.get_all("Authentication-Results")
            self.assertRegex(results, rf"(?s)mx\.example\.test;.*spf={result}.*dmarc={result}")
            self.assertEqual(len(mail.get_all("X-Posthorn-Verdict")), 1)
        self.assertEqual(junk.get_all("X-Spam-Flag"), ["YES"])
        self.assertIsNone(honest["X-Spam-Flag"])
        self.assertRegex(honest["X-Posthorn-Verdict"], r"^normal; score -?[01]\.")

    def test_what_a_domain_wants_refused_is_refused_if_the_operator_follows_it(self):
        self.node.change_config("filter.dns_wait = 10", "filter.dns_wait = 10\ndmarc.enforce = true")
        self.node.run("reload")
        with self.assertRaises(smtplib.SMTPDataError) as refused:
            self.send("192.0.2.66", GOOD)
        self.assertEqual(refused.exception.smtp_code, 550)
        self.assertIn(b"remote.test", refused.exception.smtp_error)
        self.send("192.0.2.7", GOOD)
        self.assertIn("good", mails(self.node, "INBOX"))

    def test_each_list_that_answers_in_time_gives_its_points(self):
        lists = {"bad.test": 4, "good.test": -1, "without.test": 2, "silent.test": 9}
        for zone in ("bad.test", "good.test", "silent.test"):
            self.dns.add(f"7.2.0.192.{zone}", "A", "127.0.0.2")
        self.dns.drop("7.2.0.192.silent.test")
        keys = json.dumps([f"{zone} {points}" for zone, points in lists.items()])
        self.node.change_config("filter.dns_wait = 10", f"filter.dns_wait = 3\nfilter.dns_lists = {keys}")
        self.node.run("reload")
        self.send("192.0.2.7", GOOD)
        (traced,) = rows(self.node, "trace", ALICE)
        self.assertEqual(sorted(reason["weight"] for reason in traced["verdict"]["reasons"] if reason["name"] == "dns_list"), [-1, 4])

    def test_a_dns_that_does_not_answer_keeps_no_mail_waiting(self):
        self.node.change_config("filter.dns_wait = 10", "filter.dns_wait = 1")
        self.node.run("reload")
        self.dns.drop("*")
        self.send("192.0.2.66", GOOD)
        self.assertGreater(read_metric(self.node, "posthorn_filter_unanswered_total"), 0, "the filter gave up before the resolver")
        wait_until(lambda: "good" in mails(self.node, "INBOX"), "the mail")
        (traced,) = rows(self.node, "trace", ALICE)
        self.assertIn("sender_unchecked", [reason["name"] for reason in traced["verdict"]["reasons"]])


if __name__ == "__main__":
    unittest.main(verbosity=2)
