"""A reload puts the archive, a directory, an OpenID Connect provider and the old server of a migration in force."""

import imaplib
import os
import pathlib
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.cluster_case import run_cluster_tests
from fixtures.directory_case import table
from fixtures.ldap_server import DOMAIN, PASSWORD, LdapServer, person
from fixtures.providers.oidc_provider import OidcProvider
from fixtures.organisation import ALICE, BOB, OrganisationCase


class ReloadTest(OrganisationCase):
    def setUp(self):
        super().setUp()
        self.start(mail='archive = ""')

    def reload_with(self, tables):
        config = pathlib.Path(self.node.config)
        config.write_text(f"{config.read_text()}\n{tables}")
        self.posthorn("reload")

    def test_the_archive(self):
        self.deliver("before", ALICE)
        self.edit(self.node, 'archive = ""', f'archive = "{BOB}"')
        self.posthorn("reload")
        self.deliver("after", ALICE)
        self.await_subjects(BOB, "after")

    def test_a_directory(self):
        ldap = self.enterContext(LdapServer())
        ldap.add(person("ann"))
        self.posthorn("domain", "add", DOMAIN)
        self.assertFalse(self.logs_in(f"ann@{DOMAIN}", PASSWORD))
        self.reload_with(table("[[directory]]", ldap.settings()))
        self.assertTrue(self.logs_in(f"ann@{DOMAIN}", PASSWORD))

    def test_a_provider(self):
        def log_in():
            with imaplib.IMAP4(self.node.ip, self.node.ports["imap"], 60) as client:
                return client.authenticate("XOAUTH2", lambda _: f"user={BOB}\1auth=Bearer {provider.jwt(BOB)}\1\1".encode())[0]
        provider = self.enterContext(OidcProvider())
        self.assertRaisesRegex(imaplib.IMAP4.error, "not offered", log_in)
        self.reload_with(table("[oidc]", provider.settings()))
        self.assertEqual(log_in(), "OK")

    def test_an_old_server(self):
        self.fails("migration.server", "migrate", "add", "eva@example.test")
        self.reload_with(table("[migration]", {"server": "imaps://localhost:1", "login": "local_part"}))
        self.assertEqual(self.rows("migrate", "add", "eva@example.test")[0]["login"], "eva")


if __name__ == "__main__":
    run_cluster_tests()
