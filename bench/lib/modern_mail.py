"""Labelled mail in the folder that DATA names: DATA/spam/SOURCE/* and DATA/good/SOURCE/*, one mail a file.

It is not part of the project; docs/benchmarks.md names the public collections that the figures come from.
"""

import dataclasses
import email.parser
import email.utils
import os
import pathlib
import sys

# The sources whose good mail comes from firms: receipts, tickets, notices and newsletters, and templates for those.
FIRMS = {"bank-ja", "colorlib", "flights", "mailpace", "notices", "parcels", "postmark", "sendgrid", "shops-fr"}


@dataclasses.dataclass(frozen=True)
class LabelledMail:
    path: str
    is_spam: bool
    source: str  # The name of its folder. A mailing list has one for each kind.


def read_mails() -> list[LabelledMail]:
    """All of them, in a fixed order."""
    folder = pathlib.Path(os.environ.get("DATA") or "")
    if not os.environ.get("DATA") or not (folder / "spam").is_dir() or not (folder / "good").is_dir():
        sys.exit("this needs labelled mail: give DATA=FOLDER, with FOLDER/spam/SOURCE/ and FOLDER/good/SOURCE/ "
                 "(docs/benchmarks.md)")
    return [LabelledMail(str(path.resolve()), kind == "spam", path.parent.name)
            for kind in ("good", "spam") for path in sorted(folder.glob(f"{kind}/*/*")) if path.is_file()]


def date_of(mail: LabelledMail) -> int:
    """Seconds since 1970, by the newest Received field (spam lies in its Date field), else by Date; 0 without either."""
    with open(mail.path, "rb") as file:
        header = email.parser.BytesHeaderParser().parse(file)
    for date in [str(field).rpartition(";")[2] for field in header.get_all("Received", [])] + [str(header.get("Date", ""))]:
        parsed = email.utils.parsedate_tz(" ".join(date.split()))
        if parsed and 1995 < parsed[0] < 2100:
            return email.utils.mktime_tz(parsed)
    return 0
