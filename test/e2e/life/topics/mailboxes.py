"""Users work on their own and on shared folders by IMAP and POP3, and get deleted mail back."""

import contextlib
import poplib

from life.checks import compare
from life.clients import PASSWORD, PATIENCE, PORTS, TLS, NotYet, Refused, imap_flags
from life.model import FLAGS, FOLDERS, date_of, require
from life.plan import Call, operation


@operation()
def imap_append(life):
    upload_note(life, some_flags(life))


@operation()
def imap_flag(life):
    user, owner, mail, path = writable_mail(life)
    flags = some_flags(life)
    owner.mails[mail] = owner.mails[mail].with_flags(user, flags)
    life.step(Call(set_flags, user.address, path, mail, flags))


@operation(weight=2)
def imap_move(life):
    user, owner, mail, path = writable_mail(life)
    new_owner, folder = writable_folder(life, user)
    require(new_owner.path_for(user, folder) != path)
    copy = owner.mails[mail]._replace(folder=folder)
    if new_owner is owner:
        owner.mails[mail] = copy
    else:
        new_owner.store(mail, copy.known_only_to(user))
        owner.expunge(mail)
    life.step(Call(move, user.address, path, mail, new_owner.path_for(user, folder)))


@operation(weight=2)
def imap_expunge(life):
    user, owner, mail, path = writable_mail(life)
    owner.expunge(mail)
    life.step(Call(expunge, user.address, path, mail))


@operation()
def pop3(life):
    user = life.one_of(life.model.users())
    inbox = [mail for mail, copy in user.mails.items() if copy.folder == "INBOX"]
    mail = life.one_of(inbox)
    user.expunge(mail)
    life.step(Call(download, user.address, keep=[other for other in inbox if other != mail], delete=mail))


@operation(weight=2)
def undelete(life):
    account, mail = life.one_of((account, mail) for account in life.model.accounts.values() for mail in account.deleted)
    account.store(mail, account.deleted.pop(mail))
    life.step(Call(bring_back, account.address, mail))


def some_flags(life):
    return sorted(life.some_of(FLAGS, len(FLAGS)))


def upload_note(life, flags):
    user, mail = life.one_of(life.model.users()), life.new_name("note")
    owner, folder = writable_folder(life, user)
    owner.upload(mail, folder, user, flags)
    life.step(Call(append, user.address, owner.path_for(user, folder), mail, flags))


def writable_folder(life, user):
    return life.one_of((owner, folder) for owner in life.model.accounts.values() for folder in FOLDERS
                       if owner.rights_of(user, folder) == "write")


def writable_mail(life):
    return life.one_of((user, owner, mail, owner.path_for(user, copy.folder))
                       for user in life.model.users() for owner in life.model.accounts.values()
                       for mail, copy in owner.mails.items() if owner.rights_of(user, copy.folder) == "write")


def append(site, address, path, mail, flags=()):
    def work(session):
        if not session.select_mail(path, mail):
            with site.storing(mail):
                session.do("append", f'"{path}"', imap_flags(flags), date_of(mail), site.originals.hand_over(mail))
    site.imap(address, work)


def set_flags(site, address, path, mail, flags):
    site.imap(address, lambda session: session.do("uid", "STORE", session.select_mail(path, mail), "FLAGS.SILENT", imap_flags(flags)))


def move(site, address, path, mail, new_path):
    def work(session):
        if uids := session.select_mail(path, mail):
            with site.storing(mail):
                session.do("uid", "MOVE", uids, f'"{new_path}"')
    site.imap(address, work)


def expunge(site, address, path, mail):
    def work(session):
        if uids := session.select_mail(path, mail):
            session.do("uid", "STORE", uids, "+FLAGS.SILENT", r"(\Deleted)")
            session.do("uid", "EXPUNGE", uids)
    site.imap(address, work)


def download(site, address, keep, delete):
    def attempt():
        with pop3_session(site.node, address) as client:
            mails = {number: site.originals.identify(b"\r\n".join([*client.retr(number)[1], b""]))
                     for number in range(1, client.stat()[0] + 1)}
            compare(site, f"POP3 of {address}", [(mail,) for mail in mails.values() if mail != delete], [(mail,) for mail in keep])
            for number, mail in mails.items():
                if mail == delete:
                    client.dele(number)
    site.persist(attempt)


@contextlib.contextmanager
def pop3_session(node, address):
    try:
        with contextlib.closing(poplib.POP3(node.ip, PORTS["pop3"], PATIENCE)) as client:
            client.stls(TLS)
            client.user(address)
            client.pass_(PASSWORD)
            yield client
            client.quit()
    except poplib.error_proto as error:
        is_temporary = any(code in str(error) for code in ("[SYS/TEMP]", "[IN-USE]", "EOF"))
        raise (NotYet if is_temporary else Refused)(f"POP3 of {address} got {error}") from error


def bring_back(site, address, mail, **options):
    rows = site.rows("undelete.list", "items", address=address)
    site.command("undelete.mail", address=address, ids=[row["id"] for row in rows if row["subject"] == mail], **options)
