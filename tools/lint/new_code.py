"""Finds the lines of C++ that are new since a commit. tools/lint/lint.py runs clang-tidy on these.

A line is not new if its file was only moved, or if nothing changed in it but includes, comments, the text of strings,
the layout, or a name that was changed in the same way in several files.
"""

import collections
import difflib
import pathlib
import re
import subprocess
from typing import NamedTuple

SOURCES = ("*.cc", "*.h")
TOKEN = re.compile(r"""
    (?P<ignored> \#[ \t]*include[^\n]* | //[^\n]* | /\*.*?\*/ )
  | (?P<string> R"(?P<delimiter>\w*)\(.*?\)(?P=delimiter)" | "(?:\\.|[^"\\\n])*" )
  | '(?:\\.|[^'\\\n])*' | \d[\w.']* | \w+ | \S""", re.VERBOSE | re.DOTALL)
ANY_STRING = '""'

Rename = tuple[str, str]


class Line(NamedTuple):
    number: int
    tokens: tuple[str, ...]


class Change(NamedTuple):
    """Adjacent lines that were added or changed. `renames` is None unless they differ from the old lines in names alone."""
    numbers: list[int]
    renames: set[Rename] | None


def code_lines(text: str) -> list[Line]:
    """The lines that have code. All strings look alike, and adjacent ones count as one."""
    lines: dict[int, list[str]] = collections.defaultdict(list)
    number, position, previous = 1, 0, ""
    for match in TOKEN.finditer(text):
        number += text.count("\n", position, match.start())
        position = match.start()
        token = ANY_STRING if match["string"] else match[0]
        # A NOLINT comment is code for clang-tidy.
        if (match["ignored"] and "NOLINT" not in token) or token == previous == ANY_STRING:
            continue
        lines[number].append(token)
        previous = token
    return [Line(number, tuple(tokens)) for number, tokens in lines.items()]


def tokens_of(lines: list[Line]) -> list[str]:
    return [token for line in lines for token in line.tokens]


def changes_between(old_text: str, new_text: str) -> list[Change]:
    old, new = code_lines(old_text), code_lines(new_text)
    gone = {token for token in set(tokens_of(old)) - set(tokens_of(new)) if token.isidentifier()}
    matcher = difflib.SequenceMatcher(None, [line.tokens for line in old], [line.tokens for line in new], autojunk=False)
    changes = []
    for kind, old_begin, old_end, new_begin, new_end in matcher.get_opcodes():
        if kind in ("equal", "delete"):
            continue
        before, after = tokens_of(old[old_begin:old_end]), tokens_of(new[new_begin:new_end])
        pairs = {(one, other) for one, other in zip(before, after) if one != other}
        is_renaming = len(before) == len(after) and all(one in gone and other.isidentifier() for one, other in pairs)
        changes.append(Change([line.number for line in new[new_begin:new_end]], pairs if is_renaming else None))
    return changes


class Repository:
    """A checkout and its history."""

    def __init__(self, root: pathlib.Path) -> None:
        self.root = root

    def git(self, *arguments: str) -> str:
        """Raises CalledProcessError, so that a git that fails never looks like a checkout without new code."""
        return subprocess.run(["git", "-C", self.root, *arguments], stdout=subprocess.PIPE, text=True, errors="replace", check=True).stdout

    def sources(self) -> list[str]:
        """All C++ files, including untracked ones that are not ignored."""
        listed = self.git("ls-files", "--cached", "--others", "--exclude-standard", *SOURCES).splitlines()
        return sorted(name for name in set(listed) if (self.root / name).exists())

    def commit_in(self, file: str) -> str | None:
        """The commit that the file names, if this clone has it."""
        path = self.root / file
        commit = path.read_text().strip() if path.exists() else ""
        asked = subprocess.run(["git", "-C", self.root, "cat-file", "-e", f"{commit}^{{commit}}"], capture_output=True)
        return commit if commit and asked.returncode == 0 else None

    def record_head(self, file: str, *pathspecs: str) -> bool:
        """Writes HEAD into the file for commit_in(), unless what the pathspecs name has uncommitted changes. Prints the outcome."""
        if self.git("status", "--porcelain", "--", *pathspecs):
            print(f"{file}: not recorded, because the sources have uncommitted changes; commit them and run this again")
            return False
        commit = self.git("rev-parse", "HEAD").strip()
        (self.root / file).write_text(commit + "\n")
        print(f"{file}: recorded {commit[:10]}; commit that file")
        return True

    def oldest_commit(self) -> str:
        """In a shallow clone this is where the history was cut."""
        return self.git("rev-list", "--max-parents=0", "HEAD").split()[-1]

    def new_lines(self, commit: str) -> dict[str, set[int]]:
        """The numbers of the new lines in the working tree, by file. Files without any are left out."""
        changes = {name: changes_between(self.git("show", f"{commit}:{old_name}") if old_name else "", (self.root / name).read_text())
                   for name, old_name in self.changed_files(commit).items()}
        files_by_rename = collections.Counter(
            rename for of_file in changes.values() for rename in {rename for change in of_file for rename in change.renames or ()})

        def is_new(change: Change) -> bool:
            return change.renames is None or any(files_by_rename[rename] < 2 for rename in change.renames)
        lines = {name: {number for change in filter(is_new, of_file) for number in change.numbers} for name, of_file in changes.items()}
        return {name: numbers for name, numbers in lines.items() if numbers}

    def changed_files(self, commit: str) -> dict[str, str | None]:
        """The name that each added or changed file had in the commit; None if it had none."""
        old_names: dict[str, str | None] = dict.fromkeys(self.git("ls-files", "--others", "--exclude-standard", *SOURCES).splitlines())
        # A small file whose includes changed when it moved is less than half similar, which is git's default.
        for row in self.git("diff", "--name-status", "--find-renames=25%", "-l0", commit, "--", *SOURCES).splitlines():
            status, *names = row.split("\t")
            if status not in ("D", "R100"):
                old_names[names[-1]] = None if status == "A" else names[0]
        return old_names
