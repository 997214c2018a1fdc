#!/usr/bin/env python3
"""The site backs itself up and checks itself: the schedule, its jobs, what every node says of them, and the API."""

import datetime
import functools
import json
import os
import pathlib
import re
import shutil
import socket
import subprocess
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from backup.target_servers import S3Server, needs_garage
from fixtures.api_client import ApiClient, client_with_role
from fixtures.cluster_case import run_cluster_tests
from fixtures.organisation import ALICE, BOB, CAROL, Json, OrganisationCase
from fixtures.posthorn_node import POSTHORN, await_log, message, wait_until, with_clock
from fixtures.run_tests import long_test

from cluster_nodes import ClusterNode, settle

PATIENCE = 90
LAST_BACKUP, LAST_DRILL = "posthorn_backup_last_success_time_seconds", "posthorn_backup_last_drill_time_seconds"


def far_from_now() -> str:
    """A daily time that does not come while the test runs."""
    return f"{(time.gmtime().tm_hour + 12) % 24:02}:00"


def backup_table(**keys: str | int) -> str:
    return "[backup]\n" + "".join(f"{key} = {json.dumps(value)}\n" for key, value in keys.items())


def stat_of(process: int | str) -> str:
    """Empty once it is gone."""
    try:
        return pathlib.Path(f"/proc/{process}/stat").read_text()
    except (FileNotFoundError, ProcessLookupError):
        return ""


def jobs_of(node: ClusterNode) -> list[int]:
    """The process ids of its jobs."""
    return [int(name) for name in os.listdir("/proc") if name.isdigit() and re.search(rf"\(posthorn-job\) . {node.pid} ", stat_of(name))]


def is_running(process: int) -> bool:
    return re.search(r"\(posthorn-job\) [^Z]", stat_of(process)) is not None


class ScheduleCase(OrganisationCase):
    def setUp(self) -> None:
        super().setUp()
        self.target = os.path.join(self.folder, "backups")

    def make_key(self) -> str:
        path = os.path.join(self.folder, "backup.key")
        subprocess.run([POSTHORN, "backup", "key", path], capture_output=True, check=True)
        return path

    def configure(self, **keys: str | int) -> None:
        """In the file of one node. It replaces the table that an earlier call has written."""
        config = pathlib.Path(self.node.config)
        config.write_text(config.read_text().partition("\n[backup]\n")[0] + "\n" + backup_table(**keys))
        self.posthorn("reload")

    def state(self, node: ClusterNode | None = None) -> Json:
        state: Json = (node or self.node).call("backup.status")
        return state

    def history(self) -> list[tuple[str, str]]:
        """The oldest first."""
        return [(row["kind"], row["result"]) for row in reversed(self.state()["history"])]

    def await_history(self, *expected: tuple[str, str]) -> None:
        def is_under_way() -> bool:
            history = self.history()
            return len(history) < len(expected) and history == list(expected[:len(history)])
        wait_until(lambda: not is_under_way(), "the jobs", PATIENCE)
        self.assertEqual(self.history(), list(expected), self.state())

    def problems(self) -> list[str]:
        return [row["problem"] for row in self.state()["problems"]]

    def runs(self) -> list[str]:
        runs: list[str] = self.node.call("backup.runs")["runs"]
        return runs

    def seconds_until(self, member: str) -> float:
        wait_until(lambda: member in self.state(), "a plan, which a node makes only once it has seen that it has accounts", PATIENCE)
        return datetime.datetime.fromisoformat(self.state()[member]).timestamp() - time.time()

    def restart(self, program: list[str] | None = None) -> None:
        self.assertEqual(self.node.stop(), 0)
        self.node.program = program or [POSTHORN]
        self.node.start()
        self.node.program = [POSTHORN]


class OneNodeTest(ScheduleCase):
    def test_it_backs_up_and_drills_once_and_makes_up_for_a_missed_night(self) -> None:
        self.start()
        self.deliver("hello", BOB)
        self.assertIn("warning: no backup of this site is recorded: set backup.target",
                      self.node.run("backup", "status", check=False).stdout)
        self.fails("set backup.target", "backup", "start")
        self.configure(target=self.target, schedule=far_from_now(), drill_schedule=far_from_now())
        self.await_history(("run", "ok"), ("drill", "ok"))
        self.fails("is not a subcommand", "backup", "list")
        self.assertEqual((self.problems(), len(self.runs())), ([], 1))
        self.assertRegex(self.posthorn("status"), r"backup +last complete .*; last drill passed")
        self.assertRegex(self.posthorn("backup", "status"), r"next backup +\d{4}-.* \(schedule: \d\d:00 UTC\)")
        for metric in (LAST_BACKUP, LAST_DRILL, "posthorn_backup_size_bytes", "posthorn_backup_scheduled"):
            self.assertGreater(self.metric(self.node, metric), 0, metric)

        self.restart()
        self.assertGreater(self.seconds_until("next_backup"), 3600)
        # A year counts as one missed night, and the return from it as none.
        self.restart(with_clock("+365d"))
        self.await_history(*[("run", "ok"), ("drill", "ok")] * 2)
        self.restart()
        self.assertTrue(-60 < self.seconds_until("next_backup") <= 24 * 3600)
        self.assertEqual(self.problems(), [])

    def test_the_schedule_is_in_the_time_zone_of_the_site(self) -> None:
        self.start()
        schedule = far_from_now()
        self.configure(target=self.target, schedule=schedule, drill_schedule="")
        self.await_history(("run", "ok"))
        in_utc = datetime.datetime.fromisoformat(self.state()["next_backup"])
        config = pathlib.Path(self.node.config)
        config.write_text('time_zone = "Asia/Tokyo"\n' + config.read_text())
        self.posthorn("reload")
        self.assertEqual(in_utc - datetime.datetime.fromisoformat(self.state()["next_backup"]), datetime.timedelta(hours=9))
        self.assertIn(f"(schedule: {schedule} Asia/Tokyo)", self.posthorn("backup", "status"))

    def test_a_failure_warns_and_is_retried_later(self) -> None:
        self.start()
        pathlib.Path(self.target).write_text("no folder")
        self.configure(target=self.target, schedule=far_from_now(), drill_schedule="")
        self.await_history(("run", "failed"))
        self.assertTrue(60 < self.seconds_until("next_backup") <= 300)
        status = self.node.call("status")
        self.assertEqual(status["health"], "warning")
        self.assertRegex(json.dumps(status["warnings"]), f"the last backup failed: .*{self.target}")
        self.assertEqual(self.node.run("backup", "status", check=False).returncode, 1)
        self.assertEqual(self.metric(self.node, 'posthorn_backup_problem{problem="run_failed"}'), 1)
        await_log(self.node, "backup_problem problem=run_failed")
        self.fails(self.target, "backup", "start", "--wait")
        self.assertGreater(self.seconds_until("next_backup"), 300)

        # A backup elsewhere does not hide that the configured one fails.
        self.posthorn("backup", self.target + "-elsewhere")
        self.assertIn("run_failed", self.problems())
        os.remove(self.target)
        self.assertIn("ended: ok", self.posthorn("backup", "start", "--wait"))
        # Nor does a mistake elsewhere count against it.
        for command in (["backup"], ["backup", "verify"], ["backup", "drill"]):
            self.fails("missing.key", *command, self.target + "-elsewhere", "--key-file", os.path.join(self.folder, "missing.key"))
        self.assertEqual(self.problems(), [])

    def test_a_job_yields_ends_with_its_node_and_is_made_up(self) -> None:
        self.start()
        silent = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        credentials = self.file("credentials", "[default]\naws_access_key_id = a\naws_secret_access_key = b\n")
        self.configure(target="s3://bucket/site", s3_endpoint=f"http://127.0.0.1:{silent.getsockname()[1]}", key_file=self.make_key(),
                       s3_credentials_file=credentials, schedule=far_from_now())

        def await_job() -> int:
            wait_until(lambda: jobs_of(self.node), "the job", PATIENCE)
            return jobs_of(self.node)[0]
        job = await_job()
        wait_until(lambda: os.getpriority(os.PRIO_PROCESS, job) >= 10, "its low priority")
        self.assertEqual(self.state()["job"]["started_by"], "schedule")
        self.fails("running", "backup", "start")
        command = [POSTHORN, "--config", self.node.config, "backup", "start", "--wait"]
        with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as second:
            said = second.stderr.readline() if second.stderr else ""
            second.kill()
        self.assertIn("waiting for the backup that is running", said)
        self.restart()
        self.assertFalse(is_running(job))

        job = await_job()
        self.node.kill()
        wait_until(lambda: not is_running(job), "the end of the job")
        self.node.start()
        self.await_history(("run", "interrupted"), ("run", "interrupted"))
        self.assertGreater(self.seconds_until("next_backup"), 60)
        self.assertNotIn("run_failed", self.problems())

    def test_a_job_has_the_running_program_and_the_keys_in_force(self) -> None:
        self.start()
        program = shutil.copy(POSTHORN, self.folder)
        self.restart(["env", f"POSTHORN_BACKUP__TARGET={self.target}", program])
        os.remove(program)  # As an upgrade does.
        with open(self.node.config, "a") as config:
            config.write(backup_table(key_file=self.make_key()))
        self.posthorn("backup", "start", "--wait")
        self.assertEqual([row["is_encrypted"] for row in self.state()["history"]], [False])
        self.assertEqual(len(self.runs()), 1)

    def test_neither_an_empty_node_nor_a_rehearsal_touches_the_backups(self) -> None:
        self.start()
        self.configure(target=self.target, schedule=far_from_now(), drill_schedule="")
        self.await_history(("run", "ok"))
        (run,) = self.runs()
        self.node.stop()
        config = pathlib.Path(self.node.config)
        text = config.read_text()
        shutil.rmtree(self.node.folder)
        os.mkdir(self.node.folder)
        config.write_text(re.sub(r"(?m)^\[\[account\]\]\n.*\n.*\n", "", text))
        self.node.start()
        self.assertEqual(self.problems(), ["paused", "no_backup"])
        self.assertNotIn("next_backup", self.state())

        self.node.stop()
        config.write_text(text)
        self.assertIn("backup start --resume", self.posthorn("restore", "--allow-newer-mail", self.target, "--force"))
        self.node.start()
        self.assertEqual((self.problems(), [row["run"] for row in self.state()["history"]]), (["paused"], [run]))
        self.assertNotIn("next_backup", self.state())
        self.fails("--resume", "backup", "start")
        self.posthorn("backup", "start", "--drill", "--wait")
        self.assertEqual(self.runs(), [run])
        self.posthorn("backup", "start", "--resume", "--wait")
        self.restart()
        wait_until(lambda: not self.problems(), "the restarted node has found its accounts, and is not paused")
        self.assertEqual(len(self.runs()), 2)

    def test_a_new_key_gets_a_backup_at_once(self) -> None:
        self.start()
        self.configure(target=self.target, schedule=far_from_now(), drill_schedule="")
        self.await_history(("run", "ok"))
        self.configure(target=self.target, key_file=self.make_key(), schedule=far_from_now(), drill_schedule="")
        self.await_history(("run", "ok"), ("run", "ok"))
        self.posthorn("backup")
        self.assertEqual([row["is_of_other_target"] for row in self.state()["history"]], [False, False, True])
        self.posthorn("backup", "--key-file", "none")
        self.assertEqual([row["is_of_other_target"] for row in self.state()["history"]], [True, False, False, True])

    def test_a_schedule_is_checked(self) -> None:
        self.start()
        with open(self.node.config, "a") as config:
            config.write(backup_table(target=self.target, schedule="3 am"))
        self.fails("backup.schedule", "reload")


class ClusterTest(ScheduleCase):
    node_count = 3

    def test_one_node_runs_the_schedule_and_each_serves_the_api(self) -> None:
        self.start()
        self.add(CAROL)
        with self.imap(CAROL) as client:
            for folder, subject in (("INBOX", "first"), ("INBOX", "second"), ("--force", "odd"), ("[a,b]", "odder")):
                client.create(f'"{folder}"')
                client.append(f'"{folder}"', None, None, message(subject).encode())
        self.assertNotEqual(self.node.number, 1)
        key = self.make_key()
        self.configure(target=self.target, key_file=key, schedule=far_from_now(), drill_schedule=far_from_now())
        self.await_history(("run", "ok"), ("drill", "ok"))
        self.assertEqual([(row["node"], row["is_encrypted"]) for row in self.state()["history"]], [(1, True)] * 2)
        for node in self.nodes:
            wait_until(functools.partial(self.metric, node, LAST_DRILL), "the drill's metric")
            self.assertEqual(node.ask("status")["backups"], {key: self.state()[key] for key in ("last_backup", "last_drill")})
            # The coordinator has other paths, and may have other user ids.
            for step in ("backup.site", "backup.keys_in_force", "backup.node_files"):
                self.assertEqual(node.call(step), node.call(step, node=node.number), step)
        self.check_restoring_by_the_api()

        self.configure(target=self.target, key_file=key, schedule=far_from_now(), drill_schedule="", node=2)
        wait_until(lambda: self.problems() == ["wrong_node"], "the warning")
        self.assertIn("folder of node 1", self.posthorn("cluster", "status"))
        self.assertEqual(sum(node.log().count("backup_job_started") for node in self.nodes), 2)

    def check_restoring_by_the_api(self) -> None:
        api = client_with_role(self, "admin")
        (run,) = api.call("GET", "/backups/runs")["runs"]
        self.posthorn("user", "remove", CAROL, "--yes", "--purge")
        (carol,) = api.call("GET", f"/backups/runs/{run}/accounts", {"search": "carol"})["accounts"]
        self.assertEqual((carol["state"], carol["mails"]), ("purged", 4))
        path = f"/backups/runs/{run}/accounts/{carol['id']}"
        self.assertIn("[a,b]", [folder["name"] for folder in api.call("GET", path + "/folders")["mailboxes"]])
        page = api.call("POST", path + "/messages", {"folder": "INBOX", "limit": 1})
        (older,) = api.call("POST", path + "/messages", {"folder": "INBOX", "after": page["next"]})["messages"]
        self.assertEqual([page["messages"][0]["subject"], older["subject"]], ["second", "first"])

        for bad in ({"folders": [""]}, {"uids": ["1"]}, {"folders": ["INBOX"], "uids": ["1 --force"]}, {"target": "/"}):
            api.call("POST", path + "/restore", bad, 400)
        api.call("GET", f"/backups/runs/..%2F{run}/accounts", status=400)
        api.call("POST", f"/backups/runs/{run}/accounts/{ALICE[:16]}/restore", {}, 400)
        api.call("GET", "/backups/jobs/1-0", status=404)

        restored = restore(api, path, {"folders": ["INBOX"], "uids": [str(older["uid"])]})
        self.assertEqual((restored["imported"], restored["account_created"], self.subjects_of(CAROL)), (1, True, ["first"]))
        self.assertEqual(restore(api, path, {"folders": ["--force", "[a,b]"]})["imported"], 2)
        self.assertEqual(self.subjects_of(CAROL, "[a,b]"), ["odder"])
        audited = {row["action"] for row in self.rows("audit") if row["actor"] == "token admin" and "error" not in row}
        self.assertEqual(audited, {"backup.messages", "backup.restore"})

    @long_test
    @needs_garage
    def test_the_next_coordinator_finishes_a_remote_backup(self) -> None:
        self.start()
        self.add(CAROL)
        server = self.enterContext(S3Server())
        server.relay.stall_after(0)
        first = settle(self.nodes)
        self.configure(target=server.target("site"), key_file=self.make_key(), schedule=far_from_now(), drill_schedule="",
                       **server.settings())
        self.assertTrue(server.relay.stalled.wait(PATIENCE))
        self.assertEqual([node for node in self.nodes if jobs_of(node)], [first])
        self.kill(first, self.without(self.nodes, first))
        server.relay.disconnect()
        wait_until(lambda: self.node.call("cluster.status")["serves_clients"] not in (0, first.number), "the failover", PATIENCE)
        self.await_history(("run", "interrupted"), ("run", "incomplete"))
        self.assertEqual(len(self.runs()), 1)


def restore(api: ApiClient, path: str, arguments: Json) -> Json:
    """The result of a restore that succeeds."""
    job = "/backups/jobs/" + api.call("POST", path + "/restore", arguments)["id"]
    wait_until(lambda: api.call("GET", job)["state"] != "running", "the restore", PATIENCE)
    ended = api.call("GET", job)
    assert ended["state"] == "ok", ended
    restored: Json = ended["restored"]
    return restored


if __name__ == "__main__":
    run_cluster_tests()
