"""JMAP push by event source (RFC 8620 §7.3), and JMAP over WebSocket (RFC 8887) with npm's ws as the client."""

import contextlib
import json
import os
import re
import sys
import time
import unittest
import urllib.request
from typing import Any

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.directory_case import table
from fixtures.jmap_client import CORE, MAIL, JmapClient, JmapNode, Json
from fixtures.posthorn_node import message, wait_until
from fixtures.providers.oidc_provider import OidcProvider
from fixtures.run_tests import long_test, run_tests
from jmap.push_clients import EventSource, NpmPeer, SharedNodeCase

WEBSOCKET = "urn:ietf:params:jmap:websocket"
ERROR = "urn:ietf:params:jmap:error:"
MAIL_TYPES = "Mailbox,Thread,Email,EmailDelivery"
CONNECTIONS_MAX = 64


class WebSocket(NpmPeer):
    def __init__(self, client: JmapClient, **options: Any) -> None:
        super().__init__("websocket_client.cjs", client.session["capabilities"][WEBSOCKET]["url"],
                         json.dumps({"headers": {"Authorization": client.authorization}} | options))
        self.handshake = self.take()

    def send(self, value: Json) -> None:
        self.tell("send", json.dumps(value))

    def receive(self) -> Json:
        return dict(self.take()["message"])

    def ask(self, value: Json) -> Json:
        self.send(value)
        return self.receive()

    def change_push(self, kind: str, **members: Any) -> None:
        """Returns when it is in force."""
        self.send({"@type": f"WebSocketPush{kind}", **members})
        assert self.ask(echo("in force"))["requestId"] == "in force"


def echo(request_id: str, **arguments: Any) -> Json:
    return {"@type": "Request", "id": request_id, "using": [CORE], "methodCalls": [["Core/echo", arguments, "0"]]}


class PushTest(SharedNodeCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.node = cls.enterClassContext(JmapNode(volume_size="256MiB", segment_size="4MiB"))

    def events(self, *options: Any, **named: Any) -> EventSource:
        return self.enterContext(EventSource(self.client, *options, **named))

    def socket(self) -> WebSocket:
        socket = self.enterContext(WebSocket(self.client))
        self.assertEqual(socket.handshake, {"open": "jmap"})
        return socket

    def cache_loads(self) -> str:
        with urllib.request.urlopen(f"http://127.0.0.1:{self.node.ports['http']}/metrics") as page:
            return str(re.findall(r"^posthorn_jmap_cache_loads\w* (\S+)$", page.read().decode(), re.MULTILINE)[0])

    # The event source

    def test_the_pushed_states_are_those_of_get_and_load_no_cache(self) -> None:
        loads = self.cache_loads()
        events = self.events(MAIL_TYPES)
        self.assertEqual(events.response.headers["Content-Type"], "text/event-stream")
        self.deliver()
        (account, states), = events.next_change().items()
        self.assertEqual(self.cache_loads(), loads)
        self.assertEqual(account, self.client.account)
        self.assertTrue(states.pop("EmailDelivery"))
        self.assertEqual(states, {name: self.state(name) for name in ("Mailbox", "Thread", "Email")})

        imap = self.imap()
        imap.select("INBOX")
        imap.store("1", "+FLAGS", "\\Flagged")
        states = events.next_change()[account]
        self.assertEqual(states["Email"], self.state("Email"))
        self.assertNotIn("EmailDelivery", states)

    def test_the_types_beside_mail_are_pushed(self) -> None:
        events = self.events()
        self.client.call("VacationResponse/set", update={"singleton": {"subject": "Away"}})
        self.assertEqual(events.next_change()[self.client.account]["VacationResponse"], self.state("VacationResponse"))

    def test_a_client_that_comes_back_gets_only_what_it_has_missed(self) -> None:
        first = self.events("Email,EmailDelivery,CalendarEvent", "state")
        self.deliver()
        self.assertEqual(first.next_change()[self.client.account].keys(), {"Email", "EmailDelivery"})
        self.assertEqual(first.next_event(), {})
        imap = self.imap()
        imap.select("INBOX")
        imap.store("1", "+FLAGS", "\\Seen")
        second = self.events("Email,EmailDelivery", last_id=first.last_id)
        self.assertEqual(second.next_change(), {self.client.account: {"Email": self.state("Email")}})
        unknown = self.events("Email,EmailDelivery", last_id="never given")
        self.assertEqual(unknown.next_change()[self.client.account].keys(), {"Email", "EmailDelivery"})
        self.assertEqual(self.events("Email", ping=1, last_id=second.last_id).next_event(), {"event": "ping", "data": '{"interval":1}'})

    def test_wrong_parameters_are_refused(self) -> None:
        for query in ("types=", "types=Email,", "types=Email,*", "closeafter=yes", "ping=-1", "ping=1.5", "ping=1&ping=2", "type=Email"):
            self.assertEqual(self.client.http("GET", f"/jmap/events?{query}").status, 400, query)

    def test_a_newly_shared_account_is_pushed_but_not_its_other_folders(self) -> None:
        owner = self.add_user()
        imap = self.imap(owner)
        imap.create("Project")
        events = self.events(MAIL_TYPES)
        imap.setacl("Project", self.user, "lrs")
        shared = self.client.account_of(owner)
        self.assertIn(shared, events.next_change())
        self.deliver(owner)
        imap.create("Private")
        self.deliver()
        self.assertEqual(events.next_change().keys(), {self.client.account})
        imap.append("Project", "", "", message("for both").encode())
        states = events.next_change()[shared]
        self.assertIn("EmailDelivery", states)
        self.assertEqual(states["Email"], self.state("Email", shared))

    def test_many_changes_are_joined(self) -> None:
        events, imap = self.events("Email"), self.imap()
        began = time.monotonic()
        for number in range(40):
            imap.append("INBOX", "", "", message(str(number)).encode())
        last, count = self.state("Email"), 1
        while events.next_change()[self.client.account]["Email"] != last:
            count += 1
        self.assertLessEqual(count, 1 + 4 * (time.monotonic() - began))

    def test_connections_are_limited_apart_from_requests_and_a_closed_one_frees_its_place(self) -> None:
        streams = [self.events("EmailDelivery") for _ in range(CONNECTIONS_MAX)]
        self.assertEqual({stream.response.status for stream in streams}, {200})
        self.assertEqual(self.events().response.status, 429)
        with self.node.client(self.user) as other:
            self.assertEqual(other.call("Core/echo", a=1), {"a": 1})
        streams.pop().close()
        wait_until(lambda: self.events().response.status == 200, "a free place")
        self.deliver()
        for stream in streams:
            self.assertIn(self.client.account, stream.next_change())

    def test_streams_end_with_their_login(self) -> None:
        for ending in (("user", "lock"), ("user", "kick"), ("user", "remove", "--yes"), ("user", "passwd", "--password-stdin"),
                       ("policy", "set", "--jmap", "forbidden", "--account")):
            user = self.add_user()
            with self.subTest(ending), self.node.client(user) as client, EventSource(client) as events:
                self.assertEqual(events.response.status, 200)
                self.node.run(*ending, user, stdin="another long password\n")
                events.await_end()

    def test_a_revoked_app_password_ends_only_its_own_connections(self) -> None:
        phone = self.app_client("phone")
        with EventSource(phone) as events, WebSocket(phone) as socket:
            others = self.events()
            self.node.run("app-password", "revoke", self.user, "phone")
            events.await_end()
            self.assertIn("close", socket.take())
            self.deliver()
            self.assertIn(self.client.account, others.next_change())

    # WebSocket

    def test_requests_are_answered_in_order_in_any_fragments(self) -> None:
        socket = self.socket()
        for number in range(20):
            socket.send(echo(str(number), n=number))
        for number in range(20):
            response = socket.receive()
            self.assertTrue(response.pop("sessionState"))
            self.assertEqual(response, {"@type": "Response", "requestId": str(number),
                                        "methodResponses": [["Core/echo", {"n": number}, "0"]]})
        large = "東京" * 200_000
        text = json.dumps(echo("large", text=large), ensure_ascii=False)
        socket.tell("send", text[:1000], {"fin": False})
        socket.tell("ping", "between")
        socket.tell("send", text[1000:], {"fin": True})
        self.assertEqual(socket.take(), {"pong": "between"})
        self.assertEqual(socket.receive()["methodResponses"][0][1], {"text": large})
        self.assertNotIn("requestId", socket.ask({"@type": "Request", "using": [CORE], "methodCalls": []}))
        socket.tell("close", 1000)
        self.assertEqual(socket.take(), {"close": 1000})

    def test_wrong_messages_get_errors_and_the_connection_stays(self) -> None:
        socket, limits = self.socket(), self.client.session["capabilities"][CORE]
        calls = [["Core/echo", {}, "0"]] * (limits["maxCallsInRequest"] + 1)
        for wrong, kind, request_id, limit in (
                ("no JSON", "notJSON", None, None), ("", "notJSON", None, None), ("[]", "notRequest", None, None),
                (echo("a") | {"@type": "Response"}, "notRequest", "a", None), (echo("b") | {"id": 1}, "notRequest", None, None),
                (echo("c") | {"using": ["urn:unknown"]}, "unknownCapability", "c", None),
                ({"@type": "WebSocketPushEnable", "dataTypes": "Email"}, "notRequest", None, None),
                (echo("d") | {"methodCalls": calls}, "limit", "d", "maxCallsInRequest"),
                (echo("e", text="x" * limits["maxSizeRequest"]), "limit", None, "maxSizeRequest")):
            socket.tell("send", wrong if isinstance(wrong, str) else json.dumps(wrong))
            error = socket.receive()
            self.assertEqual((error["@type"], error["type"], error["requestId"], error.get("limit")),
                             ("RequestError", ERROR + kind, request_id, limit))
        self.assertEqual(socket.ask(echo("last"))["@type"], "Response")
        socket.tell("send", "{}", {"binary": True})
        self.assertEqual(socket.take(), {"close": 1003})

    def test_requests_count_together_with_those_by_http(self) -> None:
        socket = self.socket()
        with contextlib.ExitStack() as stack:
            for _ in range(self.client.session["capabilities"][CORE]["maxConcurrentRequests"]):
                stalled = stack.enter_context(self.node.client(self.user))
                stalled.connection.request("POST", "/jmap/api", headers={"Authorization": stalled.authorization, "Content-Length": "10",
                                                                         "Content-Type": "application/json", "Expect": "100-continue"})
                self.assertEqual(stalled.connection.sock.recv(65536), b"HTTP/1.1 100 Continue\r\n\r\n")  # It has been admitted.
            self.assertEqual(socket.ask(echo("a")).get("limit"), "maxConcurrentRequests")
        wait_until(lambda: socket.ask(echo("b"))["@type"] == "Response", "a free place")

    def test_push_is_enabled_disabled_and_resumed(self) -> None:
        socket, account = self.socket(), self.client.account
        socket.change_push("Enable", dataTypes=["Mailbox"])
        socket.send({"@type": "Request", "using": [CORE, MAIL],
                     "methodCalls": [["Mailbox/set", {"accountId": account, "create": {"new": {"name": "New"}}}, "0"]]})
        received = {one["@type"]: one for one in (socket.receive(), socket.receive())}
        state = received["Response"]["methodResponses"][0][1]["newState"]
        change = received["StateChange"]
        while change["changed"] != {account: {"Mailbox": state}}:
            change = socket.receive()

        socket.change_push("Disable")
        events = self.events("Mailbox")
        self.deliver()
        missed = events.next_change()
        self.assertEqual(socket.ask(echo("quiet"))["@type"], "Response")
        self.assertEqual(socket.ask({"@type": "WebSocketPushEnable", "pushState": "0" * 2000})["@type"], "RequestError")
        resumed = socket.ask({"@type": "WebSocketPushEnable", "dataTypes": ["Mailbox"], "pushState": change["pushState"]})
        self.assertEqual(resumed, {"@type": "StateChange", "changed": missed, "pushState": events.last_id})

    def test_the_handshake_needs_a_login_and_no_foreign_origin(self) -> None:
        own = self.client.session["apiUrl"].removesuffix("/jmap/api")
        for options, outcome in (({"origin": own}, {"open": "jmap"}), ({"origin": "https://elsewhere.test"}, {"status": 403}),
                                 ({"headers": {}}, {"status": 401})):
            with WebSocket(self.client, **options) as socket:
                self.assertEqual(socket.handshake, outcome)
        self.assertEqual(self.client.http("GET", "/jmap/ws").status, 400)


class OwnNodeTest(unittest.TestCase):
    def test_a_node_stops_while_clients_wait(self) -> None:
        with JmapNode(volume_size="256MiB", segment_size="4MiB") as node, node.client() as client, EventSource(client) as events, \
                WebSocket(client) as socket:
            socket.change_push("Enable")
            self.assertEqual(node.stop(), 0)
            events.await_end()
            self.assertEqual(socket.take(), {"close": 1001})

    @long_test
    def test_connections_end_when_their_token_expires(self) -> None:
        provider = self.enterContext(OidcProvider())
        node = JmapNode(volume_size="256MiB", segment_size="4MiB", auth=table("[oidc]", provider.settings()))
        with node, node.client() as client:
            self.assertTrue(client.session)
            expires = int(time.time()) + 10
            client.authorization = "Bearer " + provider.jwt("alice@example.test", exp=expires)
            with EventSource(client) as events, WebSocket(client, origin="https://elsewhere.test") as socket:
                self.assertEqual((events.response.status, socket.handshake), (200, {"open": "jmap"}))
                events.await_end()
                self.assertGreaterEqual(time.time(), expires)
                self.assertEqual(socket.take(), {"close": 1008})


if __name__ == "__main__":
    run_tests()
