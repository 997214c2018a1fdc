"""The plots of `make bench-overload`: how long mail takes, second by second, and good mail beside more and more spam."""

import math

from plot_area import COLORS, LEFT, Plot, axis_text, draw_points

SERVERS = (("fifo", "one FIFO queue"), ("postfix", "Postfix"), ("classes", "Posthorn"))
LOADS = (("80-0", "80 % load"), ("100-0", "100 %"), ("120-0", "120 %"), ("120-30", "120 %, 30 % spam"), ("120-50", "120 %, 50 % spam"))
KINDS = (("good", "good mail"), ("spam", "spam"))
METRIC = "p99 of good mail"
PANEL_WIDTH, PANEL_HEIGHT, GAP, TOP = 160, 130, 12, 104


def draw_panel(plot, x, y, series, limits):
    """The delays of one run; `limits`: powers of ten at the bottom and the top."""
    low, high = limits

    def to_y(value):
        within = min(max(value, 10 ** low), 10 ** high)
        return y + PANEL_HEIGHT * (1 - (math.log10(within) - low) / (high - low))

    for power in range(low, high + 1):
        plot.line(x, to_y(10 ** power), x + PANEL_WIDTH, to_y(10 ** power))
    plot.line(x, y + PANEL_HEIGHT, x + PANEL_WIDTH, y + PANEL_HEIGHT, "#222")
    for color, (kind, _) in zip(COLORS, KINDS):
        values = series[kind]
        points = [f"{x + PANEL_WIDTH * (i + 0.5) / len(values):.1f},{to_y(value):.1f}" for i, value in enumerate(values) if value is not None]
        if points:
            plot.parts.append(f'<polyline fill="none" stroke-width="2" stroke="{color}" points="{" ".join(points)}"/>')


def plot_delays(figures):
    """A row for each server, a column for each load. None if there is nothing to draw."""
    rows = {(name, load): figures.value("overload", f"{name}-{load}", METRIC, "series") for name, _ in SERVERS for load, _ in LOADS}
    servers = [(name, words) for name, words in SERVERS if any(rows[name, load] for load, _ in LOADS)]
    delays = [value for series in rows.values() if series for values in series.values() for value in values if value]
    if not delays:
        return None
    if any(figures.value("overload", f"postfix-{load}", METRIC, "is_limited") is False for load, _ in LOADS):
        servers = [(name, words + ", disk not limited" if name == "postfix" else words) for name, words in servers]
    limits = math.floor(math.log10(min(delays))), math.ceil(math.log10(max(delays)))
    width = LEFT + len(LOADS) * (PANEL_WIDTH + GAP) + GAP
    height = TOP + len(servers) * (PANEL_HEIGHT + 2 * GAP) + 30
    plot = Plot("How long mail takes when there is more than can be served", "mean delay of what came in each second, from when it was due to the mailbox; load in parts of each server's own capacity",
                "seconds", width, height)
    plot.legend([(words, color) for color, (_, words) in zip(COLORS, KINDS)])
    for row, (name, words) in enumerate(servers):
        y = TOP + row * (PANEL_HEIGHT + 2 * GAP)
        plot.parts.append(f'<text transform="translate(20 {y + PANEL_HEIGHT / 2:.0f}) rotate(-90)" font-size="13" text-anchor="middle" font-weight="bold">{words}</text>')
        for power in range(limits[0], limits[1] + 1):
            plot.text(LEFT - 7, y + PANEL_HEIGHT * (limits[1] - power) / (limits[1] - limits[0]) + 4, f"{axis_text(10.0 ** power)} s", 11, "end")
        for column, (load, _) in enumerate(LOADS):
            if rows[name, load]:
                draw_panel(plot, LEFT + column * (PANEL_WIDTH + GAP), y, rows[name, load], limits)
    for column, (_, words) in enumerate(LOADS):
        plot.text(LEFT + column * (PANEL_WIDTH + GAP) + PANEL_WIDTH / 2, TOP - 10, words, 12, "middle")
    plot.text(LEFT + (width - LEFT) / 2, height - 12, "time, from the beginning of the load to its end", 12, "middle")
    return "\n".join([*plot.parts, "</svg>", ""])


def plot_good_mail(figures):
    """The p99 of good mail at 120 % load by the share of spam."""
    shares = (0, 30, 50, 80)
    series = [(words, [figures.value("overload", f"{name}-120-{spam}", METRIC) for spam in shares]) for name, words in SERVERS]
    series = [(words, values) for words, values in series if any(values)]
    if not series:
        return None
    values = [value for _, row in series for value in row if value]
    plot = Plot("Good mail at 120 % load, by the share of spam", "p99 of the time until a good message is in its mailbox", "milliseconds")
    plot.logarithmic(min(values), max(values))
    draw_points(plot, [f"{spam} %" for spam in shares], series, "of all mail is spam")
    return plot.svg()
