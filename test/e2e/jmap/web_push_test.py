"""Push subscriptions (RFC 8620 §7.2, §8.6) with a push service of the test's own.

It runs in a network namespace that has only a loopback interface. That gets public and private addresses, and the push service
listens at all of them.
"""

import contextlib
import datetime
import json
import os
import pathlib
import shutil
import sys
import tempfile
import time
import unittest
from collections.abc import Callable
from typing import Any

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from accounts.sql_servers import MariadbServer
from fixtures.authenticator_app import totp
from fixtures.authority import Authority
from fixtures.cluster_case import ALICE, PATIENCE, ClusterCase
from fixtures.dns_server import DnsServer
from fixtures.directory_case import ANN, BEN, PASSWORD as DIRECTORY_PASSWORD, table
from fixtures.jmap_client import CookieClient, JmapClient, JmapNode, Json
from fixtures.ldap_server import LdapServer, person
from fixtures.posthorn_node import await_log, free_port, wait_until
from fixtures.run_tests import IS_LONG_RUN, long_test, run_tests
from jmap.own_network import FORBIDDEN, PRIVATE, PUBLIC, enter_own_network
from jmap.push_clients import EventSource, PushService, SharedNodeCase, deliver

# tools/ is on the path by posthorn_node.
from cluster_nodes import PASSWORD, await_fronts, form

VAPID = "urn:ietf:params:jmap:webpush-vapid"
SUBSCRIPTIONS_MAX, CREATIONS_MAX = 20, 30


class Peers:
    """Those of all tests."""

    service: PushService
    dns: DnsServer


def setUpModule() -> None:
    assert "IN_OWN_NETWORK" in os.environ, "run this file as a program"
    stack = unittest.enterModuleContext(contextlib.ExitStack())
    authority = Authority(stack.enter_context(tempfile.TemporaryDirectory()))
    os.environ["SSL_CERT_FILE"] = authority.file
    Peers.service = stack.enter_context(PushService(authority.issue("*.push.test")))
    Peers.dns = stack.enter_context(DnsServer(ttl=0))
    for name, ip in (FORBIDDEN | {"public": PUBLIC, "moving": PUBLIC, "two.levels": PUBLIC}).items():
        Peers.dns.add(f"{name}.push.test", "AAAA" if ":" in ip else "A", ip)


def utc_date(seconds_from_now: float) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + seconds_from_now))


def create(client: JmapClient, path: str = "/unused", host: str = "public", **properties: Any) -> Json:
    """What the server has set, or the SetError."""
    record = {"deviceClientId": "device", "url": f"https://{host}.push.test:{Peers.service.port}{path}"} | properties
    answer = client.call("PushSubscription/set", create={"new": record})
    assert not answer.keys() & {"accountId", "oldState", "newState"}, answer
    return dict((answer["created"] or answer["notCreated"])["new"])


def update(client: JmapClient, subscription: str, **patch: Any) -> Json | None:
    answer = client.call("PushSubscription/set", update={subscription: patch})
    outcome: Json | None = (answer["updated"] or answer["notUpdated"])[subscription]
    return outcome


def subscribe(client: JmapClient, host: str = "public", **properties: Any) -> tuple[str, str]:
    """The id and the path of a verified subscription."""
    path = f"/{os.urandom(8).hex()}"
    subscription = create(client, path, host, **{"types": ["EmailDelivery"]} | properties)["id"]
    assert update(client, subscription, verificationCode=Peers.service.next_request(path)["json"]["verificationCode"]) is None
    return subscription, path


def subscriptions(client: JmapClient) -> list[str]:
    return [one["id"] for one in client.call("PushSubscription/get", ids=None)["list"]]


def small_node(top: str = "", **sections: str) -> JmapNode:
    return JmapNode(f'dns.servers = ["{Peers.dns.server}"]\n{top}', volume_size="256MiB", segment_size="4MiB", **sections)


def expect_pushes(node: JmapNode, user: str, reached: list[str], ended: list[str]) -> None:
    """Two mails reach the first paths, and none of the others. The pause between the two gives those time to be wrong."""
    for _ in range(2 if ended else 1):
        deliver("127.0.0.1", node.ports["smtp"], user)
        for path in reached:
            Peers.service.next_request(path)
    assert not any(map(Peers.service.has_request, ended)), list(map(Peers.service.has_request, ended))


class WebPushTest(SharedNodeCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.node = cls.enterClassContext(small_node())

    def assert_invalid(self, error: Json | None, name: str) -> None:
        assert error is not None
        self.assertEqual((error.get("type"), error.get("properties")), ("invalidProperties", [name]), error)

    def test_only_the_code_is_sent_until_the_client_has_given_it_back(self) -> None:
        created = create(self.client, "/first?device=1", keys=Peers.service.keys, types=["Email"])
        self.assertIsNone(created["verificationCode"])
        lifetime = datetime.datetime.fromisoformat(created["expires"]).timestamp() - time.time()
        self.assertAlmostEqual(lifetime, 7 * 86400, delta=3600)
        request = Peers.service.next_request("/first?device=1")
        code = request["json"].pop("verificationCode")
        self.assertEqual(request["json"], {"@type": "PushVerification", "pushSubscriptionId": created["id"]})
        self.assertEqual([request["headers"][name] for name in ("content-type", "content-encoding", "ttl")],
                         ["application/json", "aes128gcm", "86400"])
        self.assertTrue(0 < request["vapid"].pop("exp") - time.time() <= 86400)
        self.assertEqual(request["vapid"], {"k": self.client.session["capabilities"][VAPID]["applicationServerKey"], "typ": "JWT",
                                            "alg": "ES256", "aud": f"https://public.push.test:{Peers.service.port}",
                                            "sub": "mailto:postmaster@mx.example.test"})

        _, verified = subscribe(self.client)
        self.deliver()
        self.assertNotIn("content-encoding", Peers.service.next_request(verified)["headers"])
        self.assert_invalid(update(self.client, created["id"], verificationCode="guessed"), "verificationCode")
        self.assertFalse(Peers.service.has_request("/first?device=1"))
        self.assertIsNone(update(self.client, created["id"], verificationCode=code))
        self.deliver()
        self.assertEqual(Peers.service.next_request("/first?device=1")["json"],
                         {"@type": "StateChange", "changed": {self.client.account: {"Email": self.state("Email")}}})

    def test_a_message_replaces_only_one_about_the_same_types_and_new_mail_is_urgent(self) -> None:
        _, path = subscribe(self.client, types=["EmailDelivery", "Identity"])
        fields = []
        for _ in range(2):
            self.deliver()
            fields.append(Peers.service.next_request(path)["headers"])
        self.client.call("Identity/set", create={"new": {"email": self.user}})
        fields.append(Peers.service.next_request(path)["headers"])
        self.assertEqual([one["urgency"] for one in fields], ["high", "high", "normal"])
        self.assertRegex(fields[0]["topic"], r"^[\w-]{1,32}$")
        self.assertEqual([one["topic"] == fields[0]["topic"] for one in fields], [True, True, False])
        self.assertEqual(len({one["authorization"] for one in fields}), 1)

    def test_the_webmail_is_woken_only_for_unread_mail_in_the_inbox(self) -> None:
        self.deliver()
        (_, webmail), (_, other) = subscribe(self.client, deviceClientId="webmail-1"), subscribe(self.client)
        # A mail that arrives while the node reads the states of a new subscription counts as new once more. The second mail
        # arrives in the pause after a push, when nothing is read.
        for _ in range(2):
            self.deliver()
            for path in (webmail, other):
                Peers.service.next_request(path)
        imap = self.imap()
        for folder, flags in (("Drafts", "()"), ("INBOX", "(\\Seen)"), ("Junk", "()")):
            imap.append(folder, flags, "", b"Subject: quiet\r\n\r\n")
            Peers.service.next_request(other)
        self.assertFalse(Peers.service.has_request(webmail))
        self.deliver()
        Peers.service.next_request(webmail)

    def test_the_log_has_the_reason_of_a_refusal_but_never_the_url(self) -> None:
        _, path = subscribe(self.client)
        for status, reason, logged in ((403, "Channel expired", "status 403: Channel expired"), (400, f"No {path}", 'status 400"')):
            Peers.service.answer_next(path, status, {"X-WNS-Error-Description": reason})
            self.deliver()
            await_log(self.node, logged)
            for _ in range(2):
                Peers.service.next_request(path)

    def test_get_and_set_show_nothing_of_other_credentials_and_never_the_url(self) -> None:
        created, phone = create(self.client), self.app_client("phone")
        subscription = created["id"]
        self.assertEqual(self.client.call("PushSubscription/get", ids=[subscription, "other"]), {"notFound": ["other"], "list": [
            {"id": subscription, "deviceClientId": "device", "verificationCode": None, "expires": created["expires"], "types": None}]})
        for name in ("url", "keys"):
            self.assertEqual(self.client.error("PushSubscription/get", properties=[name]), "forbidden")
        self.assertEqual(self.client.error("PushSubscription/set", ifInState="1"), "invalidArguments")
        self.assertEqual(subscriptions(phone), [])
        refused = phone.call("PushSubscription/set", update={subscription: {"types": []}}, destroy=[subscription])
        self.assertEqual([refused[name][subscription]["type"] for name in ("notUpdated", "notDestroyed")], ["notFound"] * 2)

        for name, value in {"url": "https://public.push.test/", "keys": None, "deviceClientId": "other", "id": "other",
                            "expires": utc_date(-60), "types": ["no name"], "colour": "red"}.items():
            self.assert_invalid(update(self.client, subscription, **{name: value}), name)
        self.assertIsNone(update(self.client, subscription, expires=utc_date(3600), types=["Mailbox"]))
        self.assertLess((update(self.client, subscription, expires="9999-01-01T00:00:00Z") or {})["expires"], utc_date(8 * 86400))
        self.assertEqual(self.client.call("PushSubscription/set", destroy=[subscription])["destroyed"], [subscription])
        self.assertEqual(subscriptions(self.client), [])

    def test_a_wrong_subscription_is_refused(self) -> None:
        keys, port = Peers.service.keys, Peers.service.port
        off_the_curve = keys["p256dh"][:-8] + "A" * 8
        starts = "http://public.push.test", "https://user@public.push.test", f"https://{PUBLIC}", "https://[::1]"
        for name, value in (("deviceClientId", None), ("verificationCode", "mine"), ("id", "mine"), ("keys", keys | {"auth": "c2hvcnQ"}),
                            ("keys", keys | {"p256dh": off_the_curve}), ("keys", {}), ("url", None),
                            *(("url", f"{start}:{port}/") for start in starts), ("url", f"https://public.push.test:{port}/a\r\nb")):
            self.assert_invalid(create(self.client, **{name: value}), name)

    def test_no_private_address_is_reached(self) -> None:
        for host in (*FORBIDDEN, "missing"):
            self.assert_invalid(create(self.client, host=host), "url")
        _, moving = subscribe(self.client, "moving")
        _, redirecting = subscribe(self.client)
        Peers.dns.remove("moving.push.test")
        Peers.dns.add("moving.push.test", "A", PRIVATE)
        wait_until(lambda: "type" in create(self.enterContext(self.node.client(self.add_user())), host="moving"), "the new address")
        Peers.service.answer_next(redirecting, 307, {"Location": f"https://private.push.test:{Peers.service.port}/inside"})
        self.deliver()
        await_log(self.node, r"web_push_failed .*moving.push.test has no address")
        await_log(self.node, r"web_push_failed .*status 307")
        self.assertFalse(Peers.service.has_request(moving) or Peers.service.has_request("/inside"))
        self.assertEqual({event["connection"].removeprefix("::ffff:") for event in Peers.service.events if "connection" in event}, {PUBLIC})
        self.assertNotIn(moving, self.node.log())

    def test_a_certificate_for_another_name_is_refused(self) -> None:
        create(self.client, "/unverified", "two.levels")
        await_log(self.node, r"web_push_failed .*two.levels.push.test")
        self.assertFalse(Peers.service.has_request("/unverified"))

    def test_429_slows_it_down_and_410_destroys_it(self) -> None:
        _, path = subscribe(self.client)
        Peers.service.answer_next(path, 429)
        Peers.service.answer_next(path, 410)
        self.deliver()
        refused = Peers.service.next_request(path)
        repeated = Peers.service.next_request(path)
        self.assertEqual(repeated["json"], refused["json"])
        self.assertGreaterEqual(repeated["time"] - refused["time"], 1.9)
        wait_until(lambda: not subscriptions(self.client), "its destruction")

    def test_it_ends_with_its_credentials(self) -> None:
        _, revoked = subscribe(self.app_client("phone"))
        _, kept = subscribe(self.client)
        self.node.run("app-password", "revoke", self.user, "phone")
        self.deliver()
        Peers.service.next_request(kept)
        self.node.run("user", "lock", self.user)
        self.node.run("user", "unlock", self.user)
        self.assertEqual(subscriptions(self.client), [])

        _, outdated = subscribe(self.client)
        self.node.run("user", "passwd", self.user, "--password-stdin", stdin="another long password\n")
        with self.node.client(self.user, "another long password") as client:
            self.assertEqual(subscriptions(client), [])
            _, newest = subscribe(client)
        self.deliver()
        Peers.service.next_request(newest)
        self.assertFalse(any(map(Peers.service.has_request, (revoked, kept, outdated))))

    def browser(self) -> tuple[CookieClient, str]:
        """One that has logged in, and the path of its subscription."""
        browser = self.enterContext(self.node.browser(self.user, PASSWORD))
        return browser, subscribe(browser)[1]

    def test_that_of_a_browser_ends_with_its_login(self) -> None:
        (leaving, left), (closed, left_later), (shared, replaced), (staying, kept) = (self.browser() for _ in range(4))
        self.assertEqual([len(subscriptions(one)) for one in (staying, self.client)], [1, 0])
        for browser in closed, shared, staying:
            browser.restart()
        last_login = dict(leaving.cookies)
        self.assertEqual([leaving.log_out(), closed.log_out(), shared.log_in(self.add_user(), PASSWORD)], [200] * 3)
        self.assertEqual([staying.log_in(self.add_user(), "wrong"), staying.log_in(self.user, PASSWORD)], [401, 200])
        leaving.cookies = last_login
        self.assertEqual(leaving.log_in(self.user, PASSWORD), 200)
        self.assertEqual([len(subscriptions(one)) for one in (staying, leaving)], [1, 0])
        expect_pushes(self.node, self.user, [kept], [left, left_later, replaced])

    def test_that_of_a_browser_ends_with_all_sessions_and_with_a_second_factor(self) -> None:
        _, of_app = subscribe(self.app_client("phone"))
        _, kicked = self.browser()
        self.node.run("user", "kick", self.user)
        (_, of_thief), (own, kept) = self.browser(), self.browser()
        _, of_password = subscribe(self.enterContext(self.node.client(self.user)))
        route = f"/api/v1/accounts/{self.user}/second-factor/totp"
        secret = own.http("POST", route, json.dumps({"current_password": PASSWORD})).json()["secret"]
        own.http("PUT", route, json.dumps({"code": totp(secret)}))
        self.node.run("policy", "set", "--account", self.user, "--second-factor", "everybody")
        expect_pushes(self.node, self.user, [of_app, kept], [kicked, of_thief, of_password])

    def test_it_ends_with_the_guided_steps_and_that_of_a_browser_with_a_factor_reset(self) -> None:
        reached: list[str] = []
        ended: list[str] = []
        users = [self.user]
        _, witness = subscribe(self.client)
        for words in (("user", "secure", "--yes"), ("user", "offboard", "--yes"), ("team", "add", "--convert"),
                      ("user", "reset-second-factor")):
            self.user = self.add_user()
            users.append(self.user)
            of_app, of_password = subscribe(self.app_client("phone"))[1], subscribe(self.enterContext(self.node.client(self.user)))[1]
            ended.append(self.browser()[1])
            (reached if "reset-second-factor" in words else ended).extend((of_app, of_password))
            self.node.run(*words[:2], self.user, *words[2:])
        for user in users[1:]:
            self.deliver(user)
        for path in reached:
            Peers.service.next_request(path)
        expect_pushes(self.node, users[0], [witness], ended)

    @long_test
    def test_it_follows_a_rename_and_loses_a_team(self) -> None:
        team, renamed = f"team-{self.user}", f"new-{self.user}"
        self.node.run("team", "add", team, self.user)
        browser, path = self.browser()
        own, shared = browser.account, browser.account_of(team)
        self.node.run("user", "rename", self.user, renamed)
        self.deliver(team)
        self.assertEqual(Peers.service.next_request(path)["json"]["changed"].keys(), {shared})
        self.node.run("acl", "revoke", team, renamed)
        for recipient in team, renamed:
            self.deliver(recipient)
        self.assertEqual(Peers.service.next_request(path)["json"]["changed"].keys(), {own})

    def test_subscriptions_and_their_creations_are_limited(self) -> None:
        outcomes = [create(self.client, host="public" if number <= SUBSCRIPTIONS_MAX else "missing").get("type")
                    for number in range(CREATIONS_MAX + 1)]
        self.assertEqual(outcomes, [None] * SUBSCRIPTIONS_MAX + ["overQuota"] + ["invalidProperties"] * 9 + ["rateLimit"])

    @long_test
    def test_it_ends_when_it_expires(self) -> None:
        expiring, path = subscribe(self.client)
        _, lasting = subscribe(self.client)
        self.assertIsNone(update(self.client, expiring, expires=utc_date(5)))
        wait_until(lambda: expiring not in subscriptions(self.client), "its expiry")
        self.deliver()
        Peers.service.next_request(lasting)
        self.assertFalse(Peers.service.has_request(path))


class DirectoryTest(unittest.TestCase):
    def check_logins_end_with_the_password(self, settings: dict[str, object], set_password: Callable[[str], object]) -> JmapNode:
        """Ann's. Ben has not changed his."""
        node = small_node(auth=f'shared_networks = ["127.0.0.0/8"]\n{table("[[directory]]", settings | {"cache_ttl": 1})}')
        node.change_config('domains = ["example.test"]\npostmaster', 'domains = ["example.test", "corp.test"]\npostmaster')
        self.enterContext(node)
        client, ben = (self.enterContext(node.client(user, DIRECTORY_PASSWORD)) for user in (ANN, BEN))
        browser = self.enterContext(node.browser(ANN, DIRECTORY_PASSWORD))
        self.assertEqual([one.session["username"] for one in (client, browser, ben)], [ANN, ANN, BEN])
        phone = self.enterContext(node.client(ANN, node.run("app-password", "add", ANN, "phone").stdout.strip()))
        kept, *ended = (subscribe(one)[1] for one in (phone, client, browser))
        expect_pushes(node, ANN, [kept, *ended], [])
        events = self.enterContext(EventSource(client))
        set_password("new secret")
        expect_pushes(node, ANN, [kept], ended)
        self.assertEqual([one.status() for one in (client, browser, phone, ben)], [401, 401, 200, 200])
        self.assertEqual([browser.log_in(ANN, password) for password in (DIRECTORY_PASSWORD, "new secret")], [401, 200])
        self.assertEqual(subscriptions(browser), [])
        if IS_LONG_RUN:
            events.await_end()
        return node

    def test_ldap(self) -> None:
        ldap = self.enterContext(LdapServer())
        ldap.add(person("ann"), person("ben"))
        node = self.check_logins_end_with_the_password(ldap.settings(), lambda password: ldap.replace("ann", userPassword=password))
        clients = [self.enterContext(make(ANN, "new secret")) for make in (node.client, node.browser)]
        paths = [subscribe(client)[1] for client in clients]
        ldap.replace("ann", sn="Smith")
        expect_pushes(node, ANN, paths, [])
        ldap.replace("ann", nsAccountLock="TRUE")
        self.assertEqual([client.status() for client in clients], [401, 401])
        ldap.replace("ann", nsAccountLock=[])
        with ldap.down():
            self.assertEqual([client.status() for client in clients], [503, 503])

    @long_test
    def test_sql(self) -> None:
        sql = self.enterContext(MariadbServer())
        for user in ANN, BEN:
            sql.add_mailbox(user, "{PLAIN}" + DIRECTORY_PASSWORD)
        self.check_logins_end_with_the_password(
            sql.settings(), lambda password: sql.execute(f"UPDATE mailbox SET password = '{{PLAIN}}{password}' WHERE username = '{ANN}'"))


class OwnNodeTest(unittest.TestCase):
    @long_test
    def test_that_of_a_browser_outlasts_the_idle_timeout_and_a_restart(self) -> None:
        node = self.enterContext(small_node("console.idle_timeout = 10"))
        browser = self.enterContext(node.browser(ALICE, "posthorn"))
        _, path = subscribe(browser)
        wait_until(lambda: browser.status() == 401, "the end of the session", PATIENCE)
        node.browser(ALICE, "posthorn").close()  # A login removes the tokens that are no longer needed.
        node.kill()
        node.start()
        expect_pushes(node, ALICE, [path], [])

    def test_it_survives_a_restart_but_neither_the_switch_nor_a_restore(self) -> None:
        node, backups = self.enterContext(small_node()), self.enterContext(tempfile.TemporaryDirectory())
        with node.client() as client:
            key = client.session["capabilities"][VAPID]
            _, path = subscribe(client)
        node.kill()
        node.start()
        deliver("127.0.0.1", node.ports["smtp"], ALICE)
        self.assertEqual(Peers.service.next_request(path)["vapid"]["k"], key["applicationServerKey"])

        node.run("backup", backups)
        node.stop()
        for entry in pathlib.Path(node.folder).iterdir():
            if str(entry) != node.config:
                shutil.rmtree(entry) if entry.is_dir() else entry.unlink()  # pylint: disable=expression-not-assigned
        node.run("restore", "--allow-newer-mail", backups)
        node.start()
        with node.client() as client:
            self.assertEqual((subscriptions(client), client.session["capabilities"][VAPID]), ([], key))
            _, newest = subscribe(client)
            deliver("127.0.0.1", node.ports["smtp"], ALICE)
            Peers.service.next_request(newest)
            self.assertFalse(Peers.service.has_request(path))

            node.change_config("dev = true", "dev = true\njmap.web_push = false")
            node.run("reload")
            self.assertNotIn(VAPID, client.read_session()["capabilities"])
            self.assertEqual(create(client)["type"], "forbidden")


class ClusterTest(ClusterCase):
    @long_test
    def test_one_node_pushes_also_after_a_failover_and_streams_at_the_others_go_on(self) -> None:
        port = free_port()
        nodes = [self.make_node(number, "256MiB", is_empty=True,
                                more=f'[public]\nlisten_tls = ["{self.network}.{number}:{port}"]\n[dns]\nservers = ["{Peers.dns.server}"]')
                 for number in (1, 2, 3)]
        coordinator = form(nodes)
        await_fronts(self.without(nodes, coordinator))
        accounts = [f"user{number}@example.test" for number in range(8)]
        coordinator.add_accounts(accounts)
        victim, front = self.without(nodes, coordinator)
        clients = [self.enterContext(JmapClient(front.ip, port, account, PASSWORD)) for account in accounts]
        paths = [subscribe(client)[1] for client in clients]
        streams = [self.enterContext(EventSource(client, "EmailDelivery")) for client in clients]

        def deliver_and_await_pushes() -> None:
            for account in accounts:
                self.send(coordinator, account, os.urandom(8).hex())
            for path, stream in zip(paths, streams):
                changed = stream.next_change()
                while Peers.service.next_request(path)["json"]["changed"] != changed:
                    self.assertIsNone(victim.process, "a message is repeated without a failover")

        deliver_and_await_pushes()
        deliver_and_await_pushes()
        self.assertGreater(self.metric(victim, 'posthorn_jmap_web_pushes_total{result="accepted"}'), 0)
        self.kill(victim, [coordinator, front])
        deliver_and_await_pushes()

        victim.start()
        wait_until(lambda: coordinator.run("cluster", "drain", str(front.number), check=False).returncode == 0, "the drain", PATIENCE)
        for stream in streams:
            stream.await_end()


if __name__ == "__main__":
    enter_own_network()
    run_tests()
