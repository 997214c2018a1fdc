"""A node is stopped for maintenance, and no second one may be taken out while one is away.

Every node gives the same answer to what needs attention, and to what is still unsafe.
"""

import collections
import pathlib

from life.clients import NotYet
from life.plan import Call, operation
from life.topics.faults import choose_victim, ensure_health, stop
from life.topics.incoming import some_mail

from node_process import CommandFailed


@operation(nodes_min=3)
def maintain_node(life):
    life.step(Call(stop_for_maintenance, choose_victim(life)), *some_mail(life))
    life.step(Call(expect_refusal, life.one_of(["cluster.maintenance", "cluster.remove"]), *life.impaired), *some_mail(life))


@operation()
def leave_a_finding_at_one_node(life):
    ensure_health(life)
    life.brief_step(Call(leave_and_remove_a_copy, life.one_of(life.nodes)))


@operation()
def ask_what_is_unsafe(life):
    ensure_health(life)
    expected = sorted(person.address for person in life.model.administrators() if not person.has_second_factor)
    life.brief_step(Call(expect_missing_factors, expected))


def stop_for_maintenance(site, number):
    site.posthorn("cluster", "maintenance", str(number), "--for", "2h")
    site.repairs.callback(site.command, "cluster.resume", node=number)
    stop(site, number)


def expect_refusal(site, command, absent):
    """The command names a node that shares a partition with the absent one."""
    def await_absence():
        if any(row["is_linked"] for row in site.command("cluster.status")["nodes"] if row["node"] == absent):
            raise NotYet(f"node {absent} is not missed")
    site.persist(await_absence)
    placements = [row["copies"] for row in site.command("cluster.map")["partitions"] if row["kind"] == "mailboxes" and row["first"] > 0]
    partners = collections.Counter(number for copies in placements if absent in copies for number in copies
                                   if number not in (absent, site.node.number))
    for partner, _ in partners.most_common(1):
        try:
            site.command(command, node=partner, **({"seconds": 60} if command == "cluster.maintenance" else {}))
        except CommandFailed as error:
            assert "too few replicas" in str(error), error
        else:
            raise AssertionError(f"{command} has taken node {partner} while node {absent} is away")


def leave_and_remove_a_copy(site, number):
    def expect(count):
        for asked, status in site.command_at_each_node("status").items():
            details = [detail for row in status["findings"] if row["code"] == "restore_left_copy" for detail in row["details"]]
            if sum(copy.name in detail["text"] for detail in details) != count:
                raise NotYet(f"node {asked} shows {details}, and should show the copy of node {number} {count} times")
    copy = pathlib.Path(site.nodes[number - 1].data, "volume.mffs.before-restore-by-hand")
    copy.touch()
    site.persist(lambda: expect(1))
    copy.unlink()
    site.persist(lambda: expect(0))


def expect_missing_factors(site, expected):
    def compare():
        for asked, report in site.command_at_each_node("safety.show").items():
            found = sorted(item["subject"] for item in report["open"] if item["code"] == "no_second_factor")
            if [address for address in found if address in administrators] != expected:
                raise NotYet(f"node {asked} misses the second factors of {found}, and should miss those of {expected}")
    administrators = {person.address for person in site.expected.people() if person.role == "admin"}
    site.persist(compare)
