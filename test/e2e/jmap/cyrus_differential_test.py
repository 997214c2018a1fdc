"""Runs the same JMAP calls against Posthorn and Cyrus 3.12. Any difference fails, unless cyrus_differences.py gives its reason.

With DATA=FOLDER it also compares real mail: the *.eml files below that folder, at most PER_FOLDER (100) of each sub-folder.
"""

import collections
import contextlib
import imaplib
import json
import os
import pathlib
import sys
import tempfile
import unittest
from collections.abc import Callable, Iterator
from typing import Any

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from cyrus_differences import KNOWN, Difference, differences
from cyrus_scenario import Json, Scenario
from fixtures import cyrus_server
from fixtures.jmap_client import CORE, MAIL, JmapNode
from fixtures.run_tests import run_tests


@contextlib.contextmanager
def at_posthorn() -> Iterator[Scenario]:
    with JmapNode(volume_size="2GiB") as node, node.client() as client, imaplib.IMAP4("127.0.0.1", node.ports["imap"]) as imap:
        imap.login("alice@example.test", "posthorn")

        def call(method: str, **arguments: Any) -> Json:
            return dict(client.request((method, arguments), using=[CORE, MAIL])[0][1])
        yield Scenario(call, lambda content: client.upload(content).json()["blobId"], lambda blob: client.download(blob).body, imap)


@contextlib.contextmanager
def at_cyrus() -> Iterator[tuple[Scenario, Callable[[], None]]]:
    # In memory, because Cyrus flushes many times for each message.
    with tempfile.TemporaryDirectory(dir="/dev/shm") as folder, cyrus_server.CyrusServer(folder) as cyrus, cyrus.imap() as imap:
        def upload(content: bytes) -> str:
            answer = cyrus.request("POST", f"/jmap/upload/{cyrus_server.LOGIN}/", content, "application/octet-stream")
            return str(json.loads(answer)["blobId"])

        def download(blob: str) -> bytes:
            return cyrus.request("GET", f"/jmap/download/{cyrus_server.LOGIN}/{blob}/blob")
        yield Scenario(cyrus.call, upload, download, imap), cyrus.index


@unittest.skipIf(cyrus_server.why_not(), cyrus_server.why_not() or "")
class CyrusDifferentialTest(unittest.TestCase):
    def check_all_are_explained(self, ours: Scenario, theirs: Scenario, messages: dict[str, bytes]) -> None:
        counts: collections.Counter[str] = collections.Counter()
        unexplained: list[Difference] = []
        self.assertEqual(set(ours.answers), set(theirs.answers))
        for step, answer in ours.answers.items():
            for difference in differences(step, answer, theirs.answers[step], messages.get(step, b"")):
                if reason := next((known.reason for known in KNOWN if known.explains(difference)), None):
                    counts[reason] += 1
                else:
                    unexplained.append(difference)
        print(f"\n{len(ours.answers)} answers were compared.", *(f"{count:6} {reason}" for reason, count in counts.most_common()), sep="\n")
        self.assertFalse(bool(unexplained), "\n".join(["these differences have no reason:", *map(str, unexplained[:200])]))

    def test_the_scenario(self) -> None:
        with at_posthorn() as ours, at_cyrus() as (theirs, index):
            ours.run(lambda: None)
            theirs.run(index)
        self.check_all_are_explained(ours, theirs, {})

    @unittest.skipUnless(os.environ.get("DATA"), "DATA names no folder of mail")
    def test_real_mail(self) -> None:
        messages = cyrus_server.real_mail(pathlib.Path(os.environ["DATA"]), int(os.environ.get("PER_FOLDER", "100")))
        self.assertTrue(messages, "the folder has no *.eml files")
        with at_posthorn() as ours, at_cyrus() as (theirs, _):
            ours.read_real_mail(messages)
            theirs.read_real_mail(messages)
        self.check_all_are_explained(ours, theirs, messages)


if __name__ == "__main__":
    run_tests()
