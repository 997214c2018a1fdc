"""A folder is hidden from somebody who shares the whole mailbox. Later a client, a rule and an undelete create folders below it.

A rule also creates it again after it was renamed.
"""

from life.clients import Imap
from life.driver import Site
from life.model import ALL_FOLDERS, Account, Grant, Script
from life.plan import Call, Life, operation
from life.topics.faults import ensure_health
from life.topics.incoming import put_script, send
from life.topics.mailboxes import append, bring_back, expunge
from life.topics.takeovers import rename_restore_or_kill


@operation()
def create_below_hidden_folder(life: Life) -> None:
    ensure_health(life)
    users = life.model.users()
    owner, reader = life.one_of((owner, reader) for owner in users for reader in users if owner is not reader and not owner.receives_nothing
                                and (reader.id not in owner.grants or owner.grants[reader.id].folder == ALL_FOLDERS))
    hidden = hide_folder(life, owner, reader)
    rename_restore_or_kill(life, life.one_of([owner.id, reader.id]))
    owner = life.model.accounts[owner.id]  # A restore replaces the model.
    for create in (create_by_client, create_by_rule, create_by_undelete):
        create(life, owner, f"{hidden}/{life.new_name('folder')}/Sub")


@operation(tour_nodes_max=0)  # With it, planning the tour of seed 1 runs into dead ends for minutes.
def recreate_hidden_folder(life: Life) -> None:
    """All rights are revoked at the end, because the model does not know that the folders of later rules would be hidden too."""
    ensure_health(life)
    users = life.model.users()
    owner, reader = life.one_of((owner, reader) for owner in users for reader in users
                                if owner is not reader and not owner.receives_nothing and reader.id not in owner.grants)
    hidden = hide_folder(life, owner, reader)
    life.brief_step(Call(rename_folder, owner.address, hidden, life.new_name("private")))
    rename_restore_or_kill(life, life.one_of([owner.id, reader.id]))
    owner, reader = life.model.accounts[owner.id], life.model.accounts[reader.id]
    create_by_rule(life, owner, hidden)
    owner.revoke(reader.id)
    life.step(Call(Site.command, "acl.revoke", address=owner.address, user=reader.address))


def hide_folder(life: Life, owner: Account, reader: Account) -> str:
    """Returns the name of a folder that is hidden from the reader, who has a right on all others."""
    if reader.id not in owner.grants:
        owner.grants[reader.id] = Grant(ALL_FOLDERS, "write")
        life.step(Call(Site.command, "acl.grant", address=owner.address, user=reader.address, rights="write"))
    if not owner.grants[reader.id].hidden:
        folder = life.new_name("private")
        life.brief_step(Call(create_folder, owner.address, folder))
        owner.grants[reader.id] = owner.grants[reader.id]._replace(hidden=folder)
        life.step(Call(Site.command, "acl.revoke", address=owner.address, user=reader.address, folder=folder))
    hidden: str = owner.grants[reader.id].hidden
    return hidden


def create_by_client(life: Life, owner: Account, folder: str) -> None:
    life.brief_step(Call(create_folder, owner.address, folder))
    upload(life, owner, folder)


def create_by_rule(life: Life, owner: Account, folder: str) -> None:
    owner.script, mail = Script("fileinto", folder), life.new_name("news")
    life.brief_step(Call(put_script, owner.address, f'fileinto :create "{folder}"'))
    life.model.accept(mail, [owner.address])
    life.step(Call(send, "smtp", mail, [owner.address]))


def create_by_undelete(life: Life, owner: Account, folder: str) -> None:
    mail = upload(life, owner, "INBOX")
    owner.expunge(mail)
    life.step(Call(expunge, owner.address, "INBOX", mail))
    owner.store(mail, owner.deleted.pop(mail)._replace(folder=folder))
    life.step(Call(bring_back, owner.address, mail, into=folder))


def upload(life: Life, owner: Account, folder: str) -> str:
    mail: str = life.new_name("note")
    owner.upload(mail, folder, owner, ())
    life.step(Call(append, owner.address, folder, mail))
    return mail


def create_folder(site: Site, address: str, folder: str) -> None:
    def work(session: Imap) -> None:
        if folder not in session.paths():
            session.do("create", f'"{folder}"')
    site.imap(address, work)


def rename_folder(site: Site, address: str, folder: str, new_name: str) -> None:
    def work(session: Imap) -> None:
        if folder in session.paths():
            session.do("rename", f'"{folder}"', f'"{new_name}"')
    site.imap(address, work)
