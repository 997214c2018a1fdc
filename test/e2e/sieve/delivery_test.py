"""Mail through Sieve scripts at a real node: filing, replies, redirects, failures, the site's scripts, and what `trace` says."""

import email
import email.policy
import json
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.posthorn_node import await_log, wait_until
from fixtures.run_tests import run_tests
from fixtures.sieve_node import ALICE, ANN, BOB, REQUIRE, SieveCase, mail_text


def parsed(taken):
    return email.message_from_bytes(taken.text, policy=email.policy.default)


class Filing(SieveCase):
    def test_rules_file_flag_and_discard_and_trace_names_them(self):
        self.start()
        self.put('# rule:[Boss]\nif header :contains "subject" "boss" { fileinto :create :flags "\\\\Flagged $Work" "Work/Boss"; keep; }\n'
                 '# rule:[Noise]\nif header :contains "subject" "noise" { discard; }\n'
                 'if header :is "subject" "twice" { fileinto "inbox"; keep; }\n'
                 'if header :is "subject" "dotted" { fileinto "INBOX.Work.Boss"; }\n'
                 'if header :is "subject" "old" { fileinto :specialuse "\\\\Trash" "Bin"; }\n'
                 'if body :contains "needle" { addflag "found"; }')
        self.send("boss")
        self.settle()
        for subject in ("noise", "twice", "dotted", "old", "spam"):
            self.send(subject)
        self.send("large", text=mail_text("large", body="A line of hay.\r\n" * 40_000 + "needle\r\n"))
        self.send("plain", to=BOB)
        self.settle()
        self.assertEqual({mail["Subject"]: mail.flags for mail in self.mails()}, {"boss": set(), "twice": set(), "large": {"found"}})
        self.assertEqual(self.subjects(), ["boss", "large", "twice"])
        self.assertEqual([mail.flags for mail in self.mails("Work/Boss")], [{"\\Flagged", "$Work"}, set()])
        self.assertEqual((self.subjects("Trash"), self.subjects("Junk")), (["old"], ["spam"]))
        self.assertIn('delivered {sieve: fileinto "Work/Boss" \\Flagged $Work (rule "Boss", main:3); keep (', self.trace("boss"))
        self.assertRegex(self.trace("noise"), r'end: .*discarded \{sieve: discard \(rule "Noise", main:5\)\}')
        self.assertIn('"path":"direct"', self.node.run("trace", "--json", "--subject", "plain").stdout)

    def test_a_discarded_mail_can_be_undeleted(self):
        self.start()
        self.put('discard; redirect "who@far.test";')
        self.send("wanted after all")
        self.settle()
        self.assertEqual(self.subjects(), [])
        deleted = json.loads(self.node.run("undelete", "list", ALICE, "--json").stdout)
        self.node.run("undelete", "mail", ALICE, str(deleted["id"]))
        self.assertEqual(self.subjects(), ["wanted after all"])

    def test_a_discard_for_one_address_leaves_the_mail_for_another(self):
        self.start()
        self.put('if envelope :is "to" "alice+junk@example.test" { discard; }')
        self.send("three ways", to=["alice+junk@example.test", ALICE, "alice+other@example.test"])
        self.settle()
        self.assertEqual(self.subjects(), ["three ways"])

    def test_new_folders_with_dovecots_names_join_the_tree(self):
        self.start()
        self.put('fileinto :create "INBOX.Lists.One"; fileinto :create "Archive.2026"; fileinto :create "example.org";')
        for subject in "ab":
            self.send(subject)
            self.settle()
        self.assertEqual([self.subjects(folder) for folder in ("Lists/One", "Archive/2026", "example.org")], [["a", "b"]] * 3)

    def test_a_change_of_the_script_counts_for_the_next_mail(self):
        self.start()
        for folder in ("One", "Two"):
            self.put(f'fileinto :create "{folder}";')
            self.send(folder)
            self.settle()
            self.assertEqual(self.subjects(folder), [folder])
        self.node.run("sieve", "activate", ALICE, "--none")
        self.send("three")
        self.settle()
        self.assertEqual(self.subjects(), ["three"])

    def test_dates_are_in_the_time_zone_of_the_site(self):
        self.start(top='time_zone = "Asia/Tokyo"')
        self.put('require "date"; if currentdate "zone" "+0545" { fileinto :create "Nepal"; }')
        self.send("before")
        self.settle()
        self.node.change_config("Asia/Tokyo", "Asia/Kathmandu")
        self.node.run("reload")
        self.send("after")
        self.settle()
        self.assertEqual((self.subjects(), self.subjects("Nepal")), (["before"], ["after"]))

    def test_a_failure_keeps_the_mail_and_tells_the_owner_once(self):
        self.start()
        self.put('if header :is "subject" "a" { fileinto "Gone"; } elsif header :is "subject" "b" { discard; include "none"; }\n'
                 "else { discard; }")
        for subject in "ab":
            self.send(subject)
            self.settle()
        self.assertEqual(self.subjects(), ["Your mail filter has failed", "a", "b"])
        self.assertIn('the folder "Gone" does not exist (main:2)', self.mails()[1].get_content())
        self.assertIn('failed: there is no script "none"', self.trace("b"))

    def test_of_copies_that_arrive_together_one_is_no_duplicate(self):
        self.start()
        self.put('if duplicate { fileinto :create "Copies"; }')
        for number in range(6):
            self.send("same", text=mail_text("same", body=f"Copy {number}.\r\n"))
        self.send("other")
        self.settle()
        self.assertEqual((self.subjects(), len(self.mails("Copies"))), (["other", "same"], 5))

    def test_mail_over_quota_waits_and_causes_nothing(self):
        self.start()
        self.put('fileinto :create "A"; fileinto :create "B"; vacation "away";')
        self.node.run("user", "quota", ALICE, "--mails", "1")
        self.send("full")
        await_log(self.node, "status=deferred.*the mailbox is full")
        self.assertEqual(self.remote.mails, [])

    def test_the_detail_chooses_an_existing_folder_if_the_key_is_on(self):
        self.start(mail="file_by_detail = false")
        with self.imap() as client:
            client.create("Shop")
        self.send("off", to="alice+Shop@example.test")
        self.node.change_config("file_by_detail = false", "file_by_detail = true")
        self.node.run("reload")
        for subject, detail in (("on", "shop"), ("none", "Other"), ("planted", "Sent"), ("spam", "Shop")):
            self.send(subject, to=f"alice+{detail}@example.test")
        self.settle()
        self.assertEqual((self.subjects("Shop"), self.subjects(), self.subjects("Junk")), (["on"], ["none", "off", "planted"], ["spam"]))


class Replies(SieveCase):
    def test_vacation_answers_a_person_once_and_no_spam_list_or_bounce(self):
        self.start(mail='alias_files = ["{aliases}"]', aliases="a.smith: alice\nall: alice, bob\n")
        self.node.run("dkim", "add", "example.test", "--now")
        self.put('vacation :from "Älice <boss@example.test>" "Zurück im Mai.";')
        self.send("spam", sender="one@outside.test")
        self.send("list", sender="two@outside.test", text=mail_text("list", headers="List-Id: <users.outside.test>\r\n"))
        self.send("bounce", sender="")
        self.send("everybody", sender="three@outside.test", to="all@example.test")
        for subject in ("first", "second"):
            self.send(subject, to="a.smith@example.test")
            self.settle()
        self.node.kill()
        self.node.start()
        self.send("third")
        self.settle()
        (taken,) = self.remote.mails
        reply = parsed(taken)
        self.assertEqual((taken.sender, taken.recipients), ("", [ANN]))
        self.assertEqual((reply["From"], reply["Subject"]), ("Älice <a.smith@example.test>", "Auto: first"))
        self.assertEqual(reply.get_content().strip(), "Zurück im Mai.")
        self.assertIn("d=example.test", reply["DKIM-Signature"])
        self.assertIn("vacation (main:2) not sent: already answered", self.trace("third"))
        self.assertEqual(len(self.mails()), 6)

    def test_reject_bounces_without_the_rule_and_holds_suspect_mail(self):
        self.start()
        self.put('# rule:[Private]\nif true { reject "No,\nthanks."; }')
        self.send("offer")
        self.settle()
        (bounce,) = self.remote.mails
        self.assertIn(b"rejected: No, thanks.", bounce.text)
        self.assertNotIn(b"Private", bounce.text)
        self.assertIn('rule "Private"', self.trace("offer"))
        self.send("spam")
        await_log(self.node, "mail_held")
        self.assertEqual((len(self.remote.mails), len(self.queued()), self.subjects()), (1, 1, []))

    def test_a_report_of_success_does_not_tell_of_a_discard(self):
        self.start()
        self.put("discard;")
        self.send("read me", rcpt_options=["NOTIFY=SUCCESS"])
        self.settle()
        self.assertIn(b"Action: delivered", self.remote.mails[0].text)
        self.assertNotIn(b"discard", self.remote.mails[0].text)

    def test_a_redirect_gets_srs_and_arc_and_a_notification_is_sent(self):
        self.start(top='filter.relays_in_front = ["127.0.0.1"]')
        self.node.run("dkim", "add", "example.test", "--now")
        self.put('redirect "who@far.test"; notify :message "New mail" "mailto:pager@far.test";')
        front = "Received: from mail.outside.test (mail.outside.test [192.0.2.7])\r\n\tby front.test; Thu, 24 Dec 2026 06:00:00 +0000\r\n"
        self.send("onward", text=front + mail_text("onward"))
        self.settle()
        notification, redirected = sorted(self.remote.mails, key=lambda mail: mail.recipients)
        self.assertRegex(redirected.sender, r"^SRS0=.*=outside\.test=ann@example\.test$")
        self.assertIn("d=example.test", parsed(redirected)["ARC-Seal"])
        self.assertTrue(redirected.text.endswith(mail_text("onward").encode()))
        self.assertEqual((notification.sender, parsed(notification)["Subject"]), (ALICE, "New mail"))
        self.assertEqual(self.subjects(), [])

    def test_redirects_in_a_circle_end_with_one_copy(self):
        self.start()
        self.put(f'redirect "{BOB}";')
        self.put(f'redirect "{ALICE}";', BOB)
        self.send("circle")
        self.settle()
        self.assertEqual((self.subjects(), self.subjects(account=BOB)), ([], ["circle"]))
        self.assertIn("not sent: a loop", self.trace("circle"))

    def test_an_account_that_gets_a_mail_twice_redirects_it_once(self):
        self.start()
        self.put(f'redirect "{BOB}";')
        self.put('redirect "who@far.test";', BOB)
        self.send("twice", to=[BOB, "bob+again@example.test", ALICE])
        self.settle()
        self.assertEqual(len(self.remote.mails), 1)


class SiteScripts(SieveCase):
    BEFORE = REQUIRE + ('if header :contains "subject" "forbidden" { discard; stop; }\n'
                        'if spamtest :value "ge" :comparator "i;ascii-numeric" "6" { fileinto :flags "\\\\Seen" "Junk"; }')

    def start_site(self):
        self.start(top=f'sieve.before = ["{{before}}"]\nsieve.after = ["{{after}}"]\nsieve.global_account = "{BOB}"',
                   before=self.BEFORE, after=REQUIRE + 'if header :is "subject" "late" { addflag "late"; }')

    def release(self):
        (mail,) = self.queued()
        self.node.run("queue", "release", mail["id"])

    def test_they_run_around_the_users_script_and_for_accounts_without_one(self):
        self.start_site()
        self.put('fileinto :create "Shared rule";', BOB, "common", activates=False)
        self.put('if header :is "subject" ["spam", "mine"] { include :global "common"; }')
        for subject in ("spam", "mine", "late"):
            self.send(subject, to=[ALICE, BOB], text=mail_text(subject))
        self.settle()
        for account in (ALICE, BOB):
            self.assertEqual([mail.flags for mail in self.mails("Junk", account)], [{"\\Seen"}])
        self.assertEqual(self.subjects('"Shared rule"'), ["mine"])
        self.assertEqual({mail["Subject"]: mail.flags for mail in self.mails(account=BOB)}, {"mine": set(), "late": {"late"}})

    def test_their_discard_quarantines_until_an_operator_releases_the_mail(self):
        self.start_site()
        self.put('fileinto :create "Mine";')
        self.send("forbidden held")
        self.release()  # From the spam filter's quarantine, which does not get it past the script.
        await_log(self.node, "status=quarantined")
        wait_until(lambda: "held, until an operator releases" in self.trace("forbidden"), "that the mail is held")
        self.assertIn("quarantined by a site script {sieve: discard (site-before-1:2)}", self.trace("forbidden"))
        self.node.run("user", "quota", ALICE, "--mails", "1")
        with self.imap() as client:
            client.append("INBOX", None, None, b"Subject: fills it\r\n\r\n")
        self.release()
        wait_until(lambda: "the mailbox is full" in self.trace("forbidden"), "that the mail is deferred")
        self.node.run("user", "quota", ALICE, "--mails", "none")
        self.node.run("queue", "flush")
        self.settle()
        self.assertEqual((self.subjects("Mine"), self.remote.mails), (["forbidden held"], []))

    def test_their_discard_holds_a_large_mail_that_the_user_redirects(self):
        self.start(top='sieve.after = ["{after}"]', after=REQUIRE + 'if body :raw :regex "name=.{1,60}\\\\.(exe|scr|bat)" { discard; }')
        self.put('redirect :copy "who@far.test";')
        self.send("large", text=mail_text("large", body="A line of hay.\r\n" * 100_000 + "name=setup.exe\r\n"))
        await_log(self.node, "status=quarantined")
        self.assertEqual(self.remote.mails, [])

    def test_an_invalid_one_is_refused_by_check_and_reload(self):
        self.start_site()
        self.write("before", "keep;\nfrob;")
        for command in (("config", "check"), ("reload",)):
            done = self.node.run(*command, check=False)
            self.assertEqual(done.returncode, 1)
            self.assertRegex(done.stdout + done.stderr, r'sieve\.before: \S+/before: line 2: there is no command "frob"')
        self.send("forbidden")
        await_log(self.node, "status=quarantined")


if __name__ == "__main__":
    run_tests()
