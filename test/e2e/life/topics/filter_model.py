"""Training the filter, the pause after a rollback of its model, and its DNS lists. The life's verdicts do not depend on the model."""

from filtering.model_training import BOATS, SEMINARS, mbox_about
from life.clients import NotYet
from life.driver import Site
from life.plan import Call, Life, operation


@operation()
def train_filter(life: Life) -> None:
    life.step(Call(train, life.one_of(range(0, 1000, 100))))


@operation()
def roll_back_filter_model(life: Life) -> None:
    life.model.is_filter_model_paused = True
    life.step(Call(Site.command, "filter.rollback"))


@operation()
def promote_filter_model(life: Life) -> None:
    life.model.is_filter_model_paused = False
    life.step(Call(Site.command, "filter.promote"))


@operation()
def switch_dns_list(life: Life) -> None:
    """The life's clients have private addresses, so these lists judge no mail."""
    name = life.one_of(("spamcop", "dnswl"))
    life.model.dns_lists ^= {name}
    command = "filter.enable_dns_lists" if name in life.model.dns_lists else "filter.disable_dns_lists"
    life.step(Call(Site.command, command, names=[name]))


def train(site: Site, first: int) -> None:
    def attempt() -> None:
        for label, topic in (("--ham", BOATS), ("--spam", SEMINARS)):
            done = site.node.run("filter", "learn", label, "-", stdin=mbox_about(topic, range(first, first + 12)), check=False)
            if done.returncode != 0:
                raise NotYet(done.stderr)
    site.persist(attempt)
