#!/usr/bin/env python3
"""The lint: format, layers, docs, scripts, and the coroutine checks of clang-tidy on what changed; --all: all checks on all files.

What changed is what differs from the commit in .ci/last-linted-commit, the last one in which nothing was found (all files
if .clang-tidy changed since, or if there is no such commit). --all writes HEAD into that file when nothing is found.
The coroutine checks skip files that have no coroutine.

clang-tidy takes files as the build does, in pieces of up to sixteen: most of its time goes into the same headers. A piece
that passed is remembered in build/tidy-cache under a hash of its files, of the project headers that they include, of its
compile command, of .clang-tidy and of the version of clang-tidy; so a second run takes seconds.

Usage: lint.py [--all] [--jobs N] [--build FOLDER]
Exit code 1 if anything is found.
"""

import argparse
import concurrent.futures
import hashlib
import json
import os
import pathlib
import re
import subprocess
import sys
import time

ROOT = pathlib.Path(__file__).resolve().parent.parent
RECORD = ROOT / ".ci" / "last-linted-commit"
CACHE = ROOT / "build" / "tidy-cache"
CLANG_TIDY = "clang-tidy-19"
CLANG_FORMAT = "clang-format-19"

# What they find are uses of memory that is gone, which tests can miss.
COROUTINE_CHECKS = (
    "-*,cppcoreguidelines-avoid-capturing-lambda-coroutines,cppcoreguidelines-avoid-reference-coroutine-parameters,"
    "cppcoreguidelines-no-suspend-with-lock,misc-coroutine-hostile-raii"
)
# The analyzer does not know coroutines and takes half a minute a file that includes Asio; on tests it finds nothing.
WITHOUT_ANALYZER = "-clang-analyzer-*"
# A piece includes .cc files, which is what it is for.
FILES_SHOWN = r"/(src|test|bench)/.*\.(h|cc)$"
PIECE_SECONDS_MAX = 1200

# Precompiled headers need not be there, and each file shall include what it uses.
PRECOMPILED = re.compile(r" -Winvalid-pch -Xclang -include-pch -Xclang \S+ -Xclang -include -Xclang \S+")
INCLUDE = re.compile(rb'^\s*#\s*include\s*"([^"]+)"', re.MULTILINE)
COROUTINE = re.compile(rb"\bco_(await|return|yield)\b|CO_RETURN")
DIAGNOSTIC = re.compile(r"^(/[^:]+):\d+:\d+: (?:warning|error): ")


def git(*arguments):
    return subprocess.run(["git", "-C", ROOT, *arguments], capture_output=True, text=True)


def tracked_sources():
    """All .cc and .h of the checkout, new ones included, ignored ones not."""
    listed = git("ls-files", "--cached", "--others", "--exclude-standard", "*.cc", "*.h").stdout.split()
    return sorted(name for name in set(listed) if (ROOT / name).exists())


# The project headers each file includes, directly and through others.
class Includes:
    def __init__(self, build):
        self.folders = [ROOT / "src", build]
        self.direct = {}

    def direct_of(self, path):
        if path not in self.direct:
            names = [name.decode() for name in INCLUDE.findall(path.read_bytes())]
            candidates = [[folder / name for folder in [path.parent, *self.folders]] for name in names]
            found = [next((path for path in paths if path.exists()), None) for paths in candidates]
            self.direct[path] = [path.resolve() for path in found if path is not None]
        return self.direct[path]

    def closure_of(self, path):
        seen, waiting = set(), [path]
        while waiting:
            for included in self.direct_of(waiting.pop()):
                if included not in seen:
                    seen.add(included)
                    waiting.append(included)
        return sorted(seen)


class Tidy:
    """Runs clang-tidy on the pieces of one build folder, remembering what passed."""

    def __init__(self, build, takes_all_checks):
        self.build = build
        self.takes_all_checks = takes_all_checks
        self.includes = Includes(build)
        commands = build / "compile_commands.json"
        if not commands.exists():
            sys.exit(f"lint.py: {commands} is missing; run 'make build' first")
        rows = [{**row, "command": PRECOMPILED.sub("", row["command"])} for row in json.loads(commands.read_text())]
        CACHE.mkdir(parents=True, exist_ok=True)
        (CACHE / "compile_commands.json").write_text(json.dumps(rows))
        self.commands = {pathlib.Path(row["file"]).resolve(): row["command"] for row in rows}
        self.pieces = {piece: self.files_of(piece) for piece in self.commands}
        version = subprocess.run([CLANG_TIDY, "--version"], capture_output=True, text=True, check=True).stdout
        self.common = hashlib.sha256(version.encode() + repr(rules_of((ROOT / ".clang-tidy").read_text())).encode()).digest()

    def files_of(self, piece):
        """The project's .cc files that are compiled in this piece: itself, or those that CMake has put into it."""
        if piece.suffix == ".cc":
            return {piece} if ROOT in piece.parents else set()
        return {path for path in self.includes.direct_of(piece) if path.suffix == ".cc"}

    def marker(self, piece):
        """The file whose presence says that `piece`, as it is now, passed."""
        digest = hashlib.sha256(self.common + self.commands[piece].replace(str(ROOT), "").encode())
        for part in self.includes.closure_of(piece):
            digest.update(hashlib.sha256(part.read_bytes()).digest())
        if piece.suffix == ".cc":
            digest.update(hashlib.sha256(piece.read_bytes()).digest())
        return CACHE / f"{digest.hexdigest()[:40]}-{'all' if self.takes_all_checks else 'coroutine'}"

    def analyzer_is_lost_on(self, piece):
        is_test = any(path.name.endswith(("_test.cc", "_fuzz.cc")) for path in self.pieces[piece])
        return is_test or ROOT / "src" / "async" / "asio.h" in self.includes.closure_of(piece)

    def check(self, piece):
        """What was found in one piece (empty: nothing), and the seconds it took."""
        marker = self.marker(piece)
        checks = COROUTINE_CHECKS
        if self.takes_all_checks:
            checks = "-bugprone-suspicious-include" + ("," + WITHOUT_ANALYZER if self.analyzer_is_lost_on(piece) else "")
        command = [CLANG_TIDY, "-p", CACHE, "--quiet", f"--header-filter={FILES_SHOWN}", f"--checks={checks}"]
        started = time.monotonic()
        try:
            run = subprocess.run([*command, piece], capture_output=True, text=True, timeout=PIECE_SECONDS_MAX)
            found = own_diagnostics(run.stdout)
            if not found and run.returncode != 0 and not DIAGNOSTIC.search(run.stdout):
                found = run.stdout + run.stderr  # clang-tidy itself failed: say so, do not count it as a pass.
        except subprocess.TimeoutExpired:
            found = f"{piece}: {CLANG_TIDY} took more than {PIECE_SECONDS_MAX} s\n"
        if not found:
            marker.touch()
        return found, time.monotonic() - started


def own_diagnostics(output):
    """The diagnostics located in the checkout. The analyzer reports some inside Asio's headers, where nobody can act."""
    blocks = re.split(r"(?m)^(?=/[^:\n]+:\d+:\d+: (?:warning|error): )", output)
    return "".join(block for block in blocks if DIAGNOSTIC.match(block) and block.startswith(f"{ROOT}/"))


def check_format(sources):
    run = subprocess.run([CLANG_FORMAT, "--dry-run", "-Werror", *sources], cwd=ROOT, capture_output=True, text=True)
    if run.returncode == 0:
        print(f"format: {len(sources)} files are formatted")
        return True
    unformatted = sorted(set(re.findall(r"(?m)^(\S+?):\d+:\d+: error: code should be clang-formatted", run.stderr)))
    print("\n".join(unformatted) if unformatted else run.stderr)
    print(f"format: {len(unformatted)} of {len(sources)} files are not formatted; run 'make format'")
    return False


def check_with(tool):
    return subprocess.run([sys.executable, ROOT / "tools" / tool]).returncode == 0


def changed_pieces(sources, tidy, everything):
    """The pieces that clang-tidy takes, and why."""
    pieces = [piece for piece, files in tidy.pieces.items() if files]
    if everything:
        return pieces, "asked for"
    commit = RECORD.read_text().strip() if RECORD.exists() else ""
    if not re.fullmatch(r"[0-9a-f]{40}", commit) or git("cat-file", "-e", f"{commit}^{{commit}}").returncode != 0:
        return pieces, "no commit is recorded as linted"
    differing = set(git("diff", "--name-only", commit).stdout.split())
    differing |= set(git("ls-files", "--others", "--exclude-standard").stdout.split())
    if rules_of(git("show", f"{commit}:.clang-tidy").stdout) != rules_of((ROOT / ".clang-tidy").read_text()):
        return pieces, ".clang-tidy changed"
    chosen = set()
    for name in sorted(differing & set(sources)):
        if COROUTINE.search((ROOT / name).read_bytes()):
            chosen |= pieces_that_show(ROOT / name, pieces, tidy)
    return sorted(chosen), f"differ from {commit[:10]}"


def rules_of(text):
    """The lines of .clang-tidy without its comments."""
    return [line for line in text.splitlines() if not line.lstrip().startswith("#")]


def pieces_that_show(path, pieces, tidy):
    """The pieces through which clang-tidy sees a file: a header with its own .cc, else its test, else the first that includes it."""
    for candidate in (path.with_suffix(".cc"), path.with_name(path.stem + "_test.cc")):
        having = {piece for piece in pieces if candidate in tidy.pieces[piece]}
        if having or path.suffix == ".cc":
            return having
    return set([piece for piece in pieces if path in tidy.includes.closure_of(piece)][:1])


def run_tidy(tidy, work, jobs):
    """Runs pieces in parallel, printing progress and what is found. Returns the pieces with findings."""
    waiting = [piece for piece in work if not tidy.marker(piece).exists()]
    print(f"clang-tidy: {len(work)} pieces, {len(work) - len(waiting)} of them remembered, {jobs} at a time", flush=True)
    bad = []
    said = set()  # A header's finding comes from every piece that includes it.
    with concurrent.futures.ThreadPoolExecutor(jobs) as pool:
        futures = {pool.submit(tidy.check, piece): piece for piece in waiting}
        for done, future in enumerate(concurrent.futures.as_completed(futures), 1):
            piece = futures[future]
            found, seconds = future.result()
            if found:
                bad.append(piece)
                print(found.rstrip() if found not in said else f"the same in {piece}", flush=True)
                said.add(found)
            names = ", ".join(sorted(path.relative_to(ROOT).as_posix() for path in tidy.pieces[piece])[:2])
            print(f"  {done}/{len(waiting)} {names}{' ...' if len(tidy.pieces[piece]) > 2 else ''}: {seconds:.0f} s", flush=True)
    return bad


def record_head():
    changed = git("status", "--porcelain", "--", "*.cc", "*.h", ".clang-tidy", "*.cmake", "*CMakeLists.txt").stdout.strip()
    if changed:
        print("not recorded: the checkout has uncommitted changes, so what was linted is no commit")
        return
    commit = git("rev-parse", "HEAD").stdout.strip()
    RECORD.write_text(commit + "\n")
    print(f"recorded {commit[:10]} in .ci/last-linted-commit")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--all", action="store_true", help="all checks on every file; record HEAD when nothing is found")
    parser.add_argument("--jobs", type=int, default=os.cpu_count())
    parser.add_argument("--build", type=pathlib.Path, default=ROOT / "build" / "release")
    arguments = parser.parse_args()
    started = time.monotonic()

    sources = tracked_sources()
    tidy = Tidy(arguments.build.resolve(), arguments.all)
    failed = []
    if not check_format(sources):
        failed.append("format")
    if not check_with("check_layers.py"):
        failed.append("layers")
    if not check_with("check_docs.py"):
        failed.append("docs")
    if not check_with("check_scripts.py"):
        failed.append("scripts")

    built = set().union(*tidy.pieces.values())
    for name in sources:
        if name.endswith(".cc") and ROOT / name not in built:
            print(f"clang-tidy: skipped {name}: {arguments.build.name} does not build it")
    work, why = changed_pieces(sources, tidy, arguments.all)
    print(f"clang-tidy: {'all' if arguments.all else 'coroutine'} checks on {len(work)} pieces ({why})")
    bad = run_tidy(tidy, work, arguments.jobs)
    if bad:
        failed.append(f"clang-tidy ({len(bad)} pieces)")

    took = time.monotonic() - started
    if failed:
        print(f"lint: FAILED in {took:.0f} s: {', '.join(failed)}")
        return 1
    if arguments.all:
        record_head()
    print(f"lint: nothing found in {took:.0f} s")
    return 0


if __name__ == "__main__":
    sys.exit(main())
