"""Hypothesis plans the life of a seed, and shrinks a life that has failed.

Hypothesis expects examples that take milliseconds: it begins with tiny ones, and tries thousands while it shrinks. Planning
is that cheap, but playing is not. So its state machine only plans, and the few plans that are worth it are played.
"""

import collections
import contextlib
import functools
import itertools
import random
import shutil
import time
from dataclasses import dataclass

import hypothesis
from hypothesis import stateful, strategies

from life import topics
from life.plan import OPERATIONS, Life
from life.player import play

FIRST_USERS = 3
OPERATIONS_PER_LIFE = 80
TOUR_ATTEMPTS = 20
REPEAT_STEPS_MAX = 2  # A tour has each longer operation only once.
SETTINGS = hypothesis.settings(max_examples=1000, stateful_step_count=300, deadline=None, database=None, report_multiple_bugs=False,
                               suppress_health_check=list(hypothesis.HealthCheck), verbosity=hypothesis.Verbosity.quiet,
                               phases=[hypothesis.Phase.generate, hypothesis.Phase.shrink])


class Finished(BaseException):
    """Ends a run of Hypothesis, which would take an Exception for a failure."""


class LifeFails(Exception):
    """Tells Hypothesis that this example fails."""


def plan_tour(founded, names, rng):
    """Steers a life through all operations, because chance alone hardly ever draws each of them while it applies."""
    def lives_after(earlier, choices):
        for name in rng.sample(choices, len(choices)):
            if (later := earlier.after((name, rng.randbytes(4)))) is not earlier:
                yield later

    def repeats_after(earlier):
        return (later for later in lives_after(earlier, names) if len(later.steps) <= len(earlier.steps) + REPEAT_STEPS_MAX)

    # A life can run into a dead end, such as a site in which no account may get a name any more. Then another one is begun.
    for life in [founded] * TOUR_ATTEMPTS:
        for _ in range(3 * len(names) // 2):
            missing = sorted(set(names) - {name for name, _ in life.draws[FIRST_USERS:]})
            if not missing:
                return life
            # If no missing operation applies, repeat one after which one does, or else any.
            preparing = (later for later in repeats_after(life) if any(lives_after(later, missing)))
            life = next(itertools.chain(lives_after(life, missing), preparing, repeats_after(life)))
    raise AssertionError(f"these operations are never applicable: {missing}")


@dataclass(frozen=True)
class Search:
    seed: int
    node_count: int
    is_tour: bool = False  # The life has each operation but the slowest, and few repeats.

    def plan(self):
        """The tour, or else the first complete life that Hypothesis generates."""
        if self.is_tour:
            return plan_tour(self._founded(), list(self._operations()), random.Random(self.seed))

        def stop_if_complete(life):
            if len(life.draws) == FIRST_USERS + OPERATIONS_PER_LIFE:
                raise Finished(life)
        try:
            self.explore(stop_if_complete)
        except Finished as finished:
            return finished.args[0]
        raise AssertionError("no life is complete")

    def explore(self, observe):
        """Calls `observe` with each plan after each of its operations."""
        names = [name for name, operation in self._operations().items() for _ in range(operation.weight)]

        class SiteLife(stateful.RuleBasedStateMachine):
            life = self._founded()

            # One rule serves all operations, because rules have no weights.
            @stateful.rule(name=strategies.sampled_from(names), dice=strategies.binary(min_size=4, max_size=4))
            def operate(self, name, dice):
                self.life = self.life.after((name, dice))
                observe(self.life)
        stateful.run_state_machine_as_test(hypothesis.seed(self.seed)(SiteLife), settings=SETTINGS)

    def _founded(self):
        topics.load_all()
        return functools.reduce(Life.after, [("add_user", bytes([number])) for number in range(FIRST_USERS)], Life(self.node_count))

    def _operations(self):
        topics.load_all()
        return {name: operation for name, operation in sorted(OPERATIONS.items())
                if operation.nodes_min <= self.node_count and not (self.is_tour and self.node_count > operation.tour_nodes_max)}


class Shrinker:
    """Looks for a shorter life that fails at the same operation. It begins no new one after `seconds`."""

    def __init__(self, search, failure, seconds):
        self.search = search
        self.original = self.shortest = failure
        self.deadline = time.monotonic() + seconds
        self.played = set()
        self.verdicts = {}  # Hypothesis needs the same one each time, also for a race.

    def run(self):
        with contextlib.suppress(Finished, LifeFails):
            # Hypothesis would remove the irrelevant operations one by one. Whole kinds save most of those lives.
            for name, _ in collections.Counter(name for name, _ in self._draws()).most_common():
                needed = (*self._draws()[:FIRST_USERS], self._draws()[-1])
                self._fails([draw for draw in self._draws() if draw[0] != name or draw in needed])
            if not self.search.is_tour:
                self.search.explore(self._judge)  # The seed leads to the same life again, which now fails without being played.
        return self.shortest

    def _draws(self):
        return self.shortest.steps[-1].draws

    def _judge(self, life):
        if life.draws not in self.verdicts:
            self.verdicts[life.draws] = self._fails([draw for draw in life.draws if draw in self._draws()])
        if self.verdicts[life.draws]:
            raise LifeFails

    def _fails(self, draws):
        if time.monotonic() > self.deadline:
            raise Finished
        if draws[-1] != self._draws()[-1] or len(draws) >= len(self._draws()):
            return tuple(draws) == self._draws()
        life = functools.reduce(Life.after, draws, Life(self.search.node_count))
        if life.draws[-1] != draws[-1] or life.draws in self.played:
            return False
        self.played.add(life.draws)
        found = play(life.steps, self.search.node_count, is_quiet=True)
        is_same = bool(found and found.steps) and found.steps[-1].draws == life.draws
        print(f"Shrinking: {len(life.steps)} steps {'fail' if is_same else 'do not fail there'}.", flush=True)
        if is_same:
            self.shortest, found = found, self.shortest
        if found and found is not self.original:
            shutil.rmtree(found.folder)
        return is_same
