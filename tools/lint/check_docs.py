#!/usr/bin/env python3
"""Checks that the documents name only what exists.

In docs/testing.md each claim names what shows it. The tables have the header `| claim | shown by |`; the second cell holds names in backquotes:

  `foo_test`, `e2e_foo`, `foo_fuzz`   a ctest name, or a file of that name in the checkout
  `Suite.Name`                        a GoogleTest case in the source
  `make target`                       a target of the Makefile (`make bench-foo`: a benchmark in bench/)
  `path/to/file`                      a file of the checkout
  `any other command with arguments`  taken as it stands

or the word open, where nothing shows the claim yet.

In all pages, every test case in backquotes exists, and every link to a file of the checkout leads somewhere.
In CONTRIBUTING.md and docs/testing.md, every file in backquotes exists, by its whole path or the end of it.
In the sources, the web pages and the packaged files, what is cited as docs/PAGE.md, "Heading" exists.
Every link to a heading finds it, and every decision that is cited by its number has a row in docs/decisions/README.md.
The guide has a heading for each term that administrators search for, and links to no design page.
Each part of the manual, and each release in the change log, stays within its budget of words.
Each figure of the README's "Performance" table stands in its section of docs/benchmarks.md (readme_figures.py).

Usage: check_docs.py [CHECKOUT]
Prints one line a fault; exit code 1 if there is one.
"""

import fnmatch
import pathlib
import re
import sys
from typing import NamedTuple

from readme_figures import anchor_of, check_figures

SKIPPED_ANYWHERE = {"__pycache__", "node_modules"}
SKIPPED = {"build", "var", ".git", "bench-results"} | SKIPPED_ANYWHERE
SOURCE = {".cc", ".h", ".py", ".sh", ".txt", ".cmake"}
# The suffixes or names of the files that send their reader to a page.
CITING = SOURCE | {".ts", ".tsx", ".toml", ".service", ".cfg", ".yaml", ".yml", ".postinst", "Containerfile", "copyright"}
CLAIMS = "docs/testing.md"
# These pages send their reader to files.
PAGES_WITH_FILES = ("CONTRIBUTING.md", CLAIMS)
DECISIONS = "docs/decisions/README.md"
GUIDE = "docs/guide"
GUIDE_TERMS = ("relayhost", "mynetworks", "backup MX", "catch-all", "DNSBL", "allowlist", "blocklist", "greylisting", "quarantine",
               "false positive", "rate limit", "bounce", "brute force", "migration", "Prometheus", "replication", "failover", "quorum",
               "rolling upgrade", "troubleshooting")
CHANGE_LOG = "CHANGELOG.md"
RELEASE_WORDS_MAX = 1_500
# These releases have more upgrade steps and changes than fit into that budget.
LONG_RELEASES = {"0.2.0": 3_500, "0.1.0 (cc23cf4b)": 1_850}


class Part(NamedTuple):
    """Pages that share a budget of words. None means that they have no budget."""

    name: str
    patterns: tuple[str, ...]
    words_max: int | None


# A page belongs to the first part that matches its path.
PARTS = (
    Part("the README", ("README.md",), 900),
    Part("the architecture", ("ARCHITECTURE.md",), 2_400),
    Part("the change log", (CHANGE_LOG,), None),
    Part("the guide", (f"{GUIDE}/*",), 15_000),
    Part("the lookup pages", tuple(f"docs/reference/{page}.md" for page in
                                   ("configuration", "cli", "control-calls", "http-api", "metrics", "log-events", "findings")), None),
    Part("the reference", ("docs/reference/*",), 53_300),
    Part("the design pages and decisions", ("docs/design/*", "docs/decisions/*"), 49_300),
    Part("the formats", ("docs/format/*",), None),
    Part("the benchmarks", ("docs/benchmarks.md",), 6_900),
    Part("the pages for contributors", ("*",), 9_300),
)


class Checkout:
    """What the names in the documents may refer to."""

    def __init__(self, root):
        self.root = root
        paths = (path for top in root.iterdir() if top.name not in SKIPPED for path in (top, *top.rglob("*")))
        self.files = [path for path in paths if path.is_file() and not SKIPPED_ANYWHERE & set(path.relative_to(root).parts)]
        makefile = root / "Makefile"
        self.make_targets = set(re.findall(r"^([A-Za-z0-9-]+):", makefile.read_text(), re.MULTILINE)) if makefile.exists() else set()
        self.test_names = {path.stem for path in self.files if path.suffix in (".cc", ".py", ".sh")}
        self.gtest_cases = set()
        for path in self.files:
            if path.name == "CMakeLists.txt":
                self.add_ctests_of(path.read_text())
            if path.name.endswith("_test.cc"):
                self.add_tests_of(path)

    def add_ctests_of(self, text):
        self.test_names |= set(re.findall(r"(?:add_test\(\s*NAME\s+|posthorn_test\()([\w.-]+)", text))
        # posthorn_e2e(start ...) makes e2e_start, house_test(layers ...) makes house_layers.
        self.test_names |= {f"e2e_{name}" for name in re.findall(r"^posthorn_e2e\((\w+)", text, re.MULTILINE)}
        self.test_names |= {f"house_{name}" for name in re.findall(r"^house(?:_program)?_test\((\w+)", text, re.MULTILINE)}

    def add_tests_of(self, path):
        folder = path.parent.relative_to(self.root)
        if folder.parts[:1] == ("src",):
            self.test_names.add("_".join(folder.parts[1:]) + "_test")
        self.gtest_cases |= {
            f"{suite}.{case}" for suite, case in re.findall(r"TEST(?:_F|_P)?\(\s*(\w+)\s*,\s*(\w+)\s*\)", path.read_text())
        }

    def has_benchmark(self, name):
        return any(path.parent.parent == self.root / "bench" and path.stem in (name, f"{name}_bench") for path in self.files)

    def has_test(self, name):
        return name in self.test_names

    def has_make_target(self, target):
        if target.startswith("bench-"):
            return self.has_benchmark(target.removeprefix("bench-"))
        return target in self.make_targets

    def fault_of(self, name):
        """Why the backquoted `name` shows nothing; None if it is fine."""
        make = re.match(r"(?:\w+=\S+ )*make(?: ([\w-]+))?", name)
        if make:
            if make.group(1) and not self.has_make_target(make.group(1)):
                return f"there is no target '{make.group(1)}' in the Makefile (or no such benchmark in bench/)"
        elif re.fullmatch(r"[a-z0-9_]+", name):
            if not self.has_test(name):
                return f"there is no test '{name}'"
        elif re.fullmatch(r"[A-Z]\w*\.[A-Z]\w*", name):
            if name not in self.gtest_cases:
                return f"there is no test case '{name}'"
        elif re.fullmatch(r"[\w.-]+(/[\w.*-]+)+", name) and not name.startswith(tuple(SKIPPED)):
            if not list(self.root.glob(name)):
                return f"there is no file '{name}'"
        return None


def rows_of(text):
    """(line number, claim, shown by) of each row of the tables `| claim | shown by |`."""
    in_table = False
    for number, line in enumerate(text.splitlines(), 1):
        cells = [cell.strip() for cell in re.split(r"(?<!\\)\|", line.strip().strip("|"))]
        if not line.lstrip().startswith("|"):
            in_table = False
        elif [cell.lower() for cell in cells] == ["claim", "shown by"]:
            in_table = True
        elif in_table and not re.fullmatch(r"[\s|:-]+", line):
            yield number, cells[0], " | ".join(cells[1:])


def check_claims(checkout):
    """All faults of the tables of claims as sentences, and the number of rows."""
    page = checkout.root / CLAIMS
    if not page.exists():
        return [f"{CLAIMS} is missing"], 0
    faults = []
    rows = list(rows_of(page.read_text()))
    for number, claim, shown_by in rows:
        names = re.findall(r"`([^`]+)`", shown_by)
        is_open = re.search(r"\bopen\b", re.sub(r"`(?!open`)[^`]*`", "", shown_by)) is not None
        if not claim:
            faults.append(f"{CLAIMS}:{number}: the row has no claim")
        if not names and not is_open:
            faults.append(f"{CLAIMS}:{number}: nothing shows this: name a test, benchmark or command, or write open")
        for name in names:
            fault = None if name == "open" else checkout.fault_of(name)
            if fault is not None:
                faults.append(f"{CLAIMS}:{number}: {fault}")
    if not rows:
        faults.append(f"{CLAIMS} has no row under a header | claim | shown by |")
    return faults, len(rows)


def check_pages(checkout):
    """Test cases that have another name by now, and links that lead nowhere."""
    faults = []
    for page in checkout.files:
        if page.suffix != ".md":
            continue
        for number, line in enumerate(page.read_text().splitlines(), 1):
            place = f"{page.relative_to(checkout.root)}:{number}"
            # Both parts have a small letter: `RFC822.SIZE` and `INBOX.Work` are no test cases.
            cases = re.findall(r"`([A-Z]\w*[a-z]\w*\.[A-Z]\w*[a-z]\w*)`", line)
            faults += [f"{place}: there is no test case '{name}'" for name in cases if name not in checkout.gtest_cases]
            links = re.findall(r"\]\((?!https?:|mailto:|#)([^)#\s]+)", line)
            faults += [f"{place}: the link to {link} leads nowhere" for link in links if not (page.parent / link).exists()]
    return faults


def check_named_files(checkout):
    """Files and folders that a recipe names and that are not there. A name with `foo` or `NAME` in it is an example."""
    files = {path.relative_to(checkout.root) for path in checkout.files}
    tops = "|".join(re.escape(top) for top in {path.parts[0] for path in files if len(path.parts) > 1})
    paths = ["/" + path.as_posix() for path in files | {folder for path in files for folder in path.parents}]
    faults = []
    for page in PAGES_WITH_FILES:
        lines = (checkout.root / page).read_text().splitlines() if (checkout.root / page).exists() else []
        for number, line in enumerate(lines, 1):
            for name in re.findall(rf"`((?:{tops})/[\w./*-]*|[\w*][\w./*-]*\.(?:cc|h|py|sh|js|md|cmake))`", line):
                if not re.search("foo|NAME", name) and not fnmatch.filter(paths, "*/" + name.rstrip("/")):
                    faults.append(f"{page}:{number}: there is no file '{name}'")
    return faults


def check_citations(checkout):
    """Pages and headings that the sources cite and that are not there. A citation may go on in the next line of a comment."""
    headings = {}
    faults = []
    for source in checkout.files:
        if not CITING & {source.suffix, source.name} or source.name in ("check_docs.py", "docs_test.py"):
            continue
        text = re.sub(r'"\n\s*"', "", source.read_text(errors="replace"))  # A text in two pieces.
        text = re.sub(r"\n\s*(?://|#)\s*", " ", text)
        for page, heading in re.findall(r'\b(docs/[\w/.-]+\.md)(?:, \\?"([^"\\\n]+?)\.?\\?")?', text):
            if page not in headings:
                path = checkout.root / page
                headings[page] = re.findall(r"^#+ (.*)$", path.read_text(), re.MULTILINE) if path.exists() else None
            if headings[page] is None:
                faults.append(f"{source.relative_to(checkout.root)}: there is no {page}")
            elif heading and not any(known == heading or known.startswith(heading + " (") for known in headings[page]):
                faults.append(f'{source.relative_to(checkout.root)}: {page} has no heading "{heading}"')
    return faults


def anchors_of(page: pathlib.Path) -> set[str]:
    """The anchors that GitHub makes of the headings of a page."""
    prose = re.sub(r"```.*?```", "", page.read_text(), flags=re.DOTALL)
    return {anchor_of(heading) for heading in re.findall(r"^#+ (.*)$", prose, re.MULTILINE)}


def check_anchors(checkout: Checkout) -> list[str]:
    """Links to a heading that their page does not have."""
    anchors = {page.resolve(): anchors_of(page) for page in checkout.files if page.suffix == ".md"}
    faults = []
    for page in (page for page in checkout.files if page.suffix == ".md"):
        for link, anchor in re.findall(r"\]\(([\w./-]*)#([^)\s]+)\)", page.read_text()):
            known = anchors.get((page.parent / (link or page.name)).resolve())
            if known is not None and anchor not in known:
                faults.append(f"{page.relative_to(checkout.root)}: the link to {link}#{anchor} finds no heading")
    return faults


def check_decisions(checkout: Checkout) -> list[str]:
    """Decisions that are cited by number, or have a page, and that the table of decisions lacks."""
    index = checkout.root / DECISIONS
    listed = set(re.findall(r"^\| (\d{4}) \|.*\]\(", index.read_text(), re.MULTILINE)) if index.exists() else set()
    faults = []
    for source in checkout.files:
        if source.suffix not in SOURCE | {".md", ".go"} or source.name in ("check_docs.py", "docs_test.py"):
            continue
        name = source.relative_to(checkout.root)
        text = re.sub(r"\n\s*(?://|#)?\s*", " ", f"{name} {source.read_text(errors='replace')}")
        cited = " ".join(re.findall(r"\b[Dd]ecisions?[ /]\[?(\d{4}(?:(?:, | and )\d{4})*)\b", text))
        faults += [f"{name}: {DECISIONS} has no row for decision {number}" for number in sorted(set(re.findall(r"\d{4}", cited)) - listed)]
    return faults


def check_guide(checkout):
    """Terms that no heading of the guide contains, and links from the guide into the design pages."""
    text = "\n".join(page.read_text() for page in sorted((checkout.root / GUIDE).glob("*.md")))
    prose = re.sub(r"```.*?```", "", text, flags=re.DOTALL)  # A comment in an example looks like a heading.
    headings = "\n".join(re.findall(r"^#+ (.*)$", prose, re.MULTILINE)).lower()
    faults = [f'{GUIDE}: no heading contains "{term}"' for term in GUIDE_TERMS if term.lower() not in headings]
    design_links = re.findall(r"\]\((\.\./(?:design|decisions)\b[^)]*)", text)
    faults += [f"{GUIDE}: give the fact instead of a link to {link}" for link in design_links]
    return faults


def check_length(checkout: Checkout) -> list[str]:
    """Parts of the manual, and releases in the change log, that have more words than their budget."""
    pages = {page.relative_to(checkout.root).as_posix(): page.read_text() for page in checkout.files if page.suffix == ".md"}
    words = dict.fromkeys(PARTS, 0)
    for path, text in pages.items():
        words[next(part for part in PARTS if any(fnmatch.fnmatch(path, pattern) for pattern in part.patterns))] += len(text.split())
    sizes = [(part.name, count, part.words_max) for part, count in words.items()]
    for release in re.split(r"^## ", pages.get(CHANGE_LOG, ""), flags=re.MULTILINE)[1:]:
        name, _, text = release.partition("\n")
        sizes.append((f"release {name} in {CHANGE_LOG}", len(text.split()), LONG_RELEASES.get(name, RELEASE_WORDS_MAX)))
    return [f"{name}: {count} words, more than {words_max}; drop repetition and history, never a subject or a verb"
            for name, count, words_max in sizes if words_max is not None and count > words_max]


def main():
    root = pathlib.Path(sys.argv[1] if len(sys.argv) > 1 else pathlib.Path(__file__).resolve().parents[2])
    checkout = Checkout(root)
    faults, rows = check_claims(checkout)
    faults += check_pages(checkout) + check_named_files(checkout) + check_citations(checkout) + check_guide(checkout)
    faults += check_anchors(checkout) + check_decisions(checkout) + check_length(checkout) + check_figures(root)
    for fault in faults:
        print(fault)
    if not faults:
        print(f"docs: {rows} rows of {CLAIMS} name what exists, and so do the other pages")
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main())
