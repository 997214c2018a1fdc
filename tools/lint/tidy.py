"""Runs clang-tidy on chosen files of a build, for tools/lint/lint.py.

Most of clang-tidy's time goes into matching the same library headers, so it takes the files of a target in one piece.
Precompiled headers would save only the parsing, which is a sixth of the time. The findings of a piece are cached under
a hash of everything that they depend on, so a second run takes seconds.
"""

import collections
import concurrent.futures
import hashlib
import json
import pathlib
import re
import shlex
import subprocess
import time
from typing import Iterator, NamedTuple

CLANG_TIDY = "clang-tidy-19"
PIECE_SECONDS_MAX = 1800
# So many pieces of the build become one. With more, two files too often define the same local name.
PARTS_MAX = 3
FILES_SHOWN = r"/(src|test|bench)/.*\.(h|cc)$"
COMPILER_ERROR = "clang-diagnostic-error"

PRECOMPILED = re.compile(r" -Winvalid-pch -Xclang -include-pch -Xclang \S+ -Xclang -include -Xclang \S+")
INCLUDE = re.compile(r'^\s*#\s*include\s*"([^"]+)"', re.MULTILINE)
DIAGNOSTIC = re.compile(r"^(/[^:\n]+):(\d+):\d+: (?:warning|error): .*\[([\w.-]+)[^\[\n]*\]$", re.MULTILINE)


class Finding(NamedTuple):
    file: pathlib.Path
    line: int
    check: str
    text: str  # As clang-tidy printed it, with its notes.


class Piece(NamedTuple):
    """Source files that clang-tidy takes in one run."""
    flags: str  # The compile command without its input and output.
    files: tuple[pathlib.Path, ...]
    # Taken instead if `files` do not compile together: two of them may define the same local name, or one may lack an
    # include that its neighbours in the build have.
    fallbacks: tuple["Piece", ...] = ()


def joined(parts: list[Piece]) -> Piece:
    return parts[0] if len(parts) == 1 else Piece(parts[0].flags, tuple(path for part in parts for path in part.files), tuple(parts))


def findings_in(output: str) -> list[Finding]:
    matches = list(DIAGNOSTIC.finditer(output))
    ends = [match.start() for match in matches[1:]] + [len(output)]
    return [Finding(pathlib.Path(match[1]), int(match[2]), match[3], output[match.start():end].rstrip())
            for match, end in zip(matches, ends)]


class Includes:
    """The project's files that each file includes, directly and through others."""

    def __init__(self, folders: list[pathlib.Path]) -> None:
        self.folders = folders
        self.direct: dict[pathlib.Path, list[pathlib.Path]] = {}

    def direct_of(self, path: pathlib.Path) -> list[pathlib.Path]:
        if path not in self.direct:
            candidates = [[folder / name for folder in [path.parent, *self.folders]] for name in INCLUDE.findall(path.read_text())]
            found = [next((path for path in paths if path.exists()), None) for paths in candidates]
            self.direct[path] = [path.resolve() for path in found if path is not None]
        return self.direct[path]

    def closure_of(self, *paths: pathlib.Path) -> set[pathlib.Path]:
        """Includes the paths themselves."""
        seen, waiting = set(paths), list(paths)
        while waiting:
            for included in self.direct_of(waiting.pop()):
                if included not in seen:
                    seen.add(included)
                    waiting.append(included)
        return seen


class Build:
    """The pieces in which a configured build folder compiles the sources."""

    def __init__(self, root: pathlib.Path, folder: pathlib.Path) -> None:
        self.root = root
        self.includes = Includes([root / "src", root / "test"])
        self.pieces: list[Piece] = []
        self.compiled: set[pathlib.Path] = set()
        for row in json.loads((folder / "compile_commands.json").read_text()):
            source = pathlib.Path(row["file"])
            parts = self.includes.direct_of(source) if source.parent.name == "Unity" else [source]
            # Generated files are left out, and a file that several targets compile is taken once.
            files = tuple(path for path in parts if folder not in path.parents and path not in self.compiled and path.exists())
            if files:
                self.pieces.append(Piece(PRECOMPILED.sub("", row["command"].rpartition(" -o ")[0]), files))
                self.compiled |= set(files)

    def pieces_for(self, wanted: set[pathlib.Path]) -> list[Piece]:
        """Pieces of as few files as are needed to show all wanted files to clang-tidy."""
        chosen = wanted & self.compiled
        shown = self.includes.closure_of(*chosen)
        for header in sorted(path for path in wanted if path.suffix == ".h"):
            if header not in shown and (source := self.source_that_includes(header)):
                chosen.add(source)
                shown |= self.includes.closure_of(source)
        by_flags = collections.defaultdict(list)
        for piece in self.pieces:
            if files := tuple(path for path in piece.files if path in chosen):
                by_flags[piece.flags].append(piece if files == piece.files else Piece(piece.flags, files, (piece,)))
        return [joined(parts[at:at + PARTS_MAX]) for parts in by_flags.values() for at in range(0, len(parts), PARTS_MAX)]

    def source_that_includes(self, header: pathlib.Path) -> pathlib.Path | None:
        """The header's own source file, else its test, else the first file that includes it."""
        candidates = [header.with_suffix(".cc"), header.with_name(f"{header.stem}_test.cc"), *sorted(self.compiled)]
        return next((path for path in candidates if path in self.compiled and header in self.includes.closure_of(path)), None)


class Tidy:
    """Runs clang-tidy on pieces and caches what it prints."""

    def __init__(self, build: Build, cache: pathlib.Path) -> None:
        self.build = build
        self.cache = cache
        self.config = build.root / ".clang-tidy"
        self.version = subprocess.run([CLANG_TIDY, "--version"], capture_output=True, text=True, check=True).stdout
        cache.mkdir(parents=True, exist_ok=True)

    def check_all(self, pieces: list[Piece], jobs: int) -> Iterator[tuple[Piece, list[Finding], float]]:
        """Each piece with its findings and the seconds that it took, in the order in which they finish."""
        def timed(piece: Piece) -> tuple[Piece, list[Finding], float]:
            started = time.monotonic()
            return piece, self.check(piece), time.monotonic() - started
        with concurrent.futures.ThreadPoolExecutor(jobs) as pool:
            for future in concurrent.futures.as_completed([pool.submit(timed, piece) for piece in pieces]):
                yield future.result()

    def check(self, piece: Piece) -> list[Finding]:
        seen = sorted(self.build.includes.closure_of(*piece.files))
        # A piece includes .cc files on purpose. The analyzer does not know coroutines and finds nothing in tests.
        is_test = any(path.name.endswith(("_test.cc", "_fuzz.cc")) for path in piece.files)
        checks = "-bugprone-suspicious-include" + (",-clang-analyzer-*" if is_test or self.build.root / "src/async/asio.h" in seen else "")
        inputs = (self.version, rules_of(self.config.read_text()), checks, piece.flags, piece.files, [path.read_text() for path in seen])
        # The analyzer looks into included .cc files only if the name of the including file has this word.
        source = self.cache / f"UnifiedSource-{hashlib.sha256(repr(inputs).encode()).hexdigest()[:40]}.cxx"
        if source.with_suffix(".out").exists():
            return findings_in(source.with_suffix(".out").read_text())
        source.write_text("".join(f'#include "{path}"\n' for path in piece.files))
        if piece.fallbacks and not compiles(piece, source):
            return [finding for fallback in piece.fallbacks for finding in self.check(fallback)]
        return self.run(piece, source, checks)

    def run(self, piece: Piece, source: pathlib.Path, checks: str) -> list[Finding]:
        command = [CLANG_TIDY, "--quiet", f"--config-file={self.config}", f"--header-filter={FILES_SHOWN}", f"--checks={checks}",
                   str(source), "--", *compiler_of(piece)[1:]]
        try:
            done = subprocess.run(command, capture_output=True, text=True, errors="replace", timeout=PIECE_SECONDS_MAX)
        except subprocess.TimeoutExpired:
            return [Finding(piece.files[0], 1, COMPILER_ERROR, f"{piece.files[0]}: {CLANG_TIDY} took more than {PIECE_SECONDS_MAX} s")]
        findings = findings_in(done.stdout)
        if done.returncode != 0 and (done.returncode != 1 or not findings):
            return [Finding(piece.files[0], 1, COMPILER_ERROR, f"{piece.files[0]}: {CLANG_TIDY} failed:\n{done.stdout}{done.stderr}")]
        source.with_suffix(".out").write_text(done.stdout)
        return findings


def compiler_of(piece: Piece) -> list[str]:
    """Warnings are left to the build: -Wshadow would find names of files that it never compiles together."""
    return [*shlex.split(piece.flags), "-w"]


def compiles(piece: Piece, source: pathlib.Path) -> bool:
    failed = source.with_suffix(".failed")
    command = [*compiler_of(piece), "-fsyntax-only", "-Wfatal-errors", str(source)]
    if not failed.exists() and subprocess.run(command, capture_output=True).returncode != 0:
        failed.touch()
    return not failed.exists()


def rules_of(config: str) -> list[str]:
    """The lines of .clang-tidy without its comments."""
    return [line for line in config.splitlines() if not line.lstrip().startswith("#")]
