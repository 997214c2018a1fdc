"""Users put, change, move and delete events and cards, and share their collections. An operator undeletes and reverts."""

from life.dav_model import HOMES, content_of, with_dav
from life.driver import Site
from life.model import WORK_CALENDAR, Account, Item, require
from life.plan import Call, Life, operation


@operation(weight=3)
def change_objects(life: Life) -> None:
    calls = some_objects(life)
    require(calls)
    life.step(*calls)


@operation()
def delete_object(life: Life) -> None:
    life.step(plan_deletion(life))


@operation()
def undelete_object(life: Life) -> None:
    account, uid = life.one_of((account, uid) for account in life.model.accounts.values() for uid in account.deleted_objects)
    account.objects[uid] = account.deleted_objects.pop(uid)
    life.step(Call(undelete, account.address, uid))


@operation()
def overwrite_and_revert_object(life: Life) -> None:
    user, uid = life.one_of((user, uid) for user in life.model.users() for uid, item in user.objects.items() if not item.parties)
    earlier = user.objects[uid]
    user.objects[uid] = earlier._replace(version=life.new_name("version"))
    life.step(Call(put, user.address, user.address, uid, user.objects[uid]))
    user.objects[uid] = earlier
    life.step(Call(revert, user.address, uid, earlier.version))


@operation()
def delete_and_undelete_calendar(life: Life) -> None:
    """An event moves into a second calendar first. Its stale copy among the deleted objects must never come back."""
    user, uid = life.one_of((user, uid) for user in life.model.users() for uid, item in user.objects.items()
                            if item.collection == "calendar/default" and not item.parties)
    user.collections.setdefault(WORK_CALENDAR, life.new_name("incarnation"))
    user.objects[uid] = user.objects[uid]._replace(collection=WORK_CALENDAR)
    life.step(Call(move_to_work, user.address, uid))
    objects = dict(user.objects)
    del user.collections[WORK_CALENDAR]
    user.objects = {uid: item for uid, item in objects.items() if item.collection != WORK_CALENDAR}
    user.shares = {key: level for key, level in user.shares.items() if key[0] != WORK_CALENDAR}
    life.step(Call(delete, user.address, user.address, WORK_CALENDAR, ""))
    user.collections[WORK_CALENDAR], user.objects = life.new_name("incarnation"), objects
    life.step(Call(undelete, user.address, None))


@operation(weight=2)
def share_collection(life: Life) -> None:
    owner = life.one_of(user for user in life.model.users() if user.objects)
    reader = life.one_of(user for user in life.model.users() if user is not owner)
    collection, level = life.one_of(item.collection for item in owner.objects.values()), life.one_of(["read", "write"])
    owner.shares[collection, reader.id] = level
    reader.begin_dav()
    life.step(Call(Site.command, "collection.share", **grant_on(owner, collection, reader), level=level))


@operation()
def unshare_collection(life: Life) -> None:
    accounts = life.model.accounts
    owner, collection, reader = life.one_of((owner, *key) for owner in accounts.values() for key in owner.shares if key[1] in accounts)
    del owner.shares[collection, reader]
    life.step(Call(Site.command, "collection.unshare", **grant_on(owner, collection, accounts[reader])))


def grant_on(owner: Account, collection: str, reader: Account) -> dict[str, str]:
    kind, name = collection.split("/")
    return {"address": owner.address, "kind": kind, "name": name, "user": reader.address}


def some_objects(life: Life) -> list[Call]:
    """Adds new objects and versions to the model, and returns the calls that put them. Other topics run them beside their own."""
    users = life.model.users()
    if not users:
        return []
    user = life.one_of([user for user in users if user.collections] or users)
    user.begin_dav()
    calls = {}
    for _ in range(life.one_of([1, 2, 3])):
        owner, collection = life.one_of(place for place, level in life.model.collections_for(user) if level == "write")
        owner.begin_dav()
        plain = [uid for uid, item in owner.objects.items() if item.collection == collection and not item.parties and uid not in calls]
        uid = life.one_of([life.new_name("object"), *plain[:1]])
        owner.objects[uid] = Item(collection, life.new_name("version"))
        calls[uid] = Call(put, user.address, owner.address, uid, owner.objects[uid])
    return list(calls.values())


def plan_deletion(life: Life) -> Call:
    user, owner, uid = life.one_of(deletable_objects(life))
    item = owner.deleted_objects[uid] = owner.objects.pop(uid)
    return Call(delete, user.address, owner.address, item.collection, uid)


def deletable_objects(life: Life) -> list[tuple[Account, Account, str]]:
    return [(user, owner, uid) for user in life.model.users() if user.collections for owner in life.model.accounts.values()
            for uid, item in owner.objects.items() if owner.level_of(user, item.collection) == "write" and not item.parties]


def put(site: Site, user: str, owner: str, uid: str, item: Item) -> None:
    with_dav(site, user, lambda client: client.store(client.paths(user)[owner, item.collection] + uid, content_of(uid, item)))


def delete(site: Site, user: str, owner: str, collection: str, name: str) -> None:
    """Without a name it deletes the collection. An earlier attempt may have done it; the checks will tell."""
    def work(client):
        if path := client.paths(user).get((owner, collection)):
            assert client.delete(path + name) in (204, 404)
    with_dav(site, user, work)


def move_to_work(site: Site, user: str, uid: str) -> None:
    def work(client):
        home = HOMES["calendar"]
        assert client.make(home + "work/").status in (201, 403, 405)
        assert client.http("MOVE", f"{home}default/{uid}", Destination=f"{home}work/{uid}").status in (201, 404)
    with_dav(site, user, work)


def undelete(site: Site, address: str, uid: str | None) -> None:
    """The latest deletion of that object, or without one of a collection."""
    latest = next(row for row in site.rows("calendar.deleted", "items", address=address) if row.get("uid") == uid)
    site.command("calendar.undelete", address=address, ids=[latest["id"]])


def revert(site: Site, address: str, uid: str, version: str) -> None:
    kept = next(row for row in site.rows("calendar.deleted", "items", address=address) if (row.get("uid"), row["title"]) == (uid, version))
    site.command("calendar.undelete", address=address, ids=[kept["id"]], replace=True)
