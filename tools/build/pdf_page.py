"""The files with which the webmail shows a PDF file (docs/decisions/0155-webmail-libraries.md), for build_console.py."""

import base64
import json
import pathlib
import re
import subprocess

# By PDF.js's name for each kind, its folder and the files that are taken. The PDF standard names no map for UTF-8 or UTF-32,
# and browsers have fonts for all but the symbols.
DATA = {"cMapUrl": ("cmaps", r"(?!.*(UTF8|UTF32|2004)).*\.bcmap"),
        "standardFontDataUrl": ("standard_fonts", r"Foxit(Dingbats|Symbol)\.pfb"),
        "wasmUrl": ("wasm", r"(jbig2|openjpeg)\.wasm")}
LICENCES = ("LICENSE", "cmaps/LICENSE", "standard_fonts/LICENSE_FOXIT", "wasm/LICENSE_JBIG2", "wasm/LICENSE_PDFJS_JBIG2",
            "wasm/LICENSE_OPENJPEG", "wasm/LICENSE_PDFJS_OPENJPEG")


def script_of(web: pathlib.Path, entry: str) -> str:
    """Not a module, since a page without an origin cannot start a worker from one."""
    return subprocess.run(["esbuild", entry, "--bundle", "--minify", "--log-level=error", "--preserve-symlinks", "--legal-comments=none",
                           "--format=iife", "--target=es2022"], cwd=web, check=True, stdout=subprocess.PIPE, text=True).stdout


def with_pdf_page(files: dict[str, bytes], web: pathlib.Path) -> dict[str, bytes]:
    """The script stands in the page, whose policy can therefore forbid every request."""
    package = web / "node_modules/pdfjs-dist"
    parser = json.dumps(script_of(web, "node_modules/pdfjs-dist/legacy/build/pdf.worker.mjs")).replace("</", "<\\/")
    script = f"const PARSER={parser};{script_of(web, 'src/mail/pdf/page.ts')}".replace("<!--", "\\x3c!--")
    added = {"pdf.html": files["pdf.html"].replace(b"<!-- bundle -->", f"<script>{script}</script>".encode()),
             "licences.txt": files["licences.txt"] + b"".join(b"pdfjs-dist/%s\n%s\n" % (name.encode(), (package / name).read_bytes())
                                                              for name in LICENCES)}
    for kind, (folder, names) in DATA.items():
        paths = (path for path in sorted((package / folder).iterdir()) if re.fullmatch(names, path.name))
        added[f"pdf-{kind}.json"] = json.dumps({path.name: base64.b64encode(path.read_bytes()).decode() for path in paths}).encode()
    return files | added
