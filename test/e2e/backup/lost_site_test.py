"""Follows docs/guide/backup.md, with its own commands: five nodes are backed up, lost with all their files, and come back as three."""

import base64
import imaplib
import json
import os
import pathlib
import random
import re
import shlex
import shutil
import smtplib
import sys
from typing import Any

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.cluster_case import ALICE, BOB, PATIENCE, ClusterCase, run_cluster_tests
from fixtures.posthorn_node import POSTHORN, ROOT, free_port, message, wait_until
from life.topics.policies import PASSKEY

# tools/ is on the path by posthorn_node.
from cluster_ledger import close, open_inbox
from cluster_nodes import ClusterNode, await_fronts, settle

TEAM = "desk@example.test"
USERS = [ALICE, *(f"user{number}@example.test" for number in range(6))]
SCRIPT = 'require "fileinto";\nif header :contains "subject" "invoice" { fileinto "Work"; }\n'
OLD_SIZE, NEW_SIZE = 128 << 20, 96 << 20


def blocks_below(heading: str) -> list[str]:
    page = pathlib.Path(ROOT, "docs/guide/backup.md").read_text()
    section = page.split(f"\n## {heading}\n")[1].split("\n## ")[0]
    return re.findall(r"^```\w*\n(.*?)^```", section, re.MULTILINE | re.DOTALL)


def prose_command(text: str) -> str:
    assert f"`{text}`" in pathlib.Path(ROOT, "docs/guide/backup.md").read_text()
    return text


def folders_of(node: ClusterNode, user: str) -> dict[bytes, Any]:
    """All that a mail client shows, also of shared folders."""
    client, _ = open_inbox(node, user)
    try:
        folders = {}
        for row in client.list()[1]:
            assert isinstance(row, bytes)
            name = row.split(b' "/" ')[1].decode()
            if b"\\Noselect" in row:
                continue
            count = int(client.select(name, readonly=True)[1][0] or 0)
            validity = client.response("UIDVALIDITY")[1]
            parts = client.uid("FETCH", "1:*", "(FLAGS INTERNALDATE BODY.PEEK[])")[1] if count else []
            mails = [(re.sub(rb" ?\\Recent ?", b"", part[0]), part[1]) for part in parts if isinstance(part, tuple)]
            folders[row] = validity, client.myrights(name)[1], mails
        return folders
    finally:
        close(client)


class LostSiteTest(ClusterCase):
    maxDiff = 4000

    def setUp(self) -> None:
        super().setUp()
        self.target = os.path.join(self.folder, "off-site")
        self.saved_key = os.path.join(self.folder, "saved.key")
        self.new_ips = [f"{self.network}.{number}" for number in (11, 12, 13)]
        self.places = {"/mnt/backup/posthorn": self.target, "/root/saved.key": self.saved_key, "100GiB": str(NEW_SIZE),
                       "example.org": "example.test"}
        self.places |= {f"192.0.2.{11 + at}": f"{ip}:{self.ports['cluster']}" for at, ip in enumerate(self.new_ips)}

    def localized(self, node: ClusterNode, text: str) -> str:
        for old, new in (self.places | {"/etc/posthorn": node.folder}).items():
            text = text.replace(old, new)
        return text

    def follow(self, node: ClusterNode, block: str) -> str:
        """Returns what the commands have printed."""
        printed = ""
        for line in self.localized(node, block).replace("\\\n", "").splitlines():
            match shlex.split(line, comments=True):
                case ["posthorn", "restore", *words] if "--nodes" in words:
                    # All of 127/8 is this machine's, so its addresses cannot tell the nodes apart.
                    printed += self.succeed(node, "restore", *words, "--node", str(node.number))
                case ["posthorn", *words]:
                    printed += self.succeed(node, *words)
                case ["rm", node.config, "/etc/aliases"]:
                    os.remove(node.config)
                case ["systemctl", "stop", "posthorn"]:
                    node.stop()
                case ["systemctl", "enable", "--now", "posthorn"]:
                    node.start()
                case _:
                    self.fail(f"the guide has a command that this test does not know: {line}")
        return printed

    def succeed(self, node: ClusterNode, *words: str) -> str:
        done = node.run(*words, check=False)
        self.assertEqual(done.returncode, 0, f"{words}: {done.stdout}{done.stderr}")
        return str(done.stdout)

    def make_site(self) -> list[ClusterNode]:
        rules = pathlib.Path(self.folder, "rules")
        rules.write_text("spam 100 Subject: ^spam\n")
        more = f'''zone = "old hall"
            [deliver]
            routes = ["far.test smtp:127.0.0.1:{free_port()}"]
            [queue]
            retry_min = 3600
            retry_max = 3600
            [filter]
            rules = "{rules}"
            steps_off = ["header", "attachment", "signals", "reverse_dns", "spf", "dkim", "dmarc", "learn"]
            suspect_at = 40
            held_at = 50
            '''
        nodes: list[ClusterNode] = self.make_small_cluster(5, volume_size=str(OLD_SIZE), mail='relay_domains = ["far.test"]', more=more)
        home = settle(nodes)
        await_fronts(self.without(nodes, home))
        home.add_accounts(USERS[1:])
        script = pathlib.Path(self.folder, "script")
        script.write_text(SCRIPT)
        for words in (("team", "add", TEAM, ALICE), ("alias", "add", "sales@example.test", ALICE, USERS[1]),
                      ("sieve", "put", ALICE, "main", str(script), "--activate"), ("role", "set", BOB, "helpdesk"),
                      ("token", "add", "reports", "helpdesk"), ("dkim", "add", "example.test"),
                      ("hold", "add", USERS[2], "--reason", "a case")):
            self.succeed(home, *words)
        self.app_password = json.loads(self.succeed(home, "app-password", "add", USERS[3], "phone", "--json"))["password"]
        home.call("second_factor.add_passkey", address=BOB, **PASSKEY)
        # Only the last node's file has this, and the others have it from the cluster.
        self.edit(nodes[4], 'domains = ["example.test"]', 'domains = ["example.test", "second.test"]')
        self.succeed(nodes[4], "reload")
        return nodes

    def use_site(self, nodes: list[ClusterNode]) -> None:
        client, _ = open_inbox(nodes[0], ALICE)
        client.create("Work")
        client.setacl("Work", USERS[1], "lr")
        attachment = base64.encodebytes(random.randbytes(400_000)).decode().replace("\n", "\r\n")
        for node in nodes:
            with smtplib.SMTP(node.ip, node.ports["smtp"], "client.test", PATIENCE) as smtp:
                for user in (*USERS, TEAM):
                    headers = f"Message-ID: <{node.number}.{user}>\r\n"
                    smtp.sendmail("you@example.org", user, message(f"from node {node.number}", headers=headers))
                smtp.sendmail("you@example.org", USERS[:3], message(f"invoice {node.number}", body=attachment))
                smtp.sendmail("you@example.org", "you@far.test", message(f"deferred {node.number}"))
                smtp.sendmail(f"sender{node.number}@spam.test", USERS[node.number], message(f"spam {node.number}"))

        def is_quiet() -> bool:
            rows = nodes[0].call("queue.list")["mails"]
            return len(rows) == 10 and all(row["class"] == "held" or row.get("last_answer") for row in rows)
        wait_until(is_quiet, "that only deferred and quarantined mail is queued", PATIENCE)
        client.select("INBOX")
        client.store("1:2", "+FLAGS", "(\\Flagged $Work)")
        client.store("3", "+FLAGS", "(\\Deleted)")
        client.expunge()
        close(client)

    def rows(self, node: ClusterNode, command: str) -> list[dict[str, Any]]:
        def without_durations(row: dict[str, Any]) -> dict[str, Any]:
            return {name: value for name, value in row.items() if not name.endswith("_seconds")}
        return [json.loads(line, object_hook=without_durations) for line in self.succeed(node, *command.split(), "--json").splitlines()]

    def survey(self, node: ClusterNode) -> dict[str, Any]:
        """All that users and the operator see, and that a restore must not change."""
        seen: dict[str, Any] = {user: folders_of(node, user) for user in USERS}
        for command in ("alias list", "role list", "token list", "dkim list", "hold list", "team list", "queue list", "quarantine list",
                        f"sieve list {ALICE}", f"sieve get {ALICE} main", f"acl list {TEAM}", f"undelete list {ALICE}"):
            seen[command] = self.rows(node, command)
        seen["second factor"] = node.call("second_factor.show", address=BOB)
        seen["ids"] = [node.call("user.show", address=user)["id"] for user in USERS]
        seen["domains"] = node.call("status")["serving"]["domains"]
        seen["audit"] = [row for row in self.rows(node, "audit") if row["time_us"] <= self.audited_until]
        seen["traces"] = self.rows(node, "trace --from you@example.org --limit 100")
        return seen

    def back_up(self, node: ClusterNode) -> None:
        keys, commands = blocks_below("Back up")
        self.follow(node, prose_command("posthorn backup key"))
        shutil.copy(os.path.join(node.folder, "backup.key"), self.saved_key)
        with open(node.config, "a") as config:
            config.write(self.localized(node, keys))
        self.follow(node, commands)

    def lose(self, nodes: list[ClusterNode]) -> None:
        for node in nodes:
            node.kill()
            shutil.rmtree(node.folder)
        os.remove(os.path.join(self.folder, "rules"))

    def new_machine(self, number: int) -> ClusterNode:
        """Machines have the same paths, so it gets those of an old one."""
        node = ClusterNode(number, os.path.join(self.folder, str(number)), self.ports)
        node.ip, node.program = self.new_ips[number - 1], [POSTHORN]
        self.addCleanup(self.end_and_check, node)
        return node

    def test_five_lost_nodes_come_back_as_three_new_ones(self) -> None:
        old = self.make_site()
        self.use_site(old)
        self.audited_until = self.rows(old[1], "audit")[0]["time_us"]
        before = self.survey(old[1])
        self.assertEqual(len(before["traces"]), 5 * (len(USERS) + 4))
        # A busy node may use the site's queue instead of its own.
        self.assertGreater(max(row["id"][:8] for row in before["queue list"]), "80000003", "mail is in the nodes' queues")
        self.back_up(old[0])
        self.send(old[0], ALICE, "in no backup")
        lost_uid = self.inbox(old[0])["in no backup"]
        self.lose(old)
        stored = b"".join(path.read_bytes() for path in pathlib.Path(self.target).rglob("*") if path.is_file())
        self.assertNotIn(b"example.test", stored)

        on_each_machine, on_one_node = blocks_below("Restore a cluster")
        new = [self.new_machine(number) for number in (1, 2, 3)]
        for node in new:
            self.follow(node, on_each_machine)
            self.assertEqual(os.path.getsize(os.path.join(node.folder, "volume.mffs")), NEW_SIZE)
        await_fronts(self.without(new, settle(new)))
        wait_until(lambda: (counts := new[0].call("cluster.status")["partitions"])["safe"] == counts["all"],
                   "three replicas of all", PATIENCE)
        for node in new:
            after = self.survey(node)
            for name, value in before.items():
                self.assertEqual(after[name], value, f"{name} at node {node.number}")
        with imaplib.IMAP4(new[1].ip, new[1].ports["imap"]) as client:
            client.login(USERS[3], self.app_password)

        self.assertIn("Mail is safe on three nodes", self.follow(new[0], on_one_node))
        self.send(new[2], ALICE, "new")
        self.assertGreater(self.inbox(new[2])["new"], lost_uid)
        held = new[1].call("quarantine.list", address=USERS[5])["mails"][0]
        self.succeed(new[1], "quarantine", "release", held["id"], USERS[5])
        self.assertIn("spam 5", self.inbox(new[0], USERS[5]))

        client, _ = open_inbox(new[0], ALICE)
        client.delete("Work")
        close(client)
        self.follow(new[1], blocks_below("Restore an account, a folder or a message")[0].splitlines()[0])


if __name__ == "__main__":
    run_cluster_tests()
