#!/usr/bin/env python3
"""docs/reference/log-events.md says of every event that the program logs as a warning or an error what it means, and
docs/guide/install.md leads clients to ports that the package's configuration has keys for."""

import pathlib
import re
import sys

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent


def events():
    """Event names, each with a place where it is logged."""
    found = {}
    for path in sorted((ROOT / "src").rglob("*.cc")):
        if path.stem.endswith(("_test", "_fuzz")):
            continue
        for match in re.finditer(r'\bLog(?:Warning|Error)\(\s*"([a-z_]+)"', path.read_text()):
            found.setdefault(match.group(1), path.relative_to(ROOT))
    return found


def ports_without_key(page):
    """Of the page's SRV records, those that no `listen` or `listen_tls` of the package's configuration is shown with."""
    records = set(re.findall(r"`0 \d+ (\d+) [\w.]+`", page))
    assert records, "no SRV record found: this test reads the page wrongly"
    return records - set(re.findall(r':(\d+)"', (ROOT / "packaging/posthorn.toml").read_text()))


def main():
    page = (ROOT / "docs/reference/log-events.md").read_text()
    found = events()
    missing = {event: path for event, path in found.items() if f"`{event}`" not in page}
    for event, path in missing.items():
        print(f"docs/reference/log-events.md lacks {event} ({path})")
    if len(found) < 20:
        print(f"only {len(found)} events found: this test reads the sources wrongly")
        return 1
    ports = ports_without_key((ROOT / "docs/guide/install.md").read_text())
    for port in ports:
        print(f"docs/guide/install.md has an SRV record for port {port}, which packaging/posthorn.toml does not know")
    if missing or ports:
        return 1
    print(f"docs/reference/log-events.md explains {len(found)} events")
    return 0


if __name__ == "__main__":
    sys.exit(main())
