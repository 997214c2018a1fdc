#!/usr/bin/env python3
"""Takes the two pictures of the README, from a node that has had a day of made mail. Needs `make peers`."""

import math
import os
import pathlib
import random
import shutil
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from console.console_case import ConsoleCase, letter
from console.sample_site import fill_site
from fixtures.cluster_case import run_cluster_tests
from fixtures.organisation import ALICE, BOB
from fixtures.posthorn_node import POSTHORN, ROOT, preload_faketime

QUARTERS = 96


class ReadmePictures(ConsoleCase):
    def make_node(self, *arguments, **options):
        program = ["env", preload_faketime(), f"FAKETIME_TIMESTAMP_FILE={self.set_clock(QUARTERS)}", "FAKETIME_NO_CACHE=1",
                   "DONT_FAKE_MONOTONIC=1", POSTHORN]
        return super().make_node(*arguments, program=program, **options)

    def set_clock(self, quarters_ago):
        path = os.path.join(self.folder, "clock")
        os.replace(self.file("next-clock", f"-{quarters_ago * 900}"), path)
        return path

    def pass_a_day(self):
        chance = random.Random(1)
        for quarter in range(QUARTERS):
            self.set_clock(QUARTERS - quarter)
            hour = (time.time() / 3600 + quarter / 4) % 24
            busy = max(0, math.sin(math.pi * (hour - 6) / 13))
            for number in range(round(4 + 14 * busy + chance.uniform(0, 4))):
                self.receive(f"{'A lottery' if number < 3 and chance.random() < 0.4 else 'Order'} {quarter}-{number}", BOB)
            for number in range(round(5 * busy * chance.uniform(0.5, 1))):
                self.send(letter(f"Reply {quarter}-{number}", BOB, BOB), login=BOB)
            self.node.call("statistics.day")
        self.node.stop()
        for history in pathlib.Path(self.node.folder).rglob("clock-history"):  # Or the Overview would warn of the jumps.
            history.unlink()
        self.node.program = [POSTHORN]
        self.node.start()

    def test_take(self):
        self.start_site('[mta_sts]\nmode = "off"\n')
        self.pass_a_day()
        fill_site(self)
        self.posthorn("backup", os.path.join(self.folder, "backup"))
        self.browser.window(width=1200, height=860)
        self.log_in(ALICE)
        for page, name in (("Overview", "console-overview"), ("Where is my mail?", "console-mail")):
            self.go(page)
            self.browser.picture(name, whole=False)
            shutil.copy(f"{ROOT}/build/e2e-pictures/{name}.png", f"{ROOT}/docs/pictures/{name}.png")


if __name__ == "__main__":
    run_cluster_tests()
