"""What a site should contain, and who may see it. The model is plain data with rules; it never talks to a node.

A mail is identified by its subject, such as "news-17". An account is identified by `id`, which a rename does not change.
"""

import itertools
import pickle
import zlib
from dataclasses import dataclass, field
from typing import NamedTuple

DOMAIN = "example.test"
OUTSIDER = "friend@unreachable.test"  # Its server is always down, so its mail stays in the queue.
FOLDERS = ("INBOX", "Drafts", "Trash")  # Every account has these.
ALL_FOLDERS = "*"
DEFAULT_COLLECTIONS, WORK_CALENDAR = ("calendar/default", "contacts/default"), "calendar/work"
FLAGS = ("$answered", "$draft", "$flagged", "$forwarded", "$seen", "project")  # As JMAP spells them.
ORIGINS = itertools.count(1)


class NotApplicable(Exception):
    """The operation makes no sense in the current state, and is left out of the life."""


def require(condition):
    if not condition:
        raise NotApplicable


def kind_of(mail):
    """Sieve scripts act on "news", the filter quarantines "spam", a "photo" is large, and a "note" is none of these.

    An "offer" and a "film" have an attachment that other mails have too. A "scan" is larger than a "photo", and a "report" is a
    long text that a volume does not cut into chunks. An "outlook" is a winmail.dat with one file.
    A "gtube" has no points, and goes to Junk by its floor.
    """
    return mail.partition("-")[0]


class Copy(NamedTuple):
    folder: str
    flags: frozenset[str] = frozenset()  # All but "$seen", which each reader has separately.
    seen_by: frozenset[str] = frozenset()  # Account ids.
    date: int | None = None  # The internal date, unless the server chooses it.
    origin: int = 0  # It tells one delivery or upload from all others, and stays through moves and restores.

    def flags_for(self, user):
        return tuple(sorted(self.flags | ({"$seen"} if user.id in self.seen_by else set())))

    def with_flags(self, user, flags):
        """After that user has replaced them."""
        seen_by = self.seen_by | {user.id} if "$seen" in flags else self.seen_by - {user.id}
        return self._replace(flags=frozenset(flags) - {"$seen"}, seen_by=seen_by)

    def known_only_to(self, user):
        return self._replace(seen_by=self.seen_by & {user.id})


def date_of(mail):
    """The internal date that a client gives to this mail when it uploads it."""
    return 1_600_000_000 + zlib.crc32(mail.encode()) % 30_000_000


class Item(NamedTuple):
    """An event or a card. It is identified by its UID, which is also its resource name unless it came as an invitation."""

    collection: str
    version: str  # Its summary or name, such as "version-17".
    parties: tuple[str, ...] = ()  # Of a meeting: the addresses of the organizer and of the attendees, as they were at first.
    is_cancelled: bool = False


class Grant(NamedTuple):
    folder: str
    rights: str
    hidden: str = ""  # This top-level folder and all below it are excepted.


class Alias(NamedTuple):
    kind: str  # "alias", "list" or "members-only list"
    targets: tuple[str, ...]  # Account ids.


class Script(NamedTuple):
    action: str = "keep"  # Or "fileinto", "discard", "redirect".
    target: str = ""  # The folder, or the account id.


@dataclass
class Account:
    id: str
    address: str
    is_team: bool = False
    is_locked: bool = False
    is_leaver: bool = False
    is_held: bool = False
    has_name: bool = False
    has_second_factor: bool = False
    must_have_second_factor: bool = False  # By its own policy.
    receives_nothing: bool = False
    role: str = "user"
    script: Script = Script()
    has_rules: bool = False  # Those of the console.
    delegates: set[str] = field(default_factory=set)  # The ids of those who may send as this account.
    grants: dict[str, Grant] = field(default_factory=dict)  # By the id of the reader.
    confirmed: set[str] = field(default_factory=set)  # The senders on its allowlist or blocklist.
    choice: str = ""  # The latest one that it has made in the webmail.
    mails: dict[str, Copy] = field(default_factory=dict)
    deleted: dict[str, Copy] = field(default_factory=dict)
    kept: list[str] = field(default_factory=list)  # Copies that only a legal hold has made, and only its search finds.
    withdrawn: dict[str, Copy] = field(default_factory=dict)
    uploads: set[str] = field(default_factory=set)  # They stay for a day, also if they were imported into another account.
    quarantine: list[str] = field(default_factory=list)
    sees_quarantine: bool = True  # A clock that was ahead can leave in doubt which owner of a reused address a mail is for.
    is_migrating: bool = False
    migrated: set[str] = field(default_factory=set)  # No round copies these again, whatever has become of them.
    collections: dict[str, str] = field(default_factory=dict)  # What tells each from a deleted one of its name. None before its first use.
    objects: dict[str, Item] = field(default_factory=dict)  # By UID.
    deleted_objects: dict[str, Item] = field(default_factory=dict)
    shares: dict[tuple[str, str], str] = field(default_factory=dict)  # "read" or "write", by collection and the id of the reader.
    had_own_collections: bool = False  # When it became a team, so its members do not get them.

    def store(self, mail, copy):
        require(mail not in self.mails)  # With one copy for each account, any second one is a fault.
        self.mails[mail] = copy._replace(origin=copy.origin or next(ORIGINS))

    def upload(self, mail, folder, user, flags):
        self.store(mail, Copy(folder, date=date_of(mail)).with_flags(user, flags))

    def expunge(self, mail):
        require(mail not in self.deleted)
        self.deleted[mail] = self.mails.pop(mail)

    def rights_of(self, user, folder):
        """Returns "write", "read" or None."""
        grant = Grant(ALL_FOLDERS, "write") if user is self else self.grants.get(user.id)
        return grant.rights if grant and grant.folder in (folder, ALL_FOLDERS) and folder.partition("/")[0] != grant.hidden else None

    def begin_dav(self):
        self.collections = dict.fromkeys(DEFAULT_COLLECTIONS, "") | self.collections

    def level_of(self, user, collection):
        """Returns "write", "read" or None. Only in a team do rights on mail open a collection."""
        if user is self or (self.is_team and not self.had_own_collections):
            return self.rights_of(user, ALL_FOLDERS)
        return self.shares.get((collection, user.id))

    def revoke(self, reader_id):
        self.grants.pop(reader_id, None)
        self.shares = {key: level for key, level in self.shares.items() if key[1] != reader_id}

    def path_for(self, user, folder):
        """The name of this account's folder in that user's IMAP session."""
        return folder if user is self else f"{'Shared' if self.is_team else 'Other Users'}/{self.address}/{folder}"


@dataclass
class Removal:
    """A removed account that can be undeleted, and what has been taken from it."""

    account: Account
    held: dict[str, Grant] = field(default_factory=dict)  # By the id of the owner.
    own_aliases: list[str] = field(default_factory=list)  # They led only to it.
    memberships: list[str] = field(default_factory=list)


@dataclass(repr=False)
class Model:
    """All that a backup contains."""

    accounts: dict[str, Account] = field(default_factory=dict)  # By id.
    aliases: dict[str, Alias] = field(default_factory=dict)  # By address, including the former addresses of accounts.
    retired: list[str] = field(default_factory=list)  # Addresses that once were an account or an alias.
    removed: set[str] = field(default_factory=set)  # The last addresses of removed accounts.
    left: set[str] = field(default_factory=set)  # The ids of the accounts that are removed, purged or erased.
    removals: dict[str, Removal] = field(default_factory=dict)  # By id.
    outgoing: list[str] = field(default_factory=list)  # Mail for OUTSIDER.
    old_mails: list[str] = field(default_factory=list)  # At the server that accounts move in from.
    discarded_twice: set[str] = field(default_factory=set)
    second_factors_protect_mail: bool = False
    is_filter_model_paused: bool = False
    dns_lists: frozenset[str] = frozenset()
    tokens: dict[str, str] = field(default_factory=dict)  # The id of the creator, by the token's name.
    browsers: dict[str, str] = field(default_factory=dict)  # The id of the user who has logged in to the webmail, and not out.
    undisturbed_browsers: set[str] = field(default_factory=set)  # Nothing has happened to their users that may end a session.
    backup_warnings: set[str] = field(default_factory=set)  # The problems of `backup status` that are warnings.
    restores: int = 0  # Of the whole site, in the life so far.
    hoarder: str | None = None  # The volumes are full while this address has an account, which is not among `accounts`.

    def __repr__(self):
        return "Model(...)"

    def copy(self):
        """A deep one. Planning makes thousands, and copy.deepcopy is several times slower."""
        return pickle.loads(pickle.dumps(self))

    def people(self):
        return [account for account in self.accounts.values() if not account.is_team]

    def users(self):
        """The accounts that can log in."""
        return [account for account in self.people() if not account.is_locked and not self.needs_app_password(account)]

    def needs_app_password(self, account):
        return account.must_have_second_factor or (account.has_second_factor and self.second_factors_protect_mail)

    def administrators(self):
        return [person for person in self.people() if person.role == "admin" and not person.is_locked]

    def end_lapsed_tokens(self):
        creators = {person.id for person in self.administrators()}
        self.tokens = {name: creator for name, creator in self.tokens.items() if creator in creators}
        users = {user.id for user in self.users() if not user.has_second_factor}
        self.undisturbed_browsers = {name for name in self.undisturbed_browsers if self.browsers.get(name) in users}

    def may_log_in_as(self, administrator, user):
        """With the password alone. Both are addresses."""
        return (administrator != user
                and any(one.address == administrator and one in self.users() and not one.has_second_factor for one in self.administrators())
                and any(one.address == user and not self.needs_app_password(one) for one in self.people()))

    def resolve(self, address, sender=None):
        """The accounts that get mail for this address from `sender`, who is None for a stranger. Empty: it is rejected."""
        address = address.replace("-any@", "-*@")
        if address not in self.aliases:
            return [account for account in self.accounts.values() if account.address == address]
        alias = self.aliases[address]
        members = [account for account in self.accounts.values() if account.id in alias.targets]
        return [] if alias.kind == "members-only list" and sender not in members else members

    def leads_to_removed_account(self, address):
        return address in self.removed

    def addresses(self):
        """A pattern is represented by an address that it matches."""
        known = {*(account.address for account in self.accounts.values()), *self.aliases, *self.retired}
        return sorted(address.replace("-*@", "-any@") for address in known)

    def valid_addresses(self, sender=None):
        return [address for address in self.addresses() if not all(one.receives_nothing for one in self.resolve(address, sender))]

    def accept(self, mail, recipients, sender=None):
        if sender and sender.is_held:
            sender.kept.append(mail)
        if OUTSIDER in recipients:
            self.outgoing.append(mail)
        reached = [account for address in recipients for account in self.resolve(address, sender)]
        for account in {account.id: account for account in reached}.values():
            if kind_of(mail) == "spam":
                account.quarantine.append(mail)
            else:
                self.deliver(mail, account)
            # A script runs for each address of its account until it stores a copy (docs/reference/sieve.md).
            if mail in account.deleted and reached.count(account) > 1:
                self.discarded_twice.add(mail)

    def deliver(self, mail, account):
        action, target = account.script if kind_of(mail) == "news" else Script()
        account.store(mail, Copy(target if action == "fileinto" else "Junk" if kind_of(mail) == "gtube" else "INBOX"))
        if action == "discard":
            account.expunge(mail)
        elif action == "redirect":
            account.kept += [mail] * account.is_held
            self.deliver(mail, self.accounts[target])

    def remove(self, account):
        del self.accounts[account.id]
        self.retired.append(account.address)
        self.removed.add(account.address)
        self.left.add(account.id)
        removal = self.removals[account.id] = Removal(account)
        removal.held = {owner.id: owner.grants.pop(account.id) for owner in self.accounts.values() if account.id in owner.grants}
        for address, alias in list(self.aliases.items()):
            if alias == Alias("alias", (account.id,)):
                del self.aliases[address]
                self.retired.append(address)
                removal.own_aliases.append(address)
            elif account.id in alias.targets:
                self.aliases[address] = alias._replace(targets=tuple(target for target in alias.targets if target != account.id))
                removal.memberships.append(address)

    def undelete(self, removal):
        """A grant whose other side is removed too waits for that."""
        account = self.accounts[removal.account.id] = self.removals.pop(removal.account.id).account
        self.left.discard(account.id)
        for reader in account.grants.keys() - self.accounts.keys():
            grant = account.grants.pop(reader)
            if reader in self.removals:
                self.removals[reader].held[account.id] = grant
        for owner, grant in removal.held.items():
            if owner in self.accounts or owner in self.removals:
                (self.accounts.get(owner) or self.removals[owner].account).grants[account.id] = grant
        for address in filter(self.aliases.__contains__, removal.memberships):
            self.aliases[address] = self.aliases[address]._replace(targets=(*self.aliases[address].targets, account.id))
        for address in filter(self.is_free, removal.own_aliases):
            self.aliases[address] = Alias("alias", (account.id,))

    def carry_over(self, replaced):
        """What a full restore takes from the model of the volumes that it replaces."""
        later = replaced.accounts | {key: removal.account for key, removal in replaced.removals.items()}
        for account in [*self.accounts.values(), *(removal.account for removal in self.removals.values())]:
            account.is_held |= account.id in later and later[account.id].is_held
        for account in self.accounts.values():
            account.is_locked |= account.id in replaced.left or (account.id in later and later[account.id].is_locked)
            account.is_leaver |= account.id in later and later[account.id].is_leaver
        self.end_lapsed_tokens()

    def purge_deleted_mail(self):
        """`undelete purge` leaves only what is under a legal hold."""
        self.removals = {key: removal for key, removal in self.removals.items() if removal.account.is_held}
        for account in self.accounts.values():
            if not account.is_held:
                account.deleted.clear()
                account.kept.clear()
                account.deleted_objects.clear()

    def is_free(self, address):
        return address not in self.aliases and all(account.address != address for account in self.accounts.values())

    def collections_for(self, user):
        """((owner, collection), level) of all that the user must see. The user must see no others."""
        return [((owner, collection), level) for owner in self.accounts.values() for collection in owner.collections or DEFAULT_COLLECTIONS
                if (level := owner.level_of(user, collection))]

    def copies_for(self, user):
        """All that the user must see, by mail and path. The user must see nothing else."""
        return {(mail, owner.path_for(user, copy.folder)): copy
                for owner in self.accounts.values() for mail, copy in owner.mails.items() if owner.rights_of(user, copy.folder)}
