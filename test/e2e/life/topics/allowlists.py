"""A user confirms a sender, or blocks one, and takes that back. checks.py compares the lists after each step."""

from life.driver import Site
from life.model import require
from life.plan import Call, Life, operation
from life.topics.incoming import send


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


@operation()
def block_a_sender(life: Life) -> None:
    """Only the blocker's copy goes to Junk, whoever else gets the mail, and whether or not the filter scores it."""
    account, sender, mail = life.one_of(life.model.people()), f"{life.new_name('pest')}@remote.test", life.new_name("note")
    require(account.address in life.model.valid_addresses())
    account.confirmed.add(sender)
    life.step(Call(Site.command, "senders.put", address=account.address, sender=sender, opinion="bad"))
    recipients = sorted({account.address, *life.some_of(life.model.valid_addresses())})
    life.model.accept(mail, recipients)
    account.mails[mail] = account.mails[mail]._replace(folder="Junk")
    life.step(Call(send, life.one_of(["smtp", "lmtp"]), mail, recipients, sender))
