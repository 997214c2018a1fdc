"""Administrators create tokens and log in as users. The checks demand that both end with the administrator's own access."""

from life.clients import PASSWORD, NotYet, call_api
from life.driver import Site
from life.model import Account, require
from life.plan import Call, Life, operation
from life.topics.faults import ensure_health


@operation(weight=3)
def create_token(life: Life) -> None:
    administrator, name = choose_administrator(life), life.new_name("token")
    parent = life.one_of(["", *life.model.tokens])
    life.model.tokens[name] = life.model.tokens.get(parent, administrator.id)
    life.step(Call(add_token_as_token, parent, name) if parent else Call(add_token_as_person, administrator.address, name))


@operation(weight=2)
def log_in_as_user(life: Life) -> None:
    administrator = choose_administrator(life)
    user = life.one_of(person for person in life.model.people() if life.model.may_log_in_as(administrator.address, person.address))
    life.step(Call(open_session, administrator.address, user.address))


def choose_administrator(life: Life) -> Account:
    """One who can log in with the password alone. Few lives would have one by chance, so a user is promoted."""
    ensure_health(life)
    require(len(life.model.people()) > 1)
    user = life.one_of(user for user in life.model.users() if not user.has_second_factor)
    if user.role != "admin":
        user.role = "admin"
        life.step(Call(Site.command, "role.set", address=user.address, role=user.role))
    return user


def add_token_as_person(site: Site, address: str, name: str) -> None:
    site.persist(lambda: add_token(site, call_api(site.node, "", "POST", "/login", address=address, password=PASSWORD)["token"], name))


def add_token_as_token(site: Site, parent: str, name: str) -> None:
    site.persist(lambda: add_token(site, site.tokens[parent], name))


def add_token(site: Site, bearer: str, name: str) -> None:
    if any(row["name"] == name for row in site.command("token.list")["tokens"]):
        site.command("token.revoke", name=name)
        raise NotYet("an earlier attempt has created the token, and its answer was lost")
    # A clock may jump by more than the year that a token lasts by default.
    site.tokens[name] = call_api(site.node, bearer, "POST", "/tokens", name=name, role="admin", never_expires=True)["token"]


def open_session(site: Site, administrator: str, user: str) -> None:
    if old := site.sessions.pop((f"{user}*{administrator}", site.node), None):
        old.close()
    site.imap(f"{user}*{administrator}", lambda session: session.read("INBOX"))
