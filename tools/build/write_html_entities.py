#!/usr/bin/env python3
"""Writes the C++ source of mail::kHtmlEntities from Python's copy of the HTML standard's named character references.

Usage: write_html_entities.py FILE. The build runs it (cmake/html_entities.cmake).
"""

import html.entities
import pathlib
import sys
import textwrap


def main() -> None:
    entries = (f"{name}={text.encode().hex()}" for name, text in sorted(html.entities.html5.items()))
    lines = "\n".join(f'    "{line} "' for line in textwrap.wrap(" ".join(entries), 112))
    pathlib.Path(sys.argv[1]).write_text(f"""// Written by tools/build/write_html_entities.py.
//
// The named character references of the HTML Living Standard, §13.5. Copyright WHATWG (Apple, Google, Mozilla,
// Microsoft), CC BY 4.0.
#include "mail/html/html_entities.h"

namespace mail {{

constinit const std::string_view kHtmlEntities =
{lines};

}}  // namespace mail
""")


if __name__ == "__main__":
    main()
