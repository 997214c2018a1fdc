"""No answer of the API shows a role what is hidden from it, or depends on it. The routes and filters come from the OpenAPI document."""

import json
import os
import re
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from access.hidden_markers import ARCHIVE, BOSS, COLLEAGUE, FOREIGNER, LIMITED, MarkedSite
from accounts.api_routes import DOMAIN_ADMIN, HELPDESK, REQUESTS, ROLES, USER
from accounts.api_test import ANN, ART, NAMES
from fixtures.api_client import ApiClient, client_with_role
from fixtures.run_tests import run_tests

VISIBLE = NAMES | {"address": ANN, "user": ART, "group": "nest@a.test", "domain": "a.test"}
ID_ARGUMENTS = ("id", "mail_id", "account")
ACCOUNT_ARGUMENTS = ("address", "user", "group")
# An argument that holds a scope gets one that the caller lacks instead of a marker.
WIDER_SCOPES = {"domains": ["b.test"], "domain": "b.test", "viewer": ["admin"]}
# Users may share with any account of the site, so these routes tell them whether one exists, as RCPT TO does.
TELLS_ACCOUNTS = ("/acl/{user}", "/send-as/{user}", "/grants/{user}")
# Changes that end Ann's token or her account come last, in this order.
FINAL = ("/password", "/lock", "/handover", "/rename", "/accounts/{address}", "/erase")
# The names of members that change by themselves.
CLOCKS = re.compile(r"time|last_|age|since|until|start|now|hour", re.IGNORECASE)


class Route:
    def __init__(self, method, path, operation):
        self.method, self.path = method, path
        body = operation.get("requestBody", {}).get("content", {}).get("application/json", {}).get("schema", {})
        self.schemas = {one["name"]: one["schema"] for one in operation["parameters"]} | body.get("properties", {})
        self.example = next(request for request in REQUESTS if (request.method, request.route) == (method, path))
        self.changes_nothing = method == "GET" or "dry_run" in self.schemas

    def __str__(self):
        return f"{self.method} {self.path}"

    def request(self, changed):
        """The route's example on visible things, with these arguments in place of its own."""
        in_path = {name: value for name, value in changed.items() if f"{{{name}}}" in self.path}
        arguments = self.example.filled(**VISIBLE)[2] | {name: value for name, value in changed.items() if name not in in_path}
        arguments |= {"dry_run": True} if "dry_run" in self.schemas else {}
        return self.method, self.path.format(**VISIBLE | in_path), arguments

    def is_open_to(self, role):
        return ROLES.index(role) >= ROLES.index(self.example.role)

    def rank(self):
        """Reads come first, because changes remove what they look at and fill the audit log."""
        if self.method == "GET":
            return -2
        return next((index for index, end in enumerate(FINAL) if self.path.endswith(end)), -1)

    def subjects(self):
        """The visible account, and the whole domain where a query can ask for that."""
        return [{}, {"address": "@a.test"}] if "address" in self.schemas and "{address}" not in self.path else [{}]

    def variants(self):
        """Each hidden account as the subject, each value of each boolean and choice, and the shortest page."""
        yield from self.subjects()
        if "address" in self.schemas:
            yield from ({"address": address} for address in (COLLEAGUE, BOSS, ARCHIVE))
        yield from ({name: value} for name, value in WIDER_SCOPES.items() if name in self.schemas)
        for name, schema in self.schemas.items():
            values = schema.get("enum") or ([True if self.method != "GET" else "true"] if schema.get("type") == "boolean" else [])
            yield from ({name: value} for value in ([1] if name == "limit" else values))

    def filters(self, marker):
        """Each argument that can hold the marker, and a function that puts a text there."""
        for name, schema in self.schemas.items():
            is_list = schema.get("type") == "array" and schema["items"].get("type") == "string"
            is_text = schema.get("type") == "string" and "enum" not in schema
            if (is_text or is_list) and self.looks_up(name, marker):
                yield name, (lambda text, name=name, is_list=is_list: {name: [text] if is_list else text})

    def looks_up(self, name, marker):
        """A query gets every word and address. A dry run gets the site's addresses, and another change only a path."""
        is_in_path = f"{{{name}}}" in self.path
        if name in WIDER_SCOPES or not (is_in_path or self.changes_nothing):
            return False
        if marker.is_id or name in ID_ARGUMENTS:
            return marker.is_id and name in ID_ARGUMENTS
        if self.method == "GET" and not is_in_path or is_in_path and name not in ACCOUNT_ARGUMENTS:
            return True
        return marker.text.endswith(("@a.test", "@b.test"))


def facts(value, name=""):
    """Returns the leaves of a JSON value with their names, without zeros and without what follows the clock."""
    if isinstance(value, dict):
        return [fact for key, member in value.items() if not CLOCKS.search(key) for fact in facts(member, f"{name}.{key}")]
    if isinstance(value, list):
        return [fact for item in value for fact in facts(item, name)]
    return [f"{name}={value}"] if value else []


class HiddenDataTest(MarkedSite):
    def setUp(self):
        super().setUp()
        self.start_marked_site()
        self.clients = {USER: client_with_role(self, USER, "--account", ANN)}
        self.clients |= {role: client_with_role(self, role, "--domain", "a.test") for role in (HELPDESK, DOMAIN_ADMIN)}
        paths = ApiClient(self).call("GET", "/openapi.json")["paths"]
        self.routes = [Route(method.upper(), path, operation) for path, methods in paths.items()
                       for method, operation in methods.items() if "x-command" in operation]
        self.leaks = {}

    def leak(self, role, route, what, example):
        self.leaks.setdefault(f"{role}: {route}: {what}", example)

    def ask(self, role, route, changed, sent=""):
        """Returns the status and the facts of the answer, in which `sent` is replaced, and notes each marker that it shows."""
        request = route.request(changed)
        response = self.clients[role].send(*request)
        if role != USER or route.rank() < 0:
            self.assertNotIn(response.status, (401, 429), f"{role}: {request}")
        text = json.dumps(response.body)
        text = text.replace(sent, "SENT").replace(sent.partition("@")[0], "SENT") if sent else text
        for marker in self.markers:
            is_shown = f'"{marker.text}"' in text and len(marker.text) > 8 if marker.is_id else marker.text.partition("@")[0] in text
            if role in marker.hidden_from and is_shown:
                self.leak(role, route, f"shows {marker.kind}", request)
        return response.status, facts(json.loads(text))

    def read_all(self, role):
        return {(route, str(changed)): self.ask(role, route, changed) for route in self.routes if route.method == "GET"
                for changed in route.variants()}

    def assert_unnoticed(self, roles, what, plant):
        """Counts, orders and cursors stay as they were."""
        before = {role: self.read_all(role) for role in roles}
        plant()
        for role in roles:
            for (route, changed), answer in self.read_all(role).items():
                earlier = before[role][route, changed]
                if answer != earlier:
                    self.leak(role, route, f"changes with {what}", (changed, sorted(set(answer[1]) ^ set(earlier[1]))[:6]))

    def try_filters(self, role, route, subject):
        decoys = {}
        for marker in (marker for marker in self.markers if role in marker.hidden_from):
            for name, put in route.filters(marker):
                decoy = marker.decoy()
                if (name, decoy) not in decoys:
                    decoys[name, decoy] = self.ask(role, route, subject | put(decoy), decoy)
                answer = self.ask(role, route, subject | put(marker.text), marker.text)
                if answer != decoys[name, decoy] and not (role == USER and name == "user" and route.path.endswith(TELLS_ACCOUNTS)):
                    self.leak(role, route, f"`{name}` tells {marker.kind}", (answer[0], answer[1][:4], decoys[name, decoy]))

    def try_route(self, role, route):
        if not route.is_open_to(role):
            self.assertIn(self.ask(role, route, {})[0], (401, 403), route)
            return
        for subject in route.subjects():
            self.try_filters(role, route, subject)
        for changed in route.variants() if route.changes_nothing else [{}]:
            self.ask(role, route, changed)

    def try_scim(self):
        """SCIM is not in the OpenAPI document. Its lists have all that it shows."""
        scim = ApiClient(self, self.clients[DOMAIN_ADMIN].token, "/scim/v2")
        shown = json.dumps([scim.call("GET", path) for path in ("/Users", "/Groups")])
        for marker in (marker for marker in self.markers if DOMAIN_ADMIN in marker.hidden_from and not marker.is_id):
            if marker.text.partition("@")[0] in shown:
                self.leak(DOMAIN_ADMIN, "SCIM", f"shows {marker.kind}", "")
            for name in ("userName", "externalId", "displayName", "emails.value"):
                if scim.call("GET", "/Users", {"filter": f'{name} eq "{marker.text}"'})["totalResults"]:
                    self.leak(DOMAIN_ADMIN, "SCIM", f"`{name}` tells {marker.kind}", "")

    def test_no_marker_appears_or_changes_an_answer(self):
        self.assert_unnoticed(LIMITED, "another domain", self.plant_other_domain)
        self.assert_unnoticed(LIMITED, "another domain's account", lambda: self.plant_account("abroad", FOREIGNER, LIMITED))
        self.assert_unnoticed([USER], "a colleague", lambda: self.plant_account("colleague", COLLEAGUE, {USER}))
        self.assert_unnoticed([USER], "a higher role", lambda: self.plant_account("boss", BOSS, LIMITED))
        self.assert_unnoticed([USER], "an archive", lambda: self.plant_account("vault", ARCHIVE, LIMITED))
        self.plant_links()
        self.try_scim()
        for route in sorted(self.routes, key=Route.rank):
            for role in (USER, HELPDESK, DOMAIN_ADMIN):
                self.try_route(role, route)
        self.assertFalse(bool(self.leaks), "".join(f"\n{what}: {example}"[:400] for what, example in self.leaks.items()))


if __name__ == "__main__":
    run_tests()
