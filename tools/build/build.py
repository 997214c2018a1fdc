#!/usr/bin/env python3
"""Runs ninja, and shows how far the build is and how long it will still take.

Counting steps misleads, because one step takes a second and another a minute. So each step gets a weight from the size
of its sources, and the remaining time follows the speed observed in this run. A terminal gets one line that is
rewritten, a log gets one line a minute. Everything that the compiler prints is passed through.

Usage: build.py FOLDER [-j JOBS] [--target TARGET ...]
The exit code is that of ninja.
"""

import argparse
import json
import os
import pathlib
import queue
import re
import subprocess
import sys
import threading
import time
from typing import Iterable, TextIO

# Ninja puts this before the description of each step that has finished.
STEP = "[step] "
# A quicker build prints nothing.
QUIET_SECONDS = 3
# A speed is not trusted before it has been observed for this long.
OBSERVED_SECONDS_MIN = 30
LOG_INTERVAL_SECONDS = 60


def weight_of_compilation(command: str, source: pathlib.Path) -> float:
    """Roughly the CPU seconds of one compiler run, fitted to a full build. Only the ratios between steps matter."""
    if "cmake_pch" in source.name:
        return 10
    if not source.exists():
        return 1
    files = [source]
    if source.parent.name == "Unity":
        files = [pathlib.Path(name) for name in re.findall(r'#include "(.*)"', source.read_text())]
    kilobytes = sum(file.stat().st_size for file in files if file.exists()) / 1000
    return 4 + 0.1 * kilobytes if " -O0 " in command else 2 + 0.35 * kilobytes


def run_ninja(folder: pathlib.Path, arguments: list[str]) -> "subprocess.Popen[str]":
    return subprocess.Popen(["ninja", *arguments], cwd=folder, env=os.environ | {"NINJA_STATUS": STEP}, stdout=subprocess.PIPE,
                            stderr=subprocess.STDOUT, text=True, errors="replace")


def plan(folder: pathlib.Path, targets: list[str]) -> dict[str, float]:
    """The weight of each step that the build will run, by the step's description."""
    # A dry run of build.ninja ends at the step that would run CMake again. Under another name the file has no such step.
    (folder / "plan.ninja").write_text("include build.ninja\n")
    lines = run_ninja(folder, ["-f", "plan.ninja", "-n", *targets]).communicate()[0].splitlines()
    weights = {line.removeprefix(STEP): 1.0 for line in lines if line.startswith(STEP)}
    if weights:
        # Not compile_commands.json, which leaves out the package's second compilation of the cold modules.
        for row in json.loads(run_ninja(folder, ["-t", "compdb"]).communicate()[0]):
            step = "Building CXX object " + row["output"]
            if step in weights:
                weights[step] = weight_of_compilation(row["command"], folder / row["file"])
    return weights


class Progress:
    """The finished share of a build and its remaining time. All times are seconds since the build began."""

    def __init__(self, weights: dict[str, float]) -> None:
        self.waiting = dict(weights)
        self.total = sum(weights.values())
        self.finished: list[tuple[float, float]] = []  # The time and the weight of each finished step.

    def finish(self, step: str, now: float) -> None:
        if step in self.waiting:
            self.finished.append((now, self.waiting.pop(step)))

    def remaining_seconds(self) -> float | None:
        """None while too little has been observed.

        Only the second half of the time so far counts, so that the estimate recovers from a start that ccache has made
        quick and follows a machine whose load changes. The half ends with the last finished step; otherwise the
        estimate would rise during every long step.
        """
        if not self.finished or self.finished[-1][0] < OBSERVED_SECONDS_MIN:
            return None
        end = self.finished[-1][0]
        begin = max((at for at, _ in self.finished if at <= end / 2), default=0.0)
        speed = sum(weight for at, weight in self.finished if at > begin) / (end - begin)
        return sum(self.waiting.values()) / speed

    def describe(self, now: float) -> str:
        percent = int(100 * sum(weight for _, weight in self.finished) / self.total)
        text = f"Building: {percent} % after {minutes_and_seconds(now)}"
        remaining = self.remaining_seconds()
        if remaining is None:
            return f"{text}, measuring the speed"
        return f"{text}, less than a minute left" if remaining < 60 else f"{text}, about {round(remaining / 60)} min left"


def minutes_and_seconds(seconds: float) -> str:
    return f"{int(seconds) // 60}:{int(seconds) % 60:02}"


class Display:
    """Shows the progress on a terminal or in a log, and keeps it apart from the compiler's messages."""

    def __init__(self, out: TextIO) -> None:
        self.out = out
        self.erase = "\r\x1b[K" if out.isatty() and os.environ.get("TERM") != "dumb" else ""
        self.next_at: float = QUIET_SECONDS

    def show_progress(self, text: str, now: float) -> None:
        if now < self.next_at:
            return
        self.next_at = now + (1 if self.erase else LOG_INTERVAL_SECONDS)
        print(self.erase + text, end="" if self.erase else "\n", file=self.out, flush=True)

    def show_line(self, line: str) -> None:
        print(self.erase + line, file=self.out, flush=True)


def forward(lines: Iterable[str], to: "queue.Queue[str | None]") -> None:
    for line in lines:
        to.put(line.rstrip("\n"))
    to.put(None)


def follow(ninja: "subprocess.Popen[str]", progress: Progress, display: Display) -> int:
    """Shows the progress and the messages of a running ninja, and returns its exit code."""
    began = time.monotonic()
    lines: queue.Queue[str | None] = queue.Queue()
    threading.Thread(target=forward, args=(ninja.stdout, lines), daemon=True).start()
    while True:
        try:
            line = lines.get(timeout=0.5)
        except queue.Empty:
            line = STEP  # No step has finished, but the clock in the display goes on.
        now = time.monotonic() - began
        if line is None:
            break
        if line.startswith(STEP):
            progress.finish(line.removeprefix(STEP), now)
        elif line != "ninja: no work to do.":
            display.show_line(line)
        if progress.total:
            display.show_progress(progress.describe(now), now)
    if ninja.wait() == 0 and progress.total and now >= QUIET_SECONDS:
        display.show_line(f"Built in {minutes_and_seconds(now)}.")
    return ninja.returncode


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("folder", type=pathlib.Path)
    parser.add_argument("-j", dest="jobs", type=int, default=os.cpu_count())
    parser.add_argument("--target", dest="targets", nargs="+", default=[])
    arguments = parser.parse_args()
    display = Display(sys.stdout)
    try:
        # CMake runs first if files were added, so that the plan knows them.
        if code := follow(run_ninja(arguments.folder, ["build.ninja"]), Progress({}), display):
            return code
        progress = Progress(plan(arguments.folder, arguments.targets))
        return follow(run_ninja(arguments.folder, ["-j", str(arguments.jobs), *arguments.targets]), progress, display)
    except KeyboardInterrupt:
        # The terminal has sent the signal to ninja too.
        display.show_line("The build was interrupted. The next one continues where it stopped.")
        return 130


if __name__ == "__main__":
    sys.exit(main())
