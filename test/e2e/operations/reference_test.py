"""The reference tables and the console's types follow from the declarations. With POSTHORN_WRITE_DOCS it writes them."""

import os
import pathlib
import sys
from collections.abc import Iterator, Sequence
from typing import Any

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.api_client import ApiClient
from fixtures.cluster_case import run_cluster_tests
from fixtures.organisation import Json, OrganisationCase
from fixtures.posthorn_node import ROOT

sys.path.append(os.path.join(ROOT, "tools/docs"))
from reference_tables import generated_files


def objects_in(value: Any) -> Iterator[Json]:
    if isinstance(value, dict):
        yield value
    for member in value.values() if isinstance(value, dict) else value if isinstance(value, list) else []:
        yield from objects_in(member)


class ReferenceTest(OrganisationCase):
    def setUp(self) -> None:
        super().setUp()
        self.start()
        self.document: Json = ApiClient(self).call("GET", "/openapi.json")

    def test_the_generated_files_are_current(self) -> None:
        def run(words: Sequence[str], stdin: str) -> str:
            return self.posthorn(*words, stdin=stdin)

        calls, state = self.node.call("node.operations"), self.node.call("node.account_state")
        for path, text in generated_files(pathlib.Path(ROOT), run, calls, state, self.document).items():
            if "POSTHORN_WRITE_DOCS" in os.environ:
                path.write_text(text)
            with self.subTest(path=path.name):
                self.assertTrue(path.read_text() == text, f"{path} differs from the declarations: run `make docs`")

    def test_the_document_has_no_undescribed_object(self) -> None:
        for schema in objects_in(self.document):
            if schema.get("type") == "object":
                self.assertTrue(schema.get("properties") or schema.get("additionalProperties") or "maxProperties" in schema, schema)


if __name__ == "__main__":
    run_cluster_tests()
