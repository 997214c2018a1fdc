"""What a node serves for the webmail, without a browser: its files, JMAP by cookie, explanations, unsubscription and images.

It runs in a network namespace of its own, where the test's web server listens at public and private addresses.
"""

import contextlib
import gzip
import http.client
import json
import os
import re
import sys
import urllib.parse

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from console.console_case import SiteCase
from fixtures.authenticator_app import totp
from fixtures.jmap_client import API_PATH, SCRIPT_FIELDS, SESSION_PATH, CookieClient, JmapClient, Json, Response, unverified_tls
from fixtures.organisation import ALICE, BOB, PASSWORD
from fixtures.posthorn_node import wait_until
from fixtures.run_tests import run_tests
from jmap.own_network import FORBIDDEN, PUBLIC, enter_own_network
from jmap.push_clients import EventSource, NpmPeer
from webmail.other_sites import PAGES, PNG, WebServer, dkim_signature, serve_web
from webmail.webmail_case import give_name

WEBMAIL = "urn:posthorn:jmap:webmail"


class Page(CookieClient):
    def __init__(self, case: SiteCase, user: str) -> None:
        super().__init__(case.node.ip, case.https_port)
        case.assertEqual(self.log_in(user, PASSWORD), 200)

    def with_cookie_only(self, method: str, path: str, headers: dict[str, str]) -> Response:
        self.fields = {}
        response = self.http(method, path, b'{"using": [], "methodCalls": []}' if method == "POST" else None,
                             {"Content-Type": "application/json"} | headers)
        self.fields = dict(SCRIPT_FIELDS)
        return response

    def image(self, url: str) -> Response:
        return self.http("GET", self.session["capabilities"][WEBMAIL]["imageUrl"].format(url=urllib.parse.quote(url, safe="")))

    def ask_for_image(self, url: str) -> http.client.HTTPConnection:
        """On a connection of its own, whose response is not read."""
        proxy = urllib.parse.urlsplit(self.session["capabilities"][WEBMAIL]["imageUrl"].format(url=url))
        connection = http.client.HTTPSConnection(proxy.netloc, timeout=60, context=unverified_tls())
        connection.request("GET", f"{proxy.path}?{proxy.query}", headers=self.credentials())
        return connection


class ServerTest(SiteCase):
    def test_server(self) -> None:
        serve_web(self)
        self.start_site()
        for name, ip in (FORBIDDEN | {"public": PUBLIC, "no.certificate": PUBLIC}).items():
            self.dns.add(f"{name}.web.test", "AAAA" if ":" in ip else "A", ip)
        self.bob = self.page(BOB)
        for check in (self.check_files, self.check_only_own_pages_can_use_the_cookie, self.check_logout_ends_all_access,
                      self.check_policies, self.check_explanations, self.check_unsubscribing, self.check_images,
                      self.check_unread_images_hold_memory, self.check_slow_images_leave_room_for_others,
                      self.check_the_key_turns_it_off):
            with self.subTest(check.__name__):
                check()

    def page(self, user: str) -> Page:
        return self.enterContext(Page(self, user))

    def websocket(self, page: Page, origin: str) -> NpmPeer:
        url = page.session["capabilities"]["urn:ietf:params:jmap:websocket"]["url"]
        return self.enterContext(NpmPeer("websocket_client.cjs", url, json.dumps({"origin": origin, "headers": page.cookie_field()})))

    def check_files(self) -> None:
        page = self.bob.http("GET", "/mail/")
        self.assertEqual((page.status, page.headers["Cache-Control"]), (200, "no-cache"))
        self.assertIn("trusted-types dompurify", page.headers["Content-Security-Policy"])
        self.assertRegex(self.bob.http("GET", "/console/").headers["Content-Security-Policy"], "style-src 'self';.*trusted-types 'none'")
        frame = self.bob.http("GET", "/mail/frame.html").headers["Content-Security-Policy"]
        self.assertRegex(frame, "^default-src 'none';.*; sandbox ")
        self.assertNotIn("script", frame)
        pdf_frame = self.bob.http("GET", "/mail/pdf.html").headers["Content-Security-Policy"]
        self.assertRegex(pdf_frame, "^default-src 'none';.*; sandbox allow-scripts$")
        self.assertEqual(self.bob.http("GET", "/mail").headers["Location"], "/mail/")
        icons = [icon["src"] for icon in self.bob.http("GET", "/mail/manifest.json").json()["icons"]]
        for name in [*re.findall(r'(?:href|src)="([\w./-]+)"', page.body.decode()), *icons, "worker.js", "zh.json"]:
            plain, packed = (self.bob.http("GET", f"/mail/{name}", headers={"Accept-Encoding": coding}) for coding in ("identity", "gzip"))
            self.assertEqual((plain.status, "immutable" in plain.headers["Cache-Control"]), (200, name.startswith("assets/")), name)
            self.assertEqual(gzip.decompress(packed.body), plain.body)
        smaller = self.bob.http("GET", "/mail/zh.json", headers={"Accept-Encoding": "gzip, deflate, br"})
        self.assertEqual((smaller.headers["Content-Encoding"], len(smaller.body) < len(packed.body)), ("br", True))

    def check_only_own_pages_can_use_the_cookie(self) -> None:
        bob = self.bob
        download = f"/jmap/download/{bob.account}/{bob.upload(b'secret').json()['blobId']}/name"
        own, sibling = {"Sec-Fetch-Site": "same-origin"}, {"Sec-Fetch-Site": "same-site"}
        for method, path in (("GET", SESSION_PATH), ("GET", download), ("GET", "/jmap/events"), ("GET", "/jmap/image"), ("POST", API_PATH),
                             ("POST", f"/jmap/upload/{bob.account}")):
            refused = [{}, sibling, sibling | SCRIPT_FIELDS, {"Origin": "https://other.test"}, *([own] if method == "POST" else [])]
            self.assertEqual({bob.with_cookie_only(method, path, headers).status for headers in refused}, {401}, path)
        response = bob.with_cookie_only("GET", download, own)
        self.assertEqual((response.body, response.headers["Access-Control-Allow-Origin"]), (b"secret", None))
        self.assertIn("Cookie", response.headers.get_all("Vary", []))
        self.assertEqual(self.websocket(bob, "https://other.test").take(), {"status": 401})
        packed = bob.http("GET", SESSION_PATH, headers={"Accept-Encoding": "gzip"})
        self.assertEqual(json.loads(gzip.decompress(packed.body))["username"], BOB)
        administrator = self.page(ALICE)
        self.assertEqual(administrator.error("Mailbox/get", accountId=bob.account), "accountNotFound")
        self.assertEqual(administrator.http("GET", download).status, 404)
        page_of_bob = {"X-Posthorn-Account": bob.account}
        self.assertEqual([one.http("GET", SESSION_PATH, headers=page_of_bob).status for one in (bob, administrator)], [200, 401])

    def check_logout_ends_all_access(self) -> None:
        page = self.page(BOB)
        events = self.enterContext(EventSource(page))
        socket = self.websocket(page, page.session["apiUrl"].removesuffix(API_PATH))
        self.assertEqual(socket.take(), {"open": "jmap"})
        self.assertEqual(page.http("DELETE", "/api/v1/session").headers["Clear-Site-Data"], '"cache"')
        self.assertEqual(page.http("GET", SESSION_PATH).status, 401)
        self.bob.call("Mailbox/set", create={"new": {"name": "After the logout"}})
        self.assertEqual(events.next_event(), {})
        socket.tell("send", json.dumps({"@type": "Request", "using": [], "methodCalls": []}))
        self.assertIn("close", socket.take())

    def check_policies(self) -> None:
        self.add(account := "dan@example.test")
        page = self.page(account)
        events = self.enterContext(EventSource(page))
        self.posthorn("policy", "set", "--account", account, "--jmap", "forbidden")
        events.await_end()
        self.assertEqual(page.status(), 403)
        self.posthorn("policy", "set", "--account", account, "--jmap", "inherit")
        self.assertEqual(page.status(), 200)
        self.posthorn("policy", "set", "--account", account, "--second-factor", "everybody")
        self.assertEqual(page.status(), 403)
        route = f"/api/v1/accounts/{account}/second-factor/totp"
        secret = page.http("POST", route, json.dumps({"current_password": PASSWORD})).json()["secret"]
        page.http("PUT", route, json.dumps({"code": totp(secret)}))
        self.assertEqual((page.status(), self.logs_in(account)), (200, False))  # Only mail clients need an app password.
        self.posthorn("user", "lock", account)
        self.assertEqual(page.status(), 401)

    def explain(self, subject: str, fields: str, sender: str = "Pat Lee <pat@partner.test>", signed: tuple[str, ...] = ()) -> Json:
        """Delivers a message to Bob. `signed`: the names of those of its `fields` that a DKIM signature covers."""
        header = f"From: {sender}\r\nTo: {BOB}\r\nSubject: {subject}\r\n{fields}"
        body = "Please have a look at this.\r\n"
        if signed:
            header = dkim_signature(self, header, body, signed) + header
        self.assertEqual(self.deliver(subject, BOB, sender="pat@partner.test", text=f"{header}\r\n{body}"), 250)
        wait_until(lambda: self.bob.call("Email/query", filter={"subject": subject})["ids"], subject)
        return dict(self.bob.call("Explanation/get", ids=self.bob.call("Email/query", filter={"subject": subject})["ids"])["list"][0])

    def check_explanations(self) -> None:
        junk = self.explain("A lottery", "X-Posthorn-Warning: impersonation; forged\r\nX-Posthorn-Verdict: known; score -9.0\r\n")
        self.assertEqual((junk["verdict"]["class"], junk["verdict"]["reasons"][0]["name"], junk["warnings"]), ("suspect", "junk_mail", []))
        give_name(self.node, ALICE, "Alice Archer", BOB)
        fraud = self.explain("A favour", "", "Alice Archer <boss@partner.test>")
        self.assertEqual([warning["name"] for warning in fraud["warnings"]], ["name_of_colleague"])
        self.assertEqual(self.page(ALICE).call("Explanation/get", ids=[junk["id"], "none"])["notFound"], [junk["id"], "none"])

    def check_unsubscribing(self) -> None:
        def list_mail(subject: str, url: str, *signed: str) -> Json:
            return self.explain(subject, f"List-Unsubscribe: <{url}>\r\nList-Unsubscribe-Post: List-Unsubscribe=One-Click\r\n",
                                signed=("From", "List-Unsubscribe", *signed))
        news = list_mail("News", "https://public.web.test/leave?bob", "List-Unsubscribe-Post")
        self.assertEqual((news["unsubscribeHost"], news["verifiedDomain"]), ("public.web.test", "partner.test"))
        self.assertEqual(WebServer.seen, [])
        self.bob.call("Email/unsubscribe", emailId=news["id"])
        method, path, headers, body = WebServer.seen.pop()
        self.assertEqual((method, path, body), ("POST", "/leave?bob", b"List-Unsubscribe=One-Click"))
        self.assertEqual(headers.keys() - {"Connection"}, {"Host", "User-Agent", "Accept-Encoding", "Content-Type", "Content-Length"})
        half_signed = list_mail("Half", "https://public.web.test/leave")
        self.assertEqual(self.bob.error("Email/unsubscribe", emailId=half_signed["id"]), "cannotUnsubscribe")
        for subject, url in ("Inside", "https://private.web.test/leave"), ("Moved", "https://public.web.test/to?/leave"):
            mail = list_mail(subject, url, "List-Unsubscribe-Post")
            self.assertEqual(self.bob.error("Email/unsubscribe", emailId=mail["id"]), "unsubscribeFailed")
        self.assertEqual([request[1] for request in WebServer.seen], ["/to?/leave"])

    def check_images(self) -> None:
        image = self.bob.image("http://public.web.test/to?https://public.web.test/a.png")
        self.assertEqual((image.status, image.headers["Content-Type"], image.headers["Set-Cookie"], image.body),
                         (200, "image/png", None, PNG))
        self.assertEqual(WebServer.seen[-1][2].keys() - {"Connection"}, {"Host", "User-Agent", "Accept-Encoding", "Accept"})
        self.assertEqual([request[2]["Accept-Encoding"] for request in WebServer.seen[-2:]], ["identity"] * 2)
        self.assertEqual(self.bob.image("http://public.web.test/compressed").body, PNG)
        for path in *PAGES, "/loop":
            self.assertEqual(self.bob.image(f"http://public.web.test{path}").status, 502, path)
        WebServer.seen.clear()
        for host in *(f"http://{name}" for name in FORBIDDEN), "https://private", "https://no.certificate":
            url = f"{host}.web.test/a.png"
            self.assertEqual([self.bob.image(one).status for one in (url, f"http://public.web.test/to?{url}")], [502, 502], url)
        for url in f"http://{PUBLIC}/a.png", "http://public.web.test:8080/a.png", "ftp://public.web.test/a.png":
            self.assertEqual(self.bob.image(url).status, 400, url)
        self.assertEqual(self.bob.http("GET", "/jmap/image?key=&url=http://public.web.test/a.png").status, 403)
        self.assertNotIn("/a.png", [request[1] for request in WebServer.seen])
        wait_until(lambda: any(self.bob.image("http://private.web.test/").status == 429 for _ in range(600)), "the limit of the rate")

    def check_unread_images_hold_memory(self) -> None:
        page = self.page(ALICE)
        photo = "http://public.web.test/photo"  # More than the buffers of a socket take.
        self.assertEqual(len(page.image(photo).body), len(PNG) + 8_000_000)
        with contextlib.ExitStack() as unread:
            for _ in range(2):  # The user's share, and the one request that may exceed it.
                unread.callback((connection := page.ask_for_image(photo)).close)
                self.assertEqual(unread.enter_context(connection.getresponse()).status, 200)
            self.assertEqual(page.image(photo).status, 429)
        self.assertEqual(page.image(photo).status, 200)

    def check_slow_images_leave_room_for_others(self) -> None:
        self.add(*(users := [f"slow{number}@example.test" for number in range(5)]))
        *slow_pages, other = map(self.page, users)
        with contextlib.ExitStack() as stack:
            stack.callback(WebServer.goes_on.set)

            def occupy(page: Page, count: int) -> None:
                expected = len(WebServer.seen) + count
                for _ in range(count):
                    stack.callback(page.ask_for_image("http://public.web.test/slow").close)
                wait_until(lambda: len(WebServer.seen) == expected, "the fetches")

            for page, count in zip(slow_pages, (32, 32, 3, 3)):
                occupy(page, count)
            self.assertEqual([page.image("http://public.web.test/a.png").status for page in (*slow_pages, other)], [429] * 4 + [200])
        wait_until(lambda: slow_pages[-1].image("http://public.web.test/a.png").status == 200, "the end of the slow ones")

    def check_the_key_turns_it_off(self) -> None:
        self.assertTrue(self.bob.http("GET", "/api/v1/session").json()["webmail"])
        self.edit(self.node, "[public]", "[webmail]\nenabled = false\n[public]")
        self.posthorn("reload")
        self.assertEqual([self.bob.http("GET", path).status for path in ("/mail/", SESSION_PATH, "/console/")], [404, 401, 200])
        self.assertNotIn("webmail", self.bob.http("GET", "/api/v1/session").json())
        with JmapClient(self.node.ip, self.https_port, BOB, PASSWORD) as client:
            self.assertNotIn(WEBMAIL, client.session["capabilities"])
            self.assertEqual(client.http("GET", "/jmap/image?url=http://public.web.test/a.png").status, 404)


if __name__ == "__main__":
    enter_own_network()
    run_tests()
