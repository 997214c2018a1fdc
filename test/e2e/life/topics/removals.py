"""Roles, removed accounts that come back or are purged, and new accounts at addresses that others had."""

from typing import Any

from life.clients import PASSWORD
from life.driver import Site
from life.model import Account, Removal, require
from life.plan import Call, Life, operation
from life.topics.accounts import PEOPLE_MAX, remove


@operation()
def set_role(life: Life) -> None:
    person = life.one_of(life.model.people())
    person.role = life.one_of(role for role in ("user", "helpdesk", "admin") if role != person.role)
    life.step(Call(Site.command, "role.set", address=person.address, role=person.role))


@operation(weight=2)
def reuse_address(life: Life) -> None:
    require(len(life.model.people()) < PEOPLE_MAX)
    address = life.one_of(sorted(address for address in life.model.retired if address.startswith("user") and life.model.is_free(address)))
    name = life.new_name("newcomer")
    life.model.accounts[name] = Account(name, address, sees_quarantine=not life.has_clock_jumped)
    life.step(Call(Site.command, "user.add", address=address, password=PASSWORD, name=name))


@operation(weight=3)
def undelete_account(life: Life) -> None:
    removal = one_removal(life)
    account = removal.account
    require(not any(other.is_team for other in life.model.accounts.values()) if account.is_team else len(life.model.people()) < PEOPLE_MAX)
    # The target of its script may be gone, and the model has no bounces. An erasure may have taken its quarantined mail.
    require(account.script.action != "redirect" and not account.quarantine)
    former = account.address
    if not life.model.is_free(former):
        account.address = life.new_address("team" if account.is_team else "user")
    life.model.undelete(removal)
    life.step(Call(command_on_removed, "user.undelete", former, account.id, to=account.address))


@operation()
def purge(life: Life) -> None:
    account = life.model.removals.pop(one_removal(life).account.id).account
    require(not account.is_held)
    life.step(Call(command_on_removed, "user.purge", account.address, account.id))


@operation()
def purge_deleted(life: Life) -> None:
    life.model.purge_deleted_mail()
    life.step(Call(Site.command, "undelete.purge", older_than_days=0))


def one_removal(life: Life) -> Removal:
    """A tour has each operation once, so an earlier removal may be used up."""
    if not life.model.removals:
        remove(life)
    removal: Removal = life.one_of(life.model.removals.values())
    return removal


def command_on_removed(site: Site, command: str, address: str, model_id: str, **arguments: Any) -> None:
    """Of the accounts that had one address, all but the first have their id in the model as their name."""
    def mark(name: str) -> str:
        return name if name.startswith("newcomer") else ""
    [row] = (row for row in site.rows("user.removed", "accounts") if (row["address"], mark(row["name"])) == (address, mark(model_id)))
    site.command(command, account=row["id"], **arguments)
