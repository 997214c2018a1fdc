"""Legal holds, under which an account is neither purged nor erased."""

from life.driver import Site
from life.model import require
from life.plan import Call, Life, operation
from life.topics.incoming import send

from node_process import CommandFailed


@operation(weight=2)
def place_hold(life: Life) -> None:
    require(sum(account.is_held for account in life.model.accounts.values()) < 2)
    account = life.one_of(account for account in life.model.accounts.values() if not account.is_held)
    account.is_held = True
    life.step(Call(Site.command, "hold.add", name=account.address, reason="Case 17"))


@operation()
def send_under_hold(life: Life) -> None:
    user, mail = life.one_of(user for user in life.model.users() if user.is_held and not user.receives_nothing), life.new_name("note")
    life.model.accept(mail, [user.address], user)
    life.step(Call(send, "submission", mail, [user.address], user.address))


@operation()
def lift_hold(life: Life) -> None:
    account = life.one_of(account for account in life.model.accounts.values() if account.is_held)
    account.is_held = False
    life.step(Call(lift, account.address))


@operation()
def try_to_erase_held(life: Life) -> None:
    life.step(Call(expect_refusal, life.one_of(account for account in life.model.accounts.values() if account.is_held).address))


def lift(site: Site, address: str) -> None:
    """By its id, because a removed account with the same address may be held too."""
    [hold] = site.rows("hold.list", "holds", address=address)
    site.command("hold.lift", name=hold["id"], reason="Case closed")


def expect_refusal(site: Site, address: str) -> None:
    try:
        site.command("user.erase", address=address)
    except CommandFailed as error:
        assert "legal hold" in str(error), error
    else:
        raise AssertionError(f"{address} was erased under a hold")
