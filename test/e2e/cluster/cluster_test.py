"""Up to three real nodes have the same mail. Whichever of them die, hang or leave, clients keep all that they were told.

With OLDER_POSTHORN=PROGRAM a cluster of that program, with its engine beside it, is upgraded node by node (`make upgrade-test`).
"""

import contextlib
import json
import os
import pathlib
import re
import shutil
import smtplib
import socket
import subprocess
import sys
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.cluster_case import ACCOUNTS, ALICE, BOB, OLDER, PATIENCE, ClusterCase, run_cluster_tests
from fixtures.full_volume import heavy_mail
from fixtures.monitoring import unknown_names
from fixtures.outgoing_mail import queue_is_empty
from fixtures.posthorn_node import FAKETIME, POSTHORN, await_log, message, wait_until, with_clock
from fixtures.remote_server import RemoteServer
from fixtures.run_tests import long_test

# tools/ is on the path by posthorn_node.
from cluster_ledger import GONE, close, fetch, open_inbox
from cluster_nodes import DEFAULT_PARTITIONS, await_fronts, form, map_voters, partition_of, settle


class ClusterTest(ClusterCase):
    def test_no_signal_handler_runs_on_a_stack_of_the_raft_engine(self):
        node = self.make_node(1, more="[log]\nsteps_over_ms = 10000")
        node.ask("init")
        node.stop()
        calls = pathlib.Path(self.folder, "calls")
        node.program = ("strace", "-D", "-f", "--seccomp-bpf", "-o", calls, "-e", "trace=rt_sigaction", POSTHORN)
        node.start()
        actions = dict(re.findall(r"rt_sigaction\((SIG\w+), (\{[^}]*\})", calls.read_text()))
        handled = {name: action for name, action in actions.items() if "sa_handler=0x" in action}
        self.assertLessEqual({"SIGHUP", "SIGINT", "SIGTERM", "SIGPROF"}, set(handled))
        self.assertEqual([name for name, action in handled.items() if "SA_ONSTACK" not in action], [])

    def test_nothing_is_lost_whichever_nodes_die_or_hang(self):
        nodes = self.make_nodes(3)
        ledger = self.start_clients(nodes[:1])  # It founds the cluster while it serves.
        form(nodes)

        def go_on_without(victim, end):
            ledger.nodes = self.without(nodes, victim)
            end()
            ledger.await_progress()
            # A token is a change of the map.
            self.assertEqual(len(ledger.nodes[0].ask("token")["token"]), 104)
            victim.start()

        revision = 0
        for _ in range(2):
            home = settle(nodes)
            await_fronts(self.without(nodes, home))
            # The second compare-and-set succeeds only if the first has survived the failover.
            change = ("user", "values", ALICE, "--set", "site/leader", "--if-revision", str(revision), "--json")
            changed = self.without(nodes, home)[0].run(*change, stdin=str(home.number))
            revision = json.loads(changed.stdout)["revision"]
            go_on_without(home, home.kill)
        follower = self.without(nodes, settle(nodes))[0]
        go_on_without(follower, follower.kill)
        home = settle(nodes)
        go_on_without(home, home.stop)
        map_leader = nodes[settle(nodes).ask("status")["map_leader"] - 1]
        go_on_without(map_leader, map_leader.kill)

        home = settle(nodes)
        ledger.nodes = self.without(nodes, home)
        ledger.await_progress()
        with self.frozen(home):
            ledger.await_progress()
        ledger.nodes = nodes

        for count in (2, 3):
            home = settle(nodes)
            victims = [home, *self.without(nodes, home)][:count]
            for victim in victims:
                victim.kill()
            for victim in victims:
                victim.start()
            ledger.await_progress()
        self.assert_kept(ledger, settle(nodes))
        self.assertEqual([json.loads(node.run("user", "values", ALICE, "--json").stdout)["revision"] for node in nodes], [revision] * 3)
        wait_until(lambda: len({node.call("cluster.map")["digest"] for node in nodes}) == 1, "one map on all nodes", PATIENCE)

    def test_the_second_of_two_nodes_follows_and_can_take_over(self):
        first, second = nodes = self.make_nodes(2)
        form(nodes)
        wait_until(lambda: map_voters(first.call("cluster.status")) == [1], "that the first votes alone", PATIENCE)
        ledger = self.start_clients(nodes)
        # The node that has passed a client on dies, and nobody can tell whether the client has got the answer.
        with contextlib.closing(smtplib.SMTP(second.ip, second.ports["smtp"], "client.test")) as client:
            client.sendmail("you@example.org", ALICE, message("comes again"))
            self.kill(second, [first])
        wait_until(lambda: "cluster_link_closed" in first.log(), "that it says so", PATIENCE)
        self.send(first, ALICE, "comes again")
        ledger.await_progress()
        second.start()
        ledger.nodes = [second]
        settle(nodes)
        second.ask("remove", "1", "--yes")
        first.kill()
        self.refuses(second, "no other node", "drain", "2")
        self.assert_kept(ledger, second)

    def test_of_two_nodes_one_alone_warns_and_takes_mail_only_if_it_may(self):
        first, second = nodes = self.make_nodes(2, more="copies_min = 1")
        form(nodes)
        wait_until(lambda: not first.call("cluster.status")["has_one_copy"], "two copies", PATIENCE)
        self.send(first, ALICE, "on both")
        # The alert rules and the dashboard work with the coordinator and with any other node.
        self.assertEqual([unknown_names(self.page(node, "/metrics")) for node in nodes], [[], []])
        with self.frozen(second):
            self.send(first, ALICE, "on one")
            self.assertIn("no other replica is in sync", first.run("cluster", "status").stdout)
            self.assertIn("no other replica is in sync", first.run("status").stdout)
            self.assertIn("\nposthorn_cluster_one_copy 1\n", self.page(first, "/metrics"))
            self.edit(first, "copies_min = 1", "copies_min = 2")
            first.run("reload")
            with smtplib.SMTP(first.ip, first.ports["smtp"], "client.test") as client:
                client.ehlo()
                # Session threads learn a moment later that no mail can be taken.
                wait_until(lambda: client.rset() and client.mail("you@example.org")[0] == 451, "that MAIL is deferred")
        self.send(first, ALICE, "on both again")
        wait_until(lambda: "posthorn_cluster_one_copy 0" in self.page(first, "/metrics"), "the end of the alarm", PATIENCE)

        # All that was acknowledged without an alarm is on the second.
        self.send(first, ALICE, "last")
        first.kill()
        wait_until(lambda: not second.call("cluster.status")["serves_clients"], "that it is missed", PATIENCE)
        second.ask("force", "--yes")
        self.assertEqual(set(self.inbox(second)), {"on both", "on one", "on both again", "last"})

    @long_test
    def test_a_node_that_was_away_for_long_or_set_back_catches_up_by_itself(self):
        nodes = self.make_nodes(3, volume_size="128MiB", more="[undelete]\nkeep_days = 0")
        home = form(nodes)
        self.give_all_leaders_to(home, nodes)  # A former leader's newer index would not fit the older volume.
        away, other = self.without(nodes, home)
        self.send(home, ALICE, "before")
        settle(nodes)
        away.kill()
        volume = os.path.join(away.folder, "volume.mffs")
        subprocess.run(["cp", "--sparse=always", volume, volume + ".older"], check=True)
        # More comes and goes than a volume holds.
        self.append_and_expunge(home, message("brief", body=("x" * 998 + "\r\n") * 240).encode(), 600)
        self.send(home, ALICE, "meanwhile")
        away.start()
        settle(nodes)

        # With nobody there to tell it. Killed, it might have no note yet of this last second.
        away.stop()
        home.kill()
        other.kill()
        os.replace(volume + ".older", volume)
        away.start()
        wait_until(lambda: "cluster_volume_set_back" in away.log(), "that it notices", PATIENCE)
        home.start()
        other.start()
        settle(nodes)
        self.assertEqual([node.number for node in nodes if "cluster_volume_set_back" in node.log()], [away.number])
        self.assertNotIn("replica_lost", away.log())
        for node in (home, other):
            away.ask("drain", str(node.number))
        self.assertIs(settle(nodes), away)
        self.assertEqual(set(self.inbox(away)), {"before", "meanwhile"})

    def test_mail_that_rots_on_one_node_comes_anew_from_another(self):
        """Plain records, as a volume has them before it is converted."""
        nodes = self.make_nodes(3, volume_size="128MiB", volume="pack = false")
        home = form(nodes)
        self.give_all_leaders_to(home, nodes)  # Another node would also have the large mail as it received it.
        follower = self.without(nodes, home)[0]
        texts = {word: message(word, f"{word}\r\n" * lines) for word, lines in (("SMALL", 9_000), ("LARGE", 150_000))}
        with smtplib.SMTP(home.ip, home.ports["smtp"], "client.test") as client:
            for text in texts.values():
                client.sendmail("you@example.org", ALICE, text)
        self.send(home, ALICE, "behind them")
        settle(nodes)
        for node in (home, follower):
            with open(os.path.join(node.folder, "volume.mffs"), "r+b") as volume:
                for word in texts:
                    volume.seek(0)
                    volume.seek(volume.read().index(f"{word}\r\n".encode() * 8_000) + 30_000)
                    volume.write(b"#")
                volume.flush()
                os.fsync(volume.fileno())

        def assert_whole(node):
            client, _ = open_inbox(node, ALICE)
            for uid, text in enumerate(texts.values(), 1):
                self.assertIn(text.encode(), client.uid("FETCH", str(uid), "(BODY.PEEK[])")[1][0][1])
            close(client)
        assert_whole(home)
        wait_until(lambda: "posthorn_log_mails_mended_total 2\n" in self.page(home, "/metrics"), "the writes", PATIENCE)

        with self.assertRaises(subprocess.CalledProcessError) as scrub:
            follower.run("mffs", "scrub", "--rate", "1GiB")
        self.assertEqual((scrub.exception.returncode, scrub.exception.stdout.count("is repaired")), (3, 2))
        for node in (home, follower):
            node.stop()
            check = subprocess.run([POSTHORN, "mffs", "check", os.path.join(node.folder, "volume.mffs")],
                                   capture_output=True, text=True, check=False)
            self.assertIn(check.returncode, (0, 3), check.stdout)
            node.start()
        assert_whole(settle(nodes))

    @long_test
    def test_a_node_whose_snapshot_has_rotted_starts_and_gets_that_copy_anew(self):
        nodes = self.make_nodes(3, volume_size="128MiB", more="[undelete]\nkeep_days = 0")
        self.send(nodes[0], ALICE, "before")
        client, _ = open_inbox(nodes[0], ALICE)
        # Damage takes all that shares its sector. The names on both sides keep other records out of it.
        for number in range(60):
            client.create(f"{number:02}" + ("KnownFromASnapshotAlone" if number == 30 else "x" * 200))
        close(client)
        # The room of deleted mail comes back by a snapshot, which the others then get in place of the entries.
        self.append_and_expunge(nodes[0], heavy_mail("gone", 30_000), 670)
        home = form(nodes)
        rotten = self.without(nodes, home)[-1]
        rotten.stop()
        with open(os.path.join(rotten.folder, "volume.mffs"), "r+b") as volume:
            for found in re.finditer(b"KnownFromASnapshotAlone", volume.read()):
                volume.seek(found.start())
                volume.write(b"#")
        shutil.rmtree(os.path.join(rotten.folder, "index"))
        rotten.start()
        self.addCleanup(os.remove, os.path.join(rotten.folder, "volume.mffs"))  # It has bad sectors for good.
        home = settle(nodes)
        await_log(rotten, "the snapshot of this replica is damaged")
        # From now on no mail is taken without the new copy.
        self.kill(self.without(nodes, home, rotten)[0], [home, rotten])
        self.send(rotten, ALICE, "after")
        self.assertEqual(set(self.inbox(rotten)), {"before", "after"})

    @long_test
    def test_mail_is_refused_for_now_while_only_the_node_that_serves_has_room(self):
        first = self.make_node(1, more="[undelete]\nkeep_days = 0")
        nodes = [first, *(self.make_node(number, volume_size="128MiB", more="[undelete]\nkeep_days = 0") for number in (2, 3))]
        form(nodes)

        def answer_to_large():
            try:
                with smtplib.SMTP(first.ip, first.ports["smtp"], "client.test", PATIENCE) as client:
                    client.sendmail("you@example.org", ALICE, heavy_mail("large", 4_000_000))
                return 250
            except OSError as error:
                return getattr(error, "smtp_code", None)

        def is_emptied():
            with contextlib.suppress(*GONE), contextlib.ExitStack() as stack:
                client, _ = open_inbox(first, ALICE)
                stack.callback(close, client)
                client.uid("STORE", "1:*", "+FLAGS.SILENT", "(\\Deleted)")
                return client.expunge()[0] == "OK" and not fetch(client)

        wait_until(lambda: answer_to_large() == 452, "full volumes", PATIENCE)
        wait_until(is_emptied, "that mail is removed all the same", PATIENCE)
        wait_until(lambda: answer_to_large() == 250, "room for mail", PATIENCE)

    def test_the_last_node_is_forced_to_go_on_and_gives_no_id_twice(self):
        first, second, last = nodes = self.make_nodes(3)
        form(nodes)
        self.send(first, ACCOUNTS, "kept")
        wait_until(lambda: "kept" in self.inbox(first), "the first mail", PATIENCE)
        self.refuses(last, "still has a quorum", "force", "--yes")
        # A third node may lack the last moments.
        second.kill()
        self.send(first, BOB, "the last node has all before this one")
        self.send(first, ALICE, "and this one")
        second.start()
        settle(nodes)
        last.kill()
        self.send(first, ALICE, "lost")
        known = self.inbox(first)
        first.kill()
        second.kill()
        last.start()
        self.assertEqual([row["node"] for row in last.ask("force", "--yes")["nodes"]], [3])
        last.kill()
        last.start()
        for number in range(4):
            self.send(last, ACCOUNTS, f"new {number}")
        wait_until(lambda: len(self.inbox(last)) == 6, "the new mails", PATIENCE)
        now = self.inbox(last)
        self.assertEqual(now["kept"], known["kept"])
        self.assertGreater(min(now[f"new {number}"] for number in range(4)), known["lost"])

        # Those that were lost stay out, and empty ones come in.
        second.start()
        wait_until(lambda: "was removed" in json.dumps(second.call("cluster.status")), "that it is turned away", PATIENCE)
        second.kill()
        new = [self.make_node(4), self.make_node(5)]
        form([last, *new])
        last.kill()
        settle(new)
        self.assertEqual(self.inbox(new[0]), now)

    def test_mail_for_another_server_goes_out_once_when_the_lead_changes(self):
        with RemoteServer() as remote:
            nodes = self.make_nodes(3, mail='relay_domains = ["remote.test"]',
                                    more=f'[deliver]\nroutes = ["remote.test smtp:127.0.0.1:{remote.port}"]')
            form(nodes)

            def logged(*words):
                lines = [line for node in nodes for line in node.log().splitlines()]
                return sum(all(word in line for word in words) for line in lines)

            def begin_attempt(recipient):
                """Returns the node that makes it."""
                remote.holds_data = True
                self.send(nodes[0], recipient, "for another server")
                wait_until(lambda: remote.held, "the attempt", PATIENCE)
                return settle(nodes)

            # One that hangs in the middle of a mail does not end it when it wakes.
            home = begin_attempt("one@remote.test")
            with self.frozen(home):
                wait_until(lambda: remote.held >= 2, "the attempt of the next node", PATIENCE)
                attempts = remote.held
                remote.holds_data = False
                wait_until(lambda: remote.taken("one@remote.test"), "the mail", PATIENCE)
            wait_until(lambda: logged(" delivery ", "one@remote.test") >= attempts, "the end of all attempts", PATIENCE)
            self.assertEqual(remote.taken("one@remote.test"), 1)

            # One that is drained waits for the answer, and records it.
            remote.pause = 1
            home = begin_attempt("two@remote.test")
            unplanned = logged("cluster_service_ended")
            remote.holds_data = False
            home.ask("drain", str(home.number))
            wait_until(lambda: queue_is_empty(home), "an empty queue", PATIENCE)
            # On a machine that stands still for seconds a node is taken for dead.
            self.assertIn(remote.taken("two@remote.test") - 1, range(1 + logged("cluster_service_ended") - unplanned))

    @long_test
    def test_an_answer_that_comes_after_a_hand_over_is_recorded_by_the_successor(self):
        with RemoteServer() as remote:
            nodes = self.make_nodes(3, mail='relay_domains = ["remote.test"]',
                                    more=f'[deliver]\nroutes = ["remote.test smtp:127.0.0.1:{remote.port}"]')
            home = form(nodes)
            remote.holds_answers = True
            self.send(home, "slow@remote.test", "for a slow server")
            wait_until(lambda: remote.ended, "the whole mail", PATIENCE)
            home.ask("drain", str(home.number))
            heir = settle(nodes)
            wait_until(lambda: "still sending" in heir.log() or remote.ended > 1, "the heir's attempt", PATIENCE)
            remote.holds_answers = False
            wait_until(lambda: queue_is_empty(heir), "an empty queue", PATIENCE)
            self.assertEqual(remote.ended, 1)

    def test_commands_and_clients_are_answered_at_any_node(self):
        nodes = self.make_nodes(3, mail='relay_domains = ["remote.test"]',
                                more=f'[deliver]\nroutes = ["remote.test smtp:{self.network}.9:1"]')
        home = form(nodes)
        one, other = self.without(nodes, home)
        carol = "carol@example.test"
        one.run("user", "add", carol, "--password-stdin", stdin="posthorn\n")
        self.assertIn(carol, other.run("user", "list").stdout)
        again = other.run("user", "add", carol, "--password-stdin", stdin="posthorn\n", check=False)
        self.assertIn("exists", again.stderr)
        with smtplib.SMTP(one.ip, one.ports["smtp"], "client.test") as client:
            client.sendmail("you@example.org", ALICE, message("large", body="A line of a mail.\r\n" * 100_000))
            client.mail("you@example.org")
            self.assertEqual(client.rcpt("nobody@example.test")[0], 550)
        self.await_queue(one, ALICE)

        maildir = os.path.join(self.folder, "Maildir")
        one.run("export", "maildir", ALICE, maildir)
        other.run("import", "maildir", carol, maildir)
        self.assertEqual(list(self.inbox(one, carol)), ["large"])

        self.send(one, "far@remote.test", "waits")
        waiting = json.loads(other.run("queue", "list", "--json").stdout)["id"]
        wait_until(lambda: "far@remote.test" in other.run("trace", waiting, check=False).stdout, "its trace", PATIENCE)
        other.run("queue", "remove", waiting, "--yes")
        self.assertEqual(one.run("queue", "list", "--json").stdout, "")
        self.assertIn("note: cluster: this node ", one.run("status").stdout)
        self.assertIn(f"nodes: 3; this is node {one.number}; node {home.number} is the coordinator", " ".join(one.run("status").stdout.split()))
        with self.frozen(home):
            self.assertIn("nodes: 3;", one.run("status").stdout)
        settle(nodes)
        self.kill(other, [one])
        self.assertIn(f"warning: cluster: node {other.number} (node{other.number}.example.test) has been unreachable", one.run("status").stdout)

    @long_test
    def test_an_idle_client_that_is_passed_on_costs_less_than_32_kib(self):
        nodes = self.make_nodes(2, more="[limits]\nconnections_per_client = 1000")
        home, drained = form(nodes), nodes[1]
        await_fronts([drained])
        home.ask("drain", "2")
        wait_until(lambda: not drained.is_front(), "that it passes clients on", PATIENCE)

        def resident_with_more(count):
            for _ in range(count):
                client = self.enterContext(socket.create_connection((drained.ip, drained.ports["imap"]), PATIENCE))
                self.assertIn(b"* OK", client.recv(4096))
            return 1024 * int(re.search(r"VmRSS:\s+(\d+)", pathlib.Path(f"/proc/{drained.pid}/status").read_text())[1])
        before = resident_with_more(100)
        each = (resident_with_more(800) - before) // 800
        print(f"{each} bytes each")
        self.assertLess(each, 32 << 10)
        self.assertIn('posthorn_sessions{protocol="imap"} 900\n', self.page(home, "/metrics"))

    def test_the_configuration_is_changed_once_and_holds_after_a_take_over(self):
        aliases = pathlib.Path(self.folder, "aliases")
        aliases.write_text("info: alice\n")
        first = self.make_node(1, mail=f'alias_files = ["{aliases}"]')
        second, third = self.make_node(2), self.make_node(3)
        form([first, second, third])

        def differences(node):
            return {row["node"]: row["config_differs"] for row in node.call("cluster.status")["nodes"] if row["config_differs"]}

        def answer_to(node, recipient):
            """The first one that is final."""
            codes = []

            def is_answered():
                with contextlib.suppress(OSError), smtplib.SMTP(node.ip, node.ports["smtp"], "client.test") as client:
                    client.ehlo()
                    if client.mail("you@example.org")[0] == 250:
                        codes.append(client.rcpt(recipient)[0])
                return codes and codes[-1] // 100 != 4
            wait_until(is_answered, f"an answer to {recipient}", PATIENCE)
            return codes[-1]

        lacking = {2: ["mail.alias_files"], 3: ["mail.alias_files"]}
        wait_until(lambda: differences(first) == lacking, "that the others differ", PATIENCE)
        wait_until(lambda: "cluster_config_differs" in third.log(), "that it says so", PATIENCE)
        self.assertIn("mail.alias_files", third.run("status").stdout)

        # What changes at one node goes to all. What merely differs there does not.
        self.edit(second, "[mail]", '[mail]\ndomain_aliases = ["second.test = example.test"]')
        self.assertIn("mail.domain_aliases has changed", second.run("reload").stdout)
        wait_until(lambda: answer_to(first, "info@second.test") == 250, "the new domain", PATIENCE)
        aliases.write_text("info alice\n")
        self.assertIn(str(aliases), first.run("reload", check=False).stderr)

        # An edit of files that were out of date is refused, and the node shows what it serves by.
        self.edit(third, "[mail]", '[mail]\ndomain_aliases = ["third.test = example.test"]')
        self.assertIn('mail.domain_aliases would lose "second.test = example.test" and gain "third.test = example.test"',
                      third.run("reload", check=False).stderr)
        self.assertEqual(third.run("cluster", "config", "mail.alias_files").stdout, "info: alice\n")
        self.assertIn('mail.domain_aliases = ["second.test = example.test"]', third.run("cluster", "config").stdout)
        wait_until(lambda: "the account alice@" in third.run("config", "resolve", "info@second.test", check=False).stdout, "the alias", PATIENCE)
        self.assertEqual(answer_to(third, "info@second.test"), 250)
        self.edit(third, '\ndomain_aliases = ["third.test = example.test"]', "")
        self.assertIn("mail.domain_aliases differs from the cluster's value", third.run("reload").stdout)

        # One that was down meanwhile serves by it at once, and its start takes nothing back.
        self.kill(third, [first, second])
        sales = pathlib.Path(self.folder, "sales")
        sales.write_text("bob\n")
        aliases.write_text(f"sales: :include:{sales}\n")
        first.run("reload")
        sales.unlink()
        first.run("reload")  # The cluster keeps its copy.
        third.start()
        self.kill(first, [second, third])
        aliases.unlink()
        second.ask("drain", "2")
        self.assertIs(settle([second, third]), third)
        self.assertEqual([answer_to(third, name) for name in ("sales@second.test", "info@example.test")], [250, 550])

        # A change between two starts is one too.
        second.stop()
        self.edit(second, "second.test", "other.test")
        second.start()
        wait_until(lambda: differences(second).get(2) == ["mail.alias_files"], "that it is shared", PATIENCE)
        settle([second, third])
        wait_until(lambda: answer_to(third, "sales@other.test") == 250, "the other domain", PATIENCE)

        # A restart overwrites no more than a reload does. `share` does, by the files as they are now.
        third.stop()
        self.edit(third, "[mail]", '[mail]\ndomain_aliases = ["third.test = example.test"]')
        third.start()
        wait_until(lambda: "were out of date" in third.run("status").stdout, "that it is not shared", PATIENCE)
        self.assertEqual(answer_to(third, "sales@other.test"), 250)
        self.edit(third, "third.test", "last.test")
        self.assertEqual(third.ask("share")["changed"], ["mail.alias_files", "mail.domain_aliases"])
        self.assertEqual(answer_to(third, "alice@last.test"), 250)
        self.assertNotIn("were out of date", third.run("status").stdout)
        wait_until(lambda: answer_to(third, "sales@example.test") == 550, "the end of the alias", PATIENCE)
        wait_until(lambda: not os.listdir(os.path.join(third.folder, "cluster-config")), "the end of its file", PATIENCE)

    def test_the_status_shows_nodes_and_copies_as_they_change(self):
        self.partitions = DEFAULT_PARTITIONS
        nodes = self.make_nodes(3, more='zone = "room"')
        home = form(nodes)
        watched, victim = self.without(nodes, home)

        def await_status(*patterns):
            for pattern in patterns:
                wait_until(lambda one=pattern: re.search(one, watched.run("cluster", "status", check=False).stdout), pattern, PATIENCE)
        row = rf"node{victim.number}.example.test +\S+ +room"
        await_status(r"node \d is the coordinator", f"{row} +active +100 +260 +260 ")
        self.kill(victim, [home, watched])
        self.edit(home, "[mail]", '[mail]\nrelay_domains = ["far.test"]')
        home.run("reload")
        await_status(f"{row} .* unreachable for", "Mail is safe on two nodes", "warning: .*mail.relay_domains")

    @unittest.skipUnless(OLDER, "OLDER_POSTHORN names no older program")
    def test_nodes_are_upgraded_one_at_a_time_while_clients_go_on(self):
        nodes = self.make_nodes(3, program=[OLDER])
        form(nodes)
        ledger = self.start_clients(nodes)
        for sender in ("changed.test", "kept.test", "removed.test"):
            settle(nodes).run("filter", "bad", sender, "--user", ALICE)

        def restart(node, program):
            ledger.nodes = self.without(nodes, node)
            node.stop()
            ledger.await_progress()
            node.program = [program]
            node.start()
            ledger.nodes = nodes
            ledger.await_progress()
            return settle(nodes)

        newer = self.without(nodes, settle(nodes))[0]
        home = restart(newer, POSTHORN)
        # It serves beside older ones, and an older one after it.
        for node in self.without(nodes, newer):
            home.ask("drain", str(node.number))
        self.assertIs(settle(nodes), newer)
        newer.run("filter", "bad", "mixed.test", "--user", ALICE)
        ledger.await_progress()
        for node in self.without(nodes, newer):
            newer.ask("undrain", str(node.number))
        self.assertIsNot(restart(newer, POSTHORN), newer)
        for node in self.without(nodes, newer):
            home = restart(node, POSTHORN)
        self.assert_kept(ledger, home)
        home.run("filter", "good", "changed.test", "--user", ALICE)
        home.run("filter", "forget", "removed.test", "--user", ALICE)
        self.assertEqual([(row["sender"], row["opinion"]) for row in home.call("senders.list", user=ALICE)["senders"]],
                         [("changed.test", "good"), ("kept.test", "bad"), ("mixed.test", "bad")])
        self.assertEqual([line for node in nodes for line in node.log().splitlines() if " error " in line], [])

    @unittest.skipUnless(OLDER, "OLDER_POSTHORN names no older program")
    def test_addresses_that_any_node_adds_get_mail_at_each_while_they_are_upgraded(self):
        nodes = self.make_nodes(3, program=[OLDER])
        form(nodes).run("domain", "add", "second.test")
        subjects = []
        for upgraded in nodes:
            upgraded.stop()
            upgraded.program = [POSTHORN]
            upgraded.start()
            await_fronts(self.without(nodes, settle(nodes)))
            for adding in nodes:
                alias = f"step{upgraded.number}.node{adding.number}@second.test"
                adding.run("alias", "add", alias, BOB)
                for receiving in nodes:
                    subjects.append(f"{alias}-at-{receiving.number}")
                    self.send(receiving, alias, subjects[-1])
        self.await_queue(nodes[0], BOB)
        self.assertCountEqual(self.subjects(nodes[0], BOB), subjects)

    @unittest.skipUnless(OLDER, "OLDER_POSTHORN names no older program")
    def test_each_node_reports_a_full_quota_while_they_are_upgraded(self):
        nodes = self.make_nodes(3, program=[OLDER])
        # With an account in each partition, older nodes ask newer leaders and newer nodes ask older ones.
        names = (f"user{number}@example.test" for number in range(300))
        accounts = list({partition_of(name, self.partitions): name for name in names}.values())
        mail = message("the only one").encode()
        nodes[0].add_accounts(accounts)
        for account in accounts:
            client, _ = open_inbox(nodes[0], account)
            self.assertEqual(client.append("INBOX", None, None, mail)[0], "OK")
            close(client)
            nodes[0].call("user.quota", address=account, mails_max="1")
        form(nodes)

        def check_refusals(node, account):
            """A front may refuse APPEND from its cache, but only the leader refuses COPY."""
            replies = []

            def is_answered():
                with contextlib.suppress(*GONE), contextlib.ExitStack() as stack:
                    client, _ = open_inbox(node, account)
                    stack.callback(close, client)
                    replies[:] = client.append("INBOX", None, None, mail), client.copy("1", "INBOX")
                    return not any(text[-1].startswith(b"[UNAVAILABLE]") for _, text in replies)
                return False
            wait_until(is_answered, f"an answer for {account} at node {node.number}", PATIENCE)
            self.assertEqual([(condition, text[-1].split()[0]) for condition, text in replies], [("NO", b"[OVERQUOTA]")] * 2,
                             f"{account} at node {node.number}")

        for upgraded in nodes:
            upgraded.stop()
            upgraded.program = [POSTHORN]
            upgraded.start()
            await_fronts(self.without(nodes, settle(nodes)))
            with self.subTest(upgraded=upgraded.number):
                for node in nodes:
                    for account in accounts:
                        check_refusals(node, account)

    @unittest.skipUnless(FAKETIME, "libfaketime is not installed")
    @long_test
    def test_a_node_whose_clock_is_wrong_serves_only_if_no_other_can(self):
        late = self.make_node(1, program=with_clock("-60"))
        nodes = [late, self.make_node(2), self.make_node(3)]
        form(nodes)
        wait_until(lambda: settle(nodes) is not late, "that it hands over", PATIENCE)
        self.assertIn("the clocks of node 1 and this one differ", nodes[1].run("cluster", "status").stdout)
        nodes[1].ask("drain", "2")
        self.assertIs(settle(nodes), nodes[2])
        nodes[2].stop()
        self.send(late, ALICE, "goes on")

    def test_who_must_not_join_is_told_why(self):
        first, second = self.make_nodes(2)
        self.refuses(second, "not in a cluster", "status")
        first.ask("init")
        self.refuses(first, "in a cluster already", "init")
        token = first.ask("token")["token"]
        self.refuses(second, "token is incomplete", "join", first.cluster_address, "--token", token[:-1])
        second.stop()
        self.edit(second, "[cluster]", '[[account]]\naddress = "carol@example.test"\npassword = "posthorn"\n[cluster]')
        second.start()
        self.refuses(second, "posthorn import", "join", first.cluster_address, "--token", token)
        second.run("user", "remove", "carol@example.test", "--yes")
        self.refuses(second, "had accounts or mail before", "join", first.cluster_address, "--token", token)
        second.stop()
        second = self.make_node(2)
        self.assertIn("has its replicas", second.run("cluster", "join", first.cluster_address, "--token", token).stdout)
        self.assertEqual(second.ask("status")["nodes"][1]["copies"], self.partitions + 4)
        self.assertIn("no replica needs to move", second.run("cluster", "plan").stdout)
        for command in (["remove", "2"], ["force"]):
            unasked = subprocess.run([POSTHORN, "--config", first.config, "cluster", *command], capture_output=True, text=True,
                                     check=False, start_new_session=True)
            self.assertIn("give --yes if you mean it", unasked.stderr)
        # Each token lets one node in.
        third = self.make_node(3)
        self.refuses(third, "was already used", "join", first.cluster_address, "--token", token)
        self.refuses(first, "there is no node 9", "drain", "9")
        # One that replaces a dead one does not wait for that.
        self.kill(second, [first])
        third.run("cluster", "join", first.cluster_address, "--token", first.ask("token")["token"])


if __name__ == "__main__":
    run_cluster_tests()
