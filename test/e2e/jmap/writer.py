"""A JMAP client that writes and sends mail."""

from typing import Any

from fixtures.jmap_client import JmapClient, Json
from fixtures.organisation import OrganisationCase
from fixtures.posthorn_node import wait_until

# tools/ is on the path by posthorn_node.
from cluster_nodes import PASSWORD, ClusterNode

HOUR = 3600


def envelope(sender: str, *recipients: str, **parameters: object) -> Json:
    return {"mailFrom": {"email": sender, "parameters": {name: str(value) for name, value in parameters.items()} or None},
            "rcptTo": [{"email": recipient, "parameters": None} for recipient in recipients]}


class Writer(JmapClient):
    """A user who sends from one account, at first their own."""

    def __init__(self, node: ClusterNode, port: int, user: str) -> None:
        super().__init__(node.ip, port, user, PASSWORD)
        self.user, self.home = user, self.account

    def ask(self, method: str, /, **arguments: Any) -> Json:
        return self.call(method, accountId=self.home, **arguments)

    def identities(self) -> dict[str, Json]:
        return {identity["email"]: identity for identity in self.ask("Identity/get")["list"]}

    def draft(self, header: str, body: str = "Hello.\r\n") -> str:
        blob = self.upload(f"{header}\r\n\r\n{body}".encode(), "message/rfc822", self.home).json()["blobId"]
        imported = self.ask("Email/import", emails={"m": {"blobId": blob, "mailboxIds": {self.mailboxes(self.home)["Drafts"]: True}}})
        return str(imported["created"]["m"]["id"])

    def record(self, subject: str, *recipients: str, sender: str = "", delay: int = 0) -> Json:
        sender = sender or self.user
        return {"identityId": self.identities()[sender]["id"],
                "envelope": envelope(sender, *recipients, **({"HOLDFOR": delay} if delay else {})),
                "emailId": self.draft(f"From: {sender}\r\nSubject: {subject}")}

    def create(self, record: Json, **arguments: Any) -> Json:
        """The new submission, or the SetError."""
        answer = self.ask("EmailSubmission/set", create={"s": record}, **arguments)
        return dict((answer["created"] or answer["notCreated"])["s"])

    def send(self, subject: str, *recipients: str, sender: str = "", delay: int = 0) -> str:
        created = self.create(self.record(subject, *recipients, sender=sender, delay=delay))
        assert "id" in created, created
        return str(created["id"])

    def set_undo_status(self, submission: str, status: str) -> str:
        """The type of the SetError, or nothing."""
        answer = self.ask("EmailSubmission/set", update={submission: {"undoStatus": status}})
        return str(answer["notUpdated"][submission]["type"]) if answer["notUpdated"] else ""

    def submission(self, submission: str) -> Json:
        return dict(self.ask("EmailSubmission/get", ids=[submission])["list"][0])

    def statuses(self, submission: str, name: str = "delivered") -> dict[str, str]:
        return {address: status[name] for address, status in self.submission(submission)["deliveryStatus"].items()}

    def await_end(self, submission: str) -> dict[str, str]:
        wait_until(lambda: "queued" not in self.statuses(submission).values(), "the end of each delivery", 60)
        return self.statuses(submission)

    def await_hold(self, submission: str, why: str) -> None:
        wait_until(lambda: any("Held" in reply and why in reply for reply in self.statuses(submission, "smtpReply").values()),
                   f"a hold: {why}")


def add_held_mail(case: OrganisationCase, user: str, subject: str) -> str:
    """Its id, as the commands take it."""
    with Writer(case.node, case.https_port, user) as writer:
        submission = writer.send(subject, "pat@partner.test", delay=24 * HOUR)
    case.posthorn("scheduled", "hold", user)
    return submission[1:]
