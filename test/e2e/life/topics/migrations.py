"""One account at a time moves in from the old server by a master user, in rounds that each find new mail there."""

import json
import pathlib
import tempfile
import threading

from fixtures.providers.hosted_imap import DROP, once
from life.clients import PATIENCE, NotYet, text_of
from life.driver import Site
from life.model import Account, Copy, require
from life.old_server import INTERNAL_DATE, uid_of
from life.plan import Call, Life, operation
from life.topics.accounts import rename_account
from life.topics.backups import restore_site
from life.topics.faults import ensure_health, kill, recover
from life.topics.removals import command_on_removed


@operation(weight=2)
def migrate(life: Life) -> None:
    account, command = next_round(life)
    life.step(Call(run_round, command, account.address, account.id))


@operation()
def migrate_across_failover(life: Life) -> None:
    ensure_health(life)
    account, command = next_round(life)
    life.step(Call(kill_within_round, command, account.address, account.id))


@operation()
def migrate_across_changes(life: Life) -> None:
    """Chance alone seldom renames, removes or restores the one account that is moving in."""
    migrate(life)
    account = moving_account(life)
    life.step(rename_account(life, account))
    is_redirected_to = any(other.script.target == account.id for other in life.model.accounts.values())
    if not is_redirected_to and not account.quarantine and not account.is_held:
        life.model.remove(account)
        life.step(Call(Site.command, "user.remove", address=account.address))
        life.model.undelete(life.model.removals[account.id])
        life.step(Call(command_on_removed, "user.undelete", account.address, account.id, to=account.address))
    migrate(life)


@operation()
def migrate_after_restore(life: Life) -> None:
    """The restore takes away the mail of the round before it, which must then be copied again."""
    require(life.target.restorable())
    migrate(life)
    restore_site(life)
    migrate(life)


@operation()
def finish_migration(life: Life) -> None:
    """Afterwards the same mail comes again by an import, which must store none of it."""
    require(any(account.is_migrating for account in life.model.accounts.values()))
    account, _ = next_round(life)
    account.is_migrating = False
    life.step(Call(finish, account.address))
    in_inbox = [mail for mail in life.model.old_mails if mail in account.mails and account.mails[mail].folder == "INBOX"]
    life.step(Call(import_maildir, account.address, in_inbox))


def moving_account(life: Life) -> Account:
    """The one that is moving in, or else any."""
    require(not any(removal.account.is_migrating for removal in life.model.removals.values()))
    accounts = life.model.accounts.values()
    account: Account = life.one_of([one for one in accounts if one.is_migrating] or accounts)
    return account


def next_round(life: Life) -> tuple[Account, str]:
    """The old server gets two mails, and those back that a restore of the model has taken from it. Returns the command too."""
    account = moving_account(life)
    ever = {mail for step in life.steps for mail in step.expected.old_mails}
    life.model.old_mails = sorted({*ever, life.new_name("note"), life.new_name("note")}, key=uid_of)
    for mail in life.model.old_mails:
        if mail not in account.migrated:
            require(mail not in account.deleted)
            account.store(mail, Copy("INBOX", date=INTERNAL_DATE))
            account.migrated.add(mail)
    command = "migrate.run" if account.is_migrating else "migrate.add"
    account.is_migrating = True
    return account, command


def start_round(site: Site, command: str, address: str, login: str) -> None:
    site.command(command, address=address, **({"login": login} if command == "migrate.add" else {}))


def await_report(site: Site, address: str, state: str) -> None:
    def attempt() -> None:
        report = site.command("migrate.report", address=address)
        if (report["migration"]["state"], report["outcome"]) != (state, "complete"):
            raise NotYet(report)
        assert report["copied_mails"] == report["source_mails"] == len(site.expected.old_mails), report
    site.persist(attempt)


def run_round(site: Site, command: str, address: str, login: str) -> None:
    start_round(site, command, address, login)
    await_report(site, address, "following")


def kill_within_round(site: Site, command: str, address: str, login: str) -> None:
    """The node that copies dies while it downloads the last mail. In a cluster another one must end the round."""
    is_downloading, is_killed = threading.Event(), threading.Event()

    def stall() -> str:
        is_downloading.set()
        is_killed.wait(PATIENCE)
        return DROP
    site.old_server.faults = {("BODY", "INBOX", uid_of(site.expected.old_mails[-1])): once(stall)}
    start_round(site, command, address, login)
    assert is_downloading.wait(PATIENCE), "the round has not begun"
    [victim] = (node for node in site.nodes if node.ip == site.old_server.last_client)
    kill(site, victim.number, 0)
    is_killed.set()
    if site.is_cluster:
        site.node = next(node for node in site.nodes if node is not victim)
        await_report(site, address, "following")
    recover(site)
    await_report(site, address, "following")


def finish(site: Site, address: str) -> None:
    site.command("migrate.finish", address=address)
    await_report(site, address, "done")
    site.command("migrate.remove", address=address)


def import_maildir(site: Site, address: str, mails: list[str]) -> None:
    with tempfile.TemporaryDirectory(dir=site.folder) as maildir:
        for part in ("cur", "new", "tmp"):
            pathlib.Path(maildir, part).mkdir()
        for mail in mails:
            pathlib.Path(maildir, "new", mail).write_bytes(text_of(mail))
        counts = json.loads(site.posthorn("import", "maildir", address, maildir, "--no-learn", "--json"))
    assert (counts["imported"], counts["were_there"]) == (0, len(mails)), counts
