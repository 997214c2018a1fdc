"""An account fills the volumes. Users go on reading and deleting, also after a kill, and mail is deferred until there is room."""

from fixtures.full_volume import heavy_mail
from life.clients import PASSWORD, NotYet
from life.driver import PARTITIONS
from life.plan import Call, operation
from life.topics.calendars import deletable_objects, plan_deletion
from life.topics.faults import ensure_health, kill
from life.topics.incoming import some_mail
from life.topics.mailboxes import expunge, writable_mail

# tools/ is on the path by the fixtures.
from cluster_nodes import partition_of


@operation(tour_nodes_max=1)
def fill_volumes(life):
    """In a cluster this takes 40 seconds, which is too long for the fixed tour."""
    ensure_health(life)
    life.model.hoarder = hoarder = name_hoarder(life)
    life.step(Call(fill, hoarder))
    user, owner, mail, path = writable_mail(life)
    owner.expunge(mail)
    deletions = [plan_deletion(life)] if deletable_objects(life) else []
    life.step(Call(restart, life.one_of(life.nodes), after_ms=life.one_of(range(30))), Call(expunge, user.address, path, mail), *deletions)
    life.model.hoarder = None
    life.step(Call(purge_and_await_room, hoarder), *some_mail(life))


def name_hoarder(life):
    """A full node that has missed other mail of the hoarder's partition frees nothing until its volume grows."""
    used = {partition_of(account, PARTITIONS) for account in life.model.accounts}
    while partition_of(address := life.new_address("guest"), PARTITIONS) in used and len(used) < PARTITIONS:
        pass
    return address


def fill(site, address):
    def append_until_full(session):
        for size in (1_000_000, 100_000):
            try:
                while True:
                    session.do("append", "INBOX", None, None, heavy_mail("hoard", size))
            except NotYet as refusal:
                if "no space" not in str(refusal):
                    raise
        # The cleaner may still be making room.
        if sum(space["forecast"] == "full" for space in spaces_of(site)) < min(len(site.nodes), 3):
            raise NotYet(spaces_of(site))
    site.command("user.add", address=address, password=PASSWORD)
    site.imap(address, append_until_full)
    site.sessions.pop((address, site.node)).close()


def restart(site, number, after_ms):
    """This does not wait for health, because a full node may be unable to catch up."""
    kill(site, number, after_ms)
    site.repairs.close()


def purge_and_await_room(site, address):
    def await_room():
        if any(space["used_bytes"] > space["capacity_bytes"] / 2 for space in spaces_of(site)):
            raise NotYet(spaces_of(site))
    site.command("user.remove", address=address, purge=True)
    site.persist(await_room)
    site.await_health()


def spaces_of(site):
    return [node.call("status")["space"] for node in site.nodes]
