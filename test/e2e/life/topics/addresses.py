"""Aliases and lists."""

from life.clients import NotYet
from life.driver import Site
from life.model import Alias, require
from life.plan import Call, operation
from life.topics.faults import ensure_health
from life.topics.incoming import send

from node_process import CommandFailed


@operation()
def set_alias(life):
    address, targets = define(life, "alias", "alias")
    life.step(Call(Site.command, "alias.add", address=address, targets=targets, replace=True))


@operation()
def set_pattern(life):
    address, targets = define(life, "pattern", "alias", ending="-*@")
    life.step(Call(Site.command, "alias.add", address=address, targets=targets, replace=True, pattern=True))


@operation()
def set_list(life):
    kind = life.one_of(["list", "members-only list"])
    address, members = define(life, "list", kind)
    life.step(Call(Site.command, "list.add", address=address, members=members, members_only=kind != "list", replace=True))


@operation()
def remove_alias_or_list(life):
    # The text of a Sieve script may name a former address, and the model has no bounces.
    redirected_to = {account.script.target for account in life.model.accounts.values()}
    address = life.one_of(address for address, alias in life.model.aliases.items()
                          if life.model.accounts.keys() & set(alias.targets) - redirected_to)
    alias = life.model.aliases.pop(address)
    # The command refuses a former address for which mail is quarantined.
    is_former_address = address.startswith(("user", "team"))
    require(not (is_former_address and life.model.accounts[alias.targets[0]].quarantine))
    life.model.retired.append(address)
    life.step(Call(Site.command, "alias.remove" if alias.kind == "alias" else "list.remove", address=address))


@operation()
def moderate_post(life):
    """The list has no owner and lasts for one post, because the model has no reminders."""
    ensure_health(life)
    address, mail = life.new_address("moderated"), life.new_name("note")
    members = [account.address for account in life.some_of(life.model.accounts.values())]
    decision = life.one_of(["list.approve", "list.reject"])
    life.step(Call(Site.command, "list.add", address=address, members=members, moderation="everybody",
                   list_fields=life.one_of([False, True])))
    if decision == "list.approve":
        life.model.accept(mail, members)
    life.step(Call(post_and_decide, address, mail, decision))


def post_and_decide(site, address, mail, decision):
    """The list can be removed once no post is left at it. A mail that was offered twice may be two posts."""
    def attempt():
        for post in site.command("list.posts", address=address)["posts"]:
            site.command(decision, address=address, id=post["id"])
        try:
            site.node.call("list.remove", address=address)
        except CommandFailed as error:
            if error.code != "not_found":
                raise NotYet(error) from error
    send(site, "smtp", mail, [address])
    site.persist(attempt)


def define(life, prefix, kind, ending="@"):
    """Gives a new or an existing address new targets."""
    new = life.new_address(prefix).replace("@", ending)
    address = life.one_of([new, *(address for address in life.model.aliases if address.startswith(prefix))])
    targets = life.some_of(life.model.accounts.values())
    life.model.aliases[address] = Alias(kind, tuple(account.id for account in targets))
    return address, [account.address for account in targets]
