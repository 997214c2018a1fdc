"""An account is secured, offboarded or made a team, and its mail is handed over. What its user had set up then runs no more."""

from typing import Any

from life.clients import PASSWORD, NotYet
from life.driver import Site
from life.model import Account, Script, kind_of, require
from life.plan import Call, Life, operation
from life.topics.accounts import PEOPLE_MIN, add_user, rename_account
from life.topics.backups import RUNS_KEPT, plan_restore, take_backup
from life.topics.faults import ensure_health, kill, recover
from life.topics.incoming import send, set_script

DISCARD = {"name": "Hide", "match": "all", "conditions": [{"field": "subject", "test": "contains", "value": "news-"}], "action": "discard"}


@operation()
def secure(life: Life) -> None:
    user = choose_user(life)
    blocked = {sender for sender in user.confirmed if kind_of(sender) == "pest"}
    take_over(life, user)
    user.confirmed |= blocked  # Securing leaves the blocklist to the user.
    for reader in life.model.accounts:
        user.revoke(reader)
    life.step(Call(secure_and_set_password, user.address))
    expect_rules_stay_off(life, user.id)


@operation()
def offboard(life: Life) -> None:
    user, model = choose_user(life), life.model
    memberships = {address: alias for address, alias in model.aliases.items() if user.id in alias.targets}
    # The model does not know what becomes of a list without members, or of what the leaver shares with a removed account.
    require(all(alias.kind == "alias" or len(alias.targets) > 1 for alias in memberships.values()))
    require(not any(user.id in one.account.delegates or memberships.keys() & one.memberships for one in model.removals.values()))
    take_over(life, user)
    user.is_locked, user.is_leaver, user.role = True, True, "user"
    for address, alias in memberships.items():
        model.aliases[address] = alias._replace(targets=tuple(one for one in alias.targets if one != user.id) or alias.targets)
    for owner in model.accounts.values():
        owner.revoke(user.id)
        owner.delegates.discard(user.id)
    life.step(Call(run_guided_step, "user.offboard", user.address))
    expect_rules_stay_off(life, user.id)


@operation()
def convert_to_team(life: Life) -> None:
    require(len(life.model.people()) > PEOPLE_MIN)
    user = choose_user(life)
    take_over(life, user)
    user.is_team, user.role, user.had_own_collections = True, "user", bool(user.collections)
    life.step(Call(Site.command, "team.add", address=user.address, convert=True))
    expect_rules_stay_off(life, user.id)


@operation()
def hand_over(life: Life) -> None:
    """The model has one copy of a mail for each account, so the successor is a new user if all others share some."""
    def successors() -> list[Account]:
        return [one for one in life.model.people() if not leaver.mails.keys() & {*one.mails, *one.deleted, *one.withdrawn, *one.quarantine}]
    leaver, folder = life.one_of(account for account in life.model.accounts.values() if account.mails), life.new_name("handover")
    if not successors():
        add_user(life)
    successor = life.one_of(successors())
    for mail, copy in leaver.mails.items():
        seen_by = frozenset([successor.id] if leaver.id in copy.seen_by else [])
        successor.store(mail, copy._replace(folder=f"{folder}/{copy.folder}", seen_by=seen_by))
    life.step(Call(hand_over_twice, leaver.address, successor.address, folder))


def choose_user(life: Life) -> Account:
    """Whether securing removes a second factor depends on the node's clock."""
    ensure_health(life)
    require(len(life.model.users()) > 1)
    user: Account = life.one_of(user for user in life.model.users() if not user.has_second_factor)
    return user


def take_over(life: Life, user: Account) -> None:
    """The user sets up a script and a rule. The model then loses what each of the three events ends, so the event must follow."""
    set_script(life, user)
    user.has_rules = True
    life.step(Call(Site.command, "rules.set", address=user.address, rules=[DISCARD]))
    user.script, user.has_rules = Script(), False
    user.confirmed.clear()
    life.model.tokens = {name: creator for name, creator in life.model.tokens.items() if creator != user.id}
    life.model.browsers = {name: owner for name, owner in life.model.browsers.items() if owner != user.id}


def expect_rules_stay_off(life: Life, account_id: str) -> None:
    """Chance alone seldom renames or restores this account, and then sends it the mail that its rules were for."""
    rename_restore_or_kill(life, account_id)
    mail, recipients = life.new_name("news"), [life.model.accounts[account_id].address]
    life.model.accept(mail, recipients)
    life.step(Call(send, "smtp", mail, recipients))


def rename_restore_or_kill(life: Life, account_id: str) -> None:
    change = life.one_of(["rename", "restore", "kill"])
    if change == "rename":
        life.step(rename_account(life, life.model.accounts[account_id]))
    elif change == "restore":
        run = take_backup(life, RUNS_KEPT)
        require(run in life.target.restorable())
        plan_restore(life, run, "keep")
    else:
        life.brief_step(Call(kill_and_recover, life.one_of(life.nodes)))


def run_guided_step(site: Site, command: str, address: str) -> None:
    def attempt() -> None:
        if (report := site.command(command, address=address))["failed"]:
            raise (NotYet if site.is_cluster else AssertionError)(report)
    site.persist(attempt)


def secure_and_set_password(site: Site, address: str) -> None:
    run_guided_step(site, "user.secure", address)
    site.command("user.passwd", address=address, password=PASSWORD)
    site.command("user.unlock", address=address)  # An attempt that fails locks it.


def hand_over_twice(site: Site, leaver: str, successor: str, folder: str) -> None:
    for _ in range(2):
        batch: dict[str, Any] = {"next": ""}
        while "next" in batch:
            batch = site.command("user.handover", address=leaver, to=successor, folder=folder, after=batch["next"])


def kill_and_recover(site: Site, number: int) -> None:
    kill(site, number, 0)
    recover(site)
