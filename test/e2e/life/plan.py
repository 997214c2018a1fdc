"""A life is planned on the model alone, and only then played on real nodes. So no timing can change its steps."""

import copy
import random
from collections.abc import Callable
from dataclasses import dataclass

from life.model import DOMAIN, Model, NotApplicable, require
from life.target_model import TargetModel

OPERATIONS = {}  # By name.


@dataclass(frozen=True)
class Operation:
    plan: Callable
    weight: int
    nodes_min: int
    tour_nodes_max: int


def operation(weight=1, nodes_min=1, tour_nodes_max=5):
    """Registers a function of a Life, which changes `life.model` and then calls `life.step`. `weight` is its relative frequency.

    Tours of more than `tour_nodes_max` nodes leave it out.
    """
    def register(plan):
        assert plan.__name__ not in OPERATIONS
        OPERATIONS[plan.__name__] = Operation(plan, weight, nodes_min, tour_nodes_max)
        return plan
    return register


class Call:
    """A function of a Site, with its other arguments."""

    def __init__(self, function, *arguments, **named):
        self.function, self.arguments, self.named = function, arguments, named

    def __call__(self, site):
        self.function(site, *self.arguments, **self.named)

    def __str__(self):
        arguments = [*map(repr, self.arguments), *(f"{name}={value!r}" for name, value in self.named.items())]
        return f"{self.function.__name__}({', '.join(arguments)})"


@dataclass(frozen=True)
class Step:
    draws: tuple  # Those of the life, up to the one that made this step.
    calls: tuple[Call, ...]  # They run at the same time.
    node: int  # Where clients and commands go.
    witness: int  # Where the result is checked.
    impaired: tuple[int, ...]  # These nodes need not answer.
    expected: Model
    is_brief: bool

    def __str__(self):
        return f"[{self.node}>{self.witness}] {' & '.join(map(str, self.calls))}"


class Life:
    """A plan in the making: the steps so far, and the state after them."""

    def __init__(self, node_count):
        self.nodes = range(1, node_count + 1)
        self.model = Model()
        self.impaired = []  # These nodes may be dead, cut off or paused.
        self.has_clock_jumped = False
        self.zones = dict.fromkeys(self.nodes, "")
        self.target = TargetModel()
        self.names_used = 0
        self.steps = []
        self.draws = ()  # For each operation so far: its name, and the bytes from which its choices follow.
        self.random = random.Random(0)

    def after(self, draw):
        """The life with one more operation, or this one if the operation does not apply."""
        name, dice = draw
        life = copy.copy(self)
        life.model, life.target, life.steps = self.model.copy(), self.target.copy(), list(self.steps)
        life.zones = dict(self.zones)
        life.draws = (*self.draws, draw)
        life.random = random.Random(dice)
        try:
            OPERATIONS[name].plan(life)
        except NotApplicable:
            return self
        return life

    def one_of(self, choices):
        choices = list(choices)
        require(choices)
        return self.random.choice(choices)

    def some_of(self, choices, count_max=3):
        choices = list(choices)
        require(choices)
        return self.random.sample(choices, self.random.randint(1, min(count_max, len(choices))))

    def new_name(self, kind):
        """No name is used twice, not even after a restore."""
        self.names_used += 1
        return f"{kind}-{self.names_used}"

    def new_address(self, kind):
        return f"{self.new_name(kind)}@{DOMAIN}"

    def step(self, *calls, is_brief=False):
        """Adds a step, after which the site must match the model as it is now."""
        self.model.end_lapsed_tokens()
        healthy = [node for node in self.nodes if node not in self.impaired]
        node, witness = self.one_of(healthy), self.one_of(healthy)
        self.steps.append(Step(self.draws, calls, node, witness, tuple(self.impaired), self.model.copy(), is_brief))

    def brief_step(self, *calls):
        """A step that changes no account, so that only the queue and the warnings are checked after it."""
        self.step(*calls, is_brief=True)
