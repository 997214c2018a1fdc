#!/usr/bin/env python3
"""Writes the SPF test suite (YAML) as lines that a test reads without a YAML library.

  scenario NAME
  record NAME TYPE DATA...     TYPE is A, AAAA, MX, PTR or TXT. Each string of a TXT record is a field.
  alias NAME TARGET            CNAME.
  fail NAME TYPE               The question gets no answer.
  case NAME
  client IP
  helo NAME
  sender ADDRESS
  result WORD...               Each of them is right.
  explanation TEXT             DEFAULT: the domain has none that can be used.

Fields are parted by tabs; a backslash begins \\xNN. A scenario's records stand before its cases.

Usage: spf_cases.py SUITE.yml >CASES   (needs python3-yaml)
"""

import sys

import yaml

TYPES = ["A", "AAAA", "MX", "PTR", "TXT"]


def escape(field):
    """YAML's "\\xNN" is a character up to U+00FF, and stands for a byte."""
    raw = str(field).encode("latin-1")
    text = "".join(chr(b) if 32 <= b < 127 and b != 92 else f"\\x{b:02x}" for b in raw)
    return text[:-1] + "\\x20" if text.endswith(" ") else text  # Editors take spaces away at the end of a line.


def line(*fields):
    return "\t".join(escape(field) for field in fields)


def records_of(entries):
    """(type, [data]) of a name. The suite's SPF records are TXT records, unless the name has TXT records of its own."""
    own = [(kind, data) for entry in entries if isinstance(entry, dict) for kind, data in entry.items()]
    has_txt = any(kind == "TXT" for kind, _ in own)
    for kind, data in own:
        if kind == "SPF":
            kind = "TXT" if not has_txt else None
        if kind in TYPES and data != "NONE":
            yield kind, data if isinstance(data, list) else [data]


def ends(name, aliases):
    """Whether the CNAMEs behind a name lead somewhere."""
    seen = set()
    while name in aliases and name not in seen:
        seen.add(name)
        name = aliases[name]
    return name not in seen


def zone_lines(zone):
    zone = {str(name).lower(): entries for name, entries in zone.items()}
    aliases = {
        name: entry["CNAME"].lower().rstrip(".")
        for name, entries in zone.items()
        for entry in entries
        if isinstance(entry, dict) and "CNAME" in entry
    }
    for name, entries in zone.items():
        records = list(records_of(entries))
        for kind, data in records:
            yield line("record", name, kind, *data)
        if name in aliases and ends(name, aliases):
            yield line("alias", name, aliases[name])
        elif name in aliases or "TIMEOUT" in entries:
            for kind in TYPES:
                if kind not in [own for own, _ in records]:
                    yield line("fail", name, kind)


def case_lines(name, case):
    results = case["result"]
    yield line("case", name)
    yield line("client", case["host"])
    yield line("helo", case["helo"])
    yield line("sender", case["mailfrom"])
    yield line("result", *(results if isinstance(results, list) else [results]))
    if "explanation" in case:
        yield line("explanation", case["explanation"])


def main():
    with open(sys.argv[1], encoding="utf-8") as suite:
        scenarios = [scenario for scenario in yaml.safe_load_all(suite) if scenario]
    for scenario in scenarios:
        print(line("scenario", scenario["description"]))
        print("\n".join(zone_lines(scenario["zonedata"])))
        for name, case in scenario["tests"].items():
            print("\n".join(case_lines(name, case)))


if __name__ == "__main__":
    main()
