"""The recipes of docs/guide/identity-providers.md, with the tokens and the SCIM requests that each provider sends by default."""

import imaplib
import os
import pathlib
import re
import sys
import time
import urllib.parse
from typing import Any

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.api_client import ApiClient, client_with_role
from fixtures.cluster_case import run_cluster_tests
from fixtures.organisation import ALICE, BOB, Json, OrganisationCase
from fixtures.posthorn_node import ROOT, await_log
from fixtures.providers.identity_provider import SECRET, Claims, IdentityProvider
from fixtures.run_tests import long_test

MANUAL = pathlib.Path(ROOT, "docs/guide/identity-providers.md")
KIM, LEE, PAT, MAX = (f"{name}@example.test" for name in ("kim.long", "lee", "pat", "max"))
TENANT = "TENANT_ID"


def work_email(address: str, kind: str = "work") -> list[Json]:
    return [{"value": address, "type": kind, "primary": True}]


class ProviderCase(OrganisationCase):
    def setUp(self) -> None:
        super().setUp()
        self.provider = self.enterContext(IdentityProvider())
        self.start(mail='alias_files = ["' + self.file("aliases", f"press: {BOB}\n") + '"]')
        self.config = pathlib.Path(self.node.config)
        self.base_config = self.config.read_text()
        self.scim = client_with_role(self, "domain-admin", "--domain", "example.test", prefix="/scim/v2")
        self.browser = ApiClient(self)

    def configure(self, tables: str) -> None:
        self.config.write_text(f'{self.base_config}\n{tables}')
        self.posthorn("reload")

    def follow_recipe(self, heading: str, without: str = "$^") -> None:
        """With the mock in the place of the provider's hosts. Lines that begin with `without` are left out."""
        recipe = MANUAL.read_text().split(f"## {heading}\n")[1].split("```toml\n")[1].split("```")[0]
        recipe = re.sub(r'https://[^/"]+', self.provider.url, recipe).replace("example.org", "example.test")
        recipe = re.sub(r'/etc/posthorn/[^"]+', str(self.provider.secret_file), recipe)
        recipe = re.sub(f"(?m)^({without}) = .*\n", "", recipe)
        self.provider.issuer = recipe.split('issuer = "')[1].split('"')[0]
        self.configure(recipe.replace("[oidc]\n", f'[oidc]\nca_file = "{self.provider.ca_file}"\n'))

    def claims(self, **more: Any) -> Claims:
        now = int(time.time())
        return {"iss": self.provider.issuer, "iat": now, "exp": now + 3600, **more}

    def opens(self, token: str, user: str) -> bool:
        answers = iter([f"user={user}\1auth=Bearer {token}\1\1".encode(), b""])
        client = imaplib.IMAP4(self.node.ip, self.node.ports["imap"], 60)
        try:
            return client.authenticate("XOAUTH2", lambda _: next(answers))[0] == "OK"
        except imaplib.IMAP4.error as error:
            self.assertIn("AUTHENTICATIONFAILED", str(error))
            return False
        finally:
            client.shutdown()

    def expect_refused(self, token: str, user: str, why: str) -> None:
        """`why` is in the log line, apart from quotes."""
        pattern = "token_refused.*" + r'[\\"]*'.join(map(re.escape, why))
        before = len(re.findall(pattern, self.node.log()))
        self.assertFalse(self.opens(token, user), why)
        await_log(self.node, pattern, before + 1)
        self.assertNotIn(token[-30:], self.node.log())

    def console_user(self, id_token: Claims, user: Claims | None = None) -> str | None:
        """Who is logged in after the provider has sent the browser back with this ID token."""
        away = self.browser.send("GET", "/session/oidc").headers
        query = dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(away["Location"]).query))
        code = self.provider.authorization_code({"aud": query["client_id"], "nonce": query["nonce"], **id_token}, user or {})
        back = self.browser.send("GET", "/session/oidc/callback", {"code": code, "state": query["state"]},
                                 {"Cookie": away["Set-Cookie"].split(";")[0]}).headers
        if back["Location"].endswith("oidc=denied"):
            return None
        cookies = "; ".join(cookie.split(";")[0] for cookie in back.get_all("Set-Cookie", []))
        address: str = self.browser.send("GET", "/session", None, {"Cookie": cookies, "X-Posthorn-Console": "1"}).body["me"]["address"]
        return address

    def create(self, user_name: str, address: str, status: int = 201, **more: Any) -> Any:
        return self.scim.call("POST", "/Users", {"userName": user_name, "active": True, "emails": work_email(address), **more}, status)

    def replace(self, user: Json, values: Json, status: int = 200) -> Any:
        operations = [{"op": "Replace", "path": path, "value": value} for path, value in values.items()]
        return self.scim.call("PATCH", f"/Users/{user['id']}", {"Operations": operations}, status)

    def found(self, route: str, text: str) -> list[str]:
        return [one["id"] for one in self.scim.call("GET", route, {"filter": text, "excludedAttributes": "members"})["Resources"]]


class ProvidersTest(ProviderCase):
    """The checks share one node, and each uses accounts of its own."""

    def test_each_recipe(self) -> None:
        for check in (self.check_entra_id, self.check_okta, self.check_google, self.check_keycloak, self.check_authentik,
                      self.check_authelia, self.check_config_check):
            with self.subTest(check.__name__):
                check()

    def test_scim(self) -> None:
        for check in (self.check_entra_id_provisioning, self.check_locks, self.check_group_addresses, self.check_user_names):
            with self.subTest(check.__name__):
                check()

    def check_entra_id(self) -> None:
        self.follow_recipe("Microsoft Entra ID")
        upn, jwt = "u1234@tenant.example", self.provider.jwt
        self.create(upn, LEE)
        id_token = self.claims(ver="1.0", tid=TENANT, sub="pairwise", upn=upn, unique_name=upn, amr=["pwd"])
        token = id_token | {"aud": "api://APP_ID", "appid": "WEBMAIL_ID", "scp": "mail"}
        self.assertEqual([self.opens(jwt(token), user) for user in (LEE, upn)], [True, True])
        self.assertEqual(self.console_user(id_token), LEE)
        other_tenant = {"iss": self.provider.url + "/OTHER/", "tid": "OTHER"}
        self.assertIsNone(self.console_user(id_token | other_tenant))
        self.expect_refused(jwt(token | other_tenant), LEE, f"iss is {self.provider.url}/OTHER/")
        self.expect_refused(jwt(token | {"aud": "https://outlook.office365.com"}), LEE, "aud is https://outlook.office365.com")
        self.expect_refused(jwt(token), BOB, f"upn is {upn}, but the client logs in as {BOB}")
        self.expect_refused(jwt(token | {"upn": LEE}), LEE, f"upn is {LEE}, but no account has that user name")
        self.follow_recipe("Microsoft Entra ID", without="scope|user_claim")
        token["email"] = ALICE
        self.expect_refused(jwt(token | {"aud": "APP_ID", "scp": None}), ALICE, f"tid is {TENANT}, and it has no scope")
        self.expect_refused(jwt(token | {"idp": "https://sts.windows.net/OTHER/"}), ALICE, "idp is https://sts.windows.net/OTHER/")
        self.assertTrue(self.opens(jwt(token), ALICE))

    def check_okta(self) -> None:
        self.follow_recipe("Okta")
        placeholder, jwt = "7qk20xw4", self.provider.jwt
        body = {"userName": PAT, "emails": work_email(PAT), "groups": [], "locale": "en-US", "password": placeholder, "active": True}
        user = self.scim.send("POST", "/Users", body, {"User-Agent": "Okta SCIM Client 1.0.0"}).body
        self.create(MAX, MAX, externalId="00u" + "a1" * 8 + "7", password=placeholder)
        self.assertEqual([self.rows("user", "show", one)[0]["password"] for one in (PAT, MAX)], ["none", "none"])
        self.scim.call("PUT", f"/Users/{user['id']}", user | {"password": "chosen at Okta"})
        self.assertTrue(self.logs_in(PAT, "chosen at Okta"))
        token = self.claims(ver=1, aud="api://default", cid="WEBMAIL_ID", uid="00u1", sub=PAT, scp=["openid"], auth_time=1)
        id_token = self.claims(ver=1, sub="00u1", idp="00o1", auth_time=1, at_hash="x")
        self.assertTrue(self.opens(jwt(token), PAT))
        self.assertEqual(self.console_user(id_token, {"sub": "00u1", "preferred_username": PAT}), PAT)
        self.assertIsNone(self.console_user(id_token, {"sub": "00u2", "preferred_username": PAT}))
        self.expect_refused(jwt(token | {"cid": "wiki"}), PAT, "cid is wiki")
        self.configure("[api]\nokta_password_sync = true\n")
        self.create("eva@example.test", "eva@example.test", externalId="00u" + "b2" * 8 + "7", password="chosen at Okta")
        self.assertTrue(self.logs_in("eva@example.test", "chosen at Okta"))

    def check_google(self) -> None:
        self.follow_recipe("Google")
        info = {"azp": "WEBMAIL_ID", "aud": "WEBMAIL_ID", "sub": "1081", "scope": "openid email", "exp": str(int(time.time()) + 3599),
                "expires_in": "3599", "email": ALICE, "email_verified": "true", "access_type": "offline"}
        private = {"sub": "1081", "email": ALICE, "email_verified": True}
        user, opaque = private | {"hd": "example.test"}, self.provider.opaque_token
        self.assertEqual([self.console_user(self.claims(**one), one) for one in (user, private)], [ALICE, None])
        self.expect_refused(opaque(info, private), ALICE, "hd is missing")
        self.expect_refused(opaque(info, user | {"hd": "other.test"}), ALICE, "hd is other.test")
        self.assertTrue(self.opens(opaque(info, user), ALICE))
        self.expect_refused(opaque(info | {"aud": "game"}, user), ALICE, "aud is game")
        self.expect_refused(self.provider.jwt(self.claims(aud="WEBMAIL_ID", **user)), ALICE, "refuses it with status 400")
        self.assertTrue(self.opens(opaque(info, user), ALICE))

    def check_keycloak(self) -> None:
        self.follow_recipe("Keycloak")
        jwt = self.provider.jwt
        # The user has entered somebody else's address in the account console.
        id_token = self.claims(typ="ID", sub="f27", sid="3df", preferred_username="bob", email=ALICE, email_verified=False)
        token = id_token | {"typ": "Bearer", "aud": "account", "azp": "WEBMAIL_ID", "scope": "openid profile email"}
        self.assertEqual(self.console_user(id_token), BOB)
        self.expect_refused(jwt(token | {"azp": "wiki"}), BOB, "azp is wiki")
        self.expect_refused(jwt(id_token | {"aud": "account", "azp": "WEBMAIL_ID"}), BOB, "typ is ID")
        self.assertEqual([self.opens(jwt(token), user) for user in (BOB, ALICE)], [True, False])

    def check_authentik(self) -> None:
        user = self.create("kim", KIM, emails=work_email(KIM, "other"), name={"formatted": "Kim Long", "givenName": "Kim"}, photos=[])
        self.assertEqual(self.found("/Users", 'userName eq "Kim"'), [user["id"]])
        self.follow_recipe("authentik")
        jwt = self.provider.jwt
        id_token = self.claims(aud="WEBMAIL_ID", sub="9c1", auth_time=1, email=KIM, email_verified=False, preferred_username="kim")
        token = id_token | {"azp": "WEBMAIL_ID", "uid": "random", "nonce": "n"}
        self.assertEqual([self.opens(jwt(token | {"scope": scope}), KIM) for scope in (None, "openid email")], [True, True])
        self.assertEqual(self.console_user(id_token), KIM)
        self.expect_refused(jwt(id_token), KIM, "so it is an ID token")
        self.follow_recipe("authentik", without="trust_unverified_email")
        self.expect_refused(jwt(token), KIM, "email_verified is false")
        self.assertIsNone(self.console_user(id_token))

    def check_authelia(self) -> None:
        answer = {"active": True, "client_id": "WEBMAIL_ID", "exp": int(time.time()) + 3600, "scope": "openid email", "sub": "5e",
                  "username": "bob"}
        user, opaque = {"sub": "5e", "preferred_username": "bob", "email": BOB, "email_verified": True}, self.provider.opaque_token
        for without in ("$^", "user_claim|oidc_user_claim"):
            self.follow_recipe("Authelia", without)
            self.assertEqual(self.console_user(self.claims(sub="5e"), user), BOB)
            self.expect_refused(opaque(answer | {"client_id": "wiki"}, user), BOB, "client_id is wiki")
            self.expect_refused(opaque(answer | {"aud": ["https://wiki.test"]}, user), BOB, "aud is [https://wiki.test]")
            self.assertTrue(self.opens(opaque(answer, user), BOB))

    def check_config_check(self) -> None:
        def said() -> str:
            output: str = self.node.run("config", "check", check=False).stdout
            return output
        for heading in ("Google", "Authelia"):
            self.follow_recipe(heading)
            self.assertNotIn("oidc.", said())
        self.provider.secret_file.write_text("wrong\n")
        self.assertIn("status 401", said())
        self.provider.secret_file.write_text(SECRET + "\n")
        self.follow_recipe("Keycloak", without="allowed_clients")
        self.provider.has_key = False
        self.assertRegex(said(), "(?s)publishes no RSA or ECDSA key.*warning: .*set oidc.allowed_clients")
        self.provider.issuer += "/"
        self.assertIn("oidc.issuer must be exactly", said())

    def check_entra_id_provisioning(self) -> None:
        upn, email = "u1234@example.test", 'emails[type eq "work"].value'
        pat = self.create(upn, PAT, externalId="pat")
        self.assertEqual((pat["userName"], self.deliver("to Pat", PAT)), (upn, 250))
        self.create(upn, MAX, 409)
        for text in (f'userName eq "{upn}"', f'{email} eq "{PAT}"', "externalId eq pat and active eq true"):
            self.assertEqual(self.found("/Users", text), [pat["id"]], text)
        for text in (f'userName eq "{PAT}"', f'emails[type eq "home"].value eq "{PAT}"', f'userName eq "{upn}" and externalId eq "x"'):
            self.assertEqual(self.found("/Users", text), [], text)
        for text in ('title eq "x"', f'userName eq "{upn}" or userName eq "x"'):
            self.assertEqual(self.scim.call("GET", "/Users", {"filter": text}, 400)["scimType"], "invalidFilter")
        self.assertEqual(self.replace(pat, {email: MAX, 'emails[type eq "home"].value': KIM})["emails"], work_email(MAX))
        self.assertEqual(self.replace(pat, {"userName": "u5@example.test"})["emails"], work_email(MAX))
        self.replace(pat, {email: "hostmaster@example.test"}, 409)

        lee = self.create(LEE, LEE)
        group = self.scim.call("POST", "/Groups", {"displayName": "Sales", "members": [{"value": lee["id"]}]}, 201)["id"]
        for user, expected in ((lee, [group]), (pat, [])):
            self.assertEqual(self.found("/Groups", f'id eq "{group}" and members[value eq "{user["id"]}"]'), expected)
        self.replace(lee, {"userName": "5f" * 16 + LEE, "active": "False"})
        self.assertEqual(self.found("/Users", f'userName eq "{LEE}"'), [])
        self.assertNotEqual(self.create(LEE, LEE)["id"], lee["id"])

    def check_locks(self) -> None:
        address = "eva@example.test"
        eva = self.create(address, address)

        def put(*states: bool) -> bool:
            return bool([self.scim.call("PUT", f"/Users/{eva['id']}", eva | {"active": state}) for state in states][-1]["active"])
        self.assertTrue(put(False, False, True))
        self.posthorn("user", "lock", address)
        self.assertEqual([put(True), put(False, True)], [False, False])
        self.posthorn("user", "unlock", address)
        self.assertFalse(put(False))
        self.posthorn("user", "lock", address)
        self.assertFalse(put(True))

    def check_group_addresses(self) -> None:
        self.posthorn("alias", "add", "info@example.test", BOB)
        self.posthorn("alias", "add", "shop-*@example.test", BOB, "--pattern")
        addresses = {"Développement": "developpement", "销售部": "xiao-shou-bu", "Größe": "grosse", "🎉": "group", "Ann's @ Home": "anns-home",
                     "Info": "info-group", "info!": "info-group-2", "Press": "press-group", "Bob": "bob-group", "x" * 200: "x" * 54,
                     "Postmaster": "postmaster-group", "Webmaster": "webmaster-group", "Shop Floor": "group-shop-floor"}
        made = {name: self.scim.call("POST", "/Groups", {"displayName": name}, 201)["id"].split("@")[0] for name in addresses}
        self.assertEqual(made, addresses)
        for name in ("INFO", *(f"{local}@example.test" for local in ("info", "press", "postmaster", "root", "bob+news", "shop-1"))):
            self.scim.call("POST", "/Groups", {"displayName": name}, 409)

    def check_user_names(self) -> None:
        self.follow_recipe("Keycloak")

        def token(**more: int) -> str:
            return self.provider.jwt(self.claims(typ="Bearer", aud="account", azp="WEBMAIL_ID", preferred_username="kim", **more))
        first = self.create("kim", "kim.first@example.test")
        self.scim.call("DELETE", f"/Users/{first['id']}", status=204)
        self.create("kim", KIM)
        self.expect_refused(token(iat=int(time.time()) - 60), KIM, "before the account had that user name")
        self.assertTrue(self.opens(token(), KIM))
        self.add("kim@example.test")
        self.expect_refused(token(), "kim@example.test", f"both {KIM} and kim@example.test have that user name")
        self.posthorn("user", "set", "kim@example.test", "--user-name", "kim2")
        self.assertTrue(self.opens(token(), KIM))

        self.posthorn("domain", "add", "other.test")
        self.add("otto@other.test")
        other = ApiClient(self, self.posthorn("token", "add", "other", "domain-admin", "--domain", "other.test").strip())
        for name, status in (("kim", 409), ("bob", 409), ("nobody@example.test", 403), ("otto", 200)):
            other.call("PATCH", "/accounts/otto@other.test", {"user_name": name}, status)
        self.assertTrue(self.opens(token(), KIM))

        ida = "ida@example.test"
        self.create(ida, ida)
        claims = self.claims(typ="Bearer", aud="account", azp="WEBMAIL_ID", preferred_username="ida")
        self.assertTrue(self.opens(self.provider.jwt(claims), ida))

        backup = os.path.join(self.folder, "backup")
        self.posthorn("backup", backup)
        self.posthorn("user", "remove", KIM, "--purge", "--yes")
        self.assertEqual(self.found("/Users", 'userName eq "kim"'), [])
        self.posthorn("restore", backup, "--account", KIM)
        self.assertEqual(len(self.found("/Users", 'userName eq "kim"')), 1)


@long_test
class ProvidersInClusterTest(ProvidersTest):
    node_count = 3


if __name__ == "__main__":
    run_cluster_tests()
