"""Mail comes in by SMTP, LMTP and submission, and passes the quarantine and Sieve."""

import pathlib

from life.checks import list_quarantine
from life.clients import STRANGER, expect_positive, smtp_session
from life.model import FOLDERS, OUTSIDER, Copy, Script
from life.plan import Call, operation

GOOD_KINDS = ("note", "news", "news", "photo")


@operation(weight=3)
def smtp(life):
    life.step(*some_mail(life, "smtp"))


@operation(weight=2)
def lmtp(life):
    life.step(*some_mail(life, "lmtp"))


@operation(weight=2)
def submission(life):
    user, mail = life.one_of(life.model.users()), life.new_name(life.one_of(GOOD_KINDS))
    recipients = life.some_of(life.model.valid_addresses(user)) + life.one_of([[], [OUTSIDER]])
    life.model.accept(mail, recipients, user)
    life.step(Call(send, "submission", mail, recipients, user.address))


@operation()
def spam(life):
    life.step(*some_mail(life, "smtp", ["spam"]))


@operation()
def spam_by_a_floor(life):
    life.step(*some_mail(life, "smtp", ["gtube"]))


@operation()
def release_from_quarantine(life):
    account, mail = life.one_of((account, mail) for account in life.model.accounts.values() for mail in account.quarantine
                                if account.sees_quarantine)
    account.quarantine.remove(mail)
    life.model.deliver(mail, account)
    life.step(Call(release, account.address, mail))


@operation()
def delete_from_quarantine(life):
    account, mail = life.one_of((account, mail) for account in life.model.accounts.values() for mail in account.quarantine
                                if account.sees_quarantine and not account.is_held)
    account.quarantine.remove(mail)
    life.step(Call(decide_on_quarantined, "quarantine.delete", account.address, mail))


@operation()
def look_for_inherited_mail(life):
    account = life.one_of(account for account in life.model.accounts.values() if "@" not in account.id)
    life.step(Call(expect_no_older_history, account.address, account.id))


@operation(weight=2)
def sieve(life):
    set_script(life, life.one_of(life.model.accounts.values()))


@operation()
def sieve_into_shared_folder(life):
    """The rule holds for one mail only, because it names the owner by an address that a rename would change."""
    owner, user, folder = life.one_of((owner, user, folder) for owner in life.model.accounts.values() for user in life.model.people()
                                      for folder in FOLDERS if owner is not user and owner.rights_of(user, folder) == "write")
    life.step(Call(put_script, user.address, f'fileinto "{owner.path_for(user, folder)}"'))
    mail = life.new_name("news")
    owner.store(mail, Copy(folder))
    user.kept += [mail] * user.is_held
    life.step(Call(send, "smtp", mail, [user.address]))
    user.script = Script()
    life.step(Call(put_script, user.address, "keep"), Call(expect_traced_filing, mail, owner.path_for(user, folder)))


def set_script(life, account):
    colleague = life.one_of(other for other in life.model.accounts.values() if other is not account)
    account.script, action = life.one_of([(Script("fileinto", "News"), 'fileinto :create "News"'),
                                          (Script("redirect", colleague.id), f'redirect :copy "{colleague.address}"'),
                                          (Script("discard"), "discard")])
    life.step(Call(put_script, account.address, action))


def some_mail(life, protocol="smtp", kinds=GOOD_KINDS):
    """Adds mail from a stranger to the model, and returns the calls that send it. Other topics run them beside their own."""
    calls = []
    for _ in range(life.one_of([1, 2, 3])):
        mail, recipients = life.new_name(life.one_of(kinds)), life.some_of(life.model.valid_addresses())
        life.model.accept(mail, recipients)
        calls.append(Call(send, protocol, mail, recipients))
    return calls


def send(site, protocol, mail, recipients, sender=STRANGER):
    """Offers the mail until it is accepted for all recipients, as a mail server does."""
    def attempt():
        with smtp_session(site.node, protocol, sender) as client:
            expect_positive(client.mail(sender), f"the sender of {mail}")
            for recipient in recipients:
                options = ["NOTIFY=NEVER"] if client.has_extn("dsn") and site.may_recall(recipient) else []  # The model has no bounces.
                expect_positive(client.rcpt(recipient, options), f"{mail} for the valid address {recipient}")
            with site.storing(mail):
                expect_positive(client.data(site.originals.hand_over(mail, sender)), mail)
                for _ in recipients[1:] if protocol == "lmtp" else []:
                    expect_positive(client.getreply(), mail)
    site.in_transit.add(mail)
    site.persist(attempt)


def release(site, address, mail):
    site.in_transit.add(mail)
    decide_on_quarantined(site, "quarantine.release", address, mail)


def decide_on_quarantined(site, command, address, mail):
    for row in site.persist(lambda: list_quarantine(site, address, [mail])):
        if row["subject"] == mail:
            site.command(command, id=row["id"], address=address)


def expect_no_older_history(site, address, account):
    """Of an account at a reused address. Names are numbered in the order in which mails and accounts are made."""
    for row in site.command("mail.find", address=address)["mails"]:
        kind, _, number = row["subject"].partition("-")
        if kind in GOOD_KINDS and "folder" not in row:
            assert int(number) > int(account.rpartition("-")[2]), f"{address} sees a predecessor's mail: {row}"


def expect_traced_filing(site, mail, folder):
    """A fault may have taken the attempt from the history, but not just its actions."""
    for traced in site.command("trace.find", subject=mail)["mails"]:
        for row in traced["recipients"] if traced["subject"] == mail else []:
            if row.get("outcome", {}).get("filing") == "actions":
                assert ("fileinto", folder) in [(one["kind"], one.get("target")) for one in row["outcome"]["actions"]], row


def put_script(site, address, action):
    script = pathlib.Path(site.folder, "script")
    script.write_text(f'require ["fileinto", "mailbox", "copy"];\nif header :contains "subject" "news-" {{ {action}; }}\n')
    site.posthorn("sieve", "put", address, "news", str(script), "--activate")
