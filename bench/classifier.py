#!/usr/bin/env python3
"""The classifier against Debian's bogofilter: on-line over SpamAssassin's public corpus, from nothing.

Each mail is judged, and then taught with its label. Both see the same mails in the same orders:

  shuffled       three fixed orders
  bare           the same, without Received, Date, Message-ID and List-* fields
  tenth          the same as shuffled, with a label for one mail in ten
  by date        in the order in which the mails came
  wrong labels   the same as shuffled, with 5 % of the labels wrong; measured against the run without

Usage: classifier.py [CASE ...]
"""

import dataclasses
import os
import random
import statistics
import subprocess
import sys
from collections.abc import Callable

import bogofilter
import mail_corpus
from bench_lib import ROOT, WORK, Results
from classifier_measures import Run, means, ratio_intervals
from mail_corpus import Mail

# Tuning uses other orders: shuffled with the seeds from 100 on, by descending date, and starting with some hundred spam messages.
# The benchmark's own orders were looked at once during tuning, so its results flatter the classifier.
SEEDS = (1, 2, 3)
MEASURES = ("1-AUC", "spam missed at 0.1 % fp")
BAR = 0.6
WRONG_LABELS = 0.05
WRONG_LABELS_BAR = 2
MAILS_A_SECOND_BAR = 10_000
PROGRAM = os.path.join(ROOT, "build/release/bench/classifier_scores")

Teach = Callable[[list[Mail], int], bogofilter.Lines]  # Of the mails in their order, and its seed.


def label(is_spam: bool) -> str:
    return "spam" if is_spam else "good"


def taught_all(mails: list[Mail], _seed: int) -> bogofilter.Lines:
    return [(label(mail.is_spam), mail.path) for mail in mails]


def taught_a_tenth(mails: list[Mail], _seed: int) -> bogofilter.Lines:
    return [(label(mail.is_spam) if number % 10 == 0 else "none", mail.path) for number, mail in enumerate(mails)]


def taught_some_wrong(mails: list[Mail], seed: int) -> bogofilter.Lines:
    rng = random.Random(seed)
    return [(label(mail.is_spam != (rng.random() < WRONG_LABELS)), mail.path) for mail in mails]


def our_scores(lines: bogofilter.Lines) -> tuple[list[float], float]:
    """(scores, mails a second of processor time)."""
    text = "".join(f"{taught} {path}\n" for taught, path in lines)
    done = subprocess.run([PROGRAM, "empty"], input=text, capture_output=True, text=True, check=True)
    *scores, seconds = done.stdout.splitlines()
    return [float(score) for score in scores], len(lines) / float(seconds.split()[1])


@dataclasses.dataclass
class Runs:
    """Of one case: what both filters said, a run for each order."""

    ours: list[Run]
    theirs: list[Run]
    names: list[list[str]]
    mails_a_second: float


def run(orders: list[list[Mail]], teach: Teach) -> Runs:
    ours, theirs, speeds = [], [], []
    for seed, mails in zip(SEEDS, orders):
        lines = teach(mails, seed)
        labels = [mail.is_spam for mail in mails]
        scores, speed = our_scores(lines)
        ours.append((scores, labels))
        theirs.append((bogofilter.scores(lines), labels))
        speeds.append(speed)
    return Runs(ours, theirs, [[mail.name for mail in mails] for mails in orders], statistics.median(speeds))


def compare(results: Results, case: str, runs: Runs, against: tuple[str, list[Run]], bar: float) -> None:
    peer, theirs = against
    for metric, our, their, (low, high) in zip(MEASURES, means(runs.ours), means(theirs), ratio_intervals(runs.ours, theirs, runs.names)):
        ratio = our / their if their else float("inf")
        results.add(case, metric, our, "%", peer, their, ratio, bar, ratio <= bar, len(theirs), interval=[low, high])
        print(f"{'':<28} {our:.4f} % against {their:.4f} %; 95 % of the ratio: {low:.2f} to {high:.2f}")


def against_bogofilter(results: Results, case: str, orders: list[list[Mail]], teach: Teach = taught_all) -> Runs:
    runs = run(orders, teach)
    compare(results, case, runs, ("bogofilter", runs.theirs), BAR)
    return runs


def with_wrong_labels(results: Results, orders: list[list[Mail]], clean: Runs) -> None:
    runs = run(orders, taught_some_wrong)
    compare(results, "wrong labels", runs, ("right labels", clean.ours), WRONG_LABELS_BAR)
    for metric, their in zip(MEASURES, means(runs.theirs)):
        print(f"{'':<28} bogofilter with the same labels, {metric}: {their:.4f} %")


def main() -> None:
    cases = sys.argv[1:] or ["shuffled", "bare", "tenth", "by date", "wrong labels"]
    mail_corpus.install()
    mails = mail_corpus.read_mails(os.path.join(WORK, "corpus/whole"))
    orders = [mail_corpus.shuffled(mails, seed) for seed in SEEDS]
    results = Results("classifier")
    if "shuffled" in cases or "wrong labels" in cases:
        clean = against_bogofilter(results, "shuffled", orders)
        speed = clean.mails_a_second
        results.add("shuffled", "mails judged and learned", speed, "mails/s", bar=MAILS_A_SECOND_BAR, holds=speed >= MAILS_A_SECOND_BAR,
                    runs=len(orders))
    if "bare" in cases:
        bare = mail_corpus.read_mails(os.path.join(WORK, "corpus/bare"), bare=True)
        against_bogofilter(results, "bare", [mail_corpus.shuffled(bare, seed) for seed in SEEDS])
    if "tenth" in cases:
        against_bogofilter(results, "tenth", orders, taught_a_tenth)
    if "by date" in cases:
        against_bogofilter(results, "by date", [mail_corpus.by_date(mails)])
    if "wrong labels" in cases:
        with_wrong_labels(results, orders, clean)


if __name__ == "__main__":
    main()
