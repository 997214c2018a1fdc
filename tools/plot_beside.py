"""The plots of `make bench-flood`, `make bench-isolation` and `make bench-filter-place`; None if the benchmark was not run."""

from typing import Any, Protocol

from plot_area import Plot, draw_bars

ILL = (("10-of-1000-ill", "10 of 1,000 destinations"), ("one-full-mailbox", "a full mailbox"),
       ("one-gets-100000-mails", "100,000 mails for one"), ("mail-to-10000", "a list of 10,000"))
PLACES = (("MTA", "before the 250"), ("MDA", "from the queue"),
          ("MUA", "only what users taught"), ("adaptive", "as the load lets it"))
LOADS = (100, 120)
P99 = "99 of 100 mails have arrived within this time"

Group = tuple[str, list[float | None]]


class Figures(Protocol):
    def value(self, bench: str, case: str, metric: str, key: str = "value") -> Any:
        """None if there is no such row."""


def bars(plot: Plot, groups: list[Group], names: list[str], below: str = "") -> str | None:
    values = [value for _, row in groups for value in row if value]
    if not values:
        return None
    plot.linear(max(values))
    draw_bars(plot, [(label, row) for label, row in groups if any(row)], names, below)
    return str(plot.svg())


def plot_flood(figures: Figures) -> str | None:
    phases = (("before", "p99 beside", "peer_value"), ("beside them", "p99 beside", "value"),
              ("from 10 s after their end", "p99 after", "value"))
    groups: list[Group] = [(label, [figures.value("flood", "known-clients", metric, key)]) for label, metric, key in phases]
    connections = figures.value("flood", "known-clients", "connections beside them") or 0
    return bars(Plot(f"Known clients beside {connections:,.0f} ill connections", P99, "milliseconds"), groups, ["p99"])


def plot_isolation(figures: Figures) -> str | None:
    groups: list[Group] = [(label, [figures.value("isolation", case, "p99 of the others", key) for key in ("peer_value", "value")])
                           for case, label in ILL]
    return bars(Plot("Everybody else's mail beside one who is ill", P99, "milliseconds"), groups, ["all are well", "beside it"])


def plot_places(figures: Figures) -> str | None:
    groups: list[Group] = [(label, [figures.value("filter_place", f"{place}-{load}", "delivered") for load in LOADS])
                           for place, label in PLACES]
    plot = Plot("Mail that is delivered, by where it is judged",
                "real mail, half of it spam; load in parts of what the first place can deliver", "mails a second")
    return bars(plot, groups, [f"{load} % load" for load in LOADS])
