"""A domain as a whole: its id, its removal and its rename, a list of all its people, and Google's list of its users."""

import concurrent.futures
import os
import sys
import threading

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.api_client import ApiClient, client_with_role
from fixtures.cluster_case import PATIENCE, run_cluster_tests
from fixtures.organisation import ALICE, BOB, Json, OrganisationCase
from fixtures.outgoing_mail import queue_is_empty
from fixtures.posthorn_node import wait_until
from fixtures.run_tests import long_test

from cluster_nodes import settle, settled_server

ANN, ART = "ann@a.test", "art@a.test"
STAFF_COUNT = int(os.environ.get("POSTHORN_STAFF_COUNT", "1050"))  # More than one queued mail has recipients.
GOOGLE_EXPORT = (
    "First Name [Required],Last Name [Required],Email Address [Required],Password [Required],Password Hash Function [UPLOAD ONLY],"
    "Org Unit Path [Required],Status [READ ONLY],Recovery Email,New Status [UPLOAD ONLY]\r\n"
    "Zoë,van Dam,zoe@example.test,****,,/,Active,zoe@home.test,\r\n"
    "Old,Hand,old@example.test,****,,/Former,Suspended,,\r\n"
    "Has,Hash,hash@example.test,e5e9fa1ba31ecd1ae84f75caaa474f3a663f05f4,SHA-1,/,Active,,\r\n")


class DomainCase(OrganisationCase):
    def domain(self, name: str) -> Json:
        return self.rows("domain", "show", name)[0]

    def roles(self) -> dict[str, list[str]]:
        return {row["address"]: row["domains"] for row in self.rows("role", "list")}

    def addresses(self, domain: str) -> list[str]:
        return [row["address"] for row in self.rows("user", "list", "--domain", domain)]

    def await_rename(self, old: str) -> None:
        wait_until(lambda: "alias of" in self.node.run("domain", "show", old, check=False).stdout, "the rename", PATIENCE)


class DomainTest(DomainCase):
    def test_a_domain_that_is_added_again_inherits_nothing(self) -> None:
        self.start()
        for name in ("a.test", "b.test"):
            self.posthorn("domain", "add", name)
        self.add(ANN)
        self.posthorn("role", "set", ALICE, "helpdesk", "--domain", "a.test")
        self.posthorn("role", "set", BOB, "domain-admin", "--domain", "a.test", "--domain", "b.test")
        self.posthorn("list", "add", "all@example.test", "@a.test", BOB)
        self.posthorn("policy", "set", "--domain", "a.test", "--password-length", "30")
        before = client_with_role(self, "helpdesk", "--domain", "a.test")
        self.deliver("secret", ANN)
        self.await_subjects(ANN, "secret")
        self.assertEqual(sum(row["received"] for row in before.call("GET", "/statistics/day")["quarters"]), 1)
        first = self.domain("a.test")["id"]
        self.posthorn("user", "remove", ANN, "--yes")
        self.posthorn("domain", "remove", "a.test")
        self.assertIn("roles (2) and tokens (1)", self.warnings)

        self.posthorn("domain", "add", "a.test")
        self.assertNotEqual(self.domain("a.test")["id"], first)
        self.assertEqual(self.roles(), {BOB: ["b.test"]})
        before.call("GET", "/me", status=401)
        self.assertEqual(self.rows("list", "show", "all@example.test")[0]["members"], [BOB])
        after = client_with_role(self, "domain-admin", "--domain", "a.test")
        after.call("POST", "/accounts", {"address": ART, "password": "not thirty letters"})
        self.assertEqual(sum(row["received"] for row in after.call("GET", "/statistics/day")["quarters"]), 0)
        self.assertEqual(after.call("GET", "/trace", {"address": "@a.test"})["mails"], [])
        self.assertEqual([row["action"] for row in after.call("GET", "/audit")["entries"]], ["user.add", "domain.add"])
        self.check_the_same_for_a_configured_domain()

    def check_the_same_for_a_configured_domain(self) -> None:
        def configure(old: str, new: str) -> None:
            self.edit(self.node, f"domains = [{old}]", f"domains = [{new}]")
            self.posthorn("reload")
        one, two = '"example.test"', '"example.test", "c.test"'
        configure(one, two)
        self.posthorn("role", "set", ALICE, "helpdesk", "--domain", "c.test")
        first = self.domain("c.test")["id"]
        configure(two, one)
        wait_until(lambda: ALICE not in self.roles(), "the end of the role")
        configure(one, two)
        self.assertNotEqual(self.domain("c.test")["id"], first)

    def test_the_postmaster_gets_mail_after_the_rename_of_its_domain(self) -> None:
        self.start()
        self.posthorn("domain", "rename", "example.test", "new.test", "--yes")
        for domain in ("example.test", "new.test"):
            self.assertEqual(self.deliver(domain, f"postmaster@{domain}"), 250)
        self.await_subjects("alice@new.test", "example.test", "new.test")

    def test_a_token_works_throughout_the_rename_of_its_domain(self) -> None:
        self.start(more="[api]\nrequests_per_second = 10000\n")
        token = self.posthorn("token", "add", "own", "user", "--account", ALICE).strip()
        is_done = threading.Event()

        def ask(api: ApiClient) -> None:
            while not is_done.is_set():
                api.call("GET", "/me")
        with concurrent.futures.ThreadPoolExecutor() as pool:
            askers = [pool.submit(ask, ApiClient(self, token)) for _ in range(3)]
            try:
                for old, new in (("example.test", "new.test"), ("new.test", "example.test")):
                    self.posthorn("domain", "rename", old, new, "--yes")
            finally:
                is_done.set()
        for asker in askers:
            asker.result()

    def test_a_renamed_domain_keeps_everything(self) -> None:
        """It is a domain of the configuration, and its new name has been an alias domain."""
        self.start()
        alice, bob = "alice@new.test", "bob@new.test"
        self.posthorn("domain", "add", "new.test", "--alias-of", "example.test")
        self.posthorn("domain", "add", "a.test")
        self.add(ANN, "archive@example.test")
        self.posthorn("domain", "set", "example.test", "--accounts-max", "3")
        self.posthorn("domain", "set", "a.test", "--archive", "archive@example.test")
        self.posthorn("alias", "add", "info@example.test", ALICE)
        self.posthorn("alias", "add", BOB, BOB, ANN)
        self.posthorn("alias", "add", "@example.test", ALICE)
        self.posthorn("list", "add", "staff@example.test", "@example.test", "--members-only", "--owner", ALICE)
        self.posthorn("list", "add", "partners@a.test", "info@example.test")
        self.posthorn("role", "set", ALICE, "domain-admin", "--domain", "example.test")
        desk = client_with_role(self, "helpdesk", "--domain", "example.test")
        self.deliver("before", ALICE, BOB)
        self.await_subjects(ALICE, "before")
        first = self.domain("example.test")["id"]

        self.fails("cannot be merged", "domain", "rename", "example.test", "a.test", "--yes")
        self.posthorn("alias", "add", "info@new.test", ANN)
        self.fails("both info@example.test and info@new.test exist", "domain", "rename", "example.test", "new.test", "--yes")
        self.posthorn("alias", "remove", "info@new.test")
        self.assertIn("accounts: 3; aliases: 3; lists: 1; roles: 1; tokens: 1",
                      self.posthorn("domain", "rename", "example.test", "new.test", "--dry-run"))
        said = self.posthorn("domain", "rename", "example.test", "new.test", "--yes")
        self.assertRegex(said, r"(?s)renamed example.test to new.test.*DMARC records of new.test.*mail\.domains")

        self.assertEqual([self.domain("new.test")[name] for name in ("id", "accounts", "accounts_max")], [first, 3, 3])
        self.assertNotEqual(self.domain("example.test")["id"], first)
        self.assertEqual(self.domain("a.test")["archive"], "archive@new.test")
        self.assertEqual((self.roles(), desk.call("GET", "/me")["domains"]), ({alice: ["new.test"]}, ["new.test"]))
        self.assertEqual({row["address"]: (row["members"], row["owner"]) for row in self.rows("list", "list")},
                         {"partners@a.test": (["info@new.test"], ""), "staff@new.test": (["@new.test"], alice)})
        self.assertEqual(self.rows("alias", "show", bob)[0]["targets"], [bob, ANN])
        self.assertEqual(len(desk.call("GET", "/trace", {"address": BOB})["mails"]), 1)
        recipients = [ALICE, alice, "info@example.test", "info@new.test", "anybody@example.test", "postmaster@example.test"]
        self.assertEqual({self.deliver(recipient, recipient) for recipient in recipients}, {250})
        self.assertEqual(self.submit("from an old client", BOB, "staff@example.test"), 250)
        for login in (ALICE, alice, "alice"):
            self.await_subjects(login, "before", "from an old client", *recipients)
        self.fails("has been renamed", "user", "add", "late@example.test", "--no-password")

        self.posthorn("domain", "rename", "new.test", "example.test", "--yes")
        self.assertEqual((self.domain("example.test")["id"], len(self.addresses("example.test"))), (first, 3))
        self.assertTrue(self.logs_in(alice))
        self.posthorn("domain", "remove", "new.test")
        self.assertFalse(self.logs_in(alice))
        self.assertEqual([row["address"] for row in self.rows("alias", "list")], ["@example.test", BOB, "info@example.test"])

    def test_the_next_owner_of_a_former_name_gets_no_account_and_no_rights(self) -> None:
        self.start()
        backup, team = os.path.join(self.folder, "backup"), "info@example.test"
        self.posthorn("domain", "add", "a.test")
        self.add(ANN, ART)
        self.posthorn("list", "add", "all@a.test", ANN)
        self.posthorn("team", "add", team)
        self.posthorn("acl", "grant", team, "all@a.test", "--group")
        self.deliver("contract", ANN, ART)
        for account in (ANN, ART):
            self.await_subjects(account, "contract")
        self.posthorn("backup", backup)
        self.posthorn("user", "remove", team, "--yes")
        for account in (ANN, ART):
            self.posthorn("user", "remove", account, "--yes", "--purge")
        self.posthorn("domain", "rename", "a.test", "b.test", "--yes")

        self.posthorn("restore", backup, "--account", ANN)
        self.fails("a.test has been renamed to b.test", "user", "lock", ANN)
        self.posthorn("domain", "remove", "a.test")
        self.posthorn("domain", "add", "a.test")
        self.posthorn("restore", backup, "--account", ART)
        self.assertEqual([self.subjects_of(account) for account in ("ann@b.test", "art@b.test")], [["contract"]] * 2)
        self.assertEqual(self.addresses("a.test"), [])
        self.posthorn("user", "undelete", team)
        self.assertIn("do not get their rights back", self.warnings)
        self.posthorn("list", "add", "all@a.test", BOB)
        self.assertEqual(self.rows("user", "overview", BOB)[0]["reaches"], [])

    def test_the_aliases_of_an_undeleted_account_follow_a_rename(self) -> None:
        def aliases() -> dict[str, list[str]]:
            return {row["address"]: row["targets"] for row in self.rows("alias", "list")}

        self.start()
        self.posthorn("domain", "add", "a.test")
        self.add("anne@a.test", ART)
        self.posthorn("user", "rename", "anne@a.test", ANN)
        for alias, account in (("sales@a.test", ANN), ("press@a.test", ART), ("jobs@a.test", ART), ("art@example.test", ART)):
            self.posthorn("alias", "add", alias, account)
        self.posthorn("user", "remove", ART, "--yes")
        self.posthorn("domain", "rename", "a.test", "b.test", "--yes")
        self.posthorn("alias", "add", "jobs@b.test", BOB)
        before = aliases()
        self.posthorn("user", "remove", "ann@b.test", "--yes")
        self.posthorn("user", "undelete", "ann@b.test")
        self.assertEqual((self.warnings, aliases()), ("", before))

        self.posthorn("user", "undelete", "art@b.test")
        self.assertRegex(self.warnings, r"do not lead to it again: jobs@b.test\n$")
        self.assertEqual(aliases(), before | {"press@b.test": ["art@b.test"], "art@example.test": ["art@b.test"]})
        self.deliver("by the old name", "anne@a.test", "press@a.test")
        for account in ("ann@b.test", "art@b.test"):
            self.await_subjects(account, "by the old name")

    def test_a_list_follows_the_people_of_a_domain(self) -> None:
        self.start()
        self.posthorn("domain", "add", "a.test")
        others = "locked@a.test", "archive@a.test", "gone@a.test"
        self.add(ANN, *others)
        self.posthorn("team", "add", "info@a.test")
        self.posthorn("user", "lock", others[0])
        self.posthorn("domain", "set", "example.test", "--archive", others[1])
        self.posthorn("user", "remove", others[2], "--yes")
        self.fails("no domain with accounts", "list", "add", "all@a.test", "@far.test")
        own = client_with_role(self, "domain-admin", "--domain", "a.test")
        own.call("POST", "/lists", {"address": "all@a.test", "members": ["*@Example.test"]}, 403)
        own.call("POST", "/lists", {"address": "all@a.test", "members": ["@a.test"], "members_only": True})
        self.assertEqual(self.submit("first", ANN, "all@a.test"), 250)
        self.add(ART)
        self.assertEqual([self.submit("second", ART, "all@a.test"), self.deliver("no", "all@a.test")], [250, 550])
        self.await_subjects(ANN, "first", "second")
        self.await_subjects(ART, "second")
        self.assertEqual({row["address"] for row in self.rows("user", "list", "--domain", "a.test") if row["mails"]}, {ANN, ART})
        own.call("PUT", "/accounts/info@a.test/group-acl/all@a.test", {"rights": "lrs"})
        self.assertEqual({row["user"] for row in own.call("GET", "/accounts/info@a.test/acl")["grants"]}, {ANN, ART})
        self.check_another_domains_list_shows_no_members(own)
        self.check_a_leavers_memberships()
        self.check_a_large_list(own)

    def check_another_domains_list_shows_no_members(self, own: ApiClient) -> None:
        self.posthorn("list", "add", "all@example.test", "@example.test", ALICE)
        own.call("POST", "/lists", {"address": "nested@a.test", "members": ["all@example.test", "all@a.test"]})
        granted = own.call("PUT", "/accounts/info@a.test/group-acl/nested@a.test", {"rights": "lrs"})
        self.assertEqual(granted["members"], 2)
        self.assertIn("all@example.test is in another domain", granted["warnings"][0])
        self.assertEqual({row["user"] for row in own.call("GET", "/accounts/info@a.test/acl")["grants"]}, {ANN, ART})
        own.call("POST", "/aliases", {"address": ART, "targets": [ART, "nested@a.test"]})
        self.assertEqual({row["to"] for row in own.call("GET", f"/accounts/{ART}/forwarding")["forwarding"]}, {ANN, "all@example.test"})
        self.posthorn("alias", "remove", ART)
        self.posthorn("list", "remove", "all@example.test", ALICE)

    def shared_with(self, account: str) -> list[str]:
        """The team's folders that it is subscribed to and can open."""
        with self.imap(account) as client:
            names = [str(line).split()[-1].strip("\"'") for line in client.lsub()[1] if "info@a.test/" in str(line)]
            return [name.rpartition("/")[2] for name in names if client.select(name, readonly=True)[0] == "OK"]

    def check_a_large_list(self, own: ApiClient) -> None:
        self.posthorn("acl", "revoke", "info@a.test", ART, "--folder", "Drafts")
        staff = [f"user{number}@a.test" for number in range(STAFF_COUNT)]
        self.add(*staff)
        self.posthorn("policy", "set", "--recipients-per-hour", "1005")
        self.assertEqual(self.submit("to all", ANN, "all@a.test", staff[0]), 250)
        wait_until(lambda: queue_is_empty(self.node), "the delivery", PATIENCE)
        counts = {row["address"]: row["mails"] for row in self.rows("user", "list", "--domain", "a.test")}
        self.assertEqual({counts[address] for address in staff}, {1})

        self.assertEqual(own.call("PUT", "/accounts/info@a.test/group-acl/all@a.test", {"rights": "lrs"})["members"], STAFF_COUNT + 2)
        grants = own.call("GET", "/accounts/info@a.test/acl")["grants"]
        self.assertEqual([(row["user"], row["rights"]) for row in grants], [(ART, ""), ("@a.test", "lrs")])
        self.assertEqual([("INBOX" in names, "Drafts" in names) for names in map(self.shared_with, (staff[-1], ART, ALICE))],
                         [(True, True), (True, False), (False, False)])
        self.fails("as a member of", "acl", "revoke", "info@a.test", staff[0])
        self.assertEqual([row["owner"] for row in self.rows("user", "overview", staff[0])[0]["reaches"]], ["info@a.test"])
        # The next owner of an address is introduced too, and whoever leaves the domain loses the rights at once.
        self.posthorn("user", "remove", staff[1], "--yes")
        self.add(staff[1])
        self.posthorn("list", "add", "nested@a.test", "all@a.test")
        self.assertIn("INBOX", self.shared_with(staff[1]))
        self.posthorn("user", "rename", staff[2], "moved@example.test")
        self.assertEqual(self.shared_with("moved@example.test"), [])
        self.posthorn("user", "remove", "info@a.test", "--yes")
        self.posthorn("user", "undelete", "info@a.test")
        self.assertIn("INBOX", self.shared_with(staff[-1]))
        self.posthorn("acl", "revoke", "info@a.test", "all@a.test", "nested@a.test", "--group")
        self.assertEqual(self.shared_with(staff[-1]), [])

    def check_a_leavers_memberships(self) -> None:
        self.posthorn("domain", "add", "alias.test", "--alias-of", "example.test")
        self.posthorn("user", "rename", BOB, "rob@example.test")
        self.posthorn("list", "add", "some@example.test", "rob+x@example.test", "rob@alias.test", BOB, ALICE)
        self.posthorn("alias", "add", "both@example.test", "rob@alias.test", ALICE)
        (overview,) = self.rows("user", "overview", "rob@example.test")
        self.assertEqual(overview["lists"], ["all@example.test", "some@example.test"])
        self.assertEqual(overview["shared_aliases"], ["both@example.test"])
        self.assertFalse(self.rows("user", "offboard", "rob@example.test", "--yes")[0]["failed"])
        self.assertEqual(self.rows("list", "show", "some@example.test")[0]["members"], [ALICE])
        self.assertEqual(self.rows("alias", "show", "both@example.test")[0]["targets"], [ALICE])
        self.assertEqual(self.rows("user", "overview", "rob@example.test")[0]["lists"], [])

    def test_googles_export_is_imported_unchanged(self) -> None:
        self.start()
        self.posthorn("user", "import", self.file("users.csv", GOOGLE_EXPORT))
        shown = [self.rows("user", "show", f"{name}@example.test")[0] for name in ("zoe", "old")]
        self.assertEqual([(row["name"], row["family_name"], row["locked"], row["password"]) for row in shown],
                         [("Zoë van Dam", "van Dam", False, "none"), ("Old Hand", "Hand", True, "none")])
        self.assertTrue(self.logs_in("hash@example.test", "secret"))


class InterruptedRenameTest(DomainCase):
    """The node that carries the rename out is killed as soon as it has begun, while mail comes for both names."""

    people = [f"user{number}@a.test" for number in range(40)]

    def interrupt(self) -> None:
        self.node.kill()
        self.node.start()

    def keep_sending(self, refusals: list[int], stop: threading.Event) -> None:
        while not stop.is_set():
            for address in ("user39@a.test", "user39@b.test", "info@a.test", "info@b.test"):
                try:
                    refusals.append(self.deliver("meanwhile", address))
                except (OSError, KeyError):  # The node is down, or has no ports yet.
                    stop.wait(0.05)

    def test_it_completes_by_itself(self) -> None:
        self.start()
        self.posthorn("domain", "add", "a.test")
        self.posthorn("domain", "add", "b.test", "--alias-of", "a.test")
        self.add(*self.people)
        self.posthorn("list", "add", "info@a.test", *self.people[:3])
        self.posthorn("alias", "add", self.people[0], self.people[0], BOB)
        codes: list[int] = []
        stop = threading.Event()
        sender = threading.Thread(target=self.keep_sending, args=(codes, stop))
        sender.start()
        try:
            ApiClient(self, self.posthorn("token", "add", "all", "admin").strip()).call("POST", "/domains/a.test/rename", {"to": "b.test"})
            wait_until(lambda: self.addresses("b.test"), "the first account")
            self.interrupt()
            self.await_rename("a.test")
        finally:
            stop.set()
            sender.join()
        moved = [address.replace("@a.", "@b.") for address in self.people]
        self.assertEqual(self.addresses("b.test"), sorted(moved))
        self.assertEqual([code for code in codes if code >= 500], [])
        self.assertEqual(self.rows("list", "show", "info@b.test")[0]["members"], moved[:3])
        self.assertEqual(self.rows("alias", "show", moved[0])[0]["targets"], [moved[0], BOB])
        self.assertTrue(self.logs_in(self.people[1]))


@long_test
class FailoverDuringRenameTest(InterruptedRenameTest):
    node_count = 3

    def interrupt(self) -> None:
        coordinator = settled_server(self.nodes)
        self.kill(coordinator, self.without(self.nodes, coordinator))
        coordinator.start()
        settle(self.nodes)


if __name__ == "__main__":
    run_cluster_tests()
