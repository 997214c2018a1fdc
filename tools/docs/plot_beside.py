"""The plots of `make bench-flood` and `make bench-isolation`; None if the benchmark was not run."""

from typing import Any, Protocol

from plot_area import Plot, draw_bars

ILL = (("10-of-1000-ill", "10 of 1,000 destinations"), ("one-full-mailbox", "a full mailbox"),
       ("one-gets-100000-mails", "100,000 mails for one"), ("mail-to-10000", "a list of 10,000"))
P99 = "p99 of the delivery time"

Group = tuple[str, list[float | None]]


class Figures(Protocol):
    def value(self, bench: str, case: str, metric: str, key: str = "value") -> Any:
        """None if there is no such row."""


def bars(plot: Plot, groups: list[Group], names: list[str]) -> str | None:
    values = [value for _, row in groups for value in row if value]
    if not values:
        return None
    plot.linear(max(values))
    draw_bars(plot, [(label, row) for label, row in groups if any(row)], names)
    return str(plot.svg())


def plot_flood(figures: Figures) -> str | None:
    phases = (("before", "p99 beside", "peer_value"), ("during the flood", "p99 beside", "value"),
              ("from 10 s after the flood", "p99 after", "value"))
    groups: list[Group] = [(label, [figures.value("flood", "known-clients", metric, key)]) for label, metric, key in phases]
    connections = figures.value("flood", "known-clients", "connections beside them") or 0
    return bars(Plot(f"Known clients beside {connections:,.0f} abusive connections", P99, "milliseconds"), groups, ["p99"])


def plot_isolation(figures: Figures) -> str | None:
    groups: list[Group] = [(label, [figures.value("isolation", case, "p99 of the others", key) for key in ("peer_value", "value")])
                           for case, label in ILL]
    return bars(Plot("All other mail during a disturbance", P99, "milliseconds"), groups, ["undisturbed", "disturbed"])
