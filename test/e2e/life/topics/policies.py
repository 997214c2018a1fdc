"""Second factors, and the policies that keep a password out of mail clients or refuse an account's mail.

Model.users() leaves accounts that need an app password out, so the checks demand that their sessions end and that they cannot log in.
"""

from life.clients import STRANGER, NotYet, expect_positive, smtp_session
from life.driver import Site
from life.model import require
from life.plan import Call, Life, operation
from life.topics.faults import ensure_health

PASSKEY = {"name": "key", "host": "example.test", "id": "AQ", "public_key": "MCowBQYDK2VwAyEA" + "A" * 43}  # Ed25519.


@operation()
def add_second_factor(life: Life) -> None:
    """A passkey, since the codes of an authenticator app would depend on the node's clock."""
    ensure_health(life)
    person = life.one_of(person for person in life.model.people() if not person.has_second_factor)
    person.has_second_factor = True
    require(life.model.users())
    life.step(Call(add_passkey, person.address))


@operation()
def reset_second_factor(life: Life) -> None:
    person = life.one_of(person for person in life.model.people() if person.has_second_factor)
    person.has_second_factor = False
    life.step(Call(Site.command, "second_factor.reset", address=person.address))


@operation()
def switch_site_policy(life: Life) -> None:
    ensure_health(life)
    life.model.second_factors_protect_mail = is_on = not life.model.second_factors_protect_mail
    require(life.model.users())
    life.step(Call(set_policy, "policy.set", second_factor="enrolled" if is_on else "nobody"))


@operation()
def require_second_factor(life: Life) -> None:
    ensure_health(life)
    user = life.one_of(life.model.users())
    user.must_have_second_factor = True
    require(life.model.users())
    life.step(Call(set_policy, "policy.set_account", address=user.address, second_factor="everybody"))


@operation(weight=2)
def inherit_policy(life: Life) -> None:
    person = life.one_of(person for person in life.model.people() if person.must_have_second_factor)
    person.must_have_second_factor = False
    life.step(Call(Site.command, "policy.set_account", address=person.address, second_factor="inherit"))


@operation()
def receive_nothing(life: Life) -> None:
    """The policy is cleared at once, because the model does not follow it through deliveries, removals and restores."""
    ensure_health(life)
    account = life.one_of(life.model.accounts.values())
    account.receives_nothing = True
    life.brief_step(Call(set_policy, "policy.set_account", address=account.address, receiving="forbidden"))
    life.brief_step(Call(expect_no_receiving, life.one_of(["smtp", "lmtp"]), account.address))
    account.receives_nothing = False
    life.step(Call(set_policy, "policy.set_account", address=account.address, receiving="inherit"))


def expect_no_receiving(site: Site, protocol: str, address: str) -> None:
    def attempt() -> None:
        with smtp_session(site.node, protocol, STRANGER) as client:
            expect_positive(client.mail(STRANGER), "the sender")
            code, text = client.rcpt(address)
        if code // 100 == 4:
            raise NotYet("the recipient is deferred")
        assert code == 550 and text.startswith(b"5.2.1"), f"RCPT for {address} got {code} {text!r}"
    site.persist(attempt)


def set_policy(site: Site, command: str, **arguments: str) -> None:
    """It is repeated until every node has checked its sessions."""
    def attempt() -> None:
        if site.command(command, **arguments)["silent_nodes"]:
            raise NotYet("a node has not checked its sessions")
    site.persist(attempt)


def add_passkey(site: Site, address: str) -> None:
    site.command("second_factor.add_passkey", address=address, **PASSKEY)
    set_policy(site, "policy.set_account", address=address)
