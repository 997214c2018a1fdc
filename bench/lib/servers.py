"""Servers that mail_load loads: each is started for one run, and tells afterwards when each mail was in its mailboxes."""

import datetime
import os
import re

from bench_lib import ROOT, WORK
from disk_limit import DiskLimit
from node import BenchNode
from peers import Postfix

SENDER = re.compile(rb"<m(\d+)@src\.test>")
DELIVERED = re.compile(r"^(\S{19})\.(\d{3})(\S+) \S+ delivery .*\bfrom=m(\d+)@src\.test .*\bstatus=delivered\b(.*)$")
# The verdict comes from a field of the mail: the node knows it no sooner than after DATA.
ORACLE = "oracle_spam 100 X-Oracle: ^spam$\noracle_good -100 X-Oracle: ^good$\n"
RULES = os.path.join(WORK, "oracle.rules")
OTHER_STEPS = ["header", "attachment", "reverse_dns", "spf", "dkim", "dmarc", "learn"]
NEVER = 100_000  # Points that no mail gets.


def knows_key(key):
    """Whether this checkout's program has a key: it may be older than the benchmark."""
    with open(os.path.join(ROOT, "docs/reference/configuration.md")) as file:
        return f"| `{key}` |" in file.read()


def tables(keys):
    """{"queue.lifetime": 5} as TOML for the end of BenchNode's configuration, which is in [limits]. Keys that the program does not know are left out, with a word."""
    sections = {"limits": []}
    for key, value in keys.items():
        if knows_key(key):
            section, _, name = key.rpartition(".")
            text = str(value).lower() if isinstance(value, bool) else f'"{value}"' if isinstance(value, str) else str(value)
            sections.setdefault(section, []).append(f"{name} = {text}\n")
        else:
            print(f"  the program has no {key}", flush=True)
    limits = "".join(sections.pop("limits"))
    return limits + "".join(f"[{section}]\n{''.join(lines)}" for section, lines in sections.items())


def when_delivered(log):
    """(number, microseconds since 1970, whether it is in Junk) of each recipient who got a mail, by the node's log.

    The log cuts the time down to a millisecond, so the middle of that is taken."""
    seconds = {}
    for line in log:
        match = DELIVERED.match(line)
        if match:
            second, millisecond, zone, number, answer = match.groups()
            if second not in seconds:
                seconds[second] = int(datetime.datetime.fromisoformat(second + zone).timestamp()) * 1_000_000
            yield int(number), seconds[second] + int(millisecond) * 1000 + 500, "for junk" in answer


def oracle(has_classes=True):
    """Keys that put an oracle in the place of the filter. Without classes every mail is as good as any other."""
    with open(RULES, "w") as file:
        file.write(ORACLE)
    return {"filter.rules": RULES, "filter.steps_off": OTHER_STEPS, "filter.suspect_at": 6 if has_classes else NEVER, "filter.held_at": NEVER}


class PosthornServer(BenchNode):
    """With the keys of its configuration that are other than usual: {"queue.lifetime": 5}.

    It packs nothing by default: mail_load's own text compresses far better than real mail, and would hardly load a throttled disk."""

    def __init__(self, bytes_per_second, keys, path="auto", packs=False):
        volume_keys = "" if packs else "pack = false\n"
        volume_keys += f"bytes_per_second = {int(bytes_per_second)}\n" if bytes_per_second else ""
        super().__init__(path, extra=tables(keys), filter_keys="", volume_keys=volume_keys)

    why_unlimited = None  # The throttle is its own.

    def left(self):
        return self.status()["queue"]["mails"]

    def written_bytes(self):
        return self.metric("posthorn_volume_written_bytes_total")

    def placed(self):
        """Ends the node, so that its log is whole. It tells the time in milliseconds."""
        self.stop()
        with open(self.log_path, errors="replace") as log:
            yield from when_delivered(log)


class PostfixServer(Postfix):
    """Postfix -> Maildir, behind the same limit if this machine can do that."""

    def __init__(self, bytes_per_second):
        super().__init__()
        self.limit = DiskLimit(WORK, bytes_per_second)

    def __enter__(self):
        self.limit.__enter__()
        self.within = self.limit
        self.why_unlimited = self.limit.why_not
        return super().__enter__()

    def __exit__(self, *error):
        super().__exit__(*error)
        self.limit.__exit__(*error)

    @staticmethod
    def written_bytes():
        """Nobody counts them."""
        return 0

    def files(self):
        for folder, _, names in os.walk(os.path.join(self.folder, "mail")):
            if os.path.basename(folder) == "new":
                yield from (os.path.join(folder, name) for name in names)

    def count_mails(self):
        return sum(1 for _ in self.files())

    def placed(self):
        """A mail is in a Maildir when its file comes into new/, which changes the file's ctime."""
        for path in self.files():
            with open(path, "rb") as file:
                match = SENDER.search(file.read(2048))
            if match:
                yield int(match.group(1)), os.stat(path).st_ctime_ns // 1000, False
