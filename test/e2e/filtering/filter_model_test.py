"""A newly trained model judges mail only if it is no worse than the one in use, and one command goes back."""

import json
import os
import smtplib
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../../bench/lib"))
from console.console_case import ConsoleCase
from filtering.model_training import (BOATS, LOANS, SEMINARS, earn_threshold, learn, mail_about, topics_in_junk, train_two_models,
                                      verdict_on)
from fixtures.api_client import client_with_role
from fixtures.cluster_case import PATIENCE, run_cluster_tests
from fixtures.full_volume import fill_volume, heavy_mail
from fixtures.organisation import ALICE, BOB, OrganisationCase
from fixtures.posthorn_node import await_log, wait_until
from made_texts import FOLDER, Text, read_texts

# tools/ is on the path by posthorn_node.
from cluster_nodes import ClusterNode, await_fronts, settle


class ThresholdCase(OrganisationCase):
    def start_with_earned_threshold(self, volume_size: str = "512MiB") -> None:
        """A rule leaves the borderline mail just short of the usual threshold."""
        self.sent = 0
        rules = self.file("rules", "")
        self.start(more=f'[filter]\nrules = "{rules}"\nsteps_off = ["reverse_dns", "spf", "dkim", "dmarc"]\n', volume_size=volume_size)
        earn_threshold(self.node)
        self.file("rules", f"less {5.5 - verdict_on(self.node, SEMINARS)['score']:.1f} From: {SEMINARS}\n")
        self.posthorn("reload")

    def is_borderline_mail_in_junk(self, node: ClusterNode, account: str) -> bool:
        self.sent += 1
        letter = mail_about(SEMINARS, 9999).replace("\n", "\r\n").replace("<9999@", f"<{self.sent}@")
        before = len(self.subjects(node, account, "Junk"))
        with smtplib.SMTP(node.ip, node.ports["smtp"], "client.test", PATIENCE) as client:
            client.sendmail("office@remote.test", [account], letter)
        self.await_queue(node, account)
        return len(self.subjects(node, account, "Junk")) > before

    def rescue_first_mail(self, account: str) -> None:
        with self.imap(account) as client:
            client.select("Junk")
            client.uid("MOVE", str(min(self.mails(account, "Junk"))), "INBOX")
        wait_until(lambda: self.rows("filter", "model")[0]["strangers"]["source"] == "usual", "the end of the threshold", PATIENCE)


class RestoredThresholdTest(ThresholdCase):
    def test_a_restored_threshold_judges_mail_and_a_restore_keeps_its_end(self) -> None:
        self.start_with_earned_threshold()
        self.restore_from_backup()
        wait_until(lambda: self.is_borderline_mail_in_junk(self.node, ALICE), "the earned threshold")
        (mail,) = self.mails(ALICE, "Junk").values()
        self.assertIn("earned_threshold", mail["X-Posthorn-Verdict"])

        self.rescue_first_mail(ALICE)
        self.restore_from_backup()
        self.assertIn("the site has earned no lower threshold", self.posthorn("filter", "model"))
        self.assertFalse(self.is_borderline_mail_in_junk(self.node, BOB))


class FullVolumeTest(ThresholdCase):
    def test_a_rescue_on_a_full_volume_outlasts_a_crash(self) -> None:
        self.start_with_earned_threshold(volume_size="32MiB")
        wait_until(lambda: self.is_borderline_mail_in_junk(self.node, ALICE), "the earned threshold")
        fill_volume(self.node, BOB)
        # The models of this test are so small that they could fit into the rest.
        with self.imap(BOB) as client:
            while client.append("INBOX", None, None, heavy_mail("small", 2000))[0] == "OK":
                pass
        self.rescue_first_mail(ALICE)
        await_log(self.node, "filter_threshold_changed strangers_from=6.0")
        self.node.kill()
        self.node.start()
        self.assertIn("the site has earned no lower threshold", self.posthorn("filter", "model"))


class ModelTest(OrganisationCase):
    def setUp(self) -> None:
        super().setUp()
        self.start()

    def test_an_earned_threshold_is_in_backups_and_yields_to_the_operators_own(self) -> None:
        self.assertIn("spam from 6.0 points: the site has earned no lower threshold", self.posthorn("filter", "model"))
        earn_threshold(self.node)
        self.restore_from_backup()
        self.assertRegex(self.posthorn("filter", "model"), r"from 5\.0 points: the site has earned this(.*\n)+ +5\.0 +0 of 200 .* 30\n")
        for keys, points in (("filter.suspect_at = 6", 6), ("filter.suspect_at = 7\nfilter.earn_threshold = true", 7)):
            self.edit(self.node, "[volume]", f"{keys}\n[volume]")
            self.posthorn("reload")
            self.assertIn(f"spam from {points}.0 points, as the configuration says", self.posthorn("filter", "model"))
            self.edit(self.node, f"{keys}\n", "")

    def test_a_model_takes_over_only_if_it_is_no_worse(self) -> None:
        self.assertIn("In use: the built-in model alone.", self.posthorn("filter", "model"))
        untrained = verdict_on(self.node, LOANS)
        self.assertIn("There is no new model yet", learn(self.node, "--ham", BOATS, range(30)))
        self.assertRegex(learn(self.node, "--spam", SEMINARS, range(30)), r"has taken over\.\n(.*\n){3}new, in use +0 of 30 ")
        self.assertEqual(topics_in_junk(self.node), [SEMINARS])
        self.assertEqual(verdict_on(self.node, LOANS), untrained, "unfamiliar mail")

        # The operator names the wrong mbox.
        output = learn(self.node, "--spam", BOATS, range(100, 160))
        self.assertRegex(output, r"Learned as spam: 60\. [4-6]\d of them looked like good mail")
        self.assertIn("it is worse than the one in use", output)
        self.assertEqual(topics_in_junk(self.node), [SEMINARS])
        (model,) = self.rows("filter", "model")
        self.assertEqual((model["in_use"]["number"], model["outcome"], model["spam"]), (1, "worse", 90))
        await_log(self.node, "filter_model_compared outcome=worse model=1")
        self.assertGreaterEqual(self.metric(self.node, 'posthorn_filter_model_comparisons_total{outcome="worse"}'), 1)
        self.assertEqual(self.metric(self.node, "posthorn_filter_model"), 1)

        # The labels to test on are gone after a restart, and so a bad model cannot slip through.
        self.node.kill()
        self.node.start()
        self.assertIn("has not taken over: its test needs", learn(self.node, "--spam", SEMINARS, range(30, 60)))
        self.assertEqual(topics_in_junk(self.node), [SEMINARS])
        learn(self.node, "--ham", BOATS, range(100, 160))
        self.assertEqual(topics_in_junk(self.node), [SEMINARS])

    def test_german_spam_does_not_count_against_german_letters_at_an_english_site(self) -> None:
        def files(texts: list[Text]) -> list[str]:
            return [self.file(f"{text.name}.eml", "From: pat@remote.test\nContent-Type: text/plain; charset=utf-8\n"
                              f"Subject: {text.subject}\n\n" + "\n".join(text.lines)) for text in texts]

        def scores(paths: list[str]) -> list[float]:
            return [json.loads(line)["score"] for line in self.posthorn("filter", "check", "--json", *paths).splitlines()]

        def made(language: str, is_spam: bool) -> list[Text]:
            return [text for text in read_texts(FOLDER) if (text.language, text.is_spam) == (language, is_spam)]
        letters = files([text for text in made("de", False) if text.kind in ("personal", "business")])
        self.assertGreater(len(letters), 20)
        untrained = scores(letters)
        self.posthorn("filter", "learn", "--ham", *files(made("en", False)[::8]))
        learn(self.node, "--ham", BOATS, range(60))
        # The built-in model knows the made spam, so only this other spam makes it certain that the new model is better.
        others = [self.file(f"seminar{number}.eml", mail_about(SEMINARS, number)) for number in range(40)]
        spam = files(made("de", True) + made("en", True)[::8]) + others
        self.assertIn("has taken over", self.posthorn("filter", "learn", "--spam", *spam))
        # Scores, because the built-in model knows these letters, and keeps them far from Junk.
        self.assertEqual([path for path, before, after in zip(letters, untrained, scores(letters), strict=True) if after > before], [])

    def test_a_refused_first_model_does_not_take_over_at_a_restart(self) -> None:
        learn(self.node, "--ham", BOATS, range(90))
        learn(self.node, "--ham", SEMINARS, range(10))  # More than are left out as doubtful.
        self.assertIn("it is worse than the one in use", learn(self.node, "--spam", SEMINARS, range(100, 300)))
        self.node.kill()
        self.node.start()
        self.assertIn("In use: the built-in model alone.", self.posthorn("filter", "model"))
        self.assertIn("has not taken over: its test needs", self.posthorn("filter", "promote"))
        self.assertEqual(topics_in_junk(self.node), [])

    def test_a_rollback_lasts_until_the_operator_ends_it_and_is_in_backups(self) -> None:
        train_two_models(self.node)
        self.assertEqual(topics_in_junk(self.node), [SEMINARS, LOANS])
        self.assertEqual(client_with_role(self, "admin").call("GET", "/filter/model")["previous"]["number"], 1)

        self.assertIn("In use: model 1 of", self.posthorn("filter", "rollback"))
        self.assertEqual(topics_in_junk(self.node), [SEMINARS])
        self.assertIn("filter.rollback", self.posthorn("audit"))
        self.restore_from_backup()

        for topic in (SEMINARS, LOANS):
            learn(self.node, "--spam", topic, range(30, 45))
        self.assertIn("takeovers are paused", learn(self.node, "--ham", BOATS, range(30, 45)))
        self.assertEqual(topics_in_junk(self.node), [SEMINARS])
        self.assertIn("has taken over", self.posthorn("filter", "promote"))
        self.assertEqual(topics_in_junk(self.node), [SEMINARS, LOANS])
        self.posthorn("filter", "rollback")
        self.assertIn("In use: the built-in model alone.", self.posthorn("filter", "rollback"))
        self.assertEqual(topics_in_junk(self.node), [])


class ModelInClusterTest(ThresholdCase):
    node_count = 3

    def await_junk(self, nodes: list[ClusterNode], topics: list[str]) -> None:
        """Real mail, because the coordinator would answer `filter check` for all nodes."""
        def is_in_junk(node: ClusterNode, topic: str) -> bool:
            self.sent += 1
            before = len(self.subjects(node, ALICE, "Junk"))
            with smtplib.SMTP(node.ip, node.ports["smtp"], "client.test", PATIENCE) as client:
                client.sendmail("office@remote.test", [ALICE], mail_about(topic, self.sent).replace("\n", "\r\n"))
            self.await_queue(node, ALICE)
            return len(self.subjects(node, ALICE, "Junk")) > before
        for node in nodes:
            wait_until(lambda: [topic for topic in (SEMINARS, LOANS) if is_in_junk(node, topic)] == topics,
                       f"{topics} in Junk at node {node.ip}", PATIENCE)

    def test_all_nodes_use_the_same_model_also_after_a_failover(self) -> None:
        self.sent = 1000
        self.start()
        home = settle(self.nodes)
        train_two_models(self.node)
        self.await_junk(self.nodes, [SEMINARS, LOANS])
        self.posthorn("filter", "rollback")
        self.await_junk(self.nodes, [SEMINARS])
        before = self.rows("filter", "model")

        fronts = self.without(self.nodes, home)
        self.kill(home, fronts)
        await_fronts(self.without(fronts, settle(fronts)))
        self.assertEqual(self.rows("filter", "model"), before)
        self.await_junk(fronts, [SEMINARS])

    def test_all_nodes_use_an_earned_threshold_until_a_user_rescues_mail(self) -> None:
        self.start_with_earned_threshold()
        for node in self.nodes:
            wait_until(lambda: self.is_borderline_mail_in_junk(node, ALICE), f"the earned threshold at node {node.ip}", PATIENCE)
        self.assertIn("earned_threshold", self.mails(ALICE, "Junk")[1]["X-Posthorn-Verdict"])

        self.rescue_first_mail(ALICE)
        # Alice's own label would let her copy pass anyway.
        for node in self.nodes:
            wait_until(lambda: not self.is_borderline_mail_in_junk(node, BOB), f"the usual threshold at node {node.ip}", PATIENCE)

        home = settle(self.nodes)
        await_log(home, "filter_threshold_changed strangers_from=6.0")
        fronts = self.without(self.nodes, home)
        self.kill(home, fronts)
        await_fronts(self.without(fronts, settle(fronts)))
        self.assertIn("the site has earned no lower threshold", fronts[0].run("filter", "model").stdout)


class ModelInConsoleTest(ConsoleCase):
    def test_the_console_shows_the_error_rates_and_rolls_back(self) -> None:
        self.start_site()
        train_two_models(self.node)
        self.browser.open(f"{self.url}#/filter")
        self.log_in(ALICE)
        self.see("Model 2")
        self.see("(0 of 30)")
        self.see("Mail from strangers is spam from 6 points")
        self.judge_sizes("filter-model")
        self.do_dialog("Roll back", {}, submit="Roll back")
        self.see("No new model takes over")
        self.assertEqual(topics_in_junk(self.node), [SEMINARS])
        self.judge_sizes("filter-model-paused")
        self.press("Test and resume")
        self.see("Model 3")


if __name__ == "__main__":
    run_cluster_tests()
