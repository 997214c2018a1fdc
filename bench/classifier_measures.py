"""How well scores part spam from good mail: 1-AUC, and the spam missed at 0.1 % false positives; with bootstrap intervals."""

import random

FALSE_POSITIVES = 0.001
RESAMPLES = 400

Run = tuple[list[float], list[bool]]  # Of each mail its score, and whether it is spam.


def measure(scores: list[float], labels: list[bool]) -> tuple[float, float]:
    """(1-AUC, spam missed) in percent. Mails of one score count as tied: half an error each, and all or none are caught."""
    return _measure(_tied(scores), labels, [1] * len(labels))


def _tied(scores: list[float]) -> list[list[int]]:
    """The mails' numbers by score, the highest first, those of one score together."""
    groups: dict[float, list[int]] = {}
    for number, score in enumerate(scores):
        groups.setdefault(score, []).append(number)
    return [groups[score] for score in sorted(groups, reverse=True)]


def _measure(groups: list[list[int]], labels: list[bool], weights: list[int]) -> tuple[float, float]:
    good = sum(weight for weight, is_spam in zip(weights, labels) if not is_spam)
    spam = sum(weights) - good
    allowed = int(good * FALSE_POSITIVES + 1e-9)
    good_above = caught = 0
    wrong_pairs = 0.0
    for group in groups:
        if len(group) == 1:
            number = group[0]
            good_here, spam_here = (0, weights[number]) if labels[number] else (weights[number], 0)
        else:
            spam_here = sum(weights[number] for number in group if labels[number])
            good_here = sum(weights[number] for number in group) - spam_here
        wrong_pairs += spam_here * (good_above + good_here / 2)
        good_above += good_here
        if good_above <= allowed:
            caught += spam_here
    return 100 * wrong_pairs / (good * spam), 100 * (1 - caught / spam)


def means(runs: list[Run]) -> list[float]:
    """The mean of each measure over the runs."""
    measured = [measure(scores, labels) for scores, labels in runs]
    return [sum(values) / len(runs) for values in zip(*measured)]


def ratio_intervals(ours: list[Run], theirs: list[Run], names: list[list[str]], seed: int = 1) -> list[tuple[float, float]]:
    """Per measure (low, high) of 95 % for the ratio of the means of ours to theirs.

    The mails are drawn, not the runs: `names` gives for each run the mails' names, and a mail that is drawn twice counts
    twice in all runs of both."""
    rng = random.Random(seed)
    everything = sorted(set(names[0]))
    prepared = [[(_tied(scores), labels, run_names) for (scores, labels), run_names in zip(runs, names)] for runs in (ours, theirs)]
    ratios = []
    for _ in range(RESAMPLES):
        drawn = dict.fromkeys(everything, 0)
        for name in rng.choices(everything, k=len(everything)):
            drawn[name] += 1
        sums = []
        for runs in prepared:
            measured = [_measure(groups, labels, [drawn[name] for name in run_names]) for groups, labels, run_names in runs]
            sums.append([sum(values) for values in zip(*measured)])
        ratios.append([our / their if their else float("inf") for our, their in zip(*sums)])
    return [(values[int(0.025 * RESAMPLES)], values[int(0.975 * RESAMPLES) - 1]) for values in (sorted(one) for one in zip(*ratios))]
