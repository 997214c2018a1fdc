"""The right to send as a colleague, and the console's rules beside a Sieve script."""

from life.driver import Site
from life.plan import Call, operation

# No mail of a life matches it, so it only has to leave the account's script working, and to stay.
RULE = {"name": "Never", "match": "all", "conditions": [{"field": "subject", "test": "is", "value": "never"}], "action": "discard"}


@operation()
def grant_send_as(life):
    owner, user = life.one_of((owner, user) for owner in life.model.people() for user in life.model.people()
                              if user is not owner and user.id not in owner.delegates)
    owner.delegates.add(user.id)
    life.step(Call(Site.command, "send_as.grant", address=owner.address, user=user.address))


@operation()
def revoke_send_as(life):
    owner, user = life.one_of((owner, user) for owner in life.model.people() for user in life.model.people() if user.id in owner.delegates)
    owner.delegates.remove(user.id)
    life.step(Call(Site.command, "send_as.revoke", address=owner.address, user=user.address))


@operation()
def console_rules(life):
    account = life.one_of(life.model.accounts.values())
    account.has_rules = not account.has_rules
    life.step(Call(Site.command, "rules.set", address=account.address, rules=[RULE] * account.has_rules))
