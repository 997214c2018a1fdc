"""A site with a different marker in each kind of data that a user, a help desk or an administrator of a.test must not see."""

import dataclasses

from accounts.api_routes import ADMIN, DOMAIN_ADMIN, HELPDESK, USER
from accounts.api_test import ANN, ART, SETTINGS, ApiCase
from dav.dav_case import DavCase
from dav.dav_client import card, event
from fixtures.api_client import client_with_role
from fixtures.dns_server import DnsServer
from fixtures.posthorn_node import wait_until

STAFF = frozenset({HELPDESK, DOMAIN_ADMIN})
LIMITED = STAFF | {USER}
# Every marker but an id begins and ends so, and no visible text does.
PREFIX = "zq"
COLLEAGUE, BOSS, ARCHIVE, FOREIGNER = "carl@a.test", "boss@a.test", "archive@a.test", f"{PREFIX}-foreigner-{PREFIX}@b.test"


@dataclasses.dataclass(frozen=True)
class Marker:
    text: str
    kind: str
    hidden_from: frozenset[str]
    is_id: bool = False

    def decoy(self):
        """A text of the same form and the same place in any order of visible things, which is nowhere in the site."""
        if self.is_id:
            return self.text + "fff" if "-" in self.text else "9" * len(self.text)
        return f"{PREFIX}-decoy" + "".join(self.text.partition("@")[1:])


class MarkedSite(ApiCase, DavCase):
    def start_marked_site(self):
        """Starts the site with the data that its roles may see. Ann is the user, and Art a second account of a.test."""
        dns = self.enterContext(DnsServer())
        self.start(more=f'{SETTINGS}[dns]\nservers = ["{dns.server}"]\n')
        for domain in ("a.test", "b.test"):
            self.posthorn("domain", "add", domain)
        self.add(ANN, ART, COLLEAGUE, BOSS, ARCHIVE)
        self.posthorn("role", "set", BOSS, ADMIN)
        self.posthorn("domain", "set", "b.test", "--archive", ARCHIVE)
        self.admin = client_with_role(self, ADMIN)
        self.markers = []
        self.send_traced("visible", [ANN, ART])
        self.quarantine("visible offer", ANN, ART)

    def mark(self, kind, hidden_from, domain=""):
        """Returns a new word, or with `domain` a new address."""
        text = f"{PREFIX}-{kind}-{PREFIX}" + (domain and f"@{domain}")
        self.markers.append(Marker(text, kind, frozenset(hidden_from)))
        return text

    def mark_id(self, kind, hidden_from, value):
        self.markers.append(Marker(str(value), kind, frozenset(hidden_from), is_id=True))

    def send_traced(self, subject, recipients, sender="you@far.test", login=""):
        """Returns the mail's row of the trace, once it is delivered."""
        text = f"From: {sender}\r\nSubject: {subject}\r\nMessage-ID: <{subject}@far.test>\r\n\r\nAbout {subject}\r\n"
        self.assertEqual(self.deliver("", *recipients, sender=sender, login=login, text=text), 250)

        def traced():
            return self.admin.call("GET", "/trace", {"subject": subject})["mails"]
        wait_until(lambda: traced() and all(one["now"] == "delivered" for one in traced()[0]["recipients"]), f"the trace of {subject}")
        return traced()[0]

    def plant_account(self, owner, address, hidden_from):
        """Marks each kind of data that an account has."""
        def mark(kind, domain=""):
            return self.mark(f"{owner}-{kind}", hidden_from, domain)

        def call(method, route, **arguments):
            return self.admin.call(method, f"/accounts/{address}{route}", arguments)

        mail = self.send_traced(mark("subject"), [address], sender=mark("sender", "far.test"))
        self.mark_id(f"{owner}-mail", hidden_from, mail["mail_id"])
        self.mark_id(f"{owner}-quarantined", hidden_from, self.quarantine(mark("spam"), address))
        self.send_traced(mark("sent"), [address], sender=address, login=address)
        withdrawn = self.send_traced(mark("withdrawn"), [address])["mail_id"]
        withdrawal = self.admin.call("POST", "/withdrawals", {"mail_id": withdrawn, "reason": mark("reason")})
        self.mark_id(f"{owner}-withdrawal", hidden_from, withdrawal["id"])
        with self.imap(address) as client:
            client.create(mark("folder"))
            client.create(deleted := mark("deleted-folder"))
            client.append(deleted, None, None, f"Subject: {mark('deleted-mail')}\r\n\r\n".encode())
            client.delete(deleted)
        call("PATCH", "", **{name: mark(name) for name in ("user_name", "external_id", "title", "mobile")})
        call("POST", "/app-passwords", name=mark("app-password"))
        self.admin.call("POST", "/tokens", {"name": mark("token"), "role": USER, "address": address})
        call("PUT", "/recovery", recovery_address=mark("recovery", "far.test"))
        call("PUT", "/senders", sender=mark("blocked", "far.test"), opinion="bad")
        call("PUT", "/vacation", enabled=False, text=mark("vacation"))
        call("PATCH", "/policy", footer_text=mark("footer"))
        condition = {"field": "subject", "test": "is", "value": mark("condition")}
        call("PATCH", "/rules", rules=[{"name": mark("rule"), "match": "all", "conditions": [condition], "action": "forward",
                                        "target": mark("forwarding", "far.test")}])
        call("POST", "/collections", kind="calendar", name=(calendar := mark("calendar")))
        call("POST", "/collections", kind="contacts", name=(book := mark("address-book")))
        call("POST", "/feeds", calendar=calendar)
        self.mark_id(f"{owner}-feed", hidden_from, call("GET", "/feeds")["feeds"][0]["id"])
        dav = self.dav(address)
        dav.store(f"/dav/calendars/{address}/{calendar}/one.ics", event("one", summary=mark("event")))
        dav.store(f"/dav/addressbooks/{address}/{book}/one.vcf", card("one", name=mark("contact")))

    def plant_other_domain(self):
        """Marks what b.test has for itself, apart from its accounts' data."""
        def mark(kind, domain=""):
            return self.mark(f"domain-{kind}", LIMITED, domain)

        self.add(self.mark("foreigner", LIMITED, "b.test"), removed := mark("removed", "b.test"))
        self.admin.call("PATCH", f"/accounts/{FOREIGNER}", {"name": mark("name"), "department": mark("department")})
        self.mark_id("domain-removed-account", LIMITED, self.admin.call("GET", f"/accounts/{removed}")["id"])
        self.posthorn("user", "remove", removed, "--yes")
        self.posthorn("alias", "add", mark("alias", "b.test"), mark("alias-target", "far.test"))
        self.posthorn("team", "add", mark("team", "b.test"))
        self.admin.call("POST", "/migrations", {"address": mark("migration", "b.test"), "login": mark("old-login")})
        self.admin.call("POST", "/domains/b.test/keys", {"selector": mark("selector"), "ed25519": True})
        self.admin.call("PATCH", "/domains/b.test/policy", {"signature_text": mark("signature")})
        self.admin.call("POST", "/lists", {"address": (board := mark("list", "b.test")), "members": [mark("member", "far.test")],
                                           "owners": [FOREIGNER], "moderation": "everybody"})
        self.deliver(mark("post"), board)
        wait_until(lambda: self.rows("list", "posts", board), "the post")
        self.mark_id("domain-post-id", LIMITED, self.rows("list", "posts", board)[0]["id"])

    def plant_links(self):
        """Marks hidden things that lead to Ann, or that share a mail with her."""
        self.posthorn("alias", "add", self.mark("alias-to-ann", STAFF, "b.test"), ANN)
        self.admin.call("POST", "/lists", {"address": self.mark("list-with-ann", STAFF, "b.test"),
                                           "members": [ANN, self.mark("member-beside-ann", LIMITED, "far.test")]})
        self.admin.call("POST", "/lists", {"address": self.mark("list-of-ann", STAFF, "b.test"), "owners": [ANN],
                                           "members": [self.mark("member-of-anns-list", STAFF, "far.test")]})
        self.posthorn("team", "add", team := self.mark("team-with-ann", STAFF, "b.test"))
        self.admin.call("PUT", f"/accounts/{team}/acl/{ANN}", {"rights": "lrs"})
        self.admin.call("PUT", f"/accounts/{team}/send-as/{ANN}")
        self.add(sharer := self.mark("sharer", STAFF, "b.test"))
        self.admin.call("PUT", f"/accounts/{sharer}/acl/{ANN}", {"rights": "lrs"})
        self.admin.call("POST", f"/accounts/{sharer}/collections", {"kind": "calendar", "name": (shared := self.mark("shared", STAFF))})
        self.admin.call("PUT", f"/accounts/{sharer}/collections/calendar/{shared}/grants/{ANN}", {"level": "read"})

        self.add(abroad := self.mark("bcc-abroad", LIMITED, "b.test"))
        self.posthorn("alias", "add", near := self.mark("bcc-near", {USER}, "a.test"), COLLEAGUE)
        condition = {"field": "subject", "test": "is", "value": "shared"}
        rule = {"match": "all", "conditions": [condition], "action": "move", "target": (folder := self.mark("filed-abroad", LIMITED))}
        with self.imap(abroad) as client:
            client.create(folder)
        self.admin.call("PATCH", f"/accounts/{abroad}/rules", {"rules": [rule]})
        self.send_traced("shared", [ANN, abroad, near])
        self.quarantine("shared offer", ANN, abroad, near)

        self.add(member := self.mark("member-of-nested-list", LIMITED, "b.test"))
        self.posthorn("list", "add", "open@b.test", member)
        self.posthorn("list", "add", "nest@a.test", "open@b.test", ANN)
        self.send_traced("nested", ["nest@a.test"], sender=ANN, login=ANN)

        self.add(forwarder := self.mark("forwarder", STAFF, "b.test"))
        self.admin.call("PATCH", f"/accounts/{forwarder}/rules", {"forward": {"to": [ANN], "keep": True}})
        self.send_traced("forwarded", [forwarder])

        self.add(heir := self.mark("heir-of-art", LIMITED, "b.test"))
        self.admin.call("POST", f"/accounts/{ART}/handover", {"to": heir})

        self.posthorn("hold", "add", ANN, "--reason", self.mark("hold-reason", LIMITED))
        self.add(vault := self.mark("archive-of-ann", LIMITED, "b.test"))
        self.posthorn("domain", "set", "a.test", "--archive", vault)
        self.send_traced("archived", [ANN])
