"""The search in attached documents with the real decoders: each way of searching, the operator's view, erasure and failover."""

import email.message
import email.policy
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.cluster_case import PATIENCE, run_cluster_tests
from fixtures.jmap_client import JmapClient
from fixtures.office_files import MAKERS, MEDIA_TYPES, encrypted_pdf
from fixtures.organisation import ALICE, BOB, CAROL, OrganisationCase
from fixtures.posthorn_node import wait_until

# tools/ is on the path by posthorn_node.
from cluster_nodes import PASSWORD, settle

ON, OFF = "attachments = true", "attachments = false"
REPORT = MAKERS["docx"](["The marzipan report"])


def mail_with(subject: str, ending: str, file: bytes) -> bytes:
    mail = email.message.EmailMessage(email.policy.SMTP)
    mail["Subject"] = subject
    mail.set_content("See the file.")
    mail.add_attachment(file, *MEDIA_TYPES[ending].split("/"), filename=f"file.{ending}")
    return mail.as_bytes()


class AttachmentCase(OrganisationCase):
    def put(self, account: str, subject: str, ending: str, file: bytes, flags: str = "") -> None:
        with self.imap(account) as client:
            self.assertEqual(client.append("INBOX", flags, "", mail_with(subject, ending, file))[0], "OK")
            client.select()
            client.expunge()

    def await_state(self, **expected: object) -> None:
        for node in self.nodes:
            wait_until(lambda: expected.items() <= node.call("status")["attachment_search"].items(), str(expected), PATIENCE)

    def by_imap(self, account: str, *key: str) -> list[int]:
        with self.imap(account) as client:
            client.select()
            return [int(number) for number in client.search(None, *key)[1][0].split()]

    def by_jmap(self, account: str, **condition: str) -> list[str]:
        with JmapClient(self.node.ip, self.https_port, account, PASSWORD) as client:
            ids = client.call("Email/query", filter=condition)["ids"]
            return sorted(found["subject"] for found in client.call("Email/get", ids=ids, properties=["subject"])["list"])

    def across_mailboxes(self, text: str) -> tuple[list[str], str]:
        """The subjects, and the warnings."""
        pages = [self.node.call("compliance.search", text=text)]
        while "next" in pages[-1]:
            pages.append(self.node.call("compliance.search", text=text, after=pages[-1]["next"]))
        subjects = sorted(row["subject"] for page in pages for row in page["mails"])
        return subjects, "\n".join(dict.fromkeys(warning for page in pages for warning in page.get("warnings", [])))

    def switch(self, old: str, new: str) -> None:
        self.edit(self.node, old, new)
        self.posthorn("reload")


class OneNodeTest(AttachmentCase):
    def test_old_mail_is_found_in_each_way_until_the_search_is_turned_off(self) -> None:
        self.start(more=f"[search]\n{OFF}\n")
        for ending in ("pdf", "docx", "xlsx", "pptx", "odt"):
            self.put(ALICE, ending, ending, MAKERS[ending]([f"Marzipan sales in Lübeck, as {ending}"]))
        self.put(BOB, "other", "docx", MAKERS["docx"](["Nougat"]))
        self.assertEqual(self.by_imap(ALICE, "BODY", "marzipan"), [])
        self.assertEqual(self.across_mailboxes("marzipan"), ([], "attached documents were not searched; see search.attachments"))

        self.switch(OFF, ON)
        self.await_state(state="current", documents=6)
        self.assertEqual(self.by_imap(ALICE, "BODY", "arzip"), [1, 2, 3, 4, 5])
        self.assertEqual(self.by_imap(ALICE, "TEXT", '"as xlsx"', "BODY", '"see the file"'), [3])
        self.assertEqual(self.by_jmap(ALICE, text="LÜBECK file pdf"), ["pdf"])
        self.assertEqual(self.by_jmap(ALICE, body='"as odt"'), ["odt"])
        self.assertEqual(self.by_jmap(ALICE, body='"as od"'), [])
        self.assertEqual(self.by_jmap(ALICE, subject="marzipan"), [])
        self.assertEqual((self.by_imap(BOB, "BODY", "marzipan"), self.by_jmap(BOB, text="marzipan")), ([], []))
        self.assertEqual(self.across_mailboxes("nougat"), (["other"], ""))
        self.assertRegex(self.posthorn("status"), r"\nsearch +6 attached documents read; \d+.* on disk\n")
        self.assertIn("Documents  6 attached documents read", self.posthorn("search", "status"))
        self.assertEqual(self.metric(self.node, "posthorn_search_attachment_documents"), 6)

        self.switch(ON, OFF)
        wait_until(lambda: not os.path.exists(os.path.join(self.node.folder, "search/documents")), "that the text is gone", PATIENCE)
        self.assertEqual(self.by_imap(ALICE, "BODY", "marzipan"), [])
        self.assertNotIn("attachment_search", self.node.call("status"))

    def test_the_state_of_a_query_changes_when_a_document_has_been_read(self) -> None:
        self.start(more=f"[search]\n{OFF}\n")
        self.put(ALICE, "report", "docx", REPORT)
        sought = {"text": "marzipan"}
        with JmapClient(self.node.ip, self.https_port, ALICE, PASSWORD) as client:
            before = client.call("Email/query", filter=sought)["queryState"]
            self.switch(OFF, ON)
            self.await_state(state="current", documents=1)
            after = client.call("Email/query", filter=sought, limit=0)["queryState"]
            self.assertNotEqual(before, after)
            self.assertEqual(client.error("Email/queryChanges", filter=sought, sinceQueryState=before), "cannotCalculateChanges")
            self.assertEqual(client.call("Email/queryChanges", filter=sought, sinceQueryState=after)["newQueryState"], after)
            self.assertEqual(client.call("Email/queryChanges", sinceQueryState=after)["added"], [])

    def test_a_search_across_mailboxes_reads_deleted_mail_and_says_what_it_could_not_read(self) -> None:
        self.start(more=f'[filter]\npoppler_folder = "{self.folder}"\n')
        self.put(ALICE, "deleted", "docx", REPORT, "(\\Deleted)")
        self.put(ALICE, "waiting", "pdf", MAKERS["pdf"](["More marzipan"]))
        self.put(BOB, "locked", "pdf", encrypted_pdf())
        self.await_state(state="failing", waiting_documents=2)
        self.assertIn("warning: search.attachments: searches miss", self.node.run("status", check=False).stdout)
        subjects, warnings = self.across_mailboxes("marzipan")
        self.assertEqual(subjects, ["deleted"])
        self.assertIn(f'mail of {ALICE} in INBOX may be missing: the file "file.pdf" could not be read', warnings)

        self.switch(f'poppler_folder = "{self.folder}"', "")
        self.await_state(state="current", documents=2, incomplete_documents=1)
        subjects, warnings = self.across_mailboxes("marzipan")
        self.assertEqual(subjects, ["deleted", "waiting"])
        self.assertRegex(warnings, f'^mail of {BOB} in INBOX may be missing: the file "file.pdf" [^\n]*"locked".$')
        exported = self.node.run("compliance", "export", os.path.join(self.folder, "export"), "--text", "marzipan", check=False)
        self.assertEqual((exported.returncode, exported.stderr), (1, f"warning: {warnings}\n"))


class ClusterTest(AttachmentCase):
    node_count = 3

    def test_each_node_erases_the_text_and_serves_the_rest_after_a_failover(self) -> None:
        self.start()
        self.add(CAROL)
        self.put(CAROL, "private", "odt", MAKERS["odt"](["PERSIPAN"]))
        for account in (ALICE, CAROL):
            self.put(account, "report", "docx", REPORT)
        self.await_state(state="current", documents=2)
        self.assertEqual(self.by_imap(CAROL, "BODY", "persipan"), [1])
        self.assertEqual(len(self.files_with(["persipan"])), 3)

        self.node.call("user.erase", address=CAROL)
        wait_until(lambda: not self.node.call("user.erasures")["erasures"], "the erasure", PATIENCE)
        self.assertEqual(self.files_with(["persipan"]), [])

        leader, other = self.without(self.nodes, self.node)
        self.give_all_leaders_to(leader, self.nodes)
        self.assertEqual(self.by_jmap(ALICE, text="marzipan"), ["report"])
        self.kill(leader, [self.node, other])
        settle([self.node, other])
        self.inbox(self.node)
        self.assertEqual(self.by_imap(ALICE, "BODY", "marzipan"), [1])


if __name__ == "__main__":
    run_cluster_tests()
