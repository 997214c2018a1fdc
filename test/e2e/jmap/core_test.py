"""RFC 8620 and RFC 9425 at one node: the session, requests, limits, browsers, quotas and discovery."""

import contextlib
import http.client
import json
import os
import smtplib
import socket
import sys
import unittest
import urllib.request
from typing import Any

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.jmap_client import API_PATH, CORE, MAIL, SESSION_PATH, JmapClient, JmapNode, Json, Response, result_of, unverified_tls
from fixtures.posthorn_node import message, wait_until

ALICE, BOB = "alice@example.test", "bob@example.test"
QUOTA = "urn:ietf:params:jmap:quota"
ERROR = "urn:ietf:params:jmap:error:"
ECHO = json.dumps({"using": [CORE], "methodCalls": [["Core/echo", {}, "0"]]}).encode()


class CoreTest(unittest.TestCase):
    node: JmapNode

    @classmethod
    def setUpClass(cls) -> None:
        cls.node = cls.enterClassContext(JmapNode(top='public.listen = ["127.0.0.1:0"]\njmap.enabled = true\nquota.warn_at = [80, 95]\n'
                                                      'public.ports = ["imaps=993", "submissions=465", "https=8443"]'))

    def setUp(self) -> None:
        self.alice = self.enterContext(self.node.client())
        self.limits = self.alice.session["capabilities"][CORE]

    def expect_problem(self, response: Response, status: int, name: str, limit: str | None = None) -> None:
        self.assertEqual((response.status, response.headers["Content-Type"]), (status, "application/problem+json"), response.body)
        problem = response.json()
        self.assertEqual((problem["status"], problem["type"].removeprefix(ERROR), problem.get("limit")), (status, name, limit))

    def begin_request(self, authorization: str, size: int) -> tuple[socket.socket, bytes]:
        """Sends only the head. The first line of the answer is "100 Continue" if the server is about to read the body."""
        plain = socket.create_connection(("127.0.0.1", self.node.ports["public-https"]), 60)
        connection = self.enterContext(unverified_tls().wrap_socket(plain))
        connection.sendall(f"POST {API_PATH} HTTP/1.1\r\nHost: a\r\nAuthorization: {authorization}\r\nContent-Type: application/json\r\n"
                           f"Content-Length: {size}\r\nExpect: 100-continue\r\n\r\n".encode())
        return connection, connection.recv(65536)

    def reload_with(self, old: str, new: str) -> None:
        def change(before: str, after: str) -> None:
            self.node.change_config(before, after)
            self.node.run("reload")
        change(old, new)
        self.addCleanup(change, new, old)

    def test_the_session_leads_to_where_the_client_has_found_the_server(self) -> None:
        session = self.alice.session
        self.assertEqual((session["username"], session["apiUrl"]),
                         (ALICE, f"https://127.0.0.1:{self.node.ports['public-https']}{API_PATH}"))
        own = session["accounts"][self.alice.account]
        self.assertEqual((own["name"], own["isPersonal"], own["isReadOnly"]), (ALICE, True, False))
        self.assertEqual(session["primaryAccounts"], dict.fromkeys(own["accountCapabilities"].keys() - {CORE}, self.alice.account))
        self.assertEqual(self.alice.post(ECHO).json()["sessionState"], session["state"])
        for headers in {"Host": "mail.example.org:8443"}, {"X-Forwarded-Host": "mail.example.org:8443"}:
            response = self.alice.http("GET", SESSION_PATH, headers=headers)
            self.assertEqual(response.headers["Cache-Control"], "no-store")
            for name in "apiUrl", "downloadUrl", "uploadUrl", "eventSourceUrl":
                self.assertTrue(response.json()[name].startswith("https://mail.example.org:8443/jmap/"))
        self.assertEqual(self.alice.http("GET", SESSION_PATH, headers={"Host": "a/{b}"}).status, 400)

    def test_the_session_is_also_where_some_clients_seek_it(self) -> None:
        for path in SESSION_PATH + "/", "/jmap/session":
            self.assertEqual(self.alice.http("GET", path).json()["apiUrl"], self.alice.session["apiUrl"])
            self.assertEqual(self.alice.http("OPTIONS", path).status, 204)

    def test_only_the_foreign_properties_that_a_client_needs_are_ignored(self) -> None:
        self.assertEqual(list(self.alice.call("Mailbox/get", properties=["namespace", "name", "rights"])["list"][0]), ["id", "name"])
        self.assertEqual(self.alice.error("Mailbox/get", properties=["nameSpace"]), "invalidArguments")

    def test_shared_and_team_mailboxes_are_accounts_while_the_rights_last(self) -> None:
        with self.node.client(BOB) as bob:
            self.assertEqual(self.alice.error("Mailbox/get", accountId=bob.account), "accountNotFound")
        self.node.run("acl", "grant", BOB, ALICE, "--folder", "INBOX", "--rights", "lr")
        self.node.run("team", "add", "info@example.test", ALICE)
        wait_until(lambda: self.alice.post(ECHO).json()["sessionState"] != self.alice.session["state"], "a new state of the session")
        accounts = self.alice.read_session()["accounts"]
        self.assertEqual({one["name"]: (one["isPersonal"], one["isReadOnly"]) for one in accounts.values()},
                         {ALICE: (True, False), BOB: (False, True), "info@example.test": (False, False)})
        shared, team = self.alice.account_of(BOB), self.alice.account_of("info@example.test")
        self.assertEqual(self.alice.error("Email/set", accountId=shared, destroy=["M1"]), "accountReadOnly")
        self.assertEqual(self.alice.error("Quota/get", accountId=shared), "accountNotSupportedByMethod")
        self.node.run("user", "rename", "info@example.test", "hello@example.test")
        self.assertEqual(self.alice.account_of("hello@example.test"), team)
        self.node.run("acl", "revoke", BOB, ALICE, "--folder", "INBOX")
        self.assertEqual(self.alice.error("Mailbox/get", accountId=shared), "accountNotFound")

    def test_calls_run_in_order_and_fail_one_by_one(self) -> None:
        text = {"list": [{"ids": ["a", "東京"]}, {"ids": ["😀"]}], "n": -1.5, "none": None}
        responses = self.alice.request(("Core/echo", text), ("Core/nothing", {}), ("Mailbox/get", {}),
                                       ("Core/echo", {"#all": result_of(0, "Core/echo", "/list/*/ids")}),
                                       ("Core/echo", {"#x": result_of(1, "Core/nothing", "")}), using=[CORE])
        self.assertEqual([(answer["type"] if name == "error" else answer, call_id) for name, answer, call_id in responses],
                         [(text, "0"), ("unknownMethod", "1"), ("unknownMethod", "2"), ({"all": ["a", "東京", "😀"]}, "3"),
                          ("invalidResultReference", "4")])
        wrong: list[Json] = [{"accountId": None}, {"ids": "a"}, {"ids": ["a b"]}, {"properties": ["colour"]}, {"colour": 1}]
        for arguments in wrong:
            self.assertEqual(self.alice.error("Quota/get", **arguments), "invalidArguments", arguments)
        self.assertEqual(self.alice.error("Quota/changes", sinceState="a", maxChanges=0), "invalidArguments")

    def test_creation_ids_pass_through_a_request(self) -> None:
        def call(name: str, **arguments: Any) -> list[Any]:
            return [name, {"accountId": self.alice.account, **arguments}, "0"]
        first = self.alice.post({"using": [MAIL], "createdIds": {"old": "X1"},
                                 "methodCalls": [call("Mailbox/set", create={"new": {"name": "Made"}})]})
        ids = first.json()["createdIds"]
        self.assertEqual(ids, {"old": "X1", "new": self.alice.mailboxes()["Made"]})
        second = self.alice.post({"using": [MAIL], "createdIds": ids, "methodCalls": [call("Mailbox/set", destroy=["#new", "#other"])]})
        answer = second.json()["methodResponses"][0][1]
        self.assertEqual((answer["destroyed"], answer["notDestroyed"]["#other"]["type"]), ([ids["new"]], "notFound"))
        self.assertNotIn("createdIds", self.alice.post(ECHO).json())

    def test_a_bad_request_gets_problem_details(self) -> None:
        self.expect_problem(self.alice.http("POST", API_PATH, ECHO, {"Content-Type": "text/plain"}), 400, "notJSON")
        for body in b"", b"{", b'{"using":[],"using":[],"methodCalls":[]}', '{"using":["ä"]}'.encode("latin-1"):
            self.expect_problem(self.alice.post(body), 400, "notJSON")
        self.expect_problem(self.alice.post({"using": []}), 400, "notRequest")
        self.expect_problem(self.alice.post({"using": ["urn:other"], "methodCalls": []}), 400, "unknownCapability")

    def test_the_limits_of_a_request_hold(self) -> None:
        calls = [["Core/echo", {}, "0"]] * self.limits["maxCallsInRequest"]
        self.assertEqual(self.alice.post({"using": [CORE], "methodCalls": calls}).json()["methodResponses"], calls)
        self.expect_problem(self.alice.post({"using": [CORE], "methodCalls": [*calls, calls[0]]}), 400, "limit", "maxCallsInRequest")
        self.expect_problem(self.alice.post(b"[" * 100), 400, "limit", "maxDepthRequest")
        ids = [f"M{i}" for i in range(self.limits["maxObjectsInGet"] + 1)]
        self.assertEqual(self.alice.call("Quota/get", ids=ids[1:])["notFound"], ids[1:])
        self.assertEqual(self.alice.error("Quota/get", ids=ids), "requestTooLarge")
        self.assertEqual(self.alice.error("Email/set", destroy=ids[1:self.limits["maxObjectsInSet"] + 1], create={"a": {}}),
                         "requestTooLarge")
        doubling = [("Core/echo", {f"#{name}": result_of(i, "Core/echo", "") for name in "ab"}) for i in range(8)]
        responses = self.alice.request(("Core/echo", {"text": "ä" * 100_000}), *doubling)
        self.assertEqual(responses[4][1]["a"]["b"]["a"]["b"], {"text": "ä" * 100_000})
        self.assertEqual(next(answer["type"] for name, answer, _ in responses if name == "error"), "requestTooLarge")

    def test_no_body_is_read_without_a_login_or_beyond_the_limit(self) -> None:
        most = self.limits["maxSizeRequest"]
        self.assertRegex(self.begin_request("Basic", 10)[1], b"^HTTP/1.1 401 ")
        self.assertRegex(self.begin_request(self.alice.authorization, most + 1)[1], b"(?s)^HTTP/1.1 400 .*maxSizeRequest")
        self.assertEqual(self.alice.post(ECHO.ljust(most)).status, 200)
        chunks = iter([ECHO.ljust(most), b" "])
        self.expect_problem(self.alice.http("POST", API_PATH, chunks, {"Content-Type": "application/json"}), 400, "limit", "maxSizeRequest")

    def test_concurrent_requests_are_limited_for_each_user(self) -> None:
        bob = self.enterContext(self.node.client(BOB))
        begun = [self.begin_request(bob.authorization, len(ECHO)) for _ in range(self.limits["maxConcurrentRequests"])]
        self.assertEqual({line for _, line in begun}, {b"HTTP/1.1 100 Continue\r\n\r\n"})
        self.assertRegex(self.begin_request(bob.authorization, len(ECHO))[1], b"(?s)^HTTP/1.1 429 .*maxConcurrentRequests")
        self.assertEqual(self.alice.post(ECHO).status, 200)
        for connection, _ in begun:
            connection.sendall(ECHO)
            self.assertRegex(connection.recv(65536), b"^HTTP/1.1 200 ")
        self.assertEqual(bob.post(ECHO).status, 200)

    def test_logged_in_connections_leave_the_small_limit_of_the_public_listener(self) -> None:
        for _ in range(60):
            self.assertEqual(self.enterContext(self.node.client()).post(ECHO).status, 200)

    def test_a_page_may_use_its_own_credentials_and_the_browser_is_asked_for_none(self) -> None:
        origin = {"Origin": "https://app.example.org"}
        self.assertEqual(self.alice.http("GET", SESSION_PATH, headers=origin).headers["Access-Control-Allow-Origin"], "*")
        self.alice.authorization = ""
        preflight = self.alice.http("OPTIONS", API_PATH, headers=origin | {"Access-Control-Request-Method": "POST"})
        self.assertEqual((preflight.status, preflight.headers["Access-Control-Allow-Credentials"]), (204, None))
        self.assertIn("Authorization", preflight.headers["Access-Control-Allow-Headers"])
        for headers, scheme in ({}, "Basic"), (origin, "Bearer"), ({"Sec-Fetch-Mode": "navigate"}, "Bearer"):
            response = self.alice.http("GET", SESSION_PATH, headers=headers)
            self.expect_problem(response, 401, "about:blank")
            self.assertEqual([field.split()[0] for field in response.headers.get_all("WWW-Authenticate", [])], [scheme])

    def test_plain_http_is_only_for_a_proxy_on_this_machine(self) -> None:
        self.alice.close()
        self.alice.connection = http.client.HTTPConnection("127.0.0.1", self.node.ports["public-http"], 60)
        forwarded = self.alice.http("GET", SESSION_PATH, headers={"Host": "mail.example.org", "X-Forwarded-Proto": "https"})
        self.assertEqual(forwarded.json()["apiUrl"], "https://mail.example.org" + API_PATH)
        self.reload_with("plaintext_on_loopback = true", "plaintext_on_loopback = false")
        self.expect_problem(self.alice.http("GET", SESSION_PATH), 403, "about:blank")

    def test_clients_find_it_until_a_reload_turns_it_off(self) -> None:
        def announced() -> list[bool]:
            autoconfig = self.alice.http("GET", f"/mail/config-v1.1.xml?emailaddress={ALICE}").body.decode()
            records = self.node.run("dns", "--json", "--address", "192.0.2.1").stdout.splitlines()
            return ["<url>https://mx.example.test:8443/.well-known/jmap</url>" in autoconfig,
                    ("_jmap._tcp.example.test", "0 1 8443 mx.example.test.")
                    in [(row["name"], row["value"]) for row in map(json.loads, records)]]
        self.assertEqual(announced(), [True, True])
        session = self.alice.connection.sock
        self.reload_with("jmap.enabled = true", "jmap.enabled = false")
        with contextlib.suppress(OSError):
            self.assertEqual(session.recv(1), b"")
        self.assertEqual((announced(), self.alice.http("GET", SESSION_PATH).status), ([False, False], 404))

    def test_quotas_follow_the_limits_and_the_usage(self) -> None:
        empty = self.alice.call("Quota/get")
        self.assertEqual(empty["list"], [])
        self.node.run("user", "quota", ALICE, "--bytes", "1000000", "--mails", "50")
        before = self.alice.call("Quota/get")
        self.assertEqual(before["list"][1], {"id": "count", "resourceType": "count", "used": 0, "hardLimit": 50, "warnLimit": 40,
                                             "softLimit": None, "scope": "account", "name": ALICE, "types": ["Email"], "description": None})
        self.assertEqual(self.alice.request(("Quota/get", {}), using=[QUOTA])[0][1]["list"], self.alice.call("Quota/get")["list"])
        first = self.alice.call("Quota/changes", sinceState=empty["state"], maxChanges=1)
        second = self.alice.call("Quota/changes", sinceState=first["newState"], maxChanges=1)
        self.assertEqual((first["created"] + second["created"], first["hasMoreChanges"], second["hasMoreChanges"], second["newState"]),
                         (["count", "octets"], True, False, before["state"]))
        with smtplib.SMTP("127.0.0.1", self.node.ports["smtp"]) as smtp:
            smtp.sendmail("you@example.org", [ALICE], message("counted"))
        query = {"sort": [{"property": "used", "isAscending": False}], "filter": {"name": "ALICE", "type": "Email"}}
        self.assertEqual(self.alice.call("Quota/query", **query)["ids"], ["octets", "count"])
        self.assertEqual(self.alice.call("Quota/query", filter={"operator": "NOT", "conditions": [{"resourceType": "octets"}]})["ids"],
                         ["count"])
        self.assertEqual(self.alice.error("Quota/query", sort=[{"property": "scope"}]), "unsupportedSort")
        self.node.run("user", "quota", ALICE, "--bytes", "0")
        changes = self.alice.call("Quota/changes", sinceState=before["state"])
        self.assertEqual((changes["updated"], changes["destroyed"], changes["updatedProperties"]), (["count"], ["octets"], None))
        self.assertEqual(self.alice.call("Quota/get", ids=["count", "count"], properties=["used"])["list"], [{"id": "count", "used": 1}])
        moved = self.alice.call("Quota/queryChanges", sinceQueryState=before["state"], calculateTotal=True, **query)
        self.assertEqual((sorted(moved["removed"]), moved["added"], moved["total"]),
                         (["count", "octets"], [{"id": "count", "index": 0}], 1))
        self.assertEqual(self.alice.error("Quota/queryChanges", sinceQueryState=before["state"], maxChanges=2), "tooManyChanges")
        self.assertEqual(self.alice.error("Quota/changes", sinceState="S1"), "cannotCalculateChanges")

    def test_only_the_first_request_of_a_connection_is_a_login(self) -> None:
        def counts() -> list[float]:
            with urllib.request.urlopen(f"http://127.0.0.1:{self.node.ports['http']}/metrics") as page:
                rows = dict(line.rsplit(" ", 1) for line in page.read().decode().splitlines() if not line.startswith("#"))
            return [float(rows[name]) for name in ('posthorn_logins_total{protocol="jmap",result="ok"}', "posthorn_jmap_calls_total")]
        logins, calls = counts()
        client: JmapClient = self.enterContext(self.node.client())
        for _ in range(5):
            client.post(ECHO)
        self.assertEqual(counts(), [logins + 1, calls + 5])


if __name__ == "__main__":
    unittest.main(verbosity=2)
