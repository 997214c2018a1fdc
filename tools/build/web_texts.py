"""The texts in web/texts, and which of them a source file of web/src can show."""

import json
import pathlib
import re
import sys
from collections.abc import Callable, Iterable

WEB = pathlib.Path(__file__).resolve().parents[2] / "web"
BUILT_IN_LANGUAGE = "en"  # Its texts are in the scripts. Those of others are fetched when they are chosen.
NOTE = "//"  # The key of a file's comment, which JSON has no syntax for.

Texts = dict[str, dict[str, str]]  # By language and key.


def read_json(path: pathlib.Path) -> dict[str, str]:
    try:
        return {key: text for key, text in json.loads(path.read_bytes()).items() if key != NOTE}
    except ValueError as error:
        sys.exit(f"{path.relative_to(WEB.parent)} is not valid JSON: {error}")


def read_texts(folder: pathlib.Path) -> Texts:
    """Of the files LANGUAGE.json and PART.LANGUAGE.json."""
    texts: Texts = {}
    for path in sorted(folder.glob("*.json")):
        texts.setdefault(path.stem.rpartition(".")[2], {}).update(read_json(path))
    return texts


def keys_named(sources: Iterable[pathlib.Path], keys: Iterable[str]) -> set[str]:
    """By the whole key, or by its beginning, as in word("state", ...), wordsOf("state", ...) and `state.${...}`."""
    source = "".join(path.read_text() for path in sources)
    strings = set(re.findall(r'"([\w.-]+)"', source))
    kinds = [f"{kind}." for kind in re.findall(r'\bword(?:sOf)?\(\s*"([\w.]+)"', source)]
    beginnings = tuple(kinds + re.findall(r"`(\w+\.[\w.]*)\$\{", source))
    return {key for key in keys if key in strings or key.startswith(beginnings)}


def reachable(entry: str, imports_of: Callable[[str], Iterable[str]]) -> set[str]:
    found, waiting = {entry}, [entry]
    while waiting:
        new = set(imports_of(waiting.pop())) - found
        found |= new
        waiting += new
    return found
