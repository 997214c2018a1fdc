"""Every node gives the same answer to what needs attention, and to what is still unsafe."""

import pathlib

from life.clients import NotYet
from life.plan import Call, operation
from life.topics.faults import ensure_health


@operation()
def leave_a_finding_at_one_node(life):
    ensure_health(life)
    life.brief_step(Call(leave_and_remove_a_copy, life.one_of(life.nodes)))


@operation()
def ask_what_is_unsafe(life):
    ensure_health(life)
    expected = sorted(person.address for person in life.model.administrators() if not person.has_second_factor)
    life.brief_step(Call(expect_missing_factors, expected))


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
