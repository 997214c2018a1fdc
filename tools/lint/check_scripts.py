#!/usr/bin/env python3
"""Lints the Python and shell scripts: flake8, mypy (tools/ and bench/; tests need no types) and shellcheck.

The scripts that .ci/unchecked-scripts names are left out. Their settings are in setup.cfg.

Usage: check_scripts.py [CHECKOUT]
Prints what the linters find; exit code 1 if that is anything.
"""

import pathlib
import re
import subprocess
import sys

FOLDERS = (".ci", "bench", "cmake", "examples", "packaging", "scripts", "src", "test", "tools")
TYPED_FOLDERS = ("bench/", "tools/")
DATA_FOLDERS = {"corpus", "node_modules", "__pycache__"}
UNCHECKED = ".ci/unchecked-scripts"


def language_of(path: pathlib.Path) -> str | None:
    """By the end of the name, or by the first line if the name has no end."""
    if path.suffix:
        return {".py": "python", ".sh": "shell", ".postinst": "shell", ".postrm": "shell", ".prerm": "shell"}.get(path.suffix)
    with path.open("rb") as file:
        return "shell" if re.match(rb"#!.*\b(ba)?sh\b", file.readline(100)) else None


def scripts_of(root: pathlib.Path) -> dict[str, str]:
    """The language of each script, by its path in the checkout. Asks no git: an unpacked archive is linted too."""
    paths = [path.relative_to(root) for folder in FOLDERS for path in (root / folder).rglob("*") if path.is_file()]
    languages = {path.as_posix(): language_of(root / path) for path in paths if not DATA_FOLDERS & set(path.parts)}
    return {name: language for name, language in sorted(languages.items()) if language is not None}


def passes(root: pathlib.Path, linter: list[str], names: list[str]) -> bool:
    if not names:
        return True
    try:
        return subprocess.run([*linter, *names], cwd=root).returncode == 0
    except FileNotFoundError:
        print(f"{linter[0]} is missing; run 'scripts/install/install-dependencies.sh lint'")
        return False


def main() -> int:
    root = pathlib.Path(sys.argv[1] if len(sys.argv) > 1 else pathlib.Path(__file__).resolve().parents[2])
    scripts = scripts_of(root)
    unchecked = {line for line in (root / UNCHECKED).read_text().splitlines() if line and not line.startswith("#")}
    gone = sorted(unchecked - set(scripts))
    for name in gone:
        print(f"{UNCHECKED}: there is no script {name}; remove its line")
    python = [name for name, language in scripts.items() if language == "python" and name not in unchecked]
    shell = [name for name, language in scripts.items() if language == "shell" and name not in unchecked]
    results = [passes(root, ["flake8"], python), passes(root, ["shellcheck", "--external-sources"], shell)]
    # A run for each folder: both have modules of one name, which mypy does not take together.
    for folder in TYPED_FOLDERS:
        results.append(passes(root, ["mypy"], [name for name in python if name.startswith(folder)]))
    if gone or not all(results):
        return 1
    print(f"scripts: nothing found in {len(python)} of Python and {len(shell)} of the shell")
    return 0


if __name__ == "__main__":
    sys.exit(main())
