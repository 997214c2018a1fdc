#!/usr/bin/env python3
"""Checks that each kind of record in src/ has a row in the table of account state, src/accounts/account_state.cc."""

import pathlib
import re
import sys

TABLE = "accounts/account_state.cc"
# These belong to the site or to a domain, and name no account.
OF_NO_ACCOUNT = {"backup-token/", "backups/", "domain/", "domain-id/", "domain-rename/", "policy/", "reports/", "site-id/",
                 "dns-lists/", "findings/", "migrated/", "missing-accounts/", "secret/web-push-key", "stamp/", "statistics/"}
RECORD = re.compile(r"^ +static constexpr std::string_view kName = ([^;]+);(?:(?!\n};).)*?kRecordVersion", re.MULTILINE | re.DOTALL)
CONSTANT = re.compile(r'constexpr std::string_view (k\w+) = ("[^"]*");')


def find_records(source: pathlib.Path) -> dict[str, str]:
    """The file of each kind of record, by its name."""
    texts = {str(path.relative_to(source)): path.read_text() for path in sorted(source.rglob("*"))
             if path.suffix in (".h", ".cc") and not path.stem.endswith(("_test", "_fuzz", "testing"))}
    constants = {name: value for text in texts.values() for name, value in CONSTANT.findall(text)}
    return {constants.get(value.rpartition("::")[2], value).strip('"'): file
            for file, text in texts.items() for value in RECORD.findall(text)}


def find_faults(source: pathlib.Path) -> list[str]:
    listed = [name for names in re.findall(r"\.records = \{([^}]*)\}", (source / TABLE).read_text())
              for name in re.findall(r'"([^"]*)"', names)]
    kinds = [*listed, *OF_NO_ACCOUNT]
    faults = [f"src/{TABLE}: the record {name} is in two rows" for name in sorted(set(listed)) if listed.count(name) > 1]
    return faults + [f"src/{file}: the record {name} has no row in src/{TABLE}" for name, file in find_records(source).items()
                     if not any(name == kind or (kind.endswith("/") and name.startswith(kind)) for kind in kinds)]


if __name__ == "__main__":
    found = find_faults(pathlib.Path(__file__).resolve().parents[2] / "src")
    print("\n".join(found) or "each kind of record has its row")
    sys.exit(bool(found))
