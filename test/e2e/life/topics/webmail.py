"""Users log in and out as the webmail does. The checks follow each cookie through all later steps, at every node."""

import contextlib
import json

from life.clients import PASSWORD
from life.driver import Site
from life.jmap_model import Browser
from life.plan import Call, Life, operation
from life.topics.faults import ensure_health


@operation(weight=2)
def webmail_login(life: Life) -> None:
    ensure_health(life)
    user, name = life.one_of(user for user in life.model.users() if not user.has_second_factor), life.new_name("browser")
    life.model.browsers[name] = user.id
    life.model.undisturbed_browsers.add(name)
    user.choice = name
    life.step(Call(log_in, user.address, name))


@operation()
def webmail_logout(life: Life) -> None:
    webmail_login(life)
    name = list(life.model.browsers)[-1]
    del life.model.browsers[name]
    life.step(Call(log_out, name))


def log_in(site: Site, address: str, name: str) -> None:
    def attempt() -> None:
        with contextlib.closing(Browser(site.node, name, "")) as browser:
            response = browser.open("POST", "/api/v1/session", json.dumps({"address": address, "password": PASSWORD}))
            site.cookies[name] = response.headers["Set-Cookie"].partition(";")[0]
            response.read()
            browser.cookie = site.cookies[name]
            browser.read_session()
            browser.choices(latest=name)
    site.persist(attempt)


def log_out(site: Site, name: str) -> None:
    def attempt() -> None:
        with contextlib.closing(Browser(site.node, name, site.cookies[name])) as browser:
            browser.request("DELETE", "/api/v1/session")
    site.persist(attempt)
