#!/usr/bin/env python3
"""tools/lint/check_docs.py finds each planted fault in documents and in what the sources cite, and finds none in this checkout."""

import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

CHECKOUT = pathlib.Path(__file__).resolve().parent.parent.parent
sys.path.insert(0, str(CHECKOUT / "tools/lint"))

import check_docs  # noqa: E402 (the path is set above)

TREE = {
    "Makefile": "test: build\nlint:\nbench-%:\n",
    "src/mffs/segment_test.cc": "TEST(Segment, KeepsOrder) {}\nTEST_F(SegmentCrash, LosesNothing) {}\n",
    "src/smtp/proto/command_test.cc": "TEST(Command, Parses) {}\n",
    "src/smtp/proto/command_fuzz.cc": "",
    "test/e2e/kill.py": "",
    "test/CMakeLists.txt": "add_test(NAME house_layers COMMAND x)\nposthorn_e2e(kill kill.py)\n",
    "bench/protocols/smtp.py": "",
}

# Label -> the second cell of a row that must pass.
GOOD = {
    "a folder's test": "`mffs_test`",
    "a nested folder's test": "`smtp_proto_test`",
    "a file's test": "`segment_test`",
    "a ctest name": "`house_layers`",
    "an end-to-end script": "`e2e_kill`",
    "a fuzz target": "`command_fuzz`",
    "a case": "`Segment.KeepsOrder` and `SegmentCrash.LosesNothing`",
    "a target": "`make lint`",
    "a target with a variable": "`JOBS=1 make test`",
    "a benchmark": "`make bench-smtp`",
    "a file": "`test/e2e/kill.py`",
    "a command": "`posthorn mffs check var/dev/volume`",
    "open": "open",
    "open with a reason": "open: no second node yet",
    "open in backquotes": "`open`",
}

# Label -> the second cell and a part of the sentence that must be printed.
BAD = {
    "nothing": ("", "nothing shows this"),
    "words only": ("we are sure", "nothing shows this"),
    "no such test": ("`queue_test`", "no test 'queue_test'"),
    "no such case": ("`Segment.KeepsNothing`", "no test case"),
    "no such target": ("`make soak`", "no target 'soak'"),
    "no such benchmark": ("`make bench-imap`", "no target 'bench-imap'"),
    "no such file": ("`test/e2e/gone.py`", "no file"),
    "one of two": ("`mffs_test`, `queue_test`", "no test 'queue_test'"),
}

# The pages below docs/ and their sections, by the first release whose program, manual pages, alerts or packaged files name them.
# Those texts cannot be changed, so these names stay while the previous release has them.
RELEASED_LINKS = {
    "fc27dab5": {
        "benchmarks.md": [],
        "guide/accounts.md": ["Stop brute force attacks"],
        "guide/backup.md": ["Back up", "Grow the volume", "Recover from a disk failure"],
        "guide/cluster.md": ["Add, replace or remove a node", "Change the configuration", "Replication, quorum and failover"],
        "guide/container.md": [],
        "guide/install.md": ["Get a TLS certificate"],
        "guide/monitoring.md": ["Read the log"],
        "guide/queue.md": ["Outgoing mail is stuck or lands in spam", "See why mail is waiting", "The node does not start",
                           "The server is overloaded"],
        "guide/sending.md": ["Verify TLS on outgoing mail"],
        "guide/spam.md": ["Add Rspamd, ClamAV or a milter", "Enable DNSBLs", "Handle a compromised account"],
        "reference/cli.md": ["The queue"],
        "reference/configuration.md": [],
        "reference/metrics.md": [],
        "reference/protocols.md": ["LMTP"],
        "reference/system.md": [],
    },
    "cc23cf4b": {"guide/from-postfix.md": ["Migration steps"], "guide/monitoring.md": ["Check the status"],
                 "guide/spam.md": ["Release mail from quarantine"], "reference/backup.md": []},
}


def faults_of(files, check):
    with tempfile.TemporaryDirectory() as folder:
        root = pathlib.Path(folder)
        for name, text in {**TREE, **files}.items():
            path = root / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)
        return check(check_docs.Checkout(root))


def claim_faults(cell):
    page = f"# Testing\n\n| claim | shown by |\n| --- | --- |\n| It works. | {cell} |\n"
    return faults_of({"docs/testing.md": page}, lambda checkout: check_docs.check_claims(checkout)[0])


class Claims(unittest.TestCase):
    def test_each_good_row_passes(self):
        for label, cell in GOOD.items():
            with self.subTest(label):
                self.assertEqual(claim_faults(cell), [])

    def test_each_bad_row_is_found_at_its_line(self):
        for label, (cell, sentence) in BAD.items():
            with self.subTest(label):
                faults = claim_faults(cell)
                self.assertEqual(len(faults), 1, faults)
                self.assertTrue(faults[0].startswith("docs/testing.md:5: "), faults)
                self.assertIn(sentence, faults[0])

    def test_a_missing_page_and_one_without_claims_are_faults(self):
        self.assertEqual(faults_of({}, check_docs.check_claims), (["docs/testing.md is missing"], 0))
        self.assertEqual(len(faults_of({"docs/testing.md": "# Testing\n"}, check_docs.check_claims)[0]), 1)


class Pages(unittest.TestCase):
    def test_cases_exist(self):
        page = "`Segment.KeepsOrder`, `RFC822.SIZE`, `INBOX.Work`\n\n`SegmentCrash.LosesNothing`, `Segment.KeptOrder`\n"
        self.assertEqual(faults_of({"docs/testing.md": page}, check_docs.check_pages),
                         ["docs/testing.md:3: there is no test case 'Segment.KeptOrder'"])

    def test_links_lead_somewhere(self):
        page = "[x](../Makefile) [x](../src/mffs) [x](https://x.test/y) [x](#part) [x](a.md#part)\n[x](b.md)\n"
        self.assertEqual(faults_of({"docs/a.md": page}, check_docs.check_pages), ["docs/a.md:2: the link to b.md leads nowhere"])

    def test_the_files_of_a_recipe_exist(self):
        page = ("`src/mffs/segment_test.cc`, `proto/command_test.cc`, `kill.py`, `src/mffs/`, `*_fuzz.cc`, `foo.h`, `.h`, `build/dev`\n"
                "`src/mffs/kill.py`, `ment_test.cc`, `src/gone`\n")
        self.assertEqual(faults_of({"CONTRIBUTING.md": page}, check_docs.check_named_files),
                         [f"CONTRIBUTING.md:2: there is no file '{name}'" for name in ("src/mffs/kill.py", "ment_test.cc", "src/gone")])

    def test_links_to_headings_find_them(self):
        pages = {"docs/a.md": "## The `250` reply, and RPCs\n```\n# comment\n```\n[x](#the-250-reply-and-rpcs) [x](#comment)\n",
                 "README.md": "[x](docs/a.md#the-250-reply-and-rpcs) [x](docs/a.md#gone) [x](https://x.test/a.md#gone)\n"}
        self.assertCountEqual(faults_of(pages, check_docs.check_anchors),
                              ["docs/a.md: the link to #comment finds no heading",
                               "README.md: the link to docs/a.md#gone finds no heading"])

    def test_cited_decisions_are_in_their_table(self):
        files = {"docs/decisions/README.md": "| 0001 | Compiler | [x](0001-a.md) |\n| 0002 | Has no link | |\n",
                 "docs/decisions/0001-a.md": "", "docs/decisions/0004-b.md": "",
                 "src/x.cc": "umask(0077);  // Decisions 0001 and 0002; see decision\n// 0003.\n"}
        self.assertCountEqual(faults_of(files, check_docs.check_decisions),
                              [f"{name}: docs/decisions/README.md has no row for decision {number}"
                               for name, number in (("src/x.cc", "0002"), ("src/x.cc", "0003"), ("docs/decisions/0004-b.md", "0004"))])

    def test_what_the_sources_cite_is_there(self):
        source = ('// docs/a.md, "The queue"; docs/a.md, "The\n// queue". docs/gone.md\n'
                  'Say("see docs/a.md, \\"The "\n    "list\\"");\n')
        self.assertEqual(faults_of({"docs/a.md": "# A\n\n## The queue\n", "src/x.cc": source}, check_docs.check_citations),
                         ["src/x.cc: there is no docs/gone.md", 'src/x.cc: docs/a.md has no heading "The list"'])

    def test_what_users_see_cites_only_pages_that_are_there(self):
        for name in ("web/src/help.tsx", "packaging/haproxy.cfg", "packaging/compose.yaml", "packaging/alerts.yml", "Containerfile"):
            with self.subTest(name):
                self.assertEqual(faults_of({name: "See docs/gone.md.\n"}, check_docs.check_citations),
                                 [f"{name}: there is no docs/gone.md"])


class Guide(unittest.TestCase):
    HEADINGS = "".join(f"## About {term.upper()}\n" for term in check_docs.GUIDE_TERMS)

    def faults(self, text):
        return faults_of({"docs/guide/a.md": text}, check_docs.check_guide)

    def test_a_term_counts_only_in_a_heading(self):
        self.assertEqual(self.faults(self.HEADINGS), [])
        page = self.HEADINGS.replace("## About QUORUM\n", "A quorum.\n```\n# quorum\n```\n")
        self.assertEqual(self.faults(page), ['docs/guide: no heading contains "quorum"'])

    def test_a_link_to_a_design_page_is_a_fault(self):
        page = self.HEADINGS + "[x](../reference/cluster.md) [x](../design/cluster.md#failover)\n"
        self.assertEqual(self.faults(page), ["docs/guide: give the fact instead of a link to ../design/cluster.md#failover"])


class Length(unittest.TestCase):
    # Each part that has a budget -> pages that share it.
    PAGES = {"the README": ["README.md"],
             "the architecture": ["ARCHITECTURE.md"],
             "the guide": ["docs/guide/README.md", "docs/guide/cli.md"],
             "the reference": ["docs/reference/README.md", "docs/reference/backup.md"],
             "the design pages and decisions": ["docs/design/a.md", "docs/decisions/0001-a.md"],
             "the benchmarks": ["docs/benchmarks.md"],
             "the pages for contributors": ["CONTRIBUTING.md", "docs/testing.md", "test/golden/README.md"]}
    BUDGETS = {part.name: part.words_max for part in check_docs.PARTS}

    def faults(self, words_of_pages):
        pages = {page: "word " * words for page, words in words_of_pages.items()}
        return [fault.partition(";")[0] for fault in faults_of(pages, check_docs.check_length)]

    def full_manual(self):
        words = {page: 1 for pages in self.PAGES.values() for page in pages}
        return words | {pages[0]: self.BUDGETS[name] - len(pages) + 1 for name, pages in self.PAGES.items()}

    def test_all_parts_may_be_full_at_once(self):
        self.assertEqual(self.faults(self.full_manual()), [])

    def test_one_word_too_many_in_any_page_is_a_fault_of_its_part(self):
        full = self.full_manual()
        for name, pages in self.PAGES.items():
            for page in pages:
                with self.subTest(page):
                    self.assertEqual(self.faults(full | {page: full[page] + 1}),
                                     [f"{name}: {self.BUDGETS[name] + 1} words, more than {self.BUDGETS[name]}"])

    def test_lookup_pages_formats_and_built_files_have_no_budget(self):
        free = dict.fromkeys(("docs/reference/cli.md", "docs/format/a.md", "build/notes.md"), 100_000)
        self.assertEqual(self.faults(self.full_manual() | free), [])

    def test_each_release_has_a_budget_of_its_own(self):
        budgets = {"9.0.0": check_docs.RELEASE_WORDS_MAX, **check_docs.LONG_RELEASES}
        for longer, budget in budgets.items():
            with self.subTest(longer):
                log = "".join(f"## {name}\n### Fixed\n{'word ' * (words - 2 + (name == longer))}\n" for name, words in budgets.items())
                self.assertEqual([fault.partition(";")[0] for fault in faults_of({"CHANGELOG.md": log}, check_docs.check_length)],
                                 [f"release {longer} in CHANGELOG.md: {budget + 1} words, more than {budget}"])


class Figures(unittest.TestCase):
    ROW = "| [Wait](docs/benchmarks.md#failover) of 8 clients | 90 to 151 ms after `kill -9` (p99), 4.4 times as fast, 72,427 per second |"
    BENCHMARKS = ("## Failover\n\n| 90 ms | **4.4 x** | 72,427 |\n```\n# 7 ms\n```\n### Five nodes\n\nIt takes 151\nms.\n\n"
                  "## IMAP\n\n37 ms\n")

    def files(self, row=ROW, benchmarks=BENCHMARKS):
        readme = f"## Performance\n\n| Measurement | Result |\n| --- | --- |\n{row}\n\n## Other\n\n| 1 | 2 |\n"
        return {"README.md": readme, "docs/benchmarks.md": benchmarks}

    def faults(self, files):
        return faults_of(files, lambda checkout: check_docs.check_figures(checkout.root))

    def lacks(self, figure):
        return f"README.md:5: docs/benchmarks.md#failover has no figure '{figure}'"

    def test_those_of_the_section_and_its_subsections_pass(self):
        self.assertEqual(self.faults(self.files()), [])

    def test_a_changed_figure_of_the_readme_is_found(self):
        for label, old, new, figure in (("the start of a range", "90 to", "91 to", "91 ms"),
                                        ("the end of a range", "151 ms", "150 ms", "150 ms"),
                                        ("a ratio", "4.4 times", "4.5 times", "4.5 x"),
                                        ("a count", "72,427", "72,428", "72,428"),
                                        ("another unit", "4.4 times", "4.4 s", "4.4 s"),
                                        ("no unit", "4.4 times", "4.4", "4.4"),
                                        ("a part of a number", "151 ms", "51 ms", "51 ms"),
                                        ("from another section", "151 ms", "37 ms", "37 ms"),
                                        ("from a block of code", "151 ms", "7 ms", "7 ms")):
            with self.subTest(label):
                self.assertEqual(self.faults(self.files(row=self.ROW.replace(old, new))), [self.lacks(figure)])

    def test_a_changed_figure_of_the_benchmarks_is_found(self):
        self.assertEqual(self.faults(self.files(benchmarks=self.BENCHMARKS.replace("90 ms", "190 ms"))), [self.lacks("90 ms")])

    def test_a_row_without_a_link_is_a_fault(self):
        self.assertEqual(self.faults(self.files(row="| Wait | 90 ms |")),
                         ["README.md:5: the row links to no section of docs/benchmarks.md"])

    def test_a_missing_section_has_no_figures(self):
        self.assertIn(self.lacks("90 ms"), self.faults(self.files(benchmarks=self.BENCHMARKS.replace("Failover", "Takeover"))))

    def test_a_missing_table_is_a_fault(self):
        self.assertEqual(self.faults({"README.md": "## Speed\n"}), ['README.md has no table under "Performance"'])

    def test_the_command_reports_a_changed_figure(self):
        def run(checkout):
            return subprocess.run([sys.executable, check_docs.__file__, checkout.root], capture_output=True, text=True).stdout

        self.assertIn(self.lacks("91 ms"), faults_of(self.files(row=self.ROW.replace("90 to", "91 to")), run))


class ThisCheckout(unittest.TestCase):
    def test_names_only_what_exists(self):
        checkout = check_docs.Checkout(CHECKOUT)
        self.assertEqual(check_docs.check_claims(checkout)[0], [])
        self.assertEqual(check_docs.check_pages(checkout), [])
        self.assertEqual(check_docs.check_named_files(checkout), [])
        self.assertEqual(check_docs.check_citations(checkout), [])
        self.assertEqual(check_docs.check_anchors(checkout), [])
        self.assertEqual(check_docs.check_decisions(checkout), [])
        self.assertEqual(check_docs.check_guide(checkout), [])

    def test_each_part_of_the_manual_is_within_its_budget(self):
        self.assertEqual(check_docs.check_length(check_docs.Checkout(CHECKOUT)), [])

    def test_the_links_of_each_release_lead_somewhere(self):
        for release, pages in RELEASED_LINKS.items():
            for page, sections in pages.items():
                with self.subTest(release=release, page=page):
                    text = (CHECKOUT / "docs" / page).read_text()
                    self.assertEqual([name for name in sections if f"# {name}\n" not in text and f"[{name}](" not in text], [])

    def test_the_readme_has_the_figures_of_the_benchmarks(self):
        self.assertEqual(check_docs.check_figures(CHECKOUT), [])

    def test_the_page_of_protocols_has_every_extension_that_is_offered(self):
        page = (CHECKOUT / "docs/reference/protocols.md").read_text()
        for source, begin in (("src/imap/proto/command.h", "kExtensions ="), ("src/smtp/server/session.cc", "lines = {settings_->hostname"),
                              ("src/pop3/server/session_login.cc", "view name : {")):
            text = (CHECKOUT / source).read_text()
            offered = re.search(re.escape(begin) + r"(.*?)(;|\}\))", text, re.DOTALL).group(1)
            names = re.findall(r"[A-Z0-9][A-Z0-9+=-]{2,}", " ".join(re.findall(r'"([^"{]*)', offered)))
            self.assertGreater(len(names), 4, source)
            for name in names:
                self.assertIn(f"`{name}", page.replace("`EXPIRE NEVER", "`EXPIRE `NEVER"), f"docs/reference/protocols.md lacks {name} of {source}")


if __name__ == "__main__":
    unittest.main(verbosity=2)
