"""Accounts, aliases and groups from a real OpenLDAP server."""

import concurrent.futures
import contextlib
import glob
import json
import os
import re
import smtplib
import socket
import sys
import unittest.mock

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.cluster_case import PATIENCE, ClusterCase, run_cluster_tests
from fixtures.providers.dead_servers import DEAD, NAME, give_name, hanging, has_mount_namespaces
from fixtures.directory_case import (ACCEPTED, ALICE, ANN, BEN, EVA, LATER, PASSWORD, WRONG, DirectoryCase, accounts, imap_session, log_in,
                                     rcpt, send, subjects, submit, table)
from fixtures.ldap_server import READER, READER_PASSWORD, LdapServer, dn_of, entry, group, person
from fixtures.monitoring import complete_status
from fixtures.peer_server import unrelated_ca_file
from fixtures.posthorn_node import await_log, wait_until
from fixtures.user_sessions import OpenSessions

# tools/ is on the path by posthorn_node.
from cluster_nodes import form

TEAM = "info@corp.test"
TEAM_INBOX = f"Shared/{TEAM}/INBOX"


def referral(name):
    return entry(name, "referral", {"ref": f"ldap://other.invalid/{dn_of(name)}"})


def seconds_in_directory_threads(node):
    """The processor time of each thread that calls libldap. Other threads of a new node zero its volume and open its search index."""
    seconds = []
    for path in glob.glob(f"/proc/{node.pid}/task/*/stat"):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError), open(path) as file:  # The thread may have ended.
            fields = file.read().split()
            if fields[1] == "(directory)":
                seconds.append((int(fields[13]) + int(fields[14])) / os.sysconf("SC_CLK_TCK"))
    return seconds


class LdapCase(DirectoryCase):
    """The directory has Ann, Ben and Eva."""

    def start_directory(self, **options):
        self.ldap = self.enterContext(LdapServer(**options))
        self.ldap.add(person("ann"), person("ben"), person("eva"))

    def configure(self, **keys):
        return self.make_node(table("[[directory]]", self.ldap.settings() | {"cache_ttl": 1} | keys))

    def start(self, **keys):
        self.start_directory()
        self.configure(**keys).start()

    def binds_as(self, dn):
        return self.ldap.log().count(f'BIND dn="{dn}" method=')


class UsersTest(LdapCase):
    def test_a_user_gets_mail_before_the_first_login(self):
        self.start()
        self.assertNotIn(ANN, accounts(self.node))
        send(self.node, ANN, "welcome")
        send(self.node, "Ann+detail@Corp.Test", "spelled otherwise")
        self.assertEqual({account for account in accounts(self.node) if account.endswith("@corp.test")}, {ANN})
        self.assertEqual(self.binds_as(dn_of("ann")), 0)
        self.await_subjects(ANN, "welcome", "spelled otherwise")
        self.assertEqual(rcpt(self.node, "nobody@corp.test"), 550)

    def test_each_protocol_checks_the_password_by_a_bind(self):
        self.start()
        self.assert_logins(ANN, PASSWORD, ACCEPTED)
        self.assertEqual(self.binds_as(dn_of("ann")), 3)
        self.assert_logins(ANN, "guess", WRONG)
        self.assert_logins("nobody@corp.test", PASSWORD, WRONG)
        self.assertNotIn(PASSWORD, self.node.log())

    def test_a_changed_password_holds_at_once(self):
        self.start(cache_ttl=3600)
        self.assertEqual([log_in(self.node, ANN), log_in(self.node, ANN, "new secret")], [ACCEPTED, WRONG])
        self.ldap.replace("ann", userPassword="new secret")
        self.assertEqual([log_in(self.node, ANN), log_in(self.node, ANN, "new secret")], [WRONG, ACCEPTED])

    def test_a_refused_password_is_not_sent_again(self):
        self.start()
        self.assert_logins(ANN, "typo", WRONG)
        self.assertEqual(self.binds_as(dn_of("ann")), 1)

    def test_an_empty_password_never_reaches_a_bind(self):
        self.start()
        for protocol in ("imap", "pop3", "submission"):
            self.assertNotIn(log_in(self.node, ANN, "", protocol), (ACCEPTED, LATER), protocol)
        self.assertEqual(log_in(self.node, ANN), ACCEPTED)
        self.assertEqual(self.binds_as(dn_of("ann")), 1)

    def test_aliases_lead_to_the_account_and_are_no_logins(self):
        self.start()
        self.ldap.replace("ann", mail=[ANN, "a.smith@corp.test"], mailAlternateAddress="sales@corp.test",
                          mailLocalAddress="boss@corp.test")
        self.ldap.replace("ben", mailAlternateAddress="sales@corp.test")
        for name in ("a.smith", "sales", "boss"):
            send(self.node, f"{name}@corp.test", name)
        self.await_subjects(ANN, "a.smith", "sales", "boss")
        self.await_subjects(BEN, "sales")
        self.assertEqual(log_in(self.node, "boss@corp.test"), WRONG)
        self.assertEqual({account for account in accounts(self.node) if account.endswith("@corp.test")}, {ANN, BEN})

    def test_only_its_owner_sends_as_an_alias(self):
        self.start()
        self.ldap.replace("ann", mailAlternateAddress="boss@corp.test")
        submit(self.node, ANN, "boss@corp.test", ALICE, "from the boss")
        for sender in ("boss@corp.test", ANN):
            with self.assertRaises((smtplib.SMTPSenderRefused, smtplib.SMTPRecipientsRefused)) as refused:
                submit(self.node, BEN, sender, ALICE, "not allowed")
            self.assertIn("5.7.1", str(refused.exception))
        self.await_subjects(ALICE, "from the boss")

    def test_a_pattern_takes_only_what_the_directory_does_not_have(self):
        self.start()
        self.ldap.add(person("bea"), person("bill"))
        self.ldap.replace("ann", mailAlternateAddress="boss@corp.test")
        self.node.run("alias", "add", "b*@corp.test", EVA, "--pattern")
        send(self.node, "bill@corp.test", "before he left")
        self.await_subjects("bill@corp.test", "before he left")
        self.ldap.remove("bill")
        self.await_rcpt("bill@corp.test", 550)
        submit(self.node, EVA, "books@corp.test", ALICE, "allowed")
        # Bea has no account here yet.
        for name in ("bea", "boss", "bill"):
            with self.assertRaisesRegex((smtplib.SMTPSenderRefused, smtplib.SMTPRecipientsRefused), "5.7.1"):
                submit(self.node, EVA, f"{name}@corp.test", ALICE, "not allowed")
        for name in ("ben", "boss", "books"):
            send(self.node, f"{name}@corp.test", name)
        for user, subject in ((BEN, "ben"), (ANN, "boss"), (EVA, "books")):
            self.await_subjects(user, subject)

    def test_the_quota_follows_the_directory(self):
        self.start()
        self.ldap.replace("ann", mailQuota="10K")
        send(self.node, ANN, "fits", "A line of a mail.\r\n" * 400)
        with self.assertRaises(smtplib.SMTPRecipientsRefused) as refused:
            send(self.node, ANN, "too much", "A line of a mail.\r\n" * 400)
        self.assertEqual(refused.exception.recipients[ANN][0], 452)
        self.ldap.replace("ann", mailQuota="1048576")
        with imap_session(self.node, ANN) as client:
            self.assertRegex(client.getquotaroot("INBOX")[1][1][0], rb"STORAGE \d+ 1024\b")
        send(self.node, ANN, "fits now", "A line of a mail.\r\n" * 400)

    def test_a_disabled_user_gets_mail_but_cannot_log_in(self):
        self.start()
        with OpenSessions(self.node, ANN, PASSWORD) as sessions, imap_session(self.node, EVA) as other:
            self.ldap.replace("ann", nsAccountLock="TRUE")
            self.ldap.replace("ben", pwdAccountLockedTime="000001010000Z")
            self.assert_logins(ANN, PASSWORD, WRONG)
            self.assertEqual(log_in(self.node, BEN), WRONG)
            self.assertEqual(self.binds_as(dn_of("ben")), 0)
            send(self.node, ANN, "while disabled")
            sessions.greeted.sock.recv(1, socket.MSG_PEEK)  # Until the node has noticed.
            sessions.check_ended(self, "the administrator has ended this session")
            self.assertEqual(other.noop()[0], "OK")
        self.ldap.replace("ann", nsAccountLock=[])
        self.await_subjects(ANN, "while disabled")

    def test_a_removed_user_is_unknown_but_the_mail_stays(self):
        self.start()
        send(self.node, ANN, "before")
        refused = self.node.run("user", "remove", ANN, "--yes", check=False)
        self.assertIn("remove it there first", refused.stderr)
        self.ldap.remove("ann")
        self.assertEqual(log_in(self.node, ANN), WRONG)
        self.await_rcpt(ANN, 550)
        self.ldap.add(person("ann"))
        self.assertEqual(rcpt(self.node, ANN), 250)
        self.await_subjects(ANN)  # The new entry has another id.
        self.node.run("user", "undelete", ANN, "--replace")
        self.await_subjects(ANN, "before")

    def test_filter_metacharacters_in_an_address_stay_text(self):
        self.start()
        self.ldap.add(person("star", mail="a*b@corp.test"))
        for recipient in ("*@corp.test", "an*@corp.test", '"ann)(cn=*"@corp.test', r'"\\61nn"@corp.test'):
            self.assertEqual(rcpt(self.node, recipient), 550, recipient)
        self.assertEqual(log_in(self.node, "an*@corp.test"), WRONG)
        self.assertIn(r"(mail=an\2A@corp.test)", self.ldap.log())
        send(self.node, "a*b@corp.test", "a real star")
        self.await_subjects("a*b@corp.test", "a real star")

    def test_two_people_with_one_address_defer_its_mail(self):
        self.start()
        self.ldap.add(person("other ann", mail=ANN))
        self.assertEqual([rcpt(self.node, ANN), log_in(self.node, ANN), rcpt(self.node, BEN)], [451, LATER, 250])

    def test_simultaneous_first_logins_and_mails_share_the_connections(self):
        self.start()
        users = self.ldap.load_users(20)
        with concurrent.futures.ThreadPoolExecutor(12) as pool:
            found = [(pool.submit(rcpt, self.node, user), pool.submit(log_in, self.node, user),
                      pool.submit(log_in, self.node, user, "guess")) for user in users]
        self.assertEqual({tuple(one.result() for one in three) for three in found}, {(250, ACCEPTED, WRONG)})

    def test_the_cache_saves_searches_among_many_users(self):
        self.start(cache_ttl=3600)
        last = self.ldap.load_users(2000)[-1]
        for number in range(5):
            send(self.node, last, f"mail {number}")
        self.assertEqual(self.ldap.log().count(f"(mail={last})"), 1)


class GroupsTest(LdapCase):
    def test_a_group_is_a_list_with_the_groups_within_it(self):
        self.start()
        self.ldap.add(group("all", ["ann", "inner", "deleted"]), group("inner", ["ann", "ben", "all"], has_address=False))
        send(self.node, "all@corp.test", "to all")
        for member in (ANN, BEN):
            self.await_subjects(member, "to all")
        self.assertEqual(subjects(self.node, EVA), [])

    def test_a_post_waits_while_the_directory_cannot_name_the_members(self):
        self.start()
        self.ldap.add(group("all", ["ann", "ben"]))
        self.node.run("list", "add", TEAM, "all@corp.test", "--moderation", "non-members")
        submit(self.node, BEN, BEN, TEAM, "of a member")
        self.await_subjects(ANN, "of a member")
        send(self.node, TEAM, "of a stranger")
        wait_until(lambda: "of a stranger" in self.node.run("list", "posts", TEAM).stdout, "the waiting post")
        self.ldap.add(referral("far"))
        self.ldap.replace("all", member=dn_of("far"))
        self.await_rcpt(TEAM, 451)
        post = json.loads(self.node.run("list", "posts", TEAM, "--json").stdout)["id"]
        self.node.run("list", "approve", TEAM, post)
        wait_until(lambda: "is on another server" in self.node.run("trace", post).stdout, "the failed attempt")
        self.ldap.replace("all", member=dn_of("eva"))
        self.await_rcpt(TEAM, 250)
        self.node.run("queue", "requeue", post, check=False)
        self.await_subjects(EVA, "of a stranger")

    def test_a_member_behind_a_referral_defers_the_mail(self):
        self.start()
        self.ldap.add(referral("far"), group("all", ["ann", "far"]))
        self.assertEqual(rcpt(self.node, "all@corp.test"), 451)
        await_log(self.node, "cn=far.* is on another server")

    def test_only_members_write_to_a_group_with_group_senders(self):
        self.start(group_senders="members")
        self.ldap.add(group("board", ["ann", "inner"]), group("inner", ["ben"]))
        self.assertRaisesRegex(smtplib.SMTPDataError, "5.7.2", send, self.node, "board@corp.test", "of a stranger")
        with self.assertRaises(smtplib.SMTPRecipientsRefused) as refused:
            submit(self.node, EVA, EVA, "board@corp.test", "from outside")
        self.assertIn("5.7.2", str(refused.exception))
        submit(self.node, BEN, BEN, "board@corp.test", "from within")
        self.await_subjects(ANN, "from within")

    def test_rights_on_a_team_mailbox_follow_the_members(self):
        self.start()
        self.ldap.add(group("support", ["ann", "inner"]), group("inner", ["ben"], has_address=False))
        self.node.run("team", "add", TEAM)
        self.node.run("acl", "grant", TEAM, "support@corp.test", "--group")
        send(self.node, TEAM, "question")
        self.assertEqual([subjects(self.node, user, TEAM_INBOX) for user in (ANN, BEN, EVA)], [["question"], ["question"], None])
        self.ldap.replace("inner", member=dn_of("eva"))
        self.await_subjects(EVA, "question", folder=TEAM_INBOX)
        self.assertIsNone(subjects(self.node, BEN, TEAM_INBOX))
        self.node.run("acl", "revoke", TEAM, "support@corp.test", "--group")
        self.assertEqual([subjects(self.node, user, TEAM_INBOX) for user in (ANN, EVA)], [None, None])


class ActiveDirectoryTest(LdapCase):
    """slapd with a few of Active Directory's attributes. It stands in where Samba has no second domain and no Exchange schema."""

    @staticmethod
    def user(name, control="512", category="person", **attributes):
        return entry(name, "user", {"mail": f"{name}@corp.test", "userPassword": PASSWORD, "objectCategory": category,
                                    "userAccountControl": control, **attributes})

    def test_the_default_filters_find_users_aliases_groups_and_disabled_accounts(self):
        self.ldap = self.enterContext(LdapServer())
        self.ldap.add(self.user("ann", control="66048", proxyAddresses=[f"SMTP:{ANN}", "smtp:boss@corp.test", "sip:phone@corp.test"]),
                      self.user("ben", control="66050"), self.user("printer", category="computer"),
                      self.user("eva", mail=[], proxyAddresses=["smtp:desk@corp.test", f"SMTP:{EVA}"]),
                      entry("all", "group", {"mail": "all@corp.test", "proxyAddresses": "smtp:staff@corp.test",
                                             "member": [dn_of("ann"), dn_of("ben"), dn_of("eva")]}))
        self.configure(schema="active_directory").start()
        for name in ("ann", "boss", "all", "staff", "desk", "eva"):
            send(self.node, f"{name}@corp.test", name)
        self.await_subjects(EVA, "all", "staff", "desk", "eva")
        self.assertEqual([rcpt(self.node, "phone@corp.test"), rcpt(self.node, "printer@corp.test")], [550, 550])
        self.await_subjects(ANN, "ann", "boss", "all", "staff")
        self.assertEqual(log_in(self.node, BEN), WRONG)
        self.ldap.replace("ben", userAccountControl="512")
        self.await_subjects(BEN, "all", "staff")

    def test_a_contact_forwards_to_its_target_address(self):
        self.ldap = self.enterContext(LdapServer())
        self.ldap.add(entry("partner", "contact", {"mail": "partner@corp.test", "targetAddress": f"SMTP:{ALICE}"}))
        self.configure(schema="active_directory").start()
        send(self.node, "partner@corp.test", "forwarded")
        self.await_subjects(ALICE, "forwarded")

    def test_members_in_another_domain_come_from_the_global_catalog(self):
        self.ldap = self.enterContext(LdapServer())
        self.ldap.add(self.user("ann"), *map(referral, ("far", "universal", "global")),
                      entry("all", "group", {"mail": "all@corp.test", "member": [dn_of("ann"), dn_of("universal")]}),
                      entry("some", "group", {"mail": "some@corp.test", "member": [dn_of("ann"), dn_of("global")]}))
        self.configure(schema="active_directory").start()
        self.assertEqual(rcpt(self.node, "all@corp.test"), 451)
        await_log(self.node, "ask the global catalog")
        catalog = self.enterContext(LdapServer(port=3268))
        catalog.add(self.user("far", mail=ALICE), entry("universal", "group", {"groupType": "8", "member": dn_of("far")}),
                    entry("global", "group", {"groupType": "2"}))
        send(self.node, "all@corp.test", "to the forest")
        for member in (ANN, ALICE):
            self.await_subjects(member, "to the forest")
        self.assertEqual(rcpt(self.node, "some@corp.test"), 451)


class TlsTest(LdapCase):
    def assert_not_trusted(self, **keys):
        for url in (self.ldap.url, self.ldap.tls_url):
            with self.subTest(url):
                self.configure(url=url, **keys).start()
                self.assertEqual([rcpt(self.node, ANN), log_in(self.node, ANN)], [451, LATER])
                self.assert_check_fails("certificate")
        self.assertEqual(self.binds_as(READER), 0)

    def test_ldaps_and_starttls_encrypt_each_bind(self):
        self.start_directory()
        for url in (self.ldap.url, self.ldap.tls_url):
            self.configure(url=url).start()
            self.assertEqual(log_in(self.node, ANN), ACCEPTED)
        strengths = re.findall(r'BIND dn="cn=(?:ann|reader),.* mech=SIMPLE .*\bssf=(\d+)', self.ldap.log())
        self.assertGreaterEqual(len(strengths), 4)
        self.assertNotIn("0", strengths)

    def test_a_certificate_for_another_name_gets_no_password(self):
        self.start_directory(certified_name="other.test")
        self.assert_not_trusted()

    def test_a_certificate_of_an_unknown_authority_gets_no_password(self):
        self.start_directory()
        # The environment cannot switch the check off.
        with unittest.mock.patch.dict(os.environ, LDAPTLS_REQCERT="never", LDAPTLS_CACERT=self.ldap.ca_file):
            self.assert_not_trusted(ca_file=unrelated_ca_file())

    def test_a_server_without_tls_is_used_only_with_tls_off(self):
        self.start_directory(offers_tls=False)
        self.configure().start()
        self.assertEqual(log_in(self.node, ANN), LATER)
        self.assertEqual(self.binds_as(READER), 0)
        self.configure(tls="off").start()
        self.assertEqual(log_in(self.node, ANN), ACCEPTED)


class OutageTest(LdapCase):
    def status(self):
        return complete_status(self.node, "status", check=False)

    def test_a_directory_that_is_down_defers_mail_and_logins(self):
        self.start()
        self.assertEqual(log_in(self.node, ANN), ACCEPTED)
        self.assertNotIn(self.ldap.url, self.status())
        with self.ldap.down():
            self.assert_deferred()
            self.assertIn(f"mail and logins are deferred: the directory {self.ldap.url}", self.status())
        self.assert_recovers()
        self.assertNotIn(self.ldap.url, self.status())

    def test_a_directory_that_hangs_defers_mail_and_logins(self):
        self.start(timeout=1)
        with imap_session(self.node, ANN) as session:
            with self.ldap.frozen():
                self.assert_deferred()
                self.assertEqual(session.select()[0], "OK")
            self.assert_recovers()

    def test_status_says_that_it_is_incomplete_while_the_directory_of_the_postmaster_hangs(self):
        self.start_directory()
        self.configure(timeout=4).change_config(f'postmaster = "{ALICE}"', 'postmaster = "nobody@corp.test"')
        self.node.start()
        self.assertIn("nobody gets mail", self.status())
        with self.ldap.frozen():
            wait_until(lambda: "some things could not" in str(self.node.call("status")["warnings"]), "the cached answer to expire")
            self.assertEqual(rcpt(self.node, ANN), 451)
            self.assertIn(f"deferred: the directory {self.ldap.url}", str(self.node.call("status")["warnings"]))
        self.assert_recovers()
        self.assertIn("nobody gets mail", self.status())

    def test_a_hanging_tls_handshake_holds_up_neither_clients_nor_the_stop(self):
        self.start_directory()
        self.configure(url=self.ldap.tls_url, timeout=1).start()
        with self.ldap.frozen():
            before = seconds_in_directory_threads(self.node)
            self.assertEqual(rcpt(self.node, ANN), 451)
            after = seconds_in_directory_threads(self.node)
            self.assertTrue(after)
            self.assertLess(sum(after) - sum(before), 0.2)  # libldap can wait in a busy loop.
            self.assert_check_fails("in time|Timed out")
            self.assertEqual(self.node.stop(5), 0)

    def test_a_restart_of_the_directory_goes_unnoticed(self):
        self.start()
        self.assertEqual(log_in(self.node, ANN), ACCEPTED)
        self.ldap.stop()
        self.ldap.start()
        self.assertEqual([log_in(self.node, ANN), rcpt(self.node, BEN)], [ACCEPTED, 250])

    def test_a_wrong_password_of_the_node_is_not_blamed_on_the_user(self):
        self.start(password="outdated")
        self.assert_deferred()


class FailoverTest(LdapCase):
    def test_the_next_url_takes_over_from_one_that_hangs_and_is_remembered(self):
        self.start_directory()
        first = self.enterContext(LdapServer())
        first.add(person("ann"))
        self.configure(url=[first.url, self.ldap.tls_url], id_attribute="none").start()
        self.assertEqual([log_in(self.node, ANN), self.binds_as(READER)], [ACCEPTED, 0])
        with first.frozen():
            self.assertEqual(log_in(self.node, ANN), ACCEPTED)
        await_log(self.node, f"directory_failover server={first.url}")
        self.assertEqual([log_in(self.node, ANN), self.binds_as(dn_of("ann"))], [ACCEPTED, 2])
        first.stop()
        self.assert_check_fails(re.escape(first.url) + ": .*check that it is up")

    @unittest.skipUnless(has_mount_namespaces(), "needs mount namespaces")
    def test_the_next_address_of_a_name_takes_over(self):
        self.start_directory()
        give_name(self.configure(url=f"ldap://{NAME}:{self.ldap.port}"), DEAD, "127.0.0.1")
        self.node.start()
        with hanging(DEAD, self.ldap.port):
            self.assertEqual(log_in(self.node, ANN), ACCEPTED)
        await_log(self.node, f"directory_failover .* at {DEAD}")


class ConfigCheckTest(LdapCase):
    def test_it_tries_a_bind_and_a_search(self):
        self.start_directory()
        secret = self.ldap.folder / "secret"
        secret.write_text(READER_PASSWORD + "\n")
        secret.chmod(0o600)
        self.configure(password=None, password_file=str(secret))
        self.assert_check_passes()
        self.assertEqual(self.binds_as(READER), 1)
        self.assertIn("(mail=postmaster@corp.test)", self.ldap.log())
        self.ldap.stop()
        self.assert_check_fails(re.escape(self.ldap.url) + ".*check that it is up")

    def test_it_names_what_is_wrong(self):
        self.start_directory()
        for keys, pattern in (({"password": "outdated"}, "refuses the username and the password"),
                              ({"password": None}, "username needs a password"),
                              ({"base": "dc=other,dc=test"}, "base: No such object"),
                              ({"user_filter": "(mail=%s"}, r"\(mail=.*Bad search filter"),
                              ({"user_filter": "(mail=*)"}, "must have %s"),
                              ({"ca_file": str(self.ldap.folder / "missing.pem")}, "missing.pem"),
                              ({"url": [self.ldap.url, "mariadb://localhost/mail"]}, "servers of one kind"),
                              ({"url": [self.ldap.url, "ldap://far.test"], "tls": "off"}, "only for a server on localhost"),
                              ({"bind_dn": READER}, "bind_dn is not a key")):
            with self.subTest(keys):
                self.configure(**keys)
                self.assert_check_fails(pattern)


class ClusterTest(ClusterCase):
    def test_a_node_that_is_not_the_coordinator_serves_the_users(self):
        ldap = self.enterContext(LdapServer())
        ldap.add(person("ann", mailAlternateAddress="boss@corp.test"), person("ben"))
        nodes = self.make_nodes(2, volume_size="256MiB", more=table("[[directory]]", ldap.settings() | {"cache_ttl": 1}))
        coordinator = form(nodes)
        (other,) = self.without(nodes, coordinator)
        other.run("domain", "add", "corp.test")
        self.send(other, "boss@corp.test", "before the first login")
        wait_until(lambda: subjects(other, ANN) == ["before the first login"], "the mail", PATIENCE)
        self.assertEqual([log_in(other, BEN, protocol="submission"), log_in(other, BEN, "guess")], [ACCEPTED, WRONG])
        self.assertLessEqual({ANN, BEN}, accounts(coordinator))
        self.assertEqual(rcpt(other, "nobody@corp.test"), 550)
        ldap.stop()
        self.assertEqual([rcpt(other, EVA), log_in(other, ANN)], [451, LATER])


if __name__ == "__main__":
    run_cluster_tests()
