"""The HTTP API: every route against its OpenAPI document, every route against every role, and the limits."""

import base64
import json
import os
import subprocess
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from accounts.api_routes import ADMIN, DOMAIN_ADMIN, FACTOR, HELPDESK, REQUESTS, ROLES, USER
from filtering.filter_test import spam
from fixtures.api_client import ApiClient, client_with_role
from fixtures.authenticator_app import totp
from fixtures.cluster_case import run_cluster_tests
from fixtures.dns_server import DnsServer
from fixtures.outgoing_mail import queued_mails
from fixtures.providers.oidc_provider import MODULES
from fixtures.organisation import ALICE, BOB, OrganisationCase
from fixtures.posthorn_node import await_log, wait_until
from fixtures.run_tests import long_test
from jmap.writer import add_held_mail

from cluster_nodes import PASSWORD, settled_server

SETTINGS = """[api]
requests_per_second = 10000
[filter]
held_at = 8
[migration]
server = "imaps://localhost:1"
"""
# No node is lost, no account waits, no token has the right to search, and no password for the old server is known.
# No alias has a star.
REFUSED = ("/cluster/force", "/same-person", "/new-person", "/compliance/search", "/compliance/export", "/migrations/{address}/run",
           "/{name}/show", "/aliases/{address}/convert", "/queue/replace-archive")
NAMES = {"account": "ann@a.test", "selector": "s1", "name": "phone", "id": "0000000000000001", "node": "1", "job": "0-1", "run": "run",
         "kind": "calendar"}
ANN, ART, OTTO = "ann@a.test", "art@a.test", "otto@b.test"


class ApiCase(OrganisationCase):
    def quarantine(self, subject, *recipients):
        def held():
            return {row["id"] for row in queued_mails(self.node) if row["class"] == "held"}
        before = held()
        self.deliver("", *recipients, sender=ALICE, text=spam(subject, "From: alice@example.test\r\n"))
        wait_until(lambda: held() - before, "the quarantine")
        return (held() - before).pop()

    def start_with_two_domains(self):
        self.start(more=SETTINGS)
        self.posthorn("domain", "add", "a.test")
        self.posthorn("domain", "add", "b.test")
        self.add(ANN, ART, OTTO)


class DocumentTest(ApiCase):
    node_count = 3

    def delete_mail_and_folder(self, account):
        """One draft is left."""
        with self.imap(account) as client:
            client.create("Old")
            for folder in ("Drafts", "INBOX", "Old"):
                client.append(folder, None, None, b"Subject: old\r\n\r\n")
            client.select()
            client.store("1", "+FLAGS", "\\Deleted")
            client.expunge()
            client.delete("Old")

    def test_every_route_works_and_answers_as_the_document_says(self):
        dns = self.enterContext(DnsServer())
        self.start(more=f'{SETTINGS}[dns]\nservers = ["{dns.server}"]\n[backup]\ntarget = "{self.folder}/backups"')
        api = client_with_role(self, ADMIN)
        document = ApiClient(self).call("GET", "/openapi.json")
        commands = {(method.upper(), route) for route, methods in document["paths"].items()
                    for method, operation in methods.items() if "x-command" in operation}
        self.assertEqual(commands, {(request.method, request.route) for request in REQUESTS})

        self.posthorn("list", "add", "staff@example.test", BOB)
        other = next(node for node in self.nodes if node not in (self.node, settled_server(self.nodes)))
        values = NAMES | {"node": str(other.number), "domain": "a.test", "address": ANN, "user": ART, "group": "staff@example.test"}
        answers = []
        for request in REQUESTS:
            if request.route == "/quarantine":
                # Both now, because a release teaches the filter that such mail is good.
                values["id"], values["unwanted"] = self.quarantine("offer", ANN), self.quarantine("another offer", ANN)
            if (request.method, request.route) == ("DELETE", "/quarantine/{id}"):
                values["id"] = values["unwanted"]
            if request.route.endswith(("/posts", "/reject")):
                self.submit("post", BOB, ANN)
                wait_until(lambda: self.rows("list", "posts", ANN), "the post")
                values["id"] = self.rows("list", "posts", ANN)[0]["id"]
            if request.route.startswith("/scheduled/"):
                values["id"] = add_held_mail(self, BOB, "later")
            if request.route == "/withdrawal-preview":
                mail = values["id"] = self.rows("trace", "--to", ANN, "--subject", "offer")[-1]["mail_id"]
            if (request.method, request.route) == ("GET", "/withdrawals"):
                values["id"] = answers[-1]["body"]["id"]
            if (request.method, request.route) == ("DELETE", "/withdrawals/{id}"):
                values["id"] = self.rows("withdraw", "message", mail, "--yes")[0]["id"]
            if (request.method, request.route) == ("PUT", FACTOR + "/totp"):
                values["code"] = totp(answers[-1]["body"]["secret"])
            if request.route.endswith("/feeds/{id}"):
                values["id"] = answers[-1]["body"]["feeds"][0]["id"]
            if request.route == "/backups":
                values["job"] = answers[-1]["body"]["id"]
            if request.route == "/backups/runs":
                wait_until(lambda: "job" not in api.call("GET", "/backups"), "the backup", 90)
                values |= {"run": api.call("GET", "/backups/runs")["runs"][-1], "account": self.rows("user", "show", BOB)[0]["id"]}
            if request.route.endswith("/deleted"):
                self.delete_mail_and_folder(ANN)
            if request.route.endswith("/rename"):
                values |= {"address": ART, "user": "art@example.test"}
            if (request.method, request.route) == ("DELETE", "/domains/{domain}"):
                wait_until(lambda: not self.rows("user", "erasures"), "the erasure")
                self.posthorn("alias", "remove", ART)
            response = api.send(*request.filled(**values | ({"name": ANN} if request.route.endswith("/lift") else {})))
            with self.subTest(request=request):
                self.assertEqual(response.status == 200, not request.route.endswith(REFUSED), response.body)
            answers.append({"route": request.route, "method": request.method.lower(), "status": response.status, "body": response.body})
        login = ApiClient(self).call("POST", "/login", {"address": BOB, "password": PASSWORD})
        answers += [{"route": "/login", "method": "post", "status": 200, "body": login},
                    {"route": "/me", "method": "get", "status": 200, "body": api.call("GET", "/me")}]
        content = next(answer["body"] for answer in answers if answer["route"].endswith("/content"))
        self.assertIn(b"Subject: offer", base64.b64decode(content["base64"]))

        wrong = {"route": "/me", "method": "get", "status": 200, "body": {}}  # So that the check is known to look.
        checked = subprocess.run(["node", os.path.join(os.path.dirname(os.path.abspath(__file__)), "check_openapi.js")], text=True,
                                 input=json.dumps({"modules": MODULES, "document": document, "answers": [*answers, wrong]}),
                                 stdout=subprocess.PIPE, check=True)
        self.assertEqual(checked.stdout.splitlines(), ["get /me data must have required property 'name'"])


class RolesTest(ApiCase):
    def setUp(self):
        super().setUp()
        self.start_with_two_domains()
        self.clients = {USER: client_with_role(self, USER, "--account", ANN), ADMIN: client_with_role(self, ADMIN)}
        self.clients |= {role: client_with_role(self, role, "--domain", "a.test") for role in (HELPDESK, DOMAIN_ADMIN)}

    def check(self, role, request, is_permitted, **values):
        """A request that is permitted has an unknown argument, which is refused after the role is checked, so that it changes nothing."""
        method, path, arguments = request.filled(**NAMES | {"user": ART, "group": "staff@a.test", "domain": "a.test"} | values)
        response = self.clients[role].send(method, path, arguments | ({"unknown": "1"} if is_permitted else {}))
        with self.subTest(role=role, request=f"{method} {path} {arguments}"):
            self.assertEqual((response.status, "unknown" in response.body["detail"]), (400, True) if is_permitted else (403, False))

    def test_each_role_at_each_route(self):
        mighty = {"boss@a.test": (ADMIN,), "both@a.test": (HELPDESK, "--domain", "a.test", "--domain", "b.test")}
        self.add(*mighty, "deputy@a.test", "archive@a.test")
        for address, role in (mighty | {"deputy@a.test": (DOMAIN_ADMIN, "--domain", "a.test")}).items():
            self.posthorn("role", "set", address, *role)
        self.posthorn("domain", "set", "b.test", "--archive", "archive@a.test")
        stranger = ApiClient(self)
        for request in REQUESTS:
            stranger.call(*request.filled(**NAMES, address=ANN, user=ART, group=ART, domain="a.test"), status=401)
            for role in ROLES:
                reaches = ROLES.index(role) >= ROLES.index(request.role_for_others if request.role == USER else request.role)
                self.check(role, request, reaches or (role, request.role) == (USER, USER), address=ANN)
                self.check(role, request, reaches, address=ART)
                # Withdrawals name no account or domain, and leave out those of others.
                if not request.route.startswith("/withdrawal"):
                    self.check(role, request, role == ADMIN, address=OTTO, user=OTTO, domain="b.test")
                for name in filter(request.names, ("user", "group")):
                    self.check(role, request, role == ADMIN, **{"address": ART, name: OTTO})
                if request.names("address") and not request.route.startswith("/trace"):
                    self.check(role, request, reaches and role != HELPDESK, address="deputy@a.test")
                    for address in (*mighty, "archive@a.test", "BOSS@A.TEST", "boss+x@a.test"):
                        self.check(role, request, role == ADMIN, address=address)
        self.assertEqual([row for row in self.rows("audit") if row["actor"].startswith("token") and "error" not in row], [])

    def test_listings_have_only_the_own_domains(self):
        for domain in ("a.test", "b.test"):
            self.posthorn("alias", "add", f"info@{domain}", ALICE)
            self.posthorn("list", "add", f"staff@{domain}", ALICE)
            self.posthorn("team", "add", f"team@{domain}")
            self.posthorn("migrate", "add", f"moves@{domain}")
        self.quarantine("offer", ANN, ART, OTTO)
        for route in ("/accounts", "/people", "/aliases", "/lists", "/teams", "/migrations", "/domains", "/quarantine", "/audit"):
            everything, own = (json.dumps(self.clients[role].call("GET", route)) for role in (ADMIN, DOMAIN_ADMIN))
            self.assertEqual(("b.test" in everything, "a.test" in own, "b.test" in own), (True, True, False), route)

    def test_listings_have_nothing_of_accounts_with_more_rights(self):
        self.posthorn("role", "set", ART, ADMIN)
        self.posthorn("app-password", "add", ART, "phone")
        self.posthorn("app-password", "add", ANN, "phone")
        self.quarantine("offer", ANN, ART)
        for route, rows, member in (("/audit", "entries", "target"), ("/quarantine", "mails", "address")):
            seen = {row[member] for row in self.clients[DOMAIN_ADMIN].call("GET", route)[rows]}
            self.assertEqual((ANN in seen, ART in seen), (True, False), route)

    def test_users_release_their_own_quarantined_mail_and_nobody_elses(self):
        mail, others = self.quarantine("offer", ANN, OTTO), self.quarantine("not for ann", OTTO)
        user = self.clients[USER]
        self.assertEqual([(row["id"], row["address"]) for row in user.call("GET", "/quarantine")["mails"]], [(mail, ANN)])
        user.call("POST", f"/quarantine/{others}/release", {"address": ANN}, 404)
        user.call("POST", f"/quarantine/{mail}/release", {"address": ANN})
        self.await_subjects(ANN, "offer")
        self.assertEqual([row["address"] for row in self.clients[ADMIN].call("GET", "/quarantine")["mails"]], [OTTO, OTTO])
        self.await_subjects(OTTO)

    def test_a_trace_does_not_show_who_else_has_got_the_mail(self):
        self.submit("hello", BOB, ANN, OTTO)
        self.submit("secret", BOB, OTTO)
        self.await_subjects(OTTO, "hello", "secret")
        wait_until(lambda: OTTO in json.dumps(self.clients[ADMIN].call("GET", "/trace", {"address": ANN})), "the trace")
        for role in (USER, HELPDESK):
            seen = json.dumps(self.clients[role].call("GET", "/trace", {"to": ANN}))
            self.assertEqual((ANN in seen, "otto" in seen, "secret" in seen), (True, False, False))
            self.assertEqual(self.clients[role].call("GET", "/trace", {"address": ANN, "subject": "secret"})["mails"], [])
        self.clients[HELPDESK].call("GET", "/trace", {"subject": "secret"}, 403)

    def test_a_trace_does_not_show_a_sender_how_the_recipient_has_filed_the_mail(self):
        self.posthorn("sieve", "put", OTTO, "main", "-", "--activate", stdin='require ["fileinto", "mailbox"];\n'
                      'if header :is "subject" "hello" { fileinto :create "Annoying"; } else { discard; }')
        self.submit("hello", ANN, OTTO)
        self.submit("again", ANN, OTTO)

        def seen_by(role):
            return json.dumps(self.clients[role].call("GET", "/trace", {"from": ANN}))
        wait_until(lambda: "Annoying" in seen_by(ADMIN) and "discarded" in seen_by(ADMIN), "the deliveries")
        self.assertEqual([word for word in (OTTO, "Annoying", "discard", "sieve") if word in seen_by(USER)], [OTTO])

    def test_a_login_has_the_role_of_its_account_and_ends_with_the_password(self):
        def log_in(password):
            return ApiClient(self, ApiClient(self).call("POST", "/login", {"address": ART, "password": password})["token"])
        art = log_in(PASSWORD)
        art.call("GET", "/accounts", status=403)
        self.posthorn("role", "set", ART, HELPDESK)
        art.call("GET", "/accounts")
        art.call("PUT", f"/accounts/{ART}/password", {"password": "another one"}, 403)
        art.call("PUT", f"/accounts/{ART}/password", {"password": "another one", "current_password": PASSWORD})
        art.call("GET", "/me", status=401)
        art = log_in("another one")
        art.call("POST", "/logout")
        art.call("GET", "/me", status=401)
        self.posthorn("user", "lock", ANN)
        self.clients[USER].call("GET", "/me", status=401)
        self.posthorn("token", "revoke", HELPDESK)
        self.clients[HELPDESK].call("GET", "/me", status=401)

    def test_changes_are_in_the_audit_log_without_their_secrets(self):
        self.clients[HELPDESK].call("PUT", f"/accounts/{ANN}/password", {"password": "very secret"})
        self.assertTrue(self.logs_in(ANN, "very secret"))
        self.posthorn("user", "lock", ANN)
        entries = self.clients[ADMIN].call("GET", "/audit", {"text": ANN, "limit": 2})["entries"]
        self.assertEqual([(entry["action"], entry["target"]) for entry in entries], [("user.lock", ANN), ("user.passwd", ANN)])
        self.assertIn(str(os.getuid()), entries[0]["actor"])
        self.assertEqual((entries[1]["actor"], entries[1]["source"]), ("token helpdesk", "127.0.0.1"))
        self.assertEqual(self.files_with(["very secret", self.clients[HELPDESK].token]), [])

    def test_pages(self):
        added = [f"user{number:02}@a.test" for number in range(25)]
        self.add(*added)
        pages = [self.clients[HELPDESK].call("GET", "/accounts", {"limit": 10})]
        while "next" in pages[-1]:
            pages.append(self.clients[HELPDESK].call("GET", "/accounts", {"limit": 10, "after": pages[-1]["next"]}))
        self.assertEqual([len(page["accounts"]) for page in pages], [10, 10, 7])
        self.assertEqual([row["address"] for page in pages for row in page["accounts"]], [ANN, ART, *added])


@long_test
class RolesInClusterTest(RolesTest):
    node_count = 3


class LimitsTest(ApiCase):
    def test_errors_are_problem_details(self):
        self.start()
        api = client_with_role(self, ADMIN)
        for status, method, path, body in (
            (404, "GET", "/accounts/eve@example.test", None), (404, "GET", "/nothing", None), (405, "PUT", "/accounts", {}),
            *((400, "POST", "/accounts", body) for body in (b"{", b"[]", b"[" * 100_000, {"address": 7})),
            (400, "GET", "/accounts?limit=many", None), (400, "GET", "/accounts/%ff%00", None),
            (400, "PUT", f"/accounts/{BOB}/password?password=logged", {}),
            (409, "POST", "/accounts", {"address": BOB, "password": PASSWORD}),
        ):
            response = api.send(method, path, body)
            self.assertEqual((response.status, response.headers.get_content_type()), (status, "application/problem+json"), path)
            self.assertEqual(response.body["status"], status)
            self.assertTrue(response.body["detail"])

    def test_a_large_request_is_refused_before_its_body(self):
        self.start()
        connection = ApiClient(self).connection
        connection.request("POST", "/api/v1/login", headers={"Content-Length": "600000"})
        response = connection.getresponse()
        self.assertEqual((response.status, json.load(response)["code"]), (413, "too_large"))

    def test_a_long_body_is_read_only_after_the_token(self):
        self.start()
        for path, status in (("/login", 413), ("/accounts", 401)):
            connection = ApiClient(self).connection
            connection.request("POST", "/api/v1" + path, headers={"Content-Length": "20000"})
            self.assertEqual(connection.getresponse().status, status)
        body = json.dumps({"address": BOB, "password": PASSWORD}).encode() + b" " * 100_000
        self.assertEqual(client_with_role(self, ADMIN).send("POST", "/accounts", body).body["code"], "exists")

    def test_the_private_pages_are_not_public(self):
        self.start()
        for path in ("/metrics", "/queue", "/cluster"):
            client_with_role(self, ADMIN, prefix="").call("GET", path, status=404)
            self.posthorn("token", "revoke", ADMIN)

    def test_requests_are_rate_limited(self):
        self.start(more="[api]\nrequests_per_second = 1")
        api = client_with_role(self, ADMIN)
        responses = [api.send("GET", "/me") for _ in range(30)]
        self.assertEqual(responses[0].status, 200)
        refused = [response for response in responses if response.status == 429]
        self.assertTrue(refused and refused[0].headers["Retry-After"])
        wait_until(lambda: api.send("GET", "/me").status == 200, "the next request")

    def assert_slowed(self, guess):
        for number in range(4):
            began = time.monotonic()
            self.assertEqual(guess(number).status, 401)
        self.assertGreater(time.monotonic() - began, 0.25)
        await_log(self.node, "protocol=api", 4)
        self.assertEqual(self.node.log().count("protocol=api"), 4)

    def test_guessing_a_password_is_slowed(self):
        self.start()
        self.assert_slowed(lambda number: ApiClient(self).send("POST", "/login", {"address": BOB, "password": f"guess {number}"}))

    def test_guessing_a_token_is_slowed(self):
        self.start()
        self.assert_slowed(lambda number: ApiClient(self, "phn_" + "0" * 16 + str(number) * 52).send("GET", "/me"))


if __name__ == "__main__":
    run_cluster_tests()
