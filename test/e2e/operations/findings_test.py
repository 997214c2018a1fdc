"""One list of findings: what any node finds shows at every other, and the administrators get one mail at each end."""

import functools
import os
import pathlib
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from backup.schedule_test import ScheduleCase, far_from_now
from fixtures.cluster_case import PATIENCE, run_cluster_tests
from fixtures.organisation import ALICE, BOB, Json
from fixtures.posthorn_node import wait_until

# tools/ is on the path by posthorn_node.
from cluster_nodes import ClusterNode, settle

os.environ["POSTHORN_TEST_ROUND_MS"] = "300"


def findings_of(node: ClusterNode, code: str, call: str = "status") -> list[Json]:
    return [row for row in node.call(call)["findings"] if row["code"] == code]


class OneNodeTest(ScheduleCase):
    def test_a_failed_backup_is_mailed_and_so_is_its_end_after_a_restart(self) -> None:
        self.start()
        for account in (ALICE, BOB):
            self.posthorn("role", "set", account, "admin")
        pathlib.Path(self.target).write_text("no folder")
        self.configure(target=self.target, schedule=far_from_now(), drill_schedule="")
        subject = f"Posthorn at {self.node.call('status')['hostname']}: backup_failed"
        for account in (ALICE, BOB):
            self.await_subjects(account, f"{subject} found")
        # One mail is queued for all of them or for none, so a retry repeats nothing.
        self.assertEqual(len({mail["Message-ID"] for account in (ALICE, BOB) for mail in self.mails(account).values()}), 1)
        self.restart()
        os.remove(self.target)
        self.posthorn("backup", "start", "--wait")
        self.await_subjects(BOB, f"{subject} found", f"{subject} resolved")

    def test_a_lost_backup_target_is_noticed_before_the_next_run(self) -> None:
        self.start()
        self.configure(target=self.target, schedule=far_from_now(), drill_schedule="")
        self.await_history(("run", "ok"))
        # An unmounted disk leaves an empty folder.
        os.rename(self.target, self.target + "-away")
        os.mkdir(self.target)
        wait_until(lambda: findings_of(self.node, "backup_target_lost"), "the finding", PATIENCE)
        self.assertIn(f"warning: backup.target: the backups at {self.target} cannot be listed", self.posthorn("status"))
        self.assertEqual(self.problems(), ["target_lost"])
        os.rename(self.target + "-away", self.target)
        wait_until(lambda: not findings_of(self.node, "backup_target_lost"), "its end", PATIENCE)
        self.assertEqual(self.history(), [("run", "ok")])


class ClusterTest(ScheduleCase):
    node_count = 3

    def test_backup_status_shows_the_lost_folder_of_a_node_that_is_not_the_coordinator(self) -> None:
        self.start()
        home = settle(self.nodes)
        keeper = next(node for node in self.nodes if node is not home)
        self.configure(target=self.target, schedule=far_from_now(), drill_schedule="", node=keeper.number)
        self.await_history(("run", "ok"))
        os.rename(self.target, self.target + "-away")
        os.mkdir(self.target)
        wait_until(lambda: all("target_lost" in str(self.state(node)["problems"]) for node in self.nodes), "the problem", PATIENCE)

    def test_what_one_node_finds_on_its_disk_is_the_same_finding_at_all(self) -> None:
        def nodes_with_copy(asked: ClusterNode) -> list[list[int]]:
            return [detail["nodes"] for row in findings_of(asked, "restore_left_copy") for detail in row["details"]]

        def await_at_all(expected: list[list[int]]) -> None:
            for node in self.nodes:
                wait_until(functools.partial(lambda asked: nodes_with_copy(asked) == expected, node), f"{expected}", PATIENCE)

        def await_metric(expected: int) -> None:
            name = 'posthorn_findings{code="restore_left_copy",severity="warning"}'
            wait_until(lambda: [self.metric(node, name) for node in self.nodes] == [expected] * 3, "the metric", PATIENCE)
        self.start()
        first, second, _ = self.nodes
        copy = pathlib.Path(second.folder, "volume.mffs.before-restore")
        copy.touch()
        await_at_all([[2]])
        (finding,) = findings_of(second, "restore_left_copy")
        for node in self.nodes:
            for call in ("status", "cluster.status"):
                self.assertEqual(findings_of(node, "restore_left_copy", call), [finding])
        self.assertIn("warning: restore: a restore has left", second.run("status").stdout)
        self.assertIn("warning: cluster: on node 2, a restore has left", first.run("status").stdout)
        self.assertRegex(first.run("cluster", "status").stdout, r"(?s)warning: on node 2, a restore has left.*\ncodes: .*restore_left_copy")
        await_metric(1)
        copy.unlink()
        await_at_all([])
        await_metric(0)

    def test_a_job_that_keeps_failing_at_one_node_shows_at_every_other(self) -> None:
        def failing(asked: ClusterNode) -> list[tuple[str, list[int]]]:
            return [(row["subject"], detail["nodes"]) for row in findings_of(asked, "job_failing") for detail in row["details"]]
        self.start()
        home = settle(self.nodes)
        (victim,) = (node for node in self.nodes if node not in (home, self.node))
        self.assertEqual(victim.stop(), 0)
        path = pathlib.Path(victim.folder, "clock-history")
        path.unlink()
        (path / "in the way").mkdir(parents=True)
        victim.start()
        self.assertEqual(failing(victim), [])
        wait_until(lambda: failing(home), "the finding, which takes a minute", 60 + PATIENCE)
        self.assertEqual([failing(node) for node in self.nodes], [[("clock file", [victim.number])]] * 3)
        self.assertIn(f'on node {victim.number}, the job "clock file" keeps failing', self.node.run("status", check=False).stdout)

    def test_a_lost_node_is_mailed_once_for_the_site(self) -> None:
        def mailed() -> list[str]:
            """Other findings of a slow failover may share these mails."""
            texts = [str(mail.get_payload(decode=True)) for mail in self.mails(BOB).values()]
            return ["begun" if "has been unreachable" in text else "ended" for text in texts if "node_unreachable (" in text]
        self.start()
        self.posthorn("role", "set", BOB, "admin")
        home = settle(self.nodes)
        (victim,) = (node for node in self.nodes if node not in (home, self.node))
        self.assertEqual(victim.stop(), 0)
        wait_until(mailed, "the first mail", PATIENCE)
        victim.start()
        wait_until(lambda: len(mailed()) > 1, "the second mail", PATIENCE)
        self.assertEqual(mailed(), ["begun", "ended"])


if __name__ == "__main__":
    run_cluster_tests()
