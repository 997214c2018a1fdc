"""Kept: what a long benchmark has measured so far, so that it goes on where it was stopped."""

import json
import os

from bench_lib import WORK
from node import POSTHORN


class Kept:
    """Values by name in build/bench/NAME.json. They are forgotten when the program or the `settings` are others."""

    def __init__(self, name, settings, fresh=False):
        self.path = os.path.join(WORK, name + ".json")
        program = os.stat(POSTHORN)
        self.head = {"program": [program.st_size, program.st_mtime_ns], **settings}
        self.values = {}
        if not fresh and os.path.exists(self.path):
            with open(self.path) as file:
                stored = json.load(file)
            if stored["head"] == self.head:
                self.values = stored["values"]
                print(f"  goes on behind {len(self.values)} measurements of {self.path} (--fresh begins anew)", flush=True)

    def get(self, name, measure):
        """The value of that name; if there is none yet, what measure() gives."""
        if name not in self.values:
            self.values[name] = measure()
            with open(self.path + ".new", "w") as file:
                json.dump({"head": self.head, "values": self.values}, file)
            os.replace(self.path + ".new", self.path)
        return self.values[name]
