"""A user confirms a sender as the webmail's button does, and takes that back. checks.py compares the allowlists after each step."""

from life.driver import Site
from life.plan import Call, Life, operation


@operation()
def confirm_a_sender(life: Life) -> None:
    account, sender = life.one_of(life.model.people()), f"{life.new_name('friend')}@far.test"
    account.confirmed.add(sender)
    life.step(Call(Site.command, "senders.put", address=account.address, sender=sender, opinion="good"))


@operation()
def take_back_a_confirmation(life: Life) -> None:
    account, sender = life.one_of((account, sender) for account in life.model.people() for sender in sorted(account.confirmed))
    account.confirmed.remove(sender)
    life.step(Call(Site.command, "senders.remove", address=account.address, sender=sender))
