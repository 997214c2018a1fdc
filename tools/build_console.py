#!/usr/bin/env python3
"""Bundles the web console (web/) with esbuild, and writes FOLDER/console_files.cc, which has all its files.

Usage: build_console.py FOLDER
"""

import json
import os
import pathlib
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parent.parent
WEB = ROOT / "web"
BUILT_IN_LANGUAGE = "en"  # Its texts are in the script. Those of others are fetched when they are chosen.


def read_texts() -> dict[str, dict[str, str]]:
    """By language."""
    texts = {}
    for path in sorted((WEB / "texts").glob("*.json")):
        try:
            texts[path.stem] = json.loads(path.read_bytes())
        except ValueError as error:
            sys.exit(f"{path.relative_to(ROOT)} is not valid JSON: {error}")
    return texts


def bundle(entry: str, modules: pathlib.Path, *options: str) -> bytes:
    command = ["esbuild", entry, "--bundle", "--minify", "--charset=utf8", "--log-level=warning", *options]
    return subprocess.run(command, cwd=WEB, env=os.environ | {"NODE_PATH": str(modules)}, stdout=subprocess.PIPE, check=True).stdout


def licences(modules: pathlib.Path) -> bytes:
    """A comment with those of the bundled packages, which ask to be in each copy."""
    names = json.loads((WEB / "package.json").read_bytes())["dependencies"]
    return b"".join(b"/*! %s\n%s*/\n" % (name.encode(), (modules / name / "LICENSE").read_bytes()) for name in names)


def make_files(modules: pathlib.Path) -> dict[str, bytes]:
    texts = read_texts()
    languages = json.dumps({language: its.get("language.name", language) for language, its in texts.items()})
    files = {path.name: path.read_bytes() for path in sorted((WEB / "static").iterdir())}
    script = bundle("src/main.tsx", modules, "--format=esm", "--target=es2020", f"--define:LANGUAGES={languages}")
    files["app.js"] = licences(modules) + script
    files["app.css"] = bundle("src/styles/app.css", modules)
    for language in sorted(texts.keys() - {BUILT_IN_LANGUAGE}):
        files[f"{language}.json"] = json.dumps(texts[language], ensure_ascii=False, separators=(",", ":")).encode()
    return files


def source_of(files: dict[str, bytes]) -> str:
    lines = ['#include "admin/console/console_files.h"', "", "std::span<const admin::ConsoleFile> admin::ConsoleFiles() {"]
    rows = []
    for number, (name, content) in enumerate(files.items()):
        lines.append(f"  static const unsigned char file{number}[] = {{{','.join(map(str, content))}}};")
        rows.append(f'{{"{name}", {{reinterpret_cast<const char*>(file{number}), sizeof file{number}}}}}')
    return "\n".join([*lines, f"  static const ConsoleFile all[] = {{{', '.join(rows)}}};", "  return all;", "}", ""])


def main() -> None:
    folder = pathlib.Path(sys.argv[1]).resolve()
    try:
        subprocess.run([str(ROOT / "scripts/install-npm-packages.sh"), "web", str(folder / "npm"), "--omit=dev"], check=True)
        files = make_files(folder / "npm" / "node_modules")
    except FileNotFoundError as error:
        sys.exit(f"{error.filename} is missing; run 'scripts/install-dependencies.sh build'")
    except subprocess.CalledProcessError:
        sys.exit("the web console cannot be built; the reason is above")
    (folder / "console_files.cc").write_text(source_of(files))


if __name__ == "__main__":
    main()
