#!/usr/bin/env python3
"""Bundles the web console and the webmail (web/) with esbuild, and writes FOLDER/console_files.cc, which has all their files.

Usage: build_console.py FOLDER
       build_console.py --webmail FOLDER   writes only the webmail, as plain files, with the packages in web/node_modules
"""

import base64
import gzip
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import urllib.parse
from collections.abc import Callable, Iterable
from typing import Any

from pdf_page import with_pdf_page
from web_texts import BUILT_IN_LANGUAGE, WEB, Texts, keys_named, reachable, read_json, read_texts

ROOT = WEB.parent
WEBMAIL_ENTRY, WEBMAIL_WORKER = "src/mail/main.tsx", "src/mail/worker.ts"
# The webmail fetches the style sheet src/mail/NAME/NAME.css and the translations texts/mail/NAME.*.json only with that section.
SECTIONS = "calendar", "contacts", "invitation"
BROTLI_BYTES_MAX = 750_000  # No first page has a larger file, which would cost the build seconds.

Files = dict[str, bytes]


def language_files(texts: Texts, prefix: str = "") -> Files:
    return {f"{prefix}{language}.json": json.dumps(texts[language], ensure_ascii=False, separators=(",", ":")).encode()
            for language in sorted(texts.keys() - {BUILT_IN_LANGUAGE})}


def language_files_by_section(texts: Texts) -> Files:
    def part(is_wanted: Callable[[str], bool]) -> Texts:
        return {language: {key: text for key, text in its.items() if is_wanted(key)} for language, its in texts.items()}
    keys = {name: read_json(WEB / f"texts/mail/{name}.{BUILT_IN_LANGUAGE}.json").keys() for name in SECTIONS}
    files = language_files(part(lambda key: not any(key in its for its in keys.values())))
    for name, its in keys.items():
        files |= language_files(part(its.__contains__), f"{name}.")
    return files


def static_files(folder: pathlib.Path) -> Files:
    return {path.name: path.read_bytes() for path in sorted(folder.iterdir()) if path.is_file()}


class Bundler:
    """Works on a copy of the sources, so that a bundle can get texts of its own."""

    def __init__(self, modules: pathlib.Path, folder: pathlib.Path) -> None:
        self.modules, self.folder = modules, folder
        self.texts = read_texts(WEB / "texts")
        shutil.copytree(WEB, folder, ignore=shutil.ignore_patterns("node_modules"), dirs_exist_ok=True)
        (folder / "node_modules").symlink_to(modules)
        self.inputs: dict[str, dict[str, Any]] = {}  # These two describe the last bundle.
        self.outputs: dict[str, dict[str, Any]] = {}

    def bundle(self, entry: str, *options: str) -> Files:
        out = self.folder / "out"
        shutil.rmtree(out, ignore_errors=True)
        # As a string, because esbuild would make a chunk of its own for an object.
        languages = json.dumps(json.dumps({language: its.get("language.name", language) for language, its in self.texts.items()}))
        subprocess.run(["esbuild", entry, "--bundle", "--minify", "--charset=utf8", "--log-level=warning", "--preserve-symlinks",
                        "--legal-comments=none", "--outdir=out", "--metafile=meta.json", "--format=esm", "--target=es2022",
                        f"--define:LANGUAGES={languages}", *options],
                       cwd=self.folder, check=True)
        meta = json.loads((self.folder / "meta.json").read_bytes())
        self.inputs, self.outputs = meta["inputs"], {os.path.basename(path): facts for path, facts in meta["outputs"].items()}
        return static_files(out)

    def licences(self) -> bytes:
        """Of the packages in the last bundle, which ask to be in each copy."""
        names = sorted({path.split("/")[1] for path in self.inputs if path.startswith("node_modules/")})
        return b"".join(b"%s\n%s\n" % (name.encode(), (self.modules / name / "LICENSE").read_bytes()) for name in names)

    def sources(self) -> set[str]:
        """Our own in the last bundle."""
        return {path for path in self.inputs if path.startswith("src/") and path.endswith((".ts", ".tsx"))}

    def sources_at_start(self, entry: str) -> set[str]:
        def static_imports(path: str) -> list[str]:
            return [one["path"] for one in self.inputs[path]["imports"] if one["kind"] == "import-statement" and one["path"] in self.inputs]
        return reachable(entry, static_imports) & self.sources()

    def keys_named(self, sources: Iterable[str], keys: Iterable[str]) -> set[str]:
        return keys_named((WEB / path for path in sources), keys)

    def spread_texts(self, entry: str, english: dict[str, str]) -> None:
        """The next bundle starts with the texts that it can show at once. A source that is loaded later brings its own."""
        first = self.sources_at_start(entry)
        later = english.keys() - self.keys_named(first, english)
        (self.folder / f"texts/{BUILT_IN_LANGUAGE}.json").write_text(json.dumps({key: english[key] for key in english if key not in later}))
        for path in self.sources() - first:
            if its := {key: english[key] for key in sorted(self.keys_named([path], later))}:
                addition = f'import {{ addTexts }} from "{"../" * path.count("/")}src/core/texts"; addTexts({json.dumps(its)}); '
                (self.folder / path).write_text(addition + (self.folder / path).read_text())


def console_files(bundler: Bundler) -> Files:
    files = static_files(WEB / "static") | language_files(bundler.texts)
    files |= bundler.bundle("src/main.tsx", "--splitting")
    files["app.js"] = b"/*!\n%s*/\n%s" % (bundler.licences(), files.pop("main.js"))
    return files | bundler.bundle("src/styles/app.css")


def webmail_files(bundler: Bundler) -> Files:
    """The names of those in assets/ have a hash of their content."""
    options = ["--splitting", "--entry-names=[name]-[hash]", "--chunk-names=[name]-[hash]"]
    for section in SECTIONS:
        sheet = bundler.bundle(f"src/mail/{section}/{section}.css")[f"{section}.css"].decode()
        options.append(f"--define:{section.upper()}_STYLES={json.dumps(sheet)}")
    bundler.bundle(WEBMAIL_ENTRY, *options)
    own = read_texts(WEB / "texts/mail")
    used = bundler.keys_named(bundler.sources(), bundler.texts[BUILT_IN_LANGUAGE])
    texts = {language: {key: text for key, text in its.items() if key in used} | own.get(language, {})
             for language, its in bundler.texts.items()}
    bundler.spread_texts(WEBMAIL_ENTRY, texts[BUILT_IN_LANGUAGE])
    # esbuild makes a chunk of the files that the same entry points reach. If each part that is loaded later reaches all
    # that the page starts with, then that stays one chunk, and one request.
    for part in {facts.get("entryPoint", "") for facts in bundler.outputs.values()} - {WEBMAIL_ENTRY}:
        if part.startswith("src/"):
            with (bundler.folder / part).open("a") as source:
                source.write(f'import "{"../" * part.count("/")}{WEBMAIL_ENTRY}";\n')
    assets = bundler.bundle(WEBMAIL_ENTRY, *options)
    main = next(name for name, facts in bundler.outputs.items() if WEBMAIL_ENTRY in facts["inputs"] and name.endswith(".js"))
    assets = {name: content for name, content in assets.items() if name == main or not re.fullmatch(r"main-\w+\.js", name)}
    # esbuild puts its own helpers into a chunk without sources, and imports that also where none is used.
    for name in (name for name, facts in bundler.outputs.items() if not facts["inputs"]):
        assets[main] = assets[main].replace(f'import"./{name}";'.encode(), b"")
    # The entry's style sheet has those of all chunks too. It and the icon stand in the page, which saves two requests.
    styles = "".join(content.decode() for name, content in assets.items() if re.fullmatch(r"main-\w+\.css", name))
    icon = (WEB / "static/icon.svg").read_bytes()
    links = [f'<script type="module" src="assets/{main}"></script>',
             f'<link rel="icon" href="data:image/svg+xml,{urllib.parse.quote(icon)}" />', f"<style>{styles}</style>"]
    assets = {f"assets/{name}": content for name, content in assets.items() if name.endswith(".js")}
    files = static_files(WEB / "static/mail") | language_files_by_section(texts) | assets
    files["index.html"] = files["index.html"].replace(b"<!-- bundle -->", "".join(links).encode())
    files["icon.svg"] = icon
    files["licences.txt"] = bundler.licences()
    files = with_pdf_page(files, bundler.folder)
    return files | bundler.bundle(WEBMAIL_WORKER, "--format=iife", f"--define:ASSETS={json.dumps(list(assets))}")


def with_brotli(contents: list[bytes]) -> list[bytes]:
    """Python has no Brotli, but Node.js has, and the build needs that anyway. A large file gets none."""
    script = """for (const line of fs.readFileSync(0, "ascii").split("\\n"))
                  console.log(line && zlib.brotliCompressSync(Buffer.from(line, "base64")).toString("base64"));"""
    contents = [content if len(content) <= BROTLI_BYTES_MAX else b"" for content in contents]
    packed = subprocess.run(["node", "--eval", script], input=b"\n".join(map(base64.b64encode, contents)),
                            stdout=subprocess.PIPE, check=True).stdout
    return [base64.b64decode(line) for line in packed.splitlines()]


def literal_of(content: bytes) -> str:
    escaped = "".join(f"\\{byte:03o}" for byte in content)
    return f'{{"{escaped}", {len(content)}}}'


def source_of(lists: dict[str, Files]) -> str:
    lines = ['#include "admin/console/console_files.h"', '#pragma GCC diagnostic ignored "-Woverlength-strings"']
    for function, files in lists.items():
        lines += [f"std::span<const admin::ConsoleFile> admin::{function}() {{", "  static constexpr ConsoleFile all[] = {"]
        for (name, content), brotli in zip(files.items(), with_brotli(list(files.values())), strict=True):
            lines.append(f'    {{"{name}", {", ".join(map(literal_of, (content, gzip.compress(content, mtime=0), brotli)))}}},')
        lines += ["  };", "  return all;", "}"]
    return "\n".join([*lines, ""])


def write_source(folder: pathlib.Path, scratch: pathlib.Path) -> None:
    subprocess.run([str(ROOT / "scripts/install/install-npm-packages.sh"), "web", str(folder / "npm"), "--omit=dev", "--omit=optional"],
                   check=True)
    bundler = Bundler(folder / "npm" / "node_modules", scratch)
    (folder / "console_files.cc").write_text(source_of({"ConsoleFiles": console_files(bundler), "WebmailFiles": webmail_files(bundler)}))


def write_webmail(folder: pathlib.Path, scratch: pathlib.Path) -> None:
    for name, content in webmail_files(Bundler((WEB / "node_modules").resolve(), scratch)).items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(content)
        print(f"{len(gzip.compress(content)):8} bytes with gzip  {name}")


def main() -> None:
    write = write_webmail if sys.argv[1] == "--webmail" else write_source
    try:
        with tempfile.TemporaryDirectory() as scratch:
            write(pathlib.Path(sys.argv[-1]).resolve(), pathlib.Path(scratch))
    except FileNotFoundError as error:
        sys.exit(f"{error.filename} is missing; run 'scripts/install/install-dependencies.sh build'")
    except subprocess.CalledProcessError:
        sys.exit("the web console cannot be built; the reason is above")


if __name__ == "__main__":
    main()
