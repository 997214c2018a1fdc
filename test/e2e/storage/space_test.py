"""What the operator sees of a node's disk space, and a volume that grows by itself."""

import os
import random
import re
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.api_client import client_with_role
from fixtures.cluster_case import PATIENCE, run_cluster_tests
from fixtures.organisation import ALICE, BOB, CAROL, OrganisationCase
from fixtures.posthorn_node import FAKETIME, message, wait_until, with_clock
from storage.space_figures import MIB, await_space, pretend_growth

REPORT = message("report", "All figures are as they were last month.\r\n" * 50_000).encode()


class SpaceCase(OrganisationCase):
    def append(self, account: str, mail: bytes, flags: str | None = None) -> None:
        with self.imap(account) as client:
            self.assertEqual(client.append("INBOX", flags, None, mail)[0], "OK")
            client.select()
            client.expunge()

    def warnings_of(self, key: str) -> list[str]:
        return [row["warning"] for row in self.node.call("status")["warnings"] if row["key"] == key]


class FiguresTest(SpaceCase):
    def test_mail_is_counted_as_users_see_it_also_after_a_kill(self) -> None:
        self.start()
        self.add(CAROL)
        for account in (ALICE, ALICE, BOB, CAROL):
            self.append(account, REPORT)
        self.append(BOB, REPORT, "(\\Deleted)")
        self.posthorn("user", "remove", CAROL, "--yes")
        sizes = {"mail_bytes": 3 * len(REPORT), "deleted_bytes": 2 * len(REPORT), "queued_bytes": 0}
        wait_until(lambda: await_space(self.node, **sizes)["saved_bytes"] > 4 * len(REPORT), "that the mail is packed", PATIENCE)
        space = await_space(self.node, **sizes)
        self.assertEqual(space["saved_bytes"], 5 * len(REPORT) - space["used_bytes"])
        self.assertRegex(self.posthorn("status"),
                         r"\nmail +6\.0 MiB in mailboxes, 4\.0 MiB deleted, 0 B queued; stored in .*, which saves .* %\)\n")
        self.assertEqual(self.metric(self.node, "posthorn_mailbox_mail_bytes"), sizes["mail_bytes"])
        self.assertGreater(self.metric(self.node, "posthorn_volume_saved_bytes"), 4 * len(REPORT))
        self.assertIn("space", client_with_role(self, "admin").call("GET", "/status"))
        client_with_role(self, "helpdesk").call("GET", "/status", status=403)
        self.node.kill()
        self.node.start()
        await_space(self.node, **sizes)

    def test_the_forecast_survives_restarts_and_counts_the_room_to_grow(self) -> None:
        self.start(volume_size="1GiB")
        self.assertEqual(await_space(self.node)["forecast"], "unknown")
        self.assertIn("forecast  not known yet", self.posthorn("status"))
        self.assertEqual(self.metric(self.node, "posthorn_volume_full_in_seconds"), -1)
        self.node.stop()
        pretend_growth(self.node, 96 * MIB, days=5)
        self.node.start()
        self.node.stop()
        if FAKETIME:
            self.node.program = with_clock("+400d")
        self.node.start()

        space = await_space(self.node, bytes_per_day=96 * MIB)
        self.assertEqual((space["forecast"], len(space["used_by_day"]), space["measured_seconds"] // 86400), ("growing", 6, 5))
        self.assertAlmostEqual(space["room_bytes"], 0.88 * space["capacity_bytes"], delta=5 * MIB)
        self.assertAlmostEqual(space["full_in_seconds"], 86400 * space["room_bytes"] / (96 * MIB), delta=1)
        self.assertIn("forecast  full in about 9 days, at 96.0 MiB a day over the last 5 d\n", self.posthorn("status"))
        self.assertRegex(self.warnings_of("volume.size")[0], "will be full in 9 d")

        self.edit(self.node, "size_max = 0", 'size_max = "2GiB"')
        self.posthorn("reload")
        await_space(self.node, limit_bytes=2046 * MIB, capacity_bytes=1022 * MIB)
        self.assertRegex(self.posthorn("status"), r"full in about 19 days, .*; the volume can grow to 2\.0 GiB\n")
        self.assertEqual(self.warnings_of("volume.size"), [])


class FiguresInClusterTest(SpaceCase):
    node_count = 3

    def test_each_node_tells_the_figures_of_all(self) -> None:
        self.start()
        self.append(ALICE, REPORT)
        grows = self.nodes[1]
        self.edit(grows, "size_max = 0", 'size_max = "1GiB"')
        grows.run("reload")

        def figures() -> list[tuple[int, int]]:
            spaces = [row.get("space", {}) for row in self.node.call("cluster.status")["nodes"]]
            return [(space.get("mail_bytes"), space.get("limit_bytes")) for space in spaces]
        wait_until(lambda: figures() == [(len(REPORT), limit * MIB) for limit in (510, 1022, 510)], "the figures", PATIENCE)
        self.assertRegex(self.posthorn("cluster", "status"), r"\nnode 2 +2\.0 MiB .* 510\.0 MiB +1022\.0 MiB +not known yet\n")
        wait_until(lambda: self.node.call("cluster.status")["nodes"][1]["load"]["volume_bytes"] == 1022 * MIB,
                   "the size for its share", PATIENCE)


class GrowthTest(SpaceCase):
    def test_it_grows_before_mail_is_refused_or_expired_and_backups_follow(self) -> None:
        seed = random.SystemRandom().randrange(1 << 32)
        print(f"seed {seed}", flush=True)
        noise = random.Random(seed)
        mails = [message(f"mail {number}", "").encode() + re.sub(b"[\0\r\n]", b"x", noise.randbytes(4 * MIB)) for number in range(20)]
        backups = os.path.join(self.folder, "backups")
        self.start(volume_size="64MiB")
        self.append(ALICE, mails[0], "(\\Deleted)")
        self.posthorn("backup", backups)
        await_space(self.node, capacity_bytes=62 * MIB, limit_bytes=62 * MIB)

        # Its first step leaves less than the headroom that it keeps, once the mail is there.
        self.edit(self.node, "size_max = 0", 'size_max = "450MiB"')
        self.posthorn("reload")
        wait_until(lambda: self.node.call("status")["space"]["capacity_bytes"] > 62 * MIB, "the first step", PATIENCE)
        for mail in mails[1:]:
            self.append(ALICE, mail)
        sizes = {"mail_bytes": sum(map(len, mails[1:])), "deleted_bytes": len(mails[0]), "capacity_bytes": 448 * MIB}
        await_space(self.node, **sizes)
        volume = os.path.join(self.node.folder, "volume.mffs")
        self.assertEqual(os.path.getsize(volume), 450 * MIB)
        self.assertNotRegex(self.node.log(), "mffs_space|deleted_mail_removed_early|volume_growth_blocked")

        self.posthorn("backup", backups)
        self.node.kill()
        os.remove(volume)
        self.posthorn("restore", backups)
        self.node.start()
        await_space(self.node, **sizes)
        with self.imap(ALICE) as client:
            client.select()
            self.assertEqual(client.fetch("19", "BODY.PEEK[]")[1][0][1], mails[19])

    def test_it_takes_up_a_step_that_a_power_cut_has_interrupted(self) -> None:
        self.start(volume_size="64MiB")
        self.append(ALICE, REPORT)
        self.node.kill()
        os.truncate(os.path.join(self.node.folder, "volume.mffs"), 100 * MIB + 4096)
        self.edit(self.node, "size_max = 0", 'size_max = "128MiB"')
        self.node.start()
        await_space(self.node, capacity_bytes=126 * MIB, mail_bytes=len(REPORT))
        self.assertEqual(self.warnings_of("volume.size_max"), [])

        self.edit(self.node, 'size_max = "128MiB"', 'size_max = "100MiB"')
        reloaded = self.node.run("reload")
        self.assertRegex(reloaded.stdout + reloaded.stderr, r"volume.size_max: .* already has 128MiB")


if __name__ == "__main__":
    run_cluster_tests()
