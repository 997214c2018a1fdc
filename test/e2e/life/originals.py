"""What was handed to the site, and what each copy was when it was first read. Every later read must give the same."""

import re
import time

from life.clients import STRANGER, is_left_out, text_of

# The trace fields, and those of accounts.md, filter.md and sieve.md in docs/reference. They stand above the sender's fields.
ADDED_FIELDS = re.compile(rb"((Return-Path|Delivered-To|X-Original-To|Received|Authentication-Results"
                          rb"|X-Posthorn-(Verdict|Warning|Sender|Footer)|List-Unsubscribe(-Post)?"
                          rb"|X-Envelope-(From|To)|X-Spam-(Flag|Status)|X-Sieve-Redirected-From):[^\r\n]*\r\n([ \t][^\r\n]*\r\n)*)*")
# A list with moderation or List- fields puts these at the end of the header.
LIST_FIELDS = re.compile(rb"(List-Id: .*\r\n(List-(Post|Owner|Help): .*\r\n){3}Precedence: list\r\n)?X-Loop: .*\r\n")
CLOCK_SLACK_SECONDS = 2


class Originals:
    """A site shares them with the sites that are restored from its backups."""

    def __init__(self):
        self.senders = {}  # By mail. The others are from STRANGER.
        self.footers = {}  # By mail: what the server adds to its text.
        self.sent_at = {}  # When each mail was first handed over.
        self.first_reads = {}  # By the origin of a Copy and the name of the property.

    def hand_over(self, mail, sender=STRANGER):
        """Returns the text that a client is about to send."""
        self.senders[mail] = sender
        self.sent_at.setdefault(mail, time.time())
        return text_of(mail, sender)

    def identify(self, text):
        """Returns which mail this is, and checks that it has every byte that was sent, and only documented fields above those."""
        subject = re.search(rb"^Subject: ([^\r]*)", text, re.MULTILINE)
        assert subject, f"nobody has sent this: {text[:1500]}"
        mail = subject[1].decode()
        sent = b"" if is_left_out(mail) else text_of(mail, self.senders.get(mail, STRANGER)) + self.footers.get(mail, b"")
        is_whole = is_left_out(mail) or LIST_FIELDS.sub(b"", text[ADDED_FIELDS.match(text).end():]) == sent
        assert is_whole, f"{mail!r} is damaged, or nobody has sent it: {text[:1500]}"
        return mail

    def check_date(self, mail, copy, date, is_clock_true):
        """The server chooses the internal date of a mail that it delivers."""
        assert copy.date in (None, date), f"{mail} has the internal date {date}, and should have {copy.date}"
        if copy.date is None and is_clock_true:
            first, last = self.sent_at[mail] - CLOCK_SLACK_SECONDS, time.time() + CLOCK_SLACK_SECONDS
            assert first <= date <= last, f"{mail} has the internal date {date}, and was delivered between {first} and {last}"

    def check_unchanged(self, mail, copy, **properties):
        """This covers what the server has chosen or added."""
        for name, value in properties.items():
            first = self.first_reads.setdefault((copy.origin, name), value)
            assert value == first, f"the {name} of {mail} has changed from {first} to {value}"


def added_fields_of(text):
    return ADDED_FIELDS.match(text)[0]
