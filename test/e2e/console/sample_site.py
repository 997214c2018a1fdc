"""Fills a site so that every page of the console has something to show. All of it comes through SMTP, IMAP and the API."""

from console.console_case import letter
from console.report_mails import dmarc_mail, tls_mail
from fixtures.api_client import client_with_role
from fixtures.organisation import ALICE, BOB, CAROL
from fixtures.posthorn_node import wait_until
from jmap.writer import add_held_mail

RULE = {"name": "Newsletters", "match": "all", "conditions": [{"field": "from", "test": "contains", "value": "news@"}],
        "action": "move", "target": "News"}
PHISHING = '<p>Your mailbox is full.</p><p><a href="https://login.thief.test/?u=1">Confirm your password</a> today.</p>'


def fill_settings(case, api):
    case.add(CAROL, "dave@example.test")
    case.posthorn("user", "lock", "dave@example.test")
    case.posthorn("user", "quota", ALICE, "--bytes", "1MiB")
    case.posthorn("domain", "add", "shop.test")
    case.posthorn("dkim", "add", "example.test", "--now")
    case.posthorn("alias", "add", "info@example.test", ALICE, BOB)
    case.posthorn("list", "add", "all@example.test", ALICE, BOB, CAROL, "--members-only")
    case.dns.add("example.test", "MX", (10, "mx.old-provider.test"))
    case.dns.add("_dmarc.example.test", "TXT", "v=DMARC1; p=quarantine; rua=mailto:postmaster@example.test")
    account = f"/accounts/{ALICE}"
    api.call("PATCH", f"{account}/rules", {"rules": [RULE], "vacation": {"enabled": False, "text": "I am back on Monday."}})
    api.call("PUT", f"{account}/senders", {"sender": "@supplier.test", "opinion": "good"})
    api.call("POST", f"{account}/app-passwords", {"name": "Phone"})
    api.call("PUT", f"{account}/acl/{BOB}", {"rights": "read", "folder": "INBOX"})


def fill_people(case, api):
    names = {ALICE: "Alice Example", BOB: "Bob Example", CAROL: "Carol Müller", "dave@example.test": "Dave Example"}
    for address, name in names.items():
        api.call("PATCH", f"/accounts/{address}", {"name": name})
    api.call("PUT", f"/accounts/{CAROL}/role", {"role": "helpdesk"})
    api.call("POST", "/teams", {"address": "support@example.test"})
    api.call("PUT", f"/accounts/support@example.test/acl/{BOB}", {"rights": "write"})
    api.call("POST", f"/accounts/{BOB}/app-passwords", {"name": "Laptop"})
    add_held_mail(case, CAROL, "Our offer for next year")
    case.posthorn("forwarding", "set", BOB, "bob@partner.test")


def fill_site(case):
    api = client_with_role(case, "admin")
    fill_settings(case, api)
    fill_people(case, api)
    case.send(dmarc_mail("example.test", "1", [("192.0.2.10", 412, "example.test"), ("198.51.100.7", 38, "bulk-sender.test"),
                                               ("203.0.113.99", 11, "")]))
    case.send(tls_mail("example.test", 530, 4))
    case.receive("Minutes of Monday's meeting", ALICE)
    case.receive("Old price list", ALICE, "Sales <sales@partner.test>")
    case.await_mail(ALICE, "Old price list")
    with case.imap(ALICE) as client:
        client.select()
        client.store(client.search(None, "SUBJECT", '"price list"')[1][0].decode(), "+FLAGS", "\\Deleted")
        client.expunge()
    case.receive("This week's offers", ALICE, "Shop News <news@partner.test>")
    case.receive("You have won the lottery", ALICE, "Prize Office <prizes@thief.test>")
    case.receive("Urgent: your mailbox is full", ALICE, "Help Desk <help@thief.test>", html=PHISHING)
    case.receive("A miracle cure", ALICE, "pills@thief.test")
    case.send(letter("Offer 2026-118", ALICE, "purchasing@far.test"), login=ALICE)
    case.await_mail(ALICE, "This week's offers", "News")
    wait_until(lambda: any(mail.get("next_attempt") and "refused" in mail["detail"]
                           for mail in api.call("GET", f"/accounts/{ALICE}/mail")["mails"]), "the first attempt")
    return api
