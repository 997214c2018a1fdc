"""Footers by every way of sending, and managed signatures."""

import base64
import email
import os
import pathlib
import random
import smtplib
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.cluster_case import run_cluster_tests
from fixtures.directory_case import ANN, PASSWORD as DIRECTORY_PASSWORD, table
from fixtures.ldap_server import LdapServer, person
from fixtures.organisation import BOB, CAROL, OrganisationCase
from fixtures.posthorn_node import POSTHORN, wait_until
from fixtures.remote_server import RemoteServer
from jmap.writer import Writer
from outgoing.dkim_verifier import signatures

from cluster_nodes import PASSWORD

PAT = "pat@far.test"
TEMPLATE = "{name}, {title}\nPhone: {phone}\n{email}"
FOOTER = f"\r\nCarol Cole, R&D\r\n{CAROL}\r\n"


def letter(subject: str, body: str = "Hello.\r\n", fields: str = "") -> str:
    return f"From: {CAROL}\r\nTo: {PAT}\r\nSubject: {subject}\r\n{fields}\r\n{body}"


class FooterCase(OrganisationCase):
    def setUp(self) -> None:
        super().setUp()
        self.remote = self.enterContext(RemoteServer())
        self.start('trusted_networks = ["127.0.0.0/8"]\n',
                   f'[deliver]\nroutes = ["far.test smtp:127.0.0.1:{self.remote.port}"]\n' + self.more_tables())
        self.add(CAROL)
        self.posthorn("user", "set", CAROL, "--name", "Carol Cole", "--title", "R&D")
        self.posthorn("policy", "set", "--domain", "example.test", "--footer-text", TEMPLATE)

    def more_tables(self) -> str:
        return ""

    def send(self, text: str, recipient: str = PAT, sender: str = CAROL) -> None:
        self.assertEqual(self.deliver("", recipient, sender=sender, login=CAROL, text=text), 250)

    def relayed(self, subject: str) -> bytes:
        def find() -> list[bytes]:
            return [mail.text for mail in self.remote.mails if email.message_from_bytes(mail.text)["Subject"] == subject]
        wait_until(find, f"'{subject}' at the other server", 60)
        return find()[0]

    def body_of(self, subject: str) -> str:
        return self.relayed(subject).split(b"\r\n\r\n", 1)[1].decode()

    def assert_traced(self, subject: str, text: str) -> None:
        def trace() -> str:
            rows = self.node.call("trace.find", subject=subject)["mails"]
            return self.posthorn("trace", rows[0]["mail_id"]) if rows else ""
        wait_until(lambda: text in trace(), f"'{text}' in the trace")

    def check_large_mail(self) -> None:
        """It is on the volume before its end has arrived."""
        file = base64.encodebytes(random.Random(1).randbytes(3_000_000)).decode().replace("\n", "\r\n")
        image = f"--b\r\nContent-Type: image/png\r\n\r\n{file}"
        body = f"{image}--b\r\n\r\nHello.\r\n%s\r\n{image}--b--\r\n"
        text = letter("large", body % "", "Content-Type: multipart/mixed; boundary=b\r\n")
        self.send(text)
        self.assertTrue(self.body_of("large") == body % FOOTER)
        self.send(text, BOB)
        self.await_subjects(BOB, "large")
        self.assertTrue([part.get_payload() for mail in self.mails(BOB).values() for part in mail.get_payload()]
                        == [file.rstrip(), "Hello.\r\n" + FOOTER, file.rstrip()])


class FooterTest(FooterCase):
    def test_every_way_of_sending_adds_it_before_the_signature(self) -> None:
        (key,) = self.rows("dkim", "add", "example.test", "--now")
        self.send(letter("submission"))
        address = f"{self.node.ip}:{self.node.ports['smtp']}"
        config = self.file("sendmail.toml", pathlib.Path(self.node.config).read_text().replace(f'[smtp]\nlisten = ["{self.node.ip}:0',
                                                                                               f'[smtp]\nlisten = ["{address}'))
        subprocess.run([POSTHORN, "sendmail", "-C", config, "-f", CAROL, PAT], input=letter("sendmail").encode(), check=True)
        with Writer(self.node, self.https_port, CAROL) as carol:
            carol.send("jmap", PAT)
            carol.send("scheduled", PAT, delay=1)
            carol.ask("VacationResponse/set", update={"singleton": {"isEnabled": True, "subject": "away", "textBody": "Hello."}})
        self.deliver("", CAROL, sender=PAT, text=f"From: {PAT}\r\nTo: {CAROL}\r\nSubject: question\r\n\r\nWell?\r\n")
        for subject in ("submission", "sendmail", "jmap", "scheduled", "away"):
            with self.subTest(subject):
                self.assertEqual(self.body_of(subject), "Hello.\r\n" + FOOTER)
                self.assertNotIn(b"X-Posthorn-Footer", self.relayed(subject))
                verified = signatures(self.relayed(subject), {key["record_name"]: key["record"]})
                self.assertEqual([is_right for _, _, is_right in verified], [True])
                self.assert_traced(subject, "footer added")
        self.assertEqual([mail.get_payload() for mail in self.mails(CAROL).values()], ["Well?\r\n"])

    def test_trace_tells_why_it_is_left_out(self) -> None:
        quoted = "Yes.\r\n" + FOOTER.replace("\r\n", "\r\n> ") + "\r\n"
        for subject, body, fields, why in (("reply", quoted, "", "the mail has it already"),
                                           ("own signature", "Hello.\r\n", "DKIM-Signature: v=1\r\n", "the mail is signed or encrypted")):
            self.send(letter(subject, body, fields))
            self.assertEqual(self.body_of(subject), body)
            self.assert_traced(subject, "no footer added: " + why)
        self.send(letter("direct", fields="X-Posthorn-Footer: signed\r\n"), BOB)  # A sender's field counts for nothing.
        self.assert_traced("direct", "footer added")

    def test_a_large_mail_keeps_its_attachments(self) -> None:
        self.check_large_mail()

    def test_a_repeated_mail_is_known_although_the_footer_has_changed(self) -> None:
        text = letter("twice", fields="Message-ID: <1@example.test>\r\n")
        client = smtplib.SMTP(self.node.ip, self.node.ports["submission"], "client.test", 60)
        self.addCleanup(client.close)
        client.login(CAROL, PASSWORD)
        client.sendmail(CAROL, [BOB], text)
        # The client says nothing more, so the node cannot know that the reply has reached it.
        self.node.kill()
        self.node.start()
        self.posthorn("user", "set", CAROL, "--phone", "123")
        self.send(text, BOB)
        self.send(letter("next"), BOB)
        self.await_subjects(BOB, "twice", "next")

    def test_the_author_chooses_the_template_and_the_fields(self) -> None:
        self.posthorn("alias", "add", "sales@example.test", CAROL)
        self.send(letter("alias").replace(CAROL, "sales@example.test"))
        self.assertIn("Carol Cole, R&D\r\nsales@example.test", self.body_of("alias"))
        self.send(letter("no sender"), sender="")
        self.assertEqual(self.body_of("no sender"), "Hello.\r\n" + FOOTER)
        self.posthorn("policy", "set", "--account", CAROL, "--footer-html", "<b>{title}</b>")
        self.assertEqual(self.rows("policy", "preview", CAROL), [{"text": "R&D", "html": "<b>R&amp;D</b>"}])
        self.posthorn("policy", "set", "--account", CAROL, "--footer-html", "inherit", "--footer-text", "none")
        self.send(letter("exempt"))
        self.assertEqual(self.body_of("exempt"), "Hello.\r\n")
        self.fails("{fax} is no placeholder", "policy", "set", "--signature-html", "<p>{fax}</p>")
        self.fails("{fax} is no placeholder", "policy", "preview", CAROL, "--text", "{fax}")

    def test_an_import_fills_the_fields(self) -> None:
        export = "address,name,Job title,Department,Company,Work Phone,Mobile\ndan@example.test,Dan,CFO,R&D,Acme,1,2\n"
        self.posthorn("user", "import", self.file("users.csv", export))
        self.assertNotIn("ignored", self.warnings)
        (footer,) = self.rows("policy", "preview", "dan@example.test", "--text", "{title} {department} {company} {phone} {mobile}")
        self.assertEqual(footer["text"], "CFO R&D Acme 1 2")

    def test_a_managed_signature_covers_the_users_own(self) -> None:
        with Writer(self.node, self.https_port, CAROL) as carol:
            own = carol.identities()[CAROL]["id"]
            state = carol.ask("Identity/set", update={own: {"textSignature": "Mine"}})["newState"]
            self.posthorn("policy", "set", "--domain", "example.test", "--signature-text", "{name}\n{title}")
            self.assertEqual(carol.ask("Identity/changes", sinceState=state)["updated"], [own])
            managed = {"textSignature": "Carol Cole\nR&D", "htmlSignature": "Carol Cole<br>\nR&amp;D", "isSignatureManaged": True}
            self.assertLessEqual(managed.items(), carol.identities()[CAROL].items())
            refusal = carol.ask("Identity/set", update={own: {"textSignature": "x"}})["notUpdated"][own]
            self.assertEqual(refusal["properties"], ["textSignature"])
            self.assertEqual(carol.ask("Identity/set", update={own: {"name": "C."}})["updated"], {own: None})
            created = carol.ask("Identity/set", create={"new": {"email": CAROL, "textSignature": "x"}})["created"]["new"]
            self.assertLessEqual(managed.items(), created.items())
            self.posthorn("policy", "set", "--domain", "example.test", "--signature-text", "inherit")
            (identity,) = carol.ask("Identity/get", ids=[own])["list"]
            self.assertEqual((identity["textSignature"], "isSignatureManaged" in identity), ("Mine", False))


class DirectoryTest(FooterCase):
    def more_tables(self) -> str:
        self.ldap = self.enterContext(LdapServer())
        self.ldap.add(person("ann", displayName="Ann Ash", title="CFO", telephoneNumber="+1 555 0100"))
        return table("[[directory]]", self.ldap.settings())

    def test_the_fields_follow_the_directory(self) -> None:
        self.posthorn("policy", "set", "--footer-text", TEMPLATE)
        for phone in ("Phone: +1 555 0100\n", ""):
            self.assertTrue(self.logs_in(ANN, DIRECTORY_PASSWORD))
            self.assertEqual(self.rows("policy", "preview", ANN)[0]["text"], f"Ann Ash, CFO\n{phone}{ANN}")
            self.ldap.replace("ann", telephoneNumber=[])


class ClusterTest(FooterCase):
    node_count = 3

    def test_any_node_adds_it(self) -> None:
        self.check_large_mail()
        self.assert_traced("large", "footer added")


if __name__ == "__main__":
    run_cluster_tests()
