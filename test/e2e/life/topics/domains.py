"""The whole domain: a list of all its people, and its rename."""

from life.clients import NotYet
from life.driver import Site
from life.model import DOMAIN
from life.plan import Call, Life, operation
from life.topics.faults import ensure_health


@operation()
def list_everybody(life: Life) -> None:
    expected = sorted(person.address for person in life.model.people() if not person.is_locked)
    life.step(Call(resolve_everybody, life.new_address("everybody"), expected))


@operation()
def rename_domain_and_back(life: Life) -> None:
    """The checks then find that nothing has changed."""
    ensure_health(life)
    life.step(Call(rename_there_and_back, life.new_name("interim") + ".test"))


def resolve_everybody(site: Site, address: str, expected: list[str]) -> None:
    site.command("list.add", address=address, members=[f"@{DOMAIN}"])
    found = sorted(row["account"] for row in site.command("node.resolve", address=address)["destinations"])
    site.command("list.remove", address=address)
    assert found == expected, f"the people of {DOMAIN} are {found}, and should be {expected}"


def rename_there_and_back(site: Site, interim: str) -> None:
    rename(site, DOMAIN, interim)
    rename(site, interim, DOMAIN)


def rename(site: Site, old: str, new: str) -> None:
    def await_end() -> None:
        progress = site.command("domain.show_rename", domain=old)
        if progress["state"] != "done":
            raise NotYet(progress)
    site.command("domain.rename", domain=old, to=new)
    site.persist(await_end)
