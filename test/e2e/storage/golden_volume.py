"""Golden volumes (test/golden/README.md): how they are opened, and how a new one is written.

    python3 test/e2e/storage/golden_volume.py NAME      # Below test/golden/nodes. The program is $POSTHORN, else that of build/release.

For a new format version first add here what makes a node write it: then the volume has it beside all that was there before.
"""

import contextlib
import datetime
import email
import functools
import imaplib
import json
import os
import pathlib
import random
import smtplib
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from dav.dav_client import BOOK, CALENDAR, CALENDARS, DavClient, card, event
from fixtures.dns_server import DnsServer
from filtering.filter_learning_test import User, learned, letter, parcel
from filtering.filter_test import ALICE, GOOD, mails, send, spam
from outgoing.forwarding_test import ANN, TEXT, say
from storage.golden_state import HALF_ERASED, REPORTS, rows, state_of
from filtering.quarantine_test import BOB, write
from fixtures.jmap_client import JmapClient
from fixtures.mailbox_user import MailboxUser
from fixtures.posthorn_node import ROOT, Node, message, wait_until
from fixtures.remote_server import RemoteServer
from storage.packing import MULTIPART, await_packed, multipart_body
from storage.transfer_test import Maildir

# tools/ is on the path by posthorn_node.
from cluster_nodes import ANY_PORTS, ClusterNode

GOLDEN = os.path.join(ROOT, "test/golden/nodes")
DORA = "dora.sauer@example.test"  # In partition 0, where the site's values are.
RENAMED, FORMER_ADDRESS = "carol@managed.test", "carol.old@example.test"
LOCKED, ERASED = "frank@managed.test", "gina@example.test"
MODERATED = "team@example.test"
TEAM, BOSS, VAULT, CLERK, KEEPER = "desk@example.test", "boss@example.test", "vault@example.test", "clerk@managed.test", "keeper@managed.test"
PORT_OF_NOBODY = 9
YEARS = 10  # For so long mail waits and its history is kept, however old the volume is.
DATED = f"Date: Thu, 24 Dec 2026 06:00:00 +0000\r\nTo: {ALICE}\r\n"  # With these, spam scores for Junk and not for the quarantine.

# What of a data folder is kept. The rest is of the machine, or made anew by every start.
KEPT = ("volume.mffs", "index", "chunks", "epochs", "known-clients", "scram.secret", "cluster-memory")
TOP = f"""
dns.servers = ["{{dns}}"]
filter.held_at = 8
filter.relays_in_front = ["127.0.0.1"]
dmarc.send_reports = true
dmarc.report_every = {{report_every}}
history.keep_days = {YEARS * 365}
undelete.keep_days = {YEARS * 365}
audit.keep_days = {YEARS * 365}
cluster.listen = ["127.0.0.1:0"]
cluster.addresses = ["127.0.0.1:7770"]
"""
DELIVER = f"""
routes = ["remote.test mx:remote.test", "* smtp:127.0.0.1:{PORT_OF_NOBODY}"]
mx_port = {{mx_port}}
tls_reports = true
"""
SCRIPT = """require ["fileinto", "imap4flags"];
if header :is "subject" "scripted" { fileinto :flags "filed" "Letters"; redirect "copy@far.test"; }
"""
ROLES_SCRIPT = 'require ["copy", "vacation"]; redirect :copy "redirect@far.test"; vacation "Away.";'
QUEUE = f"""
lifetime = {YEARS * 365 * 86400}
delay_notice_after = {YEARS * 365 * 86400}
"""


@contextlib.contextmanager
def golden_node(report_every=86400):
    """A node, not started, with the configuration of those that golden volumes come from. Its folder ends with the context."""
    with DnsServer() as dns, RemoteServer() as remote:
        dns.add("outside.test", "TXT", "v=spf1 ip4:192.0.2.7 -all")
        dns.add("_dmarc.outside.test", "TXT", f"v=DMARC1; p=reject; rua=mailto:{REPORTS}")
        dns.add("remote.test", "MX", (10, "mx.remote.test"))
        dns.add("mx.remote.test", "A", "127.0.0.1")
        dns.add("_smtp._tls.remote.test", "TXT", f"v=TLSRPTv1; rua=mailto:{REPORTS}")
        node = Node(volume_size="40MiB", segment_size="1MiB", top=TOP.format(dns=dns.server, report_every=report_every), queue=QUEUE,
                    deliver=DELIVER.format(mx_port=remote.port), mail='virtual_files = ["{}"]')
        table = os.path.join(node.folder, "virtual")
        with open(table, "w") as file:
            file.write("info@example.test who@far.test\n")
        node.change_config('virtual_files = ["{}"]', f'virtual_files = ["{table}"]')
        try:
            yield node
        finally:
            node.__exit__()


def unpack(name, node):
    """The data of this golden volume becomes the node's."""
    subprocess.run(["tar", "--extract", "--no-same-owner", "--zstd", "--file", os.path.join(GOLDEN, name, "data.tar.zst"), "--directory", node.folder], check=True)
    if is_backup(name):
        node.run("restore", os.path.join(node.folder, "backup"), *key_options(name, node))
    # With it the node would take the age of the volume for a jump of its clock, and move the queue's times.
    pathlib.Path(node.folder, "clock-history").unlink(missing_ok=True)


def is_backup(name):
    return name.endswith("-backup")


def is_encrypted(name):
    return name.endswith("-encrypted-backup")


def key_options(name, node):
    return ["--key-file", os.path.join(node.folder, "backup.key")] if is_encrypted(name) else []


def source_of(name):
    """A backup is of the node whose name it has."""
    return name.removesuffix("-backup").removesuffix("-encrypted")


def pack(name, node, *files):
    os.makedirs(os.path.join(GOLDEN, name))
    subprocess.run(["tar", "--create", "--sparse", "--owner=0", "--group=0", "--use-compress-program=zstd -19 -T1", "--exclude=LOG*", "--exclude=LOCK",
                    "--file", os.path.join(GOLDEN, name, "data.tar.zst"), "--directory", node.folder, *files], check=True)


def start(node):
    """Until it takes clients: one of a cluster first has to hear from the others, or that there are none."""
    def is_serving():
        try:
            imaplib.IMAP4("127.0.0.1", node.ports["imap"]).logout()
        except (imaplib.IMAP4.abort, OSError):
            return False
        return True
    node.start()
    wait_until(is_serving, "a greeting", seconds=60)


def live(node):
    """A life in which a node writes log entries of all types, in their newest versions."""
    node.start()
    deliver(node)
    filter_mail(node)
    teach(node)
    keep_mailboxes(node)
    bring_mail(node)
    keep_accounts(node)
    keep_values(node)
    share_and_undelete(node)
    run_script(node)
    node.stop()  # Writes what is known of senders, and the counts for reports.
    os.remove(os.path.join(node.folder, "epochs"))  # As after a restore: ids are raised.
    node.start()
    hold_mail(node)
    queue_mail(node)


def deliver(node):
    """Directly, by the queue, with a notice, and to another server."""
    send(node, message("direct"))
    send(node, message("in parts", ("x" * 70 + "\r\n") * 4000))
    send(node, message("by the queue"), recipients=(ALICE, BOB))
    with smtplib.SMTP("127.0.0.1", node.ports["smtp"]) as client:
        client.sendmail(ALICE, [ALICE, BOB], message("tell me"), (), ["NOTIFY=SUCCESS"])
    say(node, ANN, "info@example.test", TEXT.format("forwarded"))
    wait_until(lambda: len(mails(node, "INBOX")) == 5, "all mails and the notice")


def filter_mail(node):
    """Spam goes to Junk: directly, by the queue, and after it was accepted unjudged."""
    send(node, spam("spam for one", DATED))
    send(node, spam("spam for two", DATED), recipients=(ALICE, BOB))
    node.change_config('filter.digest = "off"', 'filter.digest = "off"\nfilter.after_commit = "always"')
    node.run("reload")
    send(node, spam("spam that was judged later", DATED))
    wait_until(lambda: len(mails(node, "Junk")) == 3, "all spam")
    node.change_config('filter.after_commit = "always"\n', "")
    node.run("reload")


def teach(node):
    """Of a campaign, by its user; of senders, by an operator."""
    send(node, parcel(1))
    with User(node) as alice:
        alice.do("INBOX", "parcel 1", "MOVE", "Junk")
    wait_until(lambda: learned(node, "spam") == 1, "the label")
    node.run("filter", "bad", "pest@remote.test")
    node.run("filter", "good", "--user", ALICE, "ann@remote.test")
    node.run("dkim", "add", "example.test", "--now")


def keep_mailboxes(node):
    with User(node, BOB) as bob:
        client = bob.client
        client.create('"a/b/c"')
        client.create("Letters")
        client.delete("Archive")
        client.create("Archive")  # By its name it has its use again.
        client.append("Letters", r"(\Seen mine $Forwarded)", '"17-Jul-2026 02:44:25 -0700"', b"Subject: appended\r\n\r\nBy IMAP.\r\n")
        client.append("Letters", None, None, b"Subject: to be expunged\r\n\r\n")
        bob.do("Letters", "to be expunged", "STORE", "+FLAGS", r"(\Deleted)")
        client.expunge()
        bob.do("INBOX", "by the queue", "COPY", '"a/b/c"')
        bob.do("INBOX", "by the queue", "STORE", "(UNCHANGEDSINCE 1000000000000)", "+FLAGS", r"(\Flagged)")
        bob.do("INBOX", "tell me", "COPY", "Trash")
        client.rename('"a/b"', '"x/y"')
        client.delete("a")
        client.create("gone")
        client.append("gone", None, None, b"Subject: gone\r\n\r\n")
        client.delete("gone")
        client.unsubscribe("Drafts")


def bring_mail(node):
    """An import with UIDs, and another one after flags have changed at the source."""
    maildir = Maildir(os.path.join(node.folder, "Maildir"))
    bases = [maildir.add("", number, "S") for number in (1, 2)]
    maildir.write("", "dovecot-uidlist", f"3 V1262234910 N90 Gc1968807dcfd026b0442000083ecc375\n7 :{bases[0]}\n9 PUIDL-of-old :{bases[1]}\n")
    node.run("user", "add", DORA, "--password-stdin", stdin="first\n")
    node.run("import", "maildir", DORA, maildir.path)
    path = os.path.join(maildir.path, "cur", bases[0])
    os.rename(path + ":2,S", path + ":2,FS")
    node.run("import", "maildir", DORA, maildir.path)


def keep_accounts(node):
    node.run("user", "passwd", DORA, "--password-stdin", stdin="posthorn\n")
    node.run("user", "quota", DORA, "--mails", "10")
    for number in range(6):
        send(node, message(f"letter {number}"), recipients=(DORA,))
    wait_until(lambda: len(mails(node, "INBOX", DORA)) == 9, "the warning of a full mailbox")
    node.run("user", "add", "dave@example.test", "--password-stdin", stdin="posthorn\n")
    node.run("user", "remove", "--yes", "--purge", "dave@example.test")
    submit(node, "friend@far.test", "friend@remote.test")


def keep_values(node):
    """Account values that are set, replaced and removed, and some that go with their account."""
    node.run("user", "add", "erin@example.test", "--password-stdin", stdin="posthorn\n")
    for account in (ALICE, DORA, "erin@example.test"):
        for name, text in (("site/Büro 1", "first"), ("site/Büro 1", "second\0\n"), ("site/empty", ""), ("site/gone", "gone"),
                           ("secret/token", "throwaway")):
            node.run("user", "values", account, "--set", name, stdin=text)
        node.run("user", "values", account, "--remove", "site/gone")
    node.run("user", "remove", "--yes", "--purge", "erin@example.test")


def share_and_undelete(node):
    """What was deleted so far is forgotten. Then alice works in a folder of bob's, and some of what she deletes comes back."""
    node.change_config(f"undelete.keep_days = {YEARS * 365}", "undelete.keep_days = 0")
    node.run("reload")
    wait_until(lambda: not rows(node, "undelete", "list", BOB), "that the deleted mail is gone")
    node.change_config("undelete.keep_days = 0", f"undelete.keep_days = {YEARS * 365}")
    node.run("reload")
    node.run("acl", "grant", BOB, ALICE, "--folder", "Letters")
    shared = f"Other Users/{BOB}/Letters"
    with MailboxUser(node, ALICE) as alice:
        for subject in ("by alice", "undeleted", "stays deleted"):
            alice.add(shared, subject, "theirs")
        alice.act(shared, "by alice", "STORE", r"+FLAGS (\Seen)")
        alice.expunge(shared, "deleted")
    node.run("undelete", "mail", BOB, str(rows(node, "undelete", "list", BOB, "--subject", "undeleted")[0]["id"]))


def run_script(node):
    """It files and redirects. The mail waits for its other recipient, so the queue keeps the slot that the redirect has used."""
    script = os.path.join(node.folder, "main.sieve")
    with open(script, "w") as file:
        file.write(SCRIPT)
    node.run("sieve", "put", BOB, "main", script, "--activate")
    send(node, message("scripted"), recipients=(BOB, "info@example.test"))
    wait_until(lambda: "scripted" in mails(node, "Letters", BOB), "the filed mail")


def hold_mail(node):
    """Digests tell of it, one user has it released, the other one's waits."""
    path = os.path.join(node.folder, "letter.eml")
    with open(path, "w", newline="") as file:
        file.write(letter("lighthouse"))
    node.run("filter", "learn", "--ham", path)
    send(node, spam("worst", f"From: {ALICE}\r\n"), sender=ALICE, recipients=(ALICE, BOB))
    soon = datetime.datetime.now() + datetime.timedelta(minutes=1)
    node.change_config('filter.digest = "off"', f'filter.digest = "{soon:%H:%M}"')
    node.run("reload")
    wait_until(lambda: node.log().count("held_digest_queued") == 2, "the digests", seconds=100)
    wait_until(lambda: release_address(node, ALICE), "alice's digest")
    write(node, release_address(node, ALICE))
    wait_until(lambda: "worst" in mails(node, "INBOX"), "the released mail")


def release_address(node, account):
    """Where its digest of held mail takes answers; None: it has none."""
    inbox = mails(node, "INBOX", account)
    digest = inbox.get("A mail for you is in quarantine") or inbox.get("A mail is held back for you")  # As older volumes have it.
    return digest and email.utils.parseaddr(digest["Reply-To"])[1]


def submit(node, *recipients):
    """From alice; nobody can reach far.test."""
    with smtplib.SMTP("127.0.0.1", node.ports["submission"]) as client:
        client.login(ALICE, "posthorn")
        for recipient in recipients:
            client.sendmail(ALICE, [recipient], message(f"to {recipient}"))


def queue_mail(node):
    submit(node, "waits@far.test", "held@far.test", "removed@far.test")
    node.run("queue", "hold", "--recipient", "held@far.test")
    node.run("queue", "remove", "--yes", "--recipient", "removed@far.test")
    node.run("queue", "requeue", "--recipient", "waits@far.test")


def fold(node):
    """Large mail that comes and goes makes snapshots worth while, in the partitions of all users and of the queue."""
    node.run("user", "quota", DORA, "--mails", "none")
    for _ in range(3):
        for number in range(4):
            send(node, GOOD.replace("good", f"large {number}") + ("x" * 70 + "\r\n") * 3400, recipients=(ALICE, BOB, DORA))
        for account in (ALICE, BOB, DORA):
            wait_until(lambda account=account: len(uids_of(node, account, "large")) == 4, "large mail")
            with User(node, account) as user:
                user.client.select("INBOX")
                user.client.uid("STORE", ",".join(uids_of(node, account, "large")), "+FLAGS.SILENT", r"(\Deleted)")
                user.client.expunge()
    node.run("user", "values", DORA, "--set", "site/late", "--if-revision", "0", stdin="in an entry behind the snapshot")


def uids_of(node, account, subject):
    with User(node, account) as user:
        user.client.select("INBOX", readonly=True)
        return user.client.uid("SEARCH", "SUBJECT", f'"{subject}"')[1][0].decode().split()


def found(node):
    """The last node of a cluster of four, with copies that it gave up and got again, mail in a queue of its own, and a token for the next one."""
    def is_settled(count=None):
        status = json.loads(node.run("cluster", "status", "--json").stdout)
        every = status["partitions"]["all"]
        return status["partitions"]["settled"] == every == (count or every) and all(row.get("copies") for row in status["nodes"])

    node.change_config('cluster.listen = ["127.0.0.1:0"]', 'cluster.listen = ["127.0.0.1:7770"]')
    node.start()
    node.run("cluster", "init")
    send(node, message("at the first node"))
    with contextlib.ExitStack() as stack:
        for number in (2, 3, 4):
            other = ClusterNode(number, os.path.join(node.folder, str(number)), ANY_PORTS, volume_size="256MiB")
            other.start()
            stack.callback(other.kill)
            other.ask("join", "127.0.0.1:7770", "--token", json.loads(node.run("cluster", "token", "--json").stdout)["token"])
        wait_until(is_settled, "that the copies are spread", seconds=120)
        submit(node, "waits@far.test")
        node.run("queue", "hold", "--all")
        node.run("cluster", "remove", "4", "--yes")
        wait_until(is_settled, "that all are back", seconds=120)
    wait_until(lambda: node.run("cluster", "status", "--json").stdout.count('"is_linked":true') == 1, "that it misses the others")
    node.run("cluster", "force", "--yes")
    wait_until(lambda: is_settled(261), "the end of the queue partitions that have no mail", seconds=120)
    node.run("cluster", "token")
    send(node, message("at the last node"))


def organise(node):
    """The erasure in the middle turns all that came before into snapshots, and what follows stays in entries. Returns the secrets."""
    node.start()
    node.run("domain", "add", "managed.test", "--quota", "1GiB", "--accounts-max", "50")
    for account in (FORMER_ADDRESS, LOCKED, ERASED, HALF_ERASED):
        node.run("user", "add", account, "--password-stdin", stdin="posthorn\n")
    for account in (ALICE, FORMER_ADDRESS, LOCKED, ERASED):
        send(node, message(f"for {account}"), recipients=(account,))
    send(node, message("for two"), recipients=(BOB, ERASED))
    wait_until(lambda: not rows(node, "queue", "list"), "an empty queue")
    node.run("alias", "add", "sales@managed.test", FORMER_ADDRESS, ERASED)
    node.run("role", "set", FORMER_ADDRESS, "domain-admin", "--domain", "managed.test")
    node.run("user", "set", FORMER_ADDRESS, "--name", "Carol Müller")
    (app_password,) = rows(node, "app-password", "add", FORMER_ADDRESS, "phone", "--scope", "imap")
    node.run("user", "erase", ERASED, "--yes")
    node.run("user", "rename", FORMER_ADDRESS, RENAMED)
    node.run("user", "lock", LOCKED)
    node.run("list", "add", "staff@managed.test", RENAMED, BOB, "--members-only", "--owner", BOB)
    (token,) = rows(node, "token", "add", "provisioning", "domain-admin", "--domain", "managed.test")
    node.run("user", "remove", "--yes", "--purge", HALF_ERASED)
    return {"app_password": app_password["password"], "token": token["token"]}


def begin_erasure(node):
    """Returns in the second between its entry ForgetAddress and the snapshots that replace that entry."""
    node.run("user", "erase", HALF_ERASED, "--removed", "--yes", "--no-wait")
    wait_until(lambda: rows(node, "user", "erasures")[0]["step"] == "overwriting", "the removal")


def write_accounts(name):
    with golden_node() as node:
        secrets = organise(node)
        write_volume(name, node, before_kill=begin_erasure)
    with open(os.path.join(GOLDEN, name, "secrets.json"), "w") as file:
        print(json.dumps(secrets, indent=1), file=file)


def pack_mail(node):
    """Packed entries and parts of all forms, and chunks that are compressed or not. The large file repeats, to keep the volume small."""
    def with_file(subject, file, line_length=76):
        return message(subject, "", MULTIPART).encode() + multipart_body("See the file.", file, line_length)

    def send_bytes(mail, *recipients):
        with smtplib.SMTP("127.0.0.1", node.ports["smtp"]) as client:
            client.sendmail("you@example.org", recipients, mail)

    photo, table = random.Random(1).randbytes(30_001), bytes(range(251)) * 1_200
    node.start()
    send(node, message("compressed", "A line of a letter.\r\n" * 200))
    send(node, message("long text", "A line of a long letter.\r\n" * 12_000))
    send_bytes(with_file("photo", photo), ALICE)
    send_bytes(with_file("table", table), ALICE)
    send_bytes(with_file("table, forwarded", table, 64), BOB)
    send_bytes(with_file("for many", table, 72), ALICE, BOB)
    send_bytes(with_file("small, for many", photo, 72), ALICE, BOB)
    wait_until(lambda: not rows(node, "queue", "list"), "an empty queue")
    await_packed(node)


def write_packed(name):
    with golden_node() as node:
        pack_mail(node)
        write_volume(name, node)


def serve_jmap(node):
    """From the next start on."""
    node.change_config("dev = true", 'dev = true\npublic.listen_tls = ["127.0.0.1:0"]')
    node.await_welcome = functools.partial(node.await_welcome, last="public-https")


def jmap_client(node):
    return JmapClient("127.0.0.1", node.ports["public-https"])


def jmap_state_of(node):
    """The ids and states that a client of alice's has."""
    with jmap_client(node) as alice:
        emails = alice.call("Email/get", ids=alice.call("Email/query")["ids"], properties=["subject", "threadId", "mailboxIds", "keywords"])
        folders = alice.call("Mailbox/get", properties=["name", "parentId", "sortOrder"])
        submissions = alice.call("EmailSubmission/get", properties=["emailId", "undoStatus"])
    return {"emails": emails["list"], "state": emails["state"], "folders": folders["list"], "submissions": submissions["list"]}


def submit_by_jmap(alice, subject, parameters):
    blob = alice.upload(f"From: {ALICE}\r\nTo: {BOB}\r\nSubject: {subject}\r\n\r\nBy JMAP.\r\n".encode()).json()["blobId"]
    draft = alice.call("Email/import", emails={"new": {"blobId": blob, "mailboxIds": {alice.mailboxes()["Drafts"]: True}}})["created"]["new"]
    envelope = {"mailFrom": {"email": ALICE, "parameters": parameters}, "rcptTo": [{"email": BOB}]}
    identity = alice.call("Identity/get")["list"][0]["id"]
    made = alice.call("EmailSubmission/set", create={"new": {"identityId": identity, "emailId": draft["id"], "envelope": envelope}})
    return made["created"]["new"]["id"]


def use_jmap(node):
    """The erasure in the middle turns all that came before into snapshots. Nothing is left that time would change."""
    serve_jmap(node)
    node.start()
    send(node, message("plan", headers="Message-ID: <plan@remote.test>\r\n"))
    send(node, message("Re: plan", headers="References: <plan@remote.test>\r\n"))
    with jmap_client(node) as alice:
        alice.call("Email/query")
        submit_by_jmap(alice, "held", {"HOLDFOR": "86400"})
        node.run("scheduled", "hold", ALICE)
        node.run("user", "add", ERASED, "--password-stdin", stdin="posthorn\n")
        node.run("user", "erase", ERASED, "--yes")
        folder = alice.call("Mailbox/set", create={"new": {"name": "Plans"}})["created"]["new"]["id"]
        alice.call("Mailbox/set", update={folder: {"name": "Old plans", "sortOrder": 7}}, destroy=[alice.mailboxes()["Junk"]])
        (reply,) = alice.call("Email/query", filter={"subject": "Re:"})["ids"]
        for patch in ({f"mailboxIds/{folder}": True, "keywords/$flagged": True}, {"mailboxIds": {folder: True}}):
            alice.call("Email/set", ifInState=alice.call("Email/get", ids=[])["state"], update={reply: patch})
        sent = submit_by_jmap(alice, "sent", None)
        wait_until(lambda: "sent" in mails(node, "INBOX", BOB), "the submitted mail")
        wait_until(lambda: alice.call("EmailSubmission/set", destroy=[sent]).get("destroyed"), "the end of its submission")
    with JmapClient("127.0.0.1", node.ports["public-https"], BOB) as bob:
        bob.call("Email/query")


def write_jmap(name):
    with golden_node() as node:
        use_jmap(node)
        seen = jmap_state_of(node)
        write_volume(name, node)
    with open(os.path.join(GOLDEN, name, "jmap.json"), "w") as file:
        print(json.dumps(seen, indent=1), file=file)


def dav_state_of(node):
    """What a client of alice's has of each collection."""
    with jmap_client(node) as transport:
        alice = DavClient(transport)
        return {path: {"name": alice.properties(path, "D:displayname").text("D:displayname"), "etags": alice.etags(path),
                       "objects": {name: content.decode() for name, content in alice.objects(path).items()}}
                for path in (CALENDAR, CALENDARS + "work/", BOOK)}


def use_dav(node):
    """The erasure in the middle turns all that came before into snapshots. Returns a sync token from then."""
    serve_jmap(node)
    node.start()
    send(node, message("beside the calendars"))
    with jmap_client(node) as transport:
        alice = DavClient(transport)
        alice.store(BOOK + "erika.vcf", card("erika", "EMAIL:erika@far.test"))
        for name in ("kept", "changed", "deleted", "moved", "early"):
            alice.store(f"{CALENDAR}{name}.ics", event(name, "RRULE:FREQ=WEEKLY"))
        alice.delete(CALENDAR + "early.ics")
        _, token = alice.sync(CALENDAR)
        node.run("user", "add", ERASED, "--password-stdin", stdin="posthorn\n")
        node.run("user", "erase", ERASED, "--yes")
        for name in ("work", "gone"):
            alice.make(f"{CALENDARS}{name}/", name.title())
        alice.store(CALENDARS + "gone/with-it.ics", event("with-it"))
        alice.store(CALENDAR + "changed.ics", event("changed", summary="Grüße"))
        head, tail = event("imported-1").split(b"END:VCALENDAR")[0], event("imported-2").partition(b"BEGIN:VEVENT")
        statuses = [alice.delete(CALENDARS + "gone/"), alice.delete(CALENDAR + "deleted.ics"),
                    alice.http("MOVE", CALENDAR + "moved.ics", Destination=CALENDARS + "work/moved.ics").status,
                    alice.http("POST", CALENDARS + "work/", head + b"".join(tail[1:])).status]
        assert statuses == [204, 204, 201, 200], statuses
    return token


def write_dav(name):
    with golden_node() as node:
        seen = {"token": use_dav(node), "collections": dav_state_of(node)}
        write_volume(name, node)
    with open(os.path.join(GOLDEN, name, "dav.json"), "w") as file:
        print(json.dumps(seen, indent=1), file=file)


def write_lists(name):
    """One post waits. Of another, which was approved, the copy for an outside member is in the queue.

    The list has no owner, whom each start would remind.
    """
    with golden_node() as node:
        start(node)
        node.run("list", "add", MODERATED, ALICE, BOB, "pat@far.test", "--moderation", "everybody", "--list-fields")
        for subject in ("approved", "waiting"):
            send(node, message(subject), recipients=(MODERATED,))
        wait_until(lambda: len(rows(node, "list", "posts", MODERATED)) == 2, "the posts")
        ids = {post["subject"]: post["id"] for post in rows(node, "list", "posts", MODERATED)}
        node.run("list", "approve", MODERATED, ids["approved"])
        wait_until(lambda: mails(node, "INBOX") and mails(node, "INBOX", BOB) and rows(node, "queue", "list", "--recipient", "pat@far.test")
                   and len(rows(node, "queue", "list")) == 2, "the copies")
        write_volume(name, node)


def write_grants(name):
    """Each type of entry that changes the access list, and then a revocation that expects the revision which they have left."""
    with golden_node() as node:
        serve_jmap(node)
        start(node)
        # With a collection, the state leaves out CHANGING_VALUES.
        node.call("collection.create", address=BOB, kind="calendar", name="plans")
        node.call("mailbox.prepare", address=BOB, mailbox="Private")
        node.run("acl", "grant", BOB, ALICE, "--rights", "read")
        node.run("acl", "revoke", BOB, ALICE, "--folder", "Private")
        node.call("mailbox.prepare", address=BOB, mailbox="Private/Imported/2026", uid_validity=4000000000)
        node.call("mailbox.prepare", address=BOB, mailbox="Old/Letters")
        node.call("mailbox.rename", address=BOB, mailbox="Old", to="Private/Moved/Old")
        with JmapClient("127.0.0.1", node.ports["public-https"], BOB) as bob:
            assert bob.call("Mailbox/set", create={"new": {"name": "Doctor", "parentId": bob.mailboxes()["Private"]}})["created"]
        node.call("mailbox.rename", address=BOB, mailbox="INBOX", to="Private/Former inbox")
        node.call("mailbox.rename", address=BOB, mailbox="Private/Doctor", to="Doctor")
        node.call("mailbox.prepare", address=BOB, mailbox="Restricted/Sub")
        node.run("acl", "revoke", BOB, ALICE, "--folder", "Trash")
        send(node, message("own"))
        wait_until(lambda: mails(node, "INBOX"), "the mail")
        write_volume(name, node)


def queue_each_role(node):
    """Each mail waits for its recipient at far.test, and so keeps all its roles in the queue."""
    def submit_as(sender, *recipients):
        with smtplib.SMTP("127.0.0.1", node.ports["submission"]) as client:
            client.login(BOB, "posthorn")
            client.sendmail(sender, recipients, f"From: {sender}\r\nSubject: for {recipients[0]}\r\n\r\nA mail.\r\n")

    send(node, message("own"))
    node.run("domain", "add", "managed.test")
    for account in (VAULT, BOSS, DORA, CLERK, KEEPER):
        node.run("user", "add", account, "--password-stdin", stdin="posthorn\n")
    node.run("team", "add", TEAM, BOB)
    node.run("domain", "set", "example.test", "--archive", VAULT)
    node.run("domain", "set", "managed.test", "--archive", KEEPER)
    node.run("user", "spread-archive", VAULT, "--yes")
    node.run("policy", "set", "--account", BOB, "--sent-copy", BOSS)
    submit_as(TEAM, "copies@far.test", CLERK)
    node.run("policy", "set", "--account", BOB, "--sent-copy", "inherit")
    wait_until(lambda: "for copies@far.test" in mails(node, "INBOX", BOSS), "the policy's copy")
    node.run("domain", "set", "example.test", "--archive", "none")
    submit_as(BOB, "named@far.test", KEEPER)
    node.run("sieve", "put", DORA, "main", "-", "--activate", stdin=ROLES_SCRIPT)
    say(node, "reply@far.test", DORA, f"From: reply@far.test\r\nTo: {DORA}\r\nSubject: away?\r\n\r\nA mail.\r\n")
    node.run("alias", "add", "chief@example.test", "postmaster@far.test")
    node.change_config(f'postmaster = "{ALICE}"', 'postmaster = "chief@example.test"')
    node.run("reload")
    node.run("alias", "add", "gone@example.test", "no-such@remote.test")
    say(node, "", "gone@example.test", message("bounces twice"))
    for recipient in ("redirect@far.test", "reply@far.test", "postmaster@far.test"):
        wait_until(lambda recipient=recipient: rows(node, "queue", "list", "--recipient", recipient), f"the mail for {recipient}")
    node.change_config('postmaster = "chief@example.test"', f'postmaster = "{ALICE}"')
    node.run("reload")


def write_marks(name):
    """For a program before cluster version 7, whose envelopes have marks in the place of roles."""
    with golden_node() as node:
        start(node)
        queue_each_role(node)
        write_volume(name, node)


def leave_outcomes(node, name):
    """A script files and may not redirect, another server refuses, an operator holds, and an archive is replaced."""
    account, archive = f"{name}@managed.test", f"{name}-archive@managed.test"
    for one in (account, archive):
        node.run("user", "add", one, "--password-stdin", stdin="posthorn\n")
    node.run("sieve", "put", account, "main", "-", "--activate", stdin='require "fileinto"; fileinto "Archive"; redirect "home@far.test";')
    node.run("policy", "set", "--account", account, "--forwarding", "forbidden")
    node.run("user", "quota", archive, "--bytes", "1")
    node.run("domain", "set", "managed.test", "--archive", archive)
    send(node, message(f"{name} script"), recipients=(account, "info@example.test"))
    wait_until(lambda: rows(node, "queue", "list", "--recipient", archive, "--state", "held"), "the failed copy")
    node.run("domain", "set", "managed.test", "--archive", KEEPER)
    node.run("queue", "replace-archive", archive, KEEPER)
    wait_until(lambda: f"{name} script" in mails(node, "INBOX", KEEPER) and mails(node, "Archive", account), "the copies")
    before = rows(node, "user", "show", BOB)[0]["mails"]
    with smtplib.SMTP("127.0.0.1", node.ports["submission"]) as client:
        client.login(BOB, "posthorn")
        for recipient in (f"no-{name}@remote.test", f"held-{name}@far.test"):
            client.sendmail(BOB, [recipient], f"From: {BOB}\r\nSubject: for {recipient}\r\n\r\nA mail.\r\n")
    node.run("queue", "hold", "--recipient", f"held-{name}@far.test")
    wait_until(lambda: rows(node, "user", "show", BOB)[0]["mails"] > before, "the bounce")


def write_roles(name):
    """The erasure in the middle turns all that came before into snapshots, and the same outcomes follow in entries."""
    with golden_node() as node:
        start(node)
        queue_each_role(node)
        leave_outcomes(node, "early")
        node.run("user", "add", ERASED, "--password-stdin", stdin="posthorn\n")
        node.run("user", "erase", ERASED, "--yes")
        leave_outcomes(node, "late")
        write_volume(name, node)


def secrets_of(name):
    with open(os.path.join(GOLDEN, name, "secrets.json")) as file:
        return json.load(file)


def write_backup(name, node):
    keys = ["backup.key"] if is_encrypted(name) else []
    for key in keys:
        node.run("backup", "key", os.path.join(node.folder, key))
    node.run("backup", os.path.join(node.folder, "backup"), *key_options(name, node))
    pack(name, node, "backup", *keys)


def write_volume(name, node, before_kill=None):
    """The data of the node, which is killed, and all that its users and its operator saw until then."""
    state = state_of(node)
    if before_kill:
        before_kill(node)
    node.kill()
    pack(name, node, *[one for one in KEPT if os.path.exists(os.path.join(node.folder, one))])
    with open(os.path.join(GOLDEN, name, "expected.json"), "w") as file:
        json.dump(state, file, indent=1, sort_keys=True, ensure_ascii=False)
        file.write("\n")


def expected_of(name):
    """What write_volume has seen."""
    with open(os.path.join(GOLDEN, source_of(name), "expected.json")) as file:
        state = json.load(file)
    for values in state.get("values", {}).values():
        for value in values.values():
            value.pop("preview", None)  # Derived for display. The member "base64" has the bytes.
    return state


def main():
    """NAME has the whole log, NAME-snapshots what is left of it once snapshots were made, the others what their names say."""
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    name = sys.argv[1]
    if is_backup(name):
        with golden_node() as node:
            unpack(source_of(name), node)
            start(node)
            write_backup(name, node)
        return
    writers = {"-accounts": write_accounts, "-dav": write_dav, "-grants": write_grants, "-jmap": write_jmap,
               "-lists": write_lists, "-packed": write_packed, "-roles": write_roles}
    if name.endswith("-marks"):
        write_marks(name)
        return
    for ending, write_one in writers.items():
        if name.endswith(ending):
            write_one(name)
            return
    for ending, write_one in writers.items():
        write_one(name + ending)
    with golden_node() as node:
        live(node)
        write_backup(f"{name}-backup", node)
        write_volume(name, node)
        node.start()
        fold(node)
        write_volume(f"{name}-snapshots", node)
    with golden_node() as node:
        found(node)
        write_volume(f"{name}-cluster", node)


if __name__ == "__main__":
    main()
