"""Sessions of one account in each protocol, each in the middle of something, and what they are told when they are ended."""

import contextlib
import imaplib
import poplib
import smtplib

from posthorn_node import message

SECONDS = 60


def rest_of(file):
    """All that comes until the server closes the connection."""
    said = b""
    with contextlib.suppress(ConnectionResetError):
        while line := file.readline():
            said += line
    return said.decode()


class OpenSessions(contextlib.ExitStack):
    """IMAP with a selected mailbox and in IDLE, submission before MAIL and in DATA, and perhaps POP3."""

    def __init__(self, node, account, password, has_pop3=True):
        super().__init__()
        host = getattr(node, "ip", "127.0.0.1")
        self.account = account
        self.selected, self.idling = (imaplib.IMAP4(host, node.ports["imap"], SECONDS) for _ in range(2))
        for client in (self.selected, self.idling):
            self.callback(client.sock.close)
            self.callback(client.file.close)
            client.login(account, password)
            client.select()
        self.idling.send(b"i IDLE\r\n")
        assert self.idling.readline().startswith(b"+")
        self.greeted, self.sending = (smtplib.SMTP(host, node.ports["submission"], "client.test", SECONDS) for _ in range(2))
        for client in (self.greeted, self.sending):
            self.callback(client.close)
            client.login(account, password)
        self.sending.mail(account)
        self.sending.rcpt("bob@example.test")
        assert self.sending.docmd("DATA")[0] == 354
        self.sending.send(message("half sent"))
        self.pop3 = poplib.POP3(host, node.ports["pop3"], SECONDS) if has_pop3 else None
        if self.pop3:
            self.callback(self.pop3.close)
            self.pop3.user(account)
            self.pop3.pass_(password)

    def check_open(self, test):
        test.assertEqual(self.selected.noop()[0], "OK")
        test.assertEqual(self.greeted.noop()[0], 250)
        if self.pop3:
            self.pop3.noop()

    def check_ended(self, test, reason):
        """The mail's end is sent first: it must come too late."""
        with contextlib.suppress(OSError):
            self.sending.sock.sendall(b".\r\n")
        for client in (self.selected, self.idling):
            test.assertIn(f"* BYE {reason}\r\n", rest_of(client.file))
        test.assertEqual(rest_of(self.greeted.file), f"421 4.7.0 Closing: {reason}\r\n")
        test.assertNotIn("250", rest_of(self.sending.file))
        if self.pop3:
            test.assertEqual(rest_of(self.pop3.file), "")
