"""A domain's spread archive keeps its copies across a kill, and gets the held one of its predecessor. Sent mail is copied."""

from life.checks import compare
from life.clients import PASSWORD, NotYet
from life.driver import Site
from life.plan import Call, Life, operation
from life.topics.faults import ensure_health, kill, recover
from life.topics.incoming import send
from life.topics.policies import set_policy


@operation(tour_nodes_max=1)
def archive_a_domain(life: Life) -> None:
    """The domain is gone afterwards, so the checks find that nothing has changed."""
    ensure_health(life)
    mails = [life.new_name(kind) for kind in ("note", "photo", "note")]
    life.step(Call(archive_across_a_kill, life.new_name("archived") + ".test", mails, life.one_of(life.nodes)))


def archive_across_a_kill(site: Site, domain: str, mails: list[str], victim: int) -> None:
    def check() -> None:
        found = [(row["subject"],) for row in site.rows("compliance.search", "mails", accounts=[archive])]
        compare(site, f"the copies in {archive}", found, [(mail,) for mail in mails])

    def check_held() -> None:
        rows = site.rows("queue.list", "mails", recipient=former, hold="failed_archive_copy", subjects=True)
        if {row.get("subject") for row in rows} != {mails[0]}:
            raise NotYet(f"{former} has the held copies {rows}, and should have {mails[0]}")
        shown = site.command("queue.show", id=rows[0]["id"])["recipients"]
        compare(site, f"the roles of {mails[0]}", [(mails[0], row["role"]) for row in shown if row["address"] == former],
                [(mails[0], "archive")])
    clerk, former, archive = (f"{name}@{domain}" for name in ("clerk", "former", "archive"))
    site.command("domain.add", domain=domain)
    for address in (clerk, former, archive):
        site.command("user.add", address=address, password=PASSWORD)
    site.command("domain.set", domain=domain, archive=former)
    site.command("user.quota", address=former, bytes_max=1)
    send(site, "smtp", mails[0], [clerk])
    site.persist(check_held)
    site.command("domain.set", domain=domain, archive=archive)
    site.command("user.spread_archive", address=archive)
    send(site, "smtp", mails[1], [clerk])
    kill(site, victim, 0)
    recover(site)
    send(site, "smtp", mails[2], [clerk])
    site.persist(check_held)
    site.command("queue.remove", recipient=former)
    site.command("queue.replace_archive", archive=former, replacement=archive)
    site.persist(check)
    site.command("domain.set", domain=domain, archive="none")
    for address in (clerk, former, archive):
        site.command("user.remove", address=address, purge=True)
    site.command("domain.remove", domain=domain)


@operation()
def copy_sent_mail(life: Life) -> None:
    """The policy holds for one mail only, because the model does not follow it through removals and restores."""
    ensure_health(life)
    user, mail = life.one_of(life.model.users()), life.new_name("note")
    receiver = life.one_of(account for account in life.model.accounts.values() if account is not user)
    life.step(Call(set_policy, "policy.set_account", address=user.address, recipients="colleagues", sent_copy=receiver.address))
    life.model.accept(mail, [user.address, receiver.address], user)
    life.step(Call(send, "submission", mail, [user.address], user.address))
    life.step(Call(set_policy, "policy.set_account", address=user.address, recipients="inherit", sent_copy="inherit"))
