"""What must hold after every step. Only mail in transit and temporary errors are waited for: a wrong answer fails at once."""

import collections
import contextlib

from life.clients import TEMPORARY, Imap, NotYet, Refused, call_api, expect_positive, is_invitation, is_left_out, smtp_session
from life.dav_model import identify, synchronise_collection, with_dav
from life.driver import SUSPECT_AT
from life.jmap_model import AccountCopy, Browser, Jmap, synchronise, with_jmap
from life.model import FOLDERS, kind_of
from life.originals import added_fields_of


def check_all(site):
    run_checks(site, queue, quarantine, accounts, roles_and_removals, second_factors, mailboxes, jmap_clients,
               deleted_mail, forbidden_folders, ended_access, tokens, browsers, logins_as_users, rules_and_delegates, holds,
               filter_model, dns_lists, allowlists, webmail_choices, migrations, dav_clients, deleted_objects, recipients, warnings)


def check_briefly(site):
    run_checks(site, queue, warnings)


def run_checks(site, *checks):
    for check in checks:
        site.persist(lambda: check(site, site.expected))
    site.in_transit.clear()
    site.assert_no_crash()


def compare(site, what, found, expected):
    """Both are lists of tuples that begin with a mail."""
    found = [row for row in found if not is_left_out(row[0])]
    missing = sorted(set(expected) - set(found))
    unexpected = sorted(set(found) - set(expected))
    excused = site.resent | site.expected.discarded_twice
    doubled = [row for row, count in collections.Counter(found).items() if count > 1 and row[0] not in excused]
    report = f"{what} at node {site.node.number}: missing {missing}, unexpected {unexpected}, doubled {doubled}"
    assert not unexpected and not doubled and all(row[0] in site.in_transit for row in missing), report
    if missing:
        raise NotYet(report)


def compare_messages(site, what, user, found, expected):
    """`found` has (mail, path, flags, internal date), and `expected` the Copy for each mail and path."""
    compare(site, what, [row[:3] for row in found], [(*place, copy.flags_for(user)) for place, copy in expected.items()])
    for mail, path, _, date in found:
        if not is_left_out(mail):
            site.originals.check_date(mail, expected[mail, path], date, not site.has_clock_jumped)
            check_unchanged(site, mail, expected[mail, path], date=date)


def check_unchanged(site, mail, copy, **properties):
    """A mail that may be there twice may have two traces and dates."""
    if mail not in site.resent | site.expected.discarded_twice and not is_left_out(mail):
        site.originals.check_unchanged(mail, copy, **properties)


def warnings(site, model):
    """`backup status` and `status` warn exactly of what is wrong with the backups, and neither tells of damaged mail."""
    problems = [one for one in site.command("backup.status")["problems"] if one["is_warning"]]
    found = {one["problem"] for one in problems} - {"no_backup"} - ({"run_overdue"} if site.has_clock_jumped else set())
    if found != model.backup_warnings:
        # A node of a cluster may answer from a replica that is behind.
        report = f"`backup status` warns of {problems}, and should warn of {sorted(model.backup_warnings)}"
        raise (NotYet if site.is_cluster else AssertionError)(report)
    status = site.command("status")
    shown = sorted(one["warning"] for one in status["warnings"] if one["key"] in ("backup", "scrub"))
    if shown != sorted(one["text"] for one in problems) or (shown and status["health"] == "ok"):
        raise NotYet(f"`status` is {status['health']} with {status['warnings']}, and should warn of {problems}")


def filter_model(site, model):
    """Whatever the filter has learned, every node shows the operator's own threshold."""
    for number, shown in site.command_at_each_node("filter.model").items():
        assert shown["paused"] == model.is_filter_model_paused, f"the pause after a rollback of the filter's model at node {number}"
        found, expected = (shown["strangers"]["points"], shown["strangers"]["source"]), (SUSPECT_AT, "configured")
        assert found == expected, f"the threshold for strangers at node {number} is {found}, and should be {expected}"


def dns_lists(site, model):
    in_use = {offer["name"] for offer in site.command("filter.dns_lists")["offers"] if offer["zones"][0]["state"] != "off"}
    if in_use != model.dns_lists:
        raise NotYet(f"the DNS lists in use are {in_use}, and should be {model.dns_lists}")


def allowlists(site, model):
    found = {(row["user"], row["sender"]) for row in site.command("senders.list")["senders"]}
    expected = {(account.address, sender) for account in model.accounts.values() for sender in account.confirmed}
    assert found == expected, f"the allowlists have {found}, and should have {expected}"


def queue(site, model):
    """All local deliveries end, and deferred mail stays."""
    page = site.command("queue.list", subjects=True, limit=200)
    if page.get("missing") or not all(row.get("subject") for row in page["mails"]):
        raise NotYet("a part of the queue cannot be read")
    for row in page["mails"]:
        if row["waiting"] + row["claimed"] > (row["subject"] in model.outgoing):
            raise NotYet(f"not delivered: {row}")
    found = [(row["subject"],) for row in page["mails"] if kind_of(row["subject"]) != "spam"]
    compare(site, "the queue", found, [(mail,) for mail in model.outgoing])


def quarantine(site, model):
    for account in model.accounts.values():
        required = account.quarantine if account.sees_quarantine else []
        found = [row["subject"] for row in list_quarantine(site, account.address, required)]
        expected = [mail for mail in account.quarantine if account.sees_quarantine or mail in found]
        compare(site, f"the quarantine of {account.address}", [(mail,) for mail in found], [(mail,) for mail in expected])


def list_quarantine(site, address, mails):
    """The command leaves out a queue that has no leader without saying so. Hence `mails` are waited for."""
    rows = site.rows("quarantine.list", "mails", address=address)
    listed = {row.get("subject") for row in rows}
    if None in listed or not listed.issuperset(mails):
        raise NotYet(f"the quarantine of {address} has {listed}, and should have {mails}")
    return rows


def accounts(site, model):
    """The number of messages covers the accounts that nobody can read at the moment."""
    rows = {row["address"]: row for row in site.rows("user.list", "accounts")}
    found = {address: row["locked"] for address, row in rows.items()}
    expected = {account.address: account.is_locked for account in model.accounts.values()}
    expected |= {model.hoarder: False} if model.hoarder else {}
    assert found == expected, f"the accounts and their locks are {found}, and should be {expected}"
    indexed = {row["address"]: row["locked"] for row in site.rows("user.search", "accounts")}
    assert indexed == expected, f"the list of people has {indexed}, and should have {expected}"
    for account in model.accounts.values():
        assert rows[account.address].get("offboarded") or not account.is_leaver, f"{account.address} is not shown as a leaver"
        count = rows[account.address]["mails"]
        if count < len(account.mails):
            is_late = count >= len(account.mails.keys() - site.in_transit)
            raise (NotYet if is_late else AssertionError)(f"{account.address} has only {count} of {list(account.mails)}")


def second_factors(site, model):
    for person in model.people():
        shown = site.command("second_factor.show", address=person.address)
        found = bool(shown["passkeys"]), shown["required"], shown["protects_mail"]
        expected = person.has_second_factor, person.must_have_second_factor, model.needs_app_password(person)
        assert found == expected, f"the second factor of {person.address} is {found}, and should be {expected}"


def roles_and_removals(site, model):
    found = {row["address"]: row["role"] for row in site.rows("role.list", "roles")}
    expected = {person.address: person.role for person in model.people() if person.role != "user"}
    assert found == expected, f"the roles are {found}, and should be {expected}"
    found = sorted(row["address"] for row in site.rows("user.removed", "accounts"))
    expected = sorted(removal.account.address for removal in model.removals.values())
    assert found == expected, f"the removed accounts are {found}, and should be {expected}"


def mailboxes(site, model):
    """Each user reads every message in every folder that the server lists."""
    for user in model.users():
        messages = site.imap(user.address, lambda session: [one for path in session.paths() for one in session.read(path)])
        found, copies = [(site.originals.identify(one.text), one) for one in messages], model.copies_for(user)
        rows = [(mail, one.path, one.flags, one.date) for mail, one in found]
        compare_messages(site, f"the folders of {user.address}", user, rows, copies)
        invitations = [row[:2] for row in rows if is_invitation(row[0])]
        assert len(invitations) == len(set(invitations)), f"{user.address} has got an invitation twice: {invitations}"
        for mail, one in found:
            check_unchanged(site, mail, copies.get((mail, one.path)), trace=added_fields_of(one.text))


def jmap_clients(site, model):
    """A user begins with JMAP once there is mail to see, so that an account's first use finds some."""
    for user in filter(model.copies_for, model.users()):
        def read(client, accounts):
            owners = {owner.address: owner for owner in model.accounts.values() if owner is user or user.id in owner.grants}
            assert accounts.keys() == owners.keys(), f"{user.address} has the JMAP accounts {accounts}, and should have {list(owners)}"
            for forbidden in sorted({account for _, account in site.jmap_copies} - set(accounts.values()))[:3]:
                assert is_refused(lambda: client.call("Email/get", forbidden)), f"{user.address} reads the JMAP account {forbidden}"
            return [(mail, owner.path_for(user, folder), flags, date) for address, owner in owners.items()
                    for mail, folder, flags, date in synchronise(site, client, accounts[address]).rows()]
        compare_messages(site, f"JMAP of {user.address}", user, with_jmap(site, user.address, read), model.copies_for(user))


def dav_clients(site, model):
    """Each user who has used DAV has exactly the collections that rights give, and follows them by their sync reports."""
    def check(client, user):
        paths, places = client.paths(user.address), {(owner.address, name): owner for (owner, name), _ in model.collections_for(user)}
        assert paths.keys() == places.keys(), f"{user.address} has the collections {paths}, and should have {list(places)}"
        for forbidden in [path for _, path in site.dav_copies if "~" in path and path not in paths.values()][-2:]:
            assert client.request_sync(forbidden).status in (403, 404), f"{user.address} reads {forbidden}"
        for (address, name), owner in places.items():
            path, expected = paths[address, name], {uid: item for uid, item in owner.objects.items() if item.collection == name}
            if expected or (user.id, path) in site.dav_copies:
                era, copy = (site.restores, owner.collections.get(name, "")), site.dav_copies.get((user.id, path))
                site.dav_copies[user.id, path], contents = synchronise_collection(client, path, copy, era)
                found = sorted(identify(name, content) for content in contents)
                assert found == sorted(expected.items()), f"{user.address} reads {found} in {path}, and should read {expected}"
    for user in (user for user in model.users() if user.collections):
        with_dav(site, user.address, lambda client: check(client, user))


def deleted_objects(site, model):
    """A moved object leaves an older version there too."""
    for account in (account for account in model.accounts.values() if account.deleted_objects):
        latest = {row.get("uid"): row["title"] for row in reversed(site.rows("calendar.deleted", "items", address=account.address))}
        expected = {uid: item.version for uid, item in account.deleted_objects.items() if item.collection in account.collections}
        assert expected.items() <= latest.items(), f"the deleted objects of {account.address} are {latest}, and should have {expected}"


def deleted_mail(site, model):
    for account in model.accounts.values():
        rows = site.rows("undelete.list", "items", address=account.address)
        found = [(row["subject"], row["folder"]) for row in rows]
        compare(site, f"the deleted mail of {account.address}", found, [(mail, copy.folder) for mail, copy in account.deleted.items()])


def holds(site, model):
    """A search across mailboxes finds all that a held account has, has deleted, or has sent under the hold."""
    held = [account for account in model.accounts.values() if account.is_held]
    expected = [(account.address, "account") for account in held]
    expected += [(removal.account.address, "removed_account") for removal in model.removals.values() if removal.account.is_held]
    found = [(row["name"], row["kind"]) for row in site.rows("hold.list", "holds")]
    assert sorted(found) == sorted(expected), f"the holds are {found}, and should be {expected}"
    for account in held:
        rows = site.rows("compliance.search", "mails", accounts=[account.address])
        rows = [row for row in rows if not row["is_of_removed_account"]]
        # There may be more: invitations, and attempts that have failed.
        if missing := set(account.kept) - {row["subject"] for row in rows if row["folder"] == "(legal hold)"}:
            raise NotYet(f"the hold on {account.address} has no copy of {missing}")
        found = [(row["subject"], row["is_deleted"]) for row in rows if row["folder"] != "(legal hold)"]
        objects = {one for one in found if kind_of(one[0]) in ("version", "meeting")}  # With the replaced versions.
        kept = {(item.version, uid not in account.objects) for uid, item in (account.objects | account.deleted_objects).items()}
        assert kept <= objects, f"the search in {account.address} finds {objects}, and should find {kept}"
        found = [one for one in found if one not in objects]
        compare(site, f"the search in {account.address}", found,
                [(mail, False) for mail in account.mails | account.withdrawn] + [(mail, True) for mail in account.deleted])


def migrations(site, model):
    found = {(row["address"], row["login"], row["state"], row["mails"]) for row in site.rows("migrate.status", "accounts")}
    expected = {(one.address, one.id, "following", len(model.old_mails)) for one in model.accounts.values() if one.is_migrating}
    assert found == expected, f"the migrations are {found}, and should be {expected}"


def is_refused(attempt):
    try:
        attempt()
    except Refused:
        return True
    return False


def forbidden_folders(site, model):
    """Knowing a folder's name does not open it."""
    for user in model.users():
        for owner in model.accounts.values():
            folders = [*FOLDERS, *(copy.folder for copy in owner.mails.values())]
            for path in [owner.path_for(user, folder) for folder in folders if not owner.rights_of(user, folder)][:1]:
                assert is_refused(lambda: site.imap(user.address, lambda session: session.read(path))), f"{user.address} reads {path}"


def ended_access(site, model):
    """An address that is locked, renamed or removed has no session and gets none."""
    users = {user.address for user in model.users()}
    site.refused_logins = {(address, process) for address, process in site.refused_logins if address not in users}
    for address in sorted(set(model.addresses()) - users):
        if session := site.sessions.pop((address, site.node), None):
            with contextlib.closing(session), contextlib.suppress(Refused, *TEMPORARY):
                raise AssertionError(f"an old session of {address} still reads {session.read('INBOX')}")
        # A refusal costs a password hash, so each process is asked once.
        if address.startswith("user") and (address, site.node.process) not in site.refused_logins:
            assert is_refused(lambda: Imap(site.node, address).close()), f"{address} can log in"
            with contextlib.closing(Jmap(site.node, address)) as client:
                assert is_refused(client.read_session), f"{address} can log in to JMAP"
            site.refused_logins.add((address, site.node.process))


def tokens(site, model):
    """Exactly those work whose creators have been administrators ever since."""
    found = {row["name"]: row.get("creator") for row in site.command("token.list")["tokens"]}
    expected = {name: model.accounts[creator].address for name, creator in model.tokens.items()}
    assert found == expected, f"the tokens and their creators are {found}, and should be {expected}"
    site.refused_tokens -= model.tokens.keys()
    for name in site.tokens.keys() - site.refused_tokens:  # The throttle slows repeated refusals down.
        has_ended = is_refused(lambda: call_api(site.node, site.tokens[name], "GET", "/me"))
        assert has_ended == (name not in model.tokens), f"{name} {'has ended' if has_ended else 'still works'}"
        if has_ended:
            site.refused_tokens.add(name)


def browsers(site, model):
    """A cookie opens the mail of the account that logged in, under any later address, or nothing."""
    users = frozenset((user.id, user.address) for user in model.users())
    for name, cookie in site.cookies.items():
        if (name, users, site.restores) in site.refused_cookies:  # The throttle slows repeated refusals down.
            continue
        with contextlib.closing(Browser(site.node, name, cookie)) as browser:
            if is_refused(browser.read_session):
                assert name not in model.undisturbed_browsers or site.has_clock_jumped or site.restores, f"{name} is logged out"
                site.refused_cookies.add((name, users, site.restores))
                continue
            user = model.accounts.get(model.browsers.get(name))
            assert user and not user.is_locked and browser.session["username"] == user.address, f"{name} has {browser.session}"
            found = AccountCopy(browser, browser.read_session()[user.address]).rows()
            compare_messages(site, f"the webmail in {name}", user, found, {(mail, copy.folder): copy for mail, copy in user.mails.items()})


def webmail_choices(site, model):
    for user in (user for user in model.users() if user.choice):
        found = with_jmap(site, user.address, lambda client, _: client.choices())
        assert found == {"latest": user.choice}, f"{user.address} has the choices {found}, and has last chosen {user.choice}"


def logins_as_users(site, model):
    """A new second factor ends such a session only at the node's next recheck."""
    for login, node in list(site.sessions):
        user, _, administrator = login.partition("*")
        if administrator and node is site.node and not model.may_log_in_as(administrator, user):
            try:
                site.sessions[login, node].read("INBOX")
            except (Refused, *TEMPORARY):
                site.sessions.pop((login, node)).close()
            else:
                raise NotYet(f"the session {login} still reads")


def rules_and_delegates(site, model):
    found = {(row["address"], row["user"]) for row in site.command("send_as.list")["rights"]}
    expected = {(owner.address, user.address) for owner in model.accounts.values() for user in model.accounts.values()
                if user.id in owner.delegates}
    assert found == expected, f"the rights to send as others are {found}, and should be {expected}"
    for account in model.accounts.values():
        rules = site.command("rules.show", address=account.address)["rules"]
        assert bool(rules) == account.has_rules, f"the rules of {account.address} are {rules}"


def recipients(site, model):
    """Exactly the valid addresses are accepted. This uses LMTP, where rejections do not harm the client's reputation.

    It has no sender, which a members-only list refuses already at RCPT.
    """
    deferral = contextlib.suppress(NotYet) if model.hoarder else contextlib.nullcontext()
    with deferral, smtp_session(site.node, "lmtp") as client:
        expect_positive(client.mail(""), "MAIL")
        for address in model.addresses():
            reply = client.rcpt(address)
            if model.resolve(address):
                expect_positive(reply, f"the valid address {address}")
            elif not is_refused(lambda: expect_positive(reply, address)):
                raise (NotYet if site.may_recall(address) else AssertionError)(f"the invalid address {address} is accepted")
