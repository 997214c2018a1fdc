#!/usr/bin/env python3
"""Compares two programs of Posthorn by processor time a mail, which is steadier than throughput on a shared machine.

The two run in turns, the later one first in every second pair; the figure of a case is the median of the pairwise ratios.
The cases are those of bench/protocols/smtp.py, and `relay` as in bench/protocols/relay.py. These run only if they are named:
`mailbox` and `day` of bench/protocols/imap.py, by CPU time a command, `to-40` and `to-40-blocked` of
bench/filter/many_recipients.py, and `real` as in bench/filter/real.py with an ECDSA certificate, which needs DATA and root.

Usage: compare_programs.py [--pairs 10] [--seconds 4] [--bar 1.05] BEFORE AFTER [CASE ...]
Exit code 1 if a ratio is above the bar.
"""

import argparse
import os
import pathlib
import statistics
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path += [str(ROOT / "bench/filter"), str(ROOT / "bench/lib"), str(ROOT / "bench/protocols")]

import imap  # noqa: E402
import many_recipients  # noqa: E402
import peers  # noqa: E402  pylint: disable=wrong-import-position
import real_site  # noqa: E402
import relay  # noqa: E402  pylint: disable=wrong-import-position
import smtp  # noqa: E402  pylint: disable=wrong-import-position
from bench_lib import cpu_seconds, settle_disk  # noqa: E402

IMAP_CASES = ("mailbox", "day")
BLOCKERS = {"to-40": 0, "to-40-blocked": 4}


def measure_imap(case: str, seconds: float) -> float:
    with imap.Node() as node:
        if case == "day":
            imap.load(node, "fill", imap.MAILS_EACH, 1)
        before = cpu_seconds(node.pid)
        commands: int = imap.load(node, case, round(seconds), 1)["commands"]
        return (cpu_seconds(node.pid) - before) / commands * 1e6


def measure_real(seconds: float) -> float:
    with real_site.Site(None) as site, site.node("ecdsa") as node:
        settle_disk()
        before = real_site.cpu_seconds_when_packed(node)
        mails = site.saturate(node, "ecdsa", seconds).accepted()
        return (real_site.cpu_seconds_when_packed(node) - before) / mails * 1e6


def measure(case: str, seconds: float) -> float:
    """Processor microseconds a mail, or a command, of the program that POSTHORN names."""
    if case in IMAP_CASES:
        return measure_imap(case, seconds)
    if case in BLOCKERS:
        return many_recipients.measure(seconds, BLOCKERS[case])
    if case == "real":
        return measure_real(seconds)
    if case == "relay":
        with peers.Sink() as sink, relay.RelayNode(sink.port) as node:
            return relay.run(node, seconds, 0)[1]
    size, kept, path, *_ = smtp.CASES[case]
    with smtp.BenchNode(path) as node:
        return smtp.run_posthorn(node, seconds, size, kept)[1]


def measure_program(program: str, case: str, seconds: float) -> float:
    """The same in a process of its own: the program is chosen when Python starts."""
    command = [sys.executable, __file__, "--measure", "--seconds", str(seconds), program, program, case]
    run = subprocess.run(command, env={**os.environ, "POSTHORN": program}, capture_output=True, text=True, check=False)
    if run.returncode != 0:
        sys.exit(f"{program} did not get through {case}:\n{run.stdout}{run.stderr}")
    return float(run.stdout.splitlines()[-1])


def compare(before: str, after: str, case: str, pairs: int, seconds: float) -> float:
    """The median of the ratios after / before."""
    ratios = []
    for number in range(pairs):
        order = (before, after) if number % 2 == 0 else (after, before)
        took = {program: measure_program(program, case, seconds) for program in order}
        ratios.append(took[after] / took[before])
        print(f"  {case} pair {number + 1}: {took[before]:.1f} -> {took[after]:.1f} us", flush=True)
    ratio = statistics.median(ratios)
    print(f"{case}: {ratio:.3f} x (pairs {min(ratios):.2f}..{max(ratios):.2f})", flush=True)
    return ratio


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--pairs", type=int, default=10)
    parser.add_argument("--seconds", type=float, default=4)
    parser.add_argument("--bar", type=float, default=1.05)
    parser.add_argument("--measure", action="store_true", help=argparse.SUPPRESS)
    parser.add_argument("before")
    parser.add_argument("after")
    parser.add_argument("cases", nargs="*", choices=[[], *smtp.CASES, "relay", *IMAP_CASES, *BLOCKERS, "real"])
    arguments = parser.parse_args()
    if "real" in arguments.cases and (code := real_site.run_in_own_network(sys.argv)) is not None:
        sys.exit(code)
    if arguments.measure:
        print(measure(arguments.cases[0], arguments.seconds))
        return
    before, after = (str(pathlib.Path(program).resolve()) for program in (arguments.before, arguments.after))
    cases = arguments.cases or [*smtp.CASES, "relay"]
    ratios = [compare(before, after, case, arguments.pairs, arguments.seconds) for case in cases]
    sys.exit(1 if max(ratios) > arguments.bar else 0)


if __name__ == "__main__":
    main()
