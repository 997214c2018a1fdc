"""Users change and send mail by JMAP. life/jmap_model.py follows what every other operation does to their accounts."""

import contextlib
import json
import time

from life.clients import STRANGER, NotYet
from life.jmap_model import AccountCopy, with_jmap
from life.model import FLAGS, FOLDERS, date_of, require
from life.plan import Call, operation
from life.topics.faults import choose_victim, ensure_health, kill, kill_and_start_all
from life.topics.incoming import send
from life.topics.mailboxes import some_flags, writable_folder, writable_mail

PAST = "2020-01-01T00:00:00Z"  # On every clock of a life.
REPLY_PREFIXES = ("", "AW: ", "SV: ", "Antw: ")


@operation(weight=2)
def jmap_import_reply(life):
    user = life.one_of(life.model.users())
    owner, folder = writable_folder(life, user)
    original = life.one_of(mail for mail in owner.mails if "]" not in mail)
    mail = f"{life.one_of(REPLY_PREFIXES)}[{life.new_name('reply').partition('-')[2]}]{original}"
    flags = some_flags(life)
    owner.upload(mail, folder, user, flags)
    user.uploads.add(mail)
    life.step(Call(import_mail, user.address, owner.address, folder, mail, flags))


@operation()
def jmap_flag(life):
    user, owner, mail, _ = writable_mail(life)
    copy, keyword = owner.mails[mail], life.one_of(FLAGS)
    flags = set(copy.flags_for(user)) ^ {keyword}
    owner.mails[mail] = copy.with_flags(user, flags)
    life.step(Call(patch_keywords, user.address, owner.address, copy.folder, mail, {f"keywords/{keyword}": keyword in flags or None}))


@operation()
def jmap_set_what_was_got(life):
    """A whole Email object is a patch that changes nothing (RFC 8620 §5.3)."""
    user, mail = life.one_of((user, mail) for user in life.model.users() for mail in user.mails)
    life.step(Call(set_what_was_got, user.address, user.mails[mail].folder, mail))


@operation(weight=2)
def jmap_move(life):
    user, owner, mail, _ = writable_mail(life)
    new_owner, folder = writable_folder(life, user)
    old = owner.mails[mail]
    require(new_owner is owner and folder != old.folder)
    owner.mails[mail] = old._replace(folder=folder)
    life.step(Call(move, user.address, owner.address, old.folder, mail, folder))


@operation()
def jmap_destroy(life):
    user, owner, mail, _ = writable_mail(life)
    folder = owner.mails[mail].folder
    owner.expunge(mail)
    life.step(Call(destroy, user.address, owner.address, folder, mail))


@operation()
def jmap_snooze_across_a_kill(life):
    ensure_health(life)
    user, mail = life.one_of((user, mail) for user in life.model.users() for mail in user.mails)
    old = user.mails[mail]
    user.mails[mail] = new = old._replace(folder=life.one_of(folder for folder in FOLDERS if folder != old.folder))
    life.step(Call(snooze, user.address, old.folder, mail, new.folder), some_kill(life, range(0, 300, 10)))


@operation()
def jmap_send(life):
    user, mail, recipients = draft(life)
    life.model.accept(mail, recipients, user)
    life.step(Call(submit, user.address, mail, recipients, 0))


@operation()
def jmap_send_later_across_a_kill(life):
    """The kill comes at about the time when the mail is due. It must arrive once."""
    require(not life.has_clock_jumped)  # After a jump, the downtime may not count, and the mail is late by as much.
    ensure_health(life)
    user, mail, recipients = draft(life)
    life.model.accept(mail, recipients, user)
    life.step(Call(submit, user.address, mail, recipients, 1), some_kill(life, range(0, 1500, 50)))


@operation()
def jmap_undo_send(life):
    """If the cancellation had no effect, a later jump of the clock would send the mail."""
    user, mail, recipients = draft(life)
    life.step(Call(submit_and_cancel, user.address, mail, recipients))


@operation()
def jmap_push(life):
    user, mail = life.one_of(life.model.users()), life.new_name("note")
    life.model.accept(mail, [user.address])
    life.step(Call(await_push_of, user.address, mail))


def some_kill(life, delays_ms):
    after_ms = life.one_of(delays_ms)
    return Call(kill, choose_victim(life), after_ms) if len(life.nodes) > 1 else Call(kill_and_start_all, after_ms)


def draft(life):
    user, mail = life.one_of(life.model.users()), life.new_name("note")
    recipients = life.some_of(address for address in life.model.valid_addresses(user) if user not in life.model.resolve(address, user))
    user.upload(mail, "Drafts", user, ["$draft"])
    life.step(Call(import_mail, user.address, user.address, "Drafts", mail, ["$draft"], sender=user.address))
    return user, mail, recipients


def in_account(site, address, owner, work):
    """Returns work(client, a fresh copy of the owner's account)."""
    return with_jmap(site, address, lambda client, accounts: work(client, AccountCopy(client, accounts[owner])))


def import_mail(site, address, owner, folder, mail, flags, sender=STRANGER):
    in_account(site, address, owner, lambda client, copy: import_missing(site, client, copy, folder, [mail], flags, sender))


def import_missing(site, client, copy, folder, mails, flags, sender=STRANGER):
    emails = {}
    for mail in (mail for mail in mails if not copy.ids_of(mail, folder)):
        text = site.originals.hand_over(mail, sender)
        upload = client.request("POST", client.url("uploadUrl", accountId=copy.account), text, "message/rfc822")
        received = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(date_of(mail)))
        emails[mail] = {"blobId": json.loads(upload)["blobId"], "mailboxIds": {copy.mailbox_of(folder): True},
                        "keywords": dict.fromkeys(flags, True), "receivedAt": received}
    with contextlib.ExitStack() as stack:
        for mail in emails:
            stack.enter_context(site.storing(mail))
        client.call("Email/import", copy.account, emails={f"new{number}": email for number, email in enumerate(emails.values())})


def patch_keywords(site, address, owner, folder, mail, patch):
    in_account(site, address, owner, lambda client, copy: client.call(
        "Email/set", copy.account, update=dict.fromkeys(copy.ids_of(mail, folder), patch)))


def set_what_was_got(site, address, folder, mail):
    def work(client, copy):
        emails = client.call("Email/get", copy.account, ids=copy.ids_of(mail, folder), fetchAllBodyValues=True)["list"]
        client.call("Email/set", copy.account, update={email["id"]: email for email in emails})
    in_account(site, address, address, work)


def move(site, address, owner, folder, mail, new_folder):
    """An Email keeps its id."""
    def work(client, copy):
        ids = copy.ids_of(mail, folder)
        patch = {f"mailboxIds/{copy.mailbox_of(folder)}": None, f"mailboxIds/{copy.mailbox_of(new_folder)}": True}
        client.call("Email/set", copy.account, update=dict.fromkeys(ids, patch))
        assert set(ids) <= set(AccountCopy(client, copy.account).ids_of(mail, new_folder)), f"{mail} has another id after its move"
    in_account(site, address, owner, work)


def destroy(site, address, owner, folder, mail):
    in_account(site, address, owner, lambda client, copy: client.call("Email/set", copy.account, destroy=copy.ids_of(mail, folder)))


def snooze(site, address, folder, mail, new_folder, until=PAST):
    """If the time has passed, the step ends when the mail is back."""
    def work(client, copy):
        if "Snoozed" not in map(copy.folder_of, copy.objects["Mailbox"]):
            client.call("Mailbox/set", copy.account, create={"new": {"name": "Snoozed", "role": "snoozed"}})
            raise NotYet("the mailbox is new")
        if ids := copy.ids_of(mail, folder):
            snoozed = {"until": until, "moveToMailboxId": copy.mailbox_of(new_folder)}
            patch = {"mailboxIds": {copy.mailbox_of("Snoozed"): True}, "snoozed": snoozed}
            client.call("Email/set", copy.account, update=dict.fromkeys(ids, patch))
        if ids or (until == PAST and copy.ids_of(mail, "Snoozed")):
            raise NotYet(f"{mail} is snoozed")
    in_account(site, address, address, work)


def submit(site, address, mail, recipients, seconds):
    """Returns the submission's id. After an unknown outcome, ifInState keeps the retry from making a second one."""
    def work(client, copy):
        emails = copy.ids_of(mail, "Drafts")
        earlier = client.call("EmailSubmission/get", copy.account)
        for submission in earlier["list"]:
            if submission["emailId"] in emails:
                return submission["id"]
        identity = next(one["id"] for one in client.call("Identity/get", copy.account)["list"] if one["email"] == address)
        envelope = {"mailFrom": {"email": address, "parameters": {"HOLDFOR": str(seconds)} if seconds else None},
                    "rcptTo": [{"email": recipient} for recipient in recipients]}
        create = {"new": {"identityId": identity, "emailId": emails[0], "envelope": envelope}}
        return client.call("EmailSubmission/set", copy.account, ifInState=earlier["state"], create=create)["created"]["new"]["id"]
    site.in_transit.add(mail)
    return in_account(site, address, address, work)


def submit_and_cancel(site, address, mail, recipients):
    submission = submit(site, address, mail, recipients, 3600)
    with_jmap(site, address, lambda client, accounts: client.call("EmailSubmission/set", accounts[address],
                                                                  update={submission: {"undoStatus": "canceled"}}))


def await_push_of(site, address, mail):
    """A client that reconnects after the mail has arrived finds it in its first read."""
    def work(client, copy):
        if any(row[0] == mail for row in copy.rows()):
            return
        events = client.open("GET", client.url("eventSourceUrl", types="Email", closeafter="no", ping="0"))
        if mail not in site.in_transit:
            send(site, "smtp", mail, [address])
        for line in events:
            changed = json.loads(line[5:]).get("changed", {}) if line.startswith(b"data:") else {}
            if changed.get(copy.account, {}).get("Email", copy.states["Email"]) != copy.states["Email"]:
                return
        raise NotYet("the event stream has ended")
    in_account(site, address, address, work)
