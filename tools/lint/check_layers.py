#!/usr/bin/env python3
"""Checks that the source keeps to the layers of ARCHITECTURE.md.

  - No include goes up a level, none goes sideways to another folder of its level.
  - A third-party library stays in the folders that contain it.
  - The protocols reach mail only through the mail service.
  - No class keeps the parts of the whole node.
  - Pure folders know nothing of Asio, coroutines or the disk.
  - Each header has #pragma once; each foo.cc includes its own foo.h first; includes are written by path from src/.
  - The large modules and test/e2e stay divided into folders of about 30 files.

Usage: check_layers.py [SOURCE_ROOT]   (default: src/ of this checkout)
Prints one line a violation; exit code 1 if there is one.
"""

import collections
import pathlib
import re
import sys

# Lowest first, as ARCHITECTURE.md has them.
LEVELS = [
    ["base"],
    ["async"],
    ["mffs/device", "backup/target", "service"],
    ["mffs", "net", "mail", "raft", "backup/repository"],
    ["replog", "net/http", "smtp/proto", "imap/proto", "pop3/proto", "managesieve/proto", "sieve", "cluster/map", "cluster/peer",
     "vobject"],
    ["queue", "store", "replog/index", "cluster/replica", "acme", "oauth", "imap/sort", "budget", "dav/proto"],
    ["filter/sender", "filter/learn", "filter/rules", "filter/external", "filter/dnsbl", "filter/known", "jmap/proto",
     "dav/client"],
    ["filter/signals", "filter/decoder", "jmap/mime"],
    ["filter", "smtp/client", "auth", "routing", "history", "gateway", "deliver/tls_policy", "deliver/quarantine",
     "cluster/member", "search", "directory", "oidc", "transfer"],
    ["mailboxes"],
    ["collections"],
    ["smtp/intake", "sieve/account", "accounts", "jmap/api"],
    ["smtp/submission", "jmap/mailbox", "jmap/email", "scheduling", "lists"],
    ["smtp/server", "imap/server", "pop3/server", "managesieve/server", "deliver", "campaign", "retention", "discovery", "salvage",
     "migration", "record_migrations", "console", "jmap/query", "jmap/submission", "jmap/push", "jmap/webmail"],
    ["backup", "jmap/server"],
    ["admin", "front", "dav/server"],
    ["node"],
    ["app"],
]
LEVEL_OF = {folder: level for level, folders in enumerate(LEVELS) for folder in folders}

# Folders of pure functions and state machines: bytes in, values out.
PURE = ["base", "mail", "raft", "cluster/map", "smtp/proto", "imap/proto", "imap/sort", "pop3/proto", "managesieve/proto",
        "sieve", "jmap/proto", "jmap/mime", "vobject", "dav/proto"]
IMPURE = [folder for folder in LEVEL_OF if folder not in PURE]

# What is included -> the folders (or single files) that may. A test may use what its folder may.
CONTAINED = [
    (r"rocksdb/", ["store", "replog/index"]),
    (r"sqlite3", ["search"]),
    (r"gmime/|glib", ["mail"]),
    (r"libxml/", ["mail/xml.cc"]),
    (r"gumbo", ["mail/html/html_differential_test.cc"]),
    (r"cctz/", ["vobject/time/zone.cc", "mail/time_text.cc"]),
    (r"libical/", ["vobject/recurrence_differential_test.cc"]),
    (r"spdlog/", ["base/log.cc"]),
    (r"sodium", ["backup/repository"]),
    (r"nghttp2/", ["backup/target"]),
    (r"liburing", ["mffs/device"]),
    (r"dlfcn\.h$", ["raft", "directory/client_library.cc"]),
    (r"crypt\.h$|argon2", ["auth"]),
    (r"ldap|lber|libpq|mysql|errmsg", ["directory"]),
    (r"cjose/", ["oidc"]),
    (r"yaml\.h$", ["accounts/import/yaml_records.cc"]),
    (r"openssl/", ["net", "acme", "cluster/peer", "auth", "filter", "filter/sender", "deliver/quarantine", "node", "app", "mail/digest.cc",
                   "mail/wrappers/signed_data.cc",
                   "oidc", "oauth", "console", "net/http/websocket.cc", "jmap/push/web_push_crypto.cc", "mailboxes/emails/state.cc"]),
    (r"boost/asio/ssl", ["net"]),
    (r"boost/asio", IMPURE),
    (r"boost/url", ["net/url.cc"]),
    (r"boost/beast", ["net/http/codec.cc"]),
    (r"unbound", ["net"]),
    (r"unicode/|idn2|libpsl", ["mail", "net", "auth", "filter/sender", "filter/learn", "filter/signals", "imap/sort",
                               "sieve/regex/character_set.cc", "jmap/query/search_terms.cc", "vobject/time/zone.cc",
                               "imap/proto/mailbox_name.cc", "base/utf8.h"]),
    (r"png\.h$|turbojpeg|webp/|stb/", ["filter/decoder/gray_image.cc"]),
    (r"archive(_entry)?\.h$", ["filter/decoder/archive_listing.cc", "filter/decoder/archive_listing_test.cc"]),
    (r"ZXing/", ["filter/decoder/qr_codes.cc"]),
    (r"seccomp\.h$", ["filter/decoder/system_call_filter.cc"]),
    (r"re2/", ["filter/rules"]),
    (r"toml\+\+", ["node"]),
    (r"CLI/", ["app"]),
    (r"(mutex|shared_mutex|condition_variable)$", ["base", "async"]),
]

# Folder -> what its sessions would need to go around the mail service (docs/design/mail-service.md), and the way through it.
AROUND_MAILBOXES = (r'\b(gateway|filter)(::|/)|\bmail\.(client|labels)\b', "mailboxes::Mailboxes")
# These need the client for account values and deliveries, so only the calls that the service has rules for are forbidden.
AROUND_RULES = (r'\b(Create(Special)?Mailbox|DeleteMailbox|MailboxAccess|MaySendAs(Team)?|MayPost|LabelledMails)\b',
                "mailboxes::Mailboxes, mailboxes::EnsureFolder or smtp::Submission")
AROUND_RULES_AND_MESSAGES = (AROUND_RULES[0] + r'|\bclient(_|\(\))?->(Append|Copy|Move|Expunge|StoreFlags(If)?|ReadMessage|ReadMany|Import)\(',
                             AROUND_RULES[1])
BYPASSES = {
    **dict.fromkeys(["sieve/account", "managesieve/server", "deliver", "console", "admin", "migration"], AROUND_RULES),
    **dict.fromkeys(["jmap/api", "jmap/submission", "jmap/push", "jmap/webmail", "jmap/server"], AROUND_RULES_AND_MESSAGES),
    **dict.fromkeys(["jmap/mailbox", "jmap/email", "jmap/query"], (AROUND_MAILBOXES[0] + r"|\bclient\(\)", AROUND_MAILBOXES[1])),
    "imap/server": AROUND_MAILBOXES,
    "pop3/server": AROUND_MAILBOXES,
    "smtp/server": (r'\bgateway(::|/)|routing/lookup|\bsubmission_limit->|\bIntakeContext\b|>Accept\(|\b(MaySendAs|MayPost|ArchivesOf)\b',
                    "smtp::Submission"),
}

# Paths from the top of the checkout. The aim is 30 files a folder; the margin lets a change add a class without moving others.
DIVIDED = ["bench", "scripts", "src/admin", "src/app", "src/deliver", "src/filter", "src/mail", "src/mffs", "src/node", "src/store",
           "test/e2e", "tools"]
FILES_PER_FOLDER_MAX = 36

INCLUDE = re.compile(r'^\s*#\s*include\s*([<"])([^>"]+)[>"]')


class SourceFile:
    """One file under the source root: its folder in the table of layers and its includes."""

    def __init__(self, root, path):
        self.path = path
        self.name = path.relative_to(root).as_posix()
        self.text = path.read_text(encoding="utf-8")
        self.folder = folder_of_include(self.name)
        self.includes = []  # (line number, quote character, included path)
        for number, line in enumerate(self.text.splitlines(), 1):
            match = INCLUDE.match(line)
            if match:
                self.includes.append((number, match.group(1), match.group(2)))


def folder_of_include(included):
    """The folder in the table that a path from src/ lies in, or None."""
    matches = [folder for folder in LEVEL_OF if included.startswith(folder + "/")]
    return max(matches, key=len, default=None)


def direction_error(source, included):
    """Why `source` may not include `included`, a path from src/; None if it may."""
    target = folder_of_include(included)
    if target is None:
        return f'"{included}" lies in no folder of the layers; write the path from src/'
    if target == source.folder:
        return None
    if source.folder in PURE and target == "async":
        return f'"{included}": {source.folder} is pure and knows no coroutines'
    if LEVEL_OF[target] > LEVEL_OF[source.folder]:
        return f'"{included}" goes up: {source.folder} is level {LEVEL_OF[source.folder]}, {target} level {LEVEL_OF[target]}'
    if LEVEL_OF[target] == LEVEL_OF[source.folder]:
        return f'"{included}" goes sideways: {source.folder} and {target} are both level {LEVEL_OF[target]}'
    return None


def containment_error(source, included):
    """Why `source` may not include the third-party or standard header `included`; None if it may."""
    for pattern, places in CONTAINED:
        if not re.match(pattern, included):
            continue
        is_test = re.search(r"_(test|fuzz)\.cc$", source.name) is not None
        if "mutex" in pattern and is_test:
            return None
        if source.folder in places or source.name in places:
            return None
        return f"<{included}> belongs to {', '.join(places)} only"
    return None


def shape_errors(root, source):
    """#pragma once in headers, the own header first in sources."""
    if source.path.suffix == ".h":
        if not re.search(r"^#pragma once$", source.text, re.MULTILINE):
            yield 1, "lacks #pragma once"
        return
    own = source.path.with_suffix(".h")
    if own.exists():
        own_name = own.relative_to(root).as_posix()
        if not source.includes or source.includes[0][2] != own_name:
            yield (source.includes[0][0] if source.includes else 1), f'must include its own "{own_name}" first'


def bypass_errors(source):
    """The lines of an entrance that reach mail without the rules of the mail service. Tests may."""
    if source.folder not in BYPASSES or source.path.stem.endswith(("_test", "_fuzz", "testing")):
        return
    pattern, service = BYPASSES[source.folder]
    for number, line in enumerate(source.text.splitlines(), 1):
        if match := re.search(pattern, line.partition("//")[0]):
            yield number, f'"{match[0]}" goes around the mail service; use {service}'


def parts_errors(source):
    """The members that point to all parts of the node (docs/design/services.md)."""
    for number, line in enumerate(source.text.splitlines(), 1):
        if re.match(r" +(const )?Node::Parts[*&] (const )?\w+( = nullptr)?;", line):
            yield number, "keeps Node::Parts; give the class what it needs in a World"


def check_file(root, source):
    if source.folder is None:
        yield 1, f"lies in no folder of the layers; add its folder to LEVELS in {pathlib.Path(__file__).name}"
        return
    for number, quote, included in source.includes:
        error = containment_error(source, included)
        if error is None and quote == '"':
            error = direction_error(source, included)
        if error is None and quote == '"' and not (root / included).exists():
            error = f'"{included}" does not exist under {root.name}/'
        if error is None and quote == '"' and (source.path.parent / included).exists():
            error = f'"{included}" is also the name of a file in a sub-folder here, which the compiler would take; rename that file'
        if error is not None:
            yield number, error
    yield from bypass_errors(source)
    yield from parts_errors(source)
    yield from shape_errors(root, source)


def check_tree(root):
    """All violations under `root` as sentences, and the number of files read."""
    paths = sorted(path for path in root.rglob("*") if path.suffix in (".h", ".cc"))
    violations = []
    for path in paths:
        source = SourceFile(root, path)
        violations += [f"{root.name}/{source.name}:{number}: {what}" for number, what in check_file(root, source)]
    return violations, len(paths)


def check_folder_sizes(checkout):
    """One sentence for each folder of DIVIDED that has too many files. In src/, tests and their helpers do not count."""
    counts = collections.Counter()
    for top in DIVIDED:
        for path in (checkout / top).rglob("*"):
            is_unit_test = top.startswith("src/") and path.stem.endswith(("_test", "_fuzz", "_testing"))
            if path.is_file() and not is_unit_test and "__pycache__" not in path.parts:
                counts[path.parent.relative_to(checkout).as_posix()] += 1
    return [f"{folder}: has {count} files, more than {FILES_PER_FOLDER_MAX}; move a group of them into a sub-folder"
            for folder, count in sorted(counts.items()) if count > FILES_PER_FOLDER_MAX]


def main():
    root = pathlib.Path(sys.argv[1]) if len(sys.argv) > 1 else pathlib.Path(__file__).resolve().parents[2] / "src"
    violations, files = check_tree(root)
    violations += check_folder_sizes(root.parent)
    for violation in violations:
        print(violation)
    if files == 0:
        sys.exit(f"check_layers.py: there is no source under {root}")
    if not violations:
        print(f"layers: {files} files keep to them")
    return 1 if violations else 0


if __name__ == "__main__":
    sys.exit(main())
