#!/usr/bin/env python3
"""Draws the plots of docs/bench/ from bench-results/*.jsonl: SVG, without libraries. A plot whose benchmark was not run is left as it is.

Bars start at zero; where values lie orders of magnitude apart the axis is logarithmic, points stand in the place of bars, and the axis says so.

Usage: plot.py [--results FOLDER] [--out FOLDER]
"""

import argparse
import json
import pathlib

from plot_area import Plot, draw_bars, draw_points
from plot_beside import plot_flood, plot_isolation
from plot_overload import plot_delays, plot_good_mail

SIZES = {"4k": "4 KiB", "64k": "64 KiB", "specmail": "SPECmail mix", "power2": "power-of-two mix"}


class Figures:
    """The newest row of each case and metric of all benchmarks."""

    def __init__(self, folder):
        self.rows = {}
        for path in sorted(folder.glob("*.jsonl")):
            for line in path.read_text().splitlines():
                row = json.loads(line)
                self.rows[row["bench"], row["case"], row["metric"]] = row

    def get(self, bench, case, metric):
        return self.rows.get((bench, case, metric))

    def value(self, bench, case, metric, key="value"):
        row = self.get(bench, case, metric)
        return row[key] if row else None


def plot_throughput(figures):
    """For 4 KiB mails: mails a second by writers, with what the disk takes at the same write size."""
    writers = ("1", "8", "64", "512")
    series = [("MFFS", [figures.value("mffs", f"4k-{w}", "mails/s vs file") for w in writers])]
    for engine, name in (("rocksdb", "RocksDB, WAL sync"), ("sqlite", "SQLite, FULL"), ("file", "a file a mail")):
        series.append((name, [figures.value("mffs", f"4k-{w}", f"mails/s vs {engine}", "peer_value") for w in writers]))
    disk = [figures.value("mffs", f"4k-{w}", "MB/s vs dsync", "peer_value") for w in writers[1:]]
    waits = figures.value("mffs", "4k-1", "p50 wait vs dsync", "peer_value")
    of_disk = [1e6 / waits if waits else None] + [rate * 1e6 / 4096 if rate else None for rate in disk]
    values = [value for _, row in series for value in row if value]
    if not any(series[0][1]):
        return None
    plot = Plot("Durable mails of 4 KiB by concurrent writers", "disk: fio, sequential dsync writes of about the size of MFFS's, as 4 KiB mails", "mails a second")
    plot.logarithmic(min(values), max([*values, *[value for value in of_disk if value]]))
    draw_points(plot, writers, [*series, ("the disk", of_disk)], "writers")
    return plot.svg()


def plot_ablation(figures, what, cases):
    """`what` off and on, on both disks."""
    groups = []
    for case, words in cases:
        for disk in ("plain disk", "limited disk"):
            row = figures.get("mffs", case, f"mails/s, {disk}")
            if row:
                groups.append((f"{words}{disk}", (row["peer_value"], row["value"])))
    if not groups:
        return None
    subtitle = "mails of 4 KiB; limited disk: 200 operations/s and 100 MB/s, a throttle in the benchmark"
    values = [value for _, pair in groups for value in pair]
    plot = Plot(f"{what} off and on", subtitle, "mails a second")
    if max(values) / min(values) < 30:
        plot.linear(max(values))
        draw_bars(plot, groups, (f"{what.lower()} off", f"{what.lower()} on"))
    else:
        plot.logarithmic(min(values), max(values))
        series = [(f"{what.lower()} off", [pair[0] for _, pair in groups]), (f"{what.lower()} on", [pair[1] for _, pair in groups])]
        draw_points(plot, [label for label, _ in groups], series, "", joined=False)
    return plot.svg()


def plot_streams(figures):
    groups = []
    for disk in ("plain disk", "limited disk"):
        pair = [figures.value("mffs", f"streams {state}", f"device bytes, {disk}", "ratio") for state in ("off", "on")]
        if all(pair):
            groups.append((disk, pair))
    if not groups:
        return None
    plot = Plot("Streams off and on: write amplification", "parked mail (2/5 of the volume, stays) among transit mail (goes soon)", "device bytes / appended bytes")
    plot.linear(max(value for _, pair in groups for value in pair))
    draw_bars(plot, groups, ("one stream", "parked mail in its own"))
    return plot.svg()


def plot_amplification(figures):
    groups = []
    queue = figures.get("mffs", "amplification", "device bytes")
    if queue:
        groups.append(("queue fills, drains", (queue["ratio"], queue["bar"])))
    for lives in ("uniform", "skewed"):
        for size in ("4k", "specmail"):
            row = figures.get("mffs", f"mailbox-{size}", f"device bytes, {lives}")
            if row:
                groups.append((f"{lives}, {SIZES[size]}", (row["ratio"], row["bar"])))
    if not groups:
        return None
    plot = Plot("Write amplification in steady state", "counted at the device; mailbox volume 80 % full", "device bytes / appended bytes")
    plot.linear(max(value for _, pair in groups for value in pair))
    draw_bars(plot, groups, ("measured", "at most"), "uniform: any mail is deleted next; skewed: four of five in the same mailboxes")
    return plot.svg()


def plot_reopening(figures):
    counts = sorted({int(case.split("-")[0]) for bench, case, _ in figures.rows if bench == "reopen" and case.endswith("-queued") and "-to-" not in case})
    cases = [(f"{count:,} queued mails", f"{count}-queued") for count in counts if count >= 100_000] + [("16 GiB, 90 % full", "full-volume")]
    closings = ("after kill -9", "after a clean stop")
    groups = [(label, [figures.value("reopen", case, f"ready {closing}") for closing in closings]) for label, case in cases]
    groups = [(label, values) for label, values in groups if any(values)]
    if not groups:
        return None
    plot = Plot("Reopening: from the start of the process to the SMTP greeting", "open for writing, the queue in memory", "seconds")
    plot.linear(max(2.0, *[value for _, values in groups for value in values if value]))
    draw_bars(plot, groups, closings)
    plot.mark(2.0, "to stay below")
    return plot.svg()


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--results", default="bench-results", type=pathlib.Path)
    parser.add_argument("--out", default="docs/bench", type=pathlib.Path)
    arguments = parser.parse_args()
    figures = Figures(arguments.results)
    arguments.out.mkdir(parents=True, exist_ok=True)
    plots = {
        "throughput": plot_throughput(figures),
        "gathering": plot_ablation(figures, "Gathering", (("gathering-64", "64 writers, "), ("gathering-512", "512 writers, "))),
        "prefetch": plot_ablation(figures, "Prefetch", (("prefetch", ""),)),
        "streams": plot_streams(figures),
        "amplification": plot_amplification(figures),
        "reopening": plot_reopening(figures),
        "overload": plot_delays(figures),
        "overload-good-mail": plot_good_mail(figures),
        "flood": plot_flood(figures),
        "isolation": plot_isolation(figures),
    }
    for name, svg in plots.items():
        if svg is None:
            print(f"{name}: no figures in {arguments.results}")
            continue
        (arguments.out / f"{name}.svg").write_text(svg)
        print(f"{name}: {arguments.out / name}.svg")


if __name__ == "__main__":
    main()
