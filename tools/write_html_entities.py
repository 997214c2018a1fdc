#!/usr/bin/env python3
"""Writes src/mail/html/html_entities_data.cc from Python's copy of the HTML standard's named character references.

The standard says that this list will not change, so the file is committed and the build does not need Python.
"""

import html.entities
import pathlib
import textwrap

TARGET = pathlib.Path(__file__).resolve().parent.parent / "src/mail/html/html_entities_data.cc"


def main() -> None:
    entries = (f"{name}={text.encode().hex()}" for name, text in sorted(html.entities.html5.items()))
    lines = "\n".join(f'    "{line} "' for line in textwrap.wrap(" ".join(entries), 112))
    TARGET.write_text(f"""// Written by tools/write_html_entities.py.
//
// The named character references of the HTML Living Standard, §13.5. Copyright WHATWG (Apple, Google, Mozilla,
// Microsoft), CC BY 4.0.
#include "mail/html/html_entities.h"

namespace mail {{

// clang-format off
constinit const std::string_view kHtmlEntities =
{lines};
// clang-format on

}}  // namespace mail
""")


if __name__ == "__main__":
    main()
