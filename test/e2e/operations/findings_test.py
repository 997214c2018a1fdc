"""One list of findings: what any node finds shows at every other."""

import functools
import os
import pathlib
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.cluster_case import PATIENCE, run_cluster_tests
from fixtures.organisation import Json, OrganisationCase
from fixtures.posthorn_node import wait_until

# tools/ is on the path by posthorn_node.
from cluster_nodes import ClusterNode

os.environ["POSTHORN_TEST_ROUND_MS"] = "300"


def findings_of(node: ClusterNode, code: str, call: str = "status") -> list[Json]:
    return [row for row in node.call(call)["findings"] if row["code"] == code]


class ClusterTest(OrganisationCase):
    node_count = 3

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


if __name__ == "__main__":
    run_cluster_tests()
