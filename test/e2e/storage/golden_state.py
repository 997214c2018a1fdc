"""All of a node that its users and its operator see and that time does not change, by value; and which formats a volume has (test/golden/README.md)."""

import base64
import hashlib
import imaplib
import json
import os
import poplib
import re
import sys

from fixtures.posthorn_node import ROOT

sys.path.insert(0, os.path.join(ROOT, "tools"))
from mffs_read import packing, queue, replog, store  # pylint: disable=wrong-import-position
from mffs_read.volume import Image, Volume  # pylint: disable=wrong-import-position
from mffs_read.wire import Cursor  # pylint: disable=wrong-import-position

NOTES_PARTITION = 2**31 - 1  # docs/format/replica.md
HISTORY_EVENTS = 0x40
WIPED = b"MFFSwipe"
EVER = "2000-01-01"
REPORTS = "reports@outside.test"  # Gets reports from the node when their time has come.
HALF_ERASED = "hugo@example.test"  # A volume has the erasure of this account under way, and the node that opens it goes on.
# The programs that wrote the older volumes did not report these members.
USUAL_LOGIN = {"locked": False, "password": "own"}
USUAL_LIST = {"owners": [], "list_fields": False, "moderation": "nobody", "unsubscribed": []}
# A node with JMAP or DAV rewrites these as it is used and as time passes. On the other volumes all values are compared.
CHANGING_VALUES = ("activity", "correspondents", "due/", "filter/contacts", "habits", "jmap/")


def state_of(node):
    accounts = [dict(item for item in account.items() if item not in USUAL_LOGIN.items()) for account in rows(node, "user", "list")]
    can_log_in = [account["address"] for account in accounts if not account.keys() & USUAL_LOGIN.keys()]
    state = {"accounts": accounts,
             "mailboxes": {address: mailboxes_of(node, address) for address in can_log_in},
             "pop3": {address: pop3_ids_of(node, address) for address in can_log_in},
             "queue": [queued(mail) for mail in rows(node, "queue", "list") if not is_report(mail["first_recipients"])],
             "history": [traced(mail) for mail in rows(node, "trace", "--since", EVER, "--limit", "1000") if not still_changes(mail["recipients"])],
             "senders": rows(node, "filter", "senders"),
             "keys": [{name: key[name] for name in ("domain", "selector", "record")} for key in rows(node, "dkim", "list")]}
    if values := values_of(node, [account["address"] for account in accounts]):
        state["values"] = values
    state |= {part: found for part, found in organisation_of(node).items() if found}
    if os.path.exists(os.path.join(node.folder, "cluster-memory")):
        state["cluster"] = {name: value for name, value in rows(node, "cluster", "map")[0].items() if name != "index"}
        for row in state["cluster"]["partitions"]:
            row.pop("is_unused", None)  # Derived for display; the programs that wrote the older volumes did not report it.
    return state


def rows(node, *arguments):
    return [json.loads(line) for line in node.run(*arguments, "--json").stdout.splitlines()]


def values_of(node, accounts):
    names = [(account, row["name"]) for account in accounts for row in rows(node, "user", "values", account)]
    left_out = CHANGING_VALUES if any(name.startswith(("jmap/submissions/", "collections/")) for _, name in names) else ()
    values = {}
    for account, name in names:
        if not name.startswith(left_out):
            values.setdefault(account, {})[name] = without(rows(node, "user", "values", account, "--get", name), "preview")[0]
    return values


def without(found, *members):
    return [{name: value for name, value in row.items() if name not in members} for row in found]


def organisation_of(node):
    """What the site table and the audit log have, without the members that a program derives from that.

    A backup lacks the audit entry of its own end.
    """
    audit = [entry for entry in rows(node, "audit") if entry["target"] != HALF_ERASED and not entry["action"].startswith("volume.backup_")]
    return {"domains": [domain for domain in without(rows(node, "domain", "list"), "id") if domain["source"] == "command"],
            "aliases": rows(node, "alias", "list"),
            "lists": [dict(item for item in one.items() if item not in USUAL_LIST.items())
                      for one in rows(node, "list", "list")],
            "roles": rows(node, "role", "list"),
            "tokens": without(rows(node, "token", "list"), "origin"),
            "audit": without(audit, "summary", "change", "time_us")}


# Mailboxes

def mailboxes_of(node, account):
    client = imaplib.IMAP4("127.0.0.1", node.ports["imap"])
    client.login(account, "posthorn")
    subscribed = {line.rsplit(b" ", 1)[1] for line in client.lsub()[1] if line}
    found = {}
    for line in client.list()[1]:
        attributes, name = re.fullmatch(rb'\((.*?)\) "/" (.*)', line).groups()
        if b"\\Noselect" in attributes:
            continue
        status = client.status(name.decode(), "(UIDNEXT UIDVALIDITY HIGHESTMODSEQ)")[1][0].decode()
        client.select(name.decode(), readonly=True)
        fetched = client.uid("FETCH", "1:*", "(UID FLAGS INTERNALDATE BODY.PEEK[])")[1]
        found[name.decode()] = {"uses": sorted(set(attributes.decode().split()) - {"\\HasChildren", "\\HasNoChildren"}), "subscribed": name in subscribed,
                                **{key.lower(): int(number) for key, number in re.findall(r"([A-Z]+) (\d+)", status[status.rindex("("):])},
                                "mails": dict(mail_of(part) for part in fetched if isinstance(part, tuple))}
    client.logout()
    return found


def mail_of(part):
    head, text = part[0].decode(), part[1]
    subject = re.search(rb"(?im)^subject: *(.*?)\r?$", text)
    return re.search(r"UID (\d+)", head)[1], {"flags": sorted(set(re.search(r"FLAGS \(([^)]*)\)", head)[1].split()) - {"\\Recent"}),
                                              "date": re.search(r'INTERNALDATE "([^"]*)"', head)[1], "subject": subject[1].decode() if subject else None,
                                              "bytes": len(text), "sha256": hashlib.sha256(text).hexdigest()}


def pop3_ids_of(node, account):
    client = poplib.POP3("127.0.0.1", node.ports["pop3"])
    client.user(account)
    client.pass_("posthorn")
    ids = [line.decode().split()[1] for line in client.uidl()[1]]
    client.quit()
    return ids


# Queue and history

def queued(mail):
    """Without what every attempt changes."""
    recipients = [[one["address"], "held" if one["state"] == "held" else "waits"] for one in mail["first_recipients"]]
    return {name: mail.get(name) for name in ("id", "mail_id", "class", "queued_at", "bytes", "sender", "verdict")} | {"recipients": recipients}


def is_report(recipients):
    return recipients[0]["address"] == REPORTS


def still_changes(recipients):
    return is_report(recipients) or any(one["now"] not in ("delivered", "held", "bounced") for one in recipients)


def traced(mail):
    names = ("queue_id", "mail_id", "time_us", "path", "class", "bytes", "sender", "client_ip", "helo", "account", "protocol", "verdict", "events")
    for event in mail["events"]:
        for attempt in event.get("recipients", []):
            # The answer is rendered from these, and older programs had neither.
            attempt.pop("outcome", None)
            attempt.pop("hold", None)
    return {name: mail[name] for name in names if name in mail}


# Formats

def formats_of(path):
    """Names such as "mailbox entry 22.7" (type and version), and how often the volume has each of them."""
    with open(path, "rb", buffering=0) as file:
        volume = Volume(Image(file), True, True)
        records = [record for record, live in volume.records() if live]
        log = replog.Log(volume, records)
        found = [name for partition in log.partitions() for record in log.entries[partition].values() for name in formats_of_entry(replog.Entry(log, record))]
        for record in records:
            found += formats_of_record(record, volume)
        found.append(f"state of the logs {log.state_version}")
        starts = (volume.image.read(volume.place(segment), len(WIPED)) for segment in range(volume.segment_count))
        found += ["wiped segment" for start in starts if start == WIPED]
        values = store.StoreState(0)
        log.replay(0, values)
    assert not volume.problems + log.problems, volume.problems + log.problems
    return {name: found.count(name) for name in found} | {f"value {name}": 1 for name in values.site}


def formats_of_entry(entry):
    if entry.type == 0:
        return
    if entry.record.partition == NOTES_PARTITION:
        yield f"note of a copy {entry.meta()[0]}"
        return
    kind = "queue" if entry.record.partition >= replog.FIRST_QUEUE_PARTITION else "mailbox"
    yield f"{kind} entry {entry.type}.{entry.meta()[0]}"
    if kind == "queue" and entry.type == queue.ENQUEUE:
        cursor = Cursor(entry.meta(), "an entry")
        version, _ = cursor.u8(), cursor.i64()
        if version >= 2:
            cursor.text()
        yield f"envelope {cursor.u8()}"
        if evidence := re.search(rb"X-Posthorn-Personal: evidence;\s+(\S{4})", bytes(entry.meta())):
            yield f"evidence {base64.b64decode(evidence[1])[0]}"


def formats_of_record(record, volume):
    if record.type == replog.PIECE and record.head[1] == replog.KIND_STATE_MACHINE and record.partition != NOTES_PARTITION:
        kind = "queue" if record.partition >= replog.FIRST_QUEUE_PARTITION else "mailbox"
        yield f"{kind} snapshot {volume.payload(record)[1][0]}"
    elif record.type == packing.CHUNK:
        yield f"chunk {record.head[0]} with compression {record.head[1]}"
    elif (extent := replog.extent_head(record)) and extent.packing:
        body = volume.payload(record)[1]
        yield "packed entry" if record.type == replog.ENTRY else "packed part"
        yield f"literals with compression {body[0]}"
        yield from (f"piece {piece.kind}" for piece in packing.read_extent(extent.packing, body, extent.size)[0])
    elif record.type == HISTORY_EVENTS:
        head, body = volume.payload(record)
        cursor = Cursor(body, "events of the history")
        for _ in range(int.from_bytes(head[4:8], "little")):
            yield f"event {cursor.text()[0]}"
