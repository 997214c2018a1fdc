"""Accounts are created, locked, renamed, removed and erased."""

import pathlib

from life.clients import PASSWORD, NotYet, body_of
from life.driver import Site
from life.model import Account, Alias, kind_of, require
from life.plan import Call, operation
from life.topics.faults import ensure_health
from life.topics.incoming import some_mail
from storage.volume_text import contains

PEOPLE_MIN, PEOPLE_MAX = 2, 5  # Few accounts make operations meet, and keep the checks cheap.


@operation(weight=2)
def add_user(life):
    require(len(life.model.people()) < PEOPLE_MAX)
    address = life.new_address("user")
    life.model.accounts[address] = Account(address, address)
    life.step(Call(Site.command, "user.add", address=address, password=PASSWORD))


@operation()
def lock(life):
    user = life.one_of(life.model.users())
    user.is_locked = True
    life.step(Call(Site.command, "user.lock", address=user.address))


@operation(weight=2)
def unlock(life):
    person = life.one_of(person for person in life.model.people() if person.is_locked)
    person.is_locked = person.is_leaver = False
    life.step(Call(Site.command, "user.unlock", address=person.address))


@operation()
def unlock_leaver_among_many(life):
    leaver = life.one_of(person for person in life.model.people() if person.is_leaver)
    life.step(Call(Site.command, "user.lock_many", accounts=[{"address": leaver.address}], unlock=True))


@operation(weight=2)
def rename(life):
    mail = some_mail(life)
    life.step(rename_account(life, life.one_of(life.model.accounts.values())), *mail)


@operation()
def remove(life):
    life.step(Call(Site.command, "user.remove", address=take_leaver(life).address))


@operation()
def erase(life):
    ensure_health(life)  # An erasure waits for every node.
    account = take_leaver(life)
    require(not account.is_held)
    del life.model.removals[account.id]
    others = [*life.model.accounts.values(), *(removal.account for removal in life.model.removals.values())]
    kept = {mail for other in others for mail in [*other.mails, *other.deleted, *other.kept, *other.withdrawn, *other.uploads]}
    kept |= set(life.model.outgoing)
    # Released spam may still be in the queue for a recipient that was removed.
    private = [mail for mail in account.mails | account.deleted | account.withdrawn if mail not in kept and kind_of(mail) != "spam"]
    private += [item.version for item in (account.objects | account.deleted_objects).values() if not item.parties]
    life.step(Call(erase_and_search, account.address, private))


def rename_account(life, account):
    """Renames it in the model, and returns the call that does so."""
    former, account.address = account.address, life.new_address("team" if account.is_team else "user")
    life.model.aliases[former] = Alias("alias", (account.id,))
    return Call(Site.command, "user.rename", address=former, to=account.address)


def take_leaver(life, is_suitable=lambda account: True):
    require(len(life.model.people()) > PEOPLE_MIN)
    redirected_to = {account.script.target for account in life.model.accounts.values()}  # The model has no bounces.
    account = life.one_of(account for account in life.model.accounts.values() if account.id not in redirected_to and is_suitable(account))
    life.model.remove(account)
    return account


def erase_and_search(site, address, mails):
    def await_end():
        if (progress := site.command("user.erasures"))["erasures"]:
            raise NotYet(progress)
    site.command("user.erase", address=address)
    site.persist(await_end)
    for node in site.nodes if mails else []:
        volume = pathlib.Path(node.data, "volume.mffs")
        if contains(volume, *(body_of(mail)[:60] for mail in mails)):
            left = [mail for mail in mails if contains(volume, body_of(mail)[:60])]
            raise AssertionError(f"the volume of node {node.number} still has {left} of the erased account {address}")
