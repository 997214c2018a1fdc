#!/usr/bin/env python3
"""All copies of a meeting agree with a model after each random action, and a click claims only mail that arrives.

Organizers, guests, a room, a list and an outsider act as the web page, Thunderbird, DAVx5, Outlook and Google would. All mail
of an action arrives before the next one, so no messages cross. meeting_game.py has the actions, and meeting_model.py the rules.

POSTHORN_SEED=N replays one seed. POSTHORN_RANDOM_SECONDS=N tries new seeds for that long.
"""

import os
import random
import sys
import time
from collections.abc import Iterator

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from dav.invitations_test import InvitationCase
from dav.meeting_game import Game
from dav.meeting_site import Site
from fixtures.run_tests import run_tests

SAMPLE = (1, 2, 3)
STEPS = 40  # Each may use up one of a meeting's TIMES_OF_WEEK.


def seeds() -> Iterator[int]:
    if seed := os.environ.get("POSTHORN_SEED"):
        yield int(seed)
    elif seconds := int(os.environ.get("POSTHORN_RANDOM_SECONDS") or 0):
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            yield random.randrange(1 << 32)
    else:
        yield from SAMPLE


class AgreementTest(InvitationCase):
    def test_all_copies_agree_after_each_random_action(self) -> None:
        for seed in seeds():
            print(f"POSTHORN_SEED={seed}", flush=True)
            Game(Site(self), seed).play(STEPS)
            # Each seed has a node of its own, so that a replay begins in the same state.
            self.doCleanups()
            self.setUp()


if __name__ == "__main__":
    run_tests()
