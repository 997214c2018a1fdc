"""A clock that a test moves ahead for running nodes (docs/testing.md, "A simulated year")."""

import datetime
import mmap
import pathlib

from fixtures.posthorn_node import POSTHORN


class MovedClock:
    """A node follows it if `program` is its program."""

    def __init__(self, folder):
        path = pathlib.Path(folder, "moved-clock")
        path.write_bytes(bytes(8))
        with path.open("r+b") as file:
            self.lead = memoryview(mmap.mmap(file.fileno(), 8)).cast("q")
        self.program = ["env", f"POSTHORN_TEST_CLOCK={path}", POSTHORN]

    def now(self):
        return datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(seconds=self.lead[0])

    def advance(self, **duration):
        self.lead[0] += int(datetime.timedelta(**duration).total_seconds())
