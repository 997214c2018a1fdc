"""What training does to the filter's errors: the part `learning` of spam.py. docs/benchmarks.md, "After training".

Labels take the path of `posthorn filter learn`: all of one kind, the proof, all of the other kind, the proof.
"""

import collections
import dataclasses
import itertools
import random
import subprocess
from collections.abc import Callable

import bogofilter
import modern_mail
from bench_lib import Results
from modern_mail import LabelledMail

JUNK_FROM, NEAR_JUNK_FROM = 6, 4  # Points.
SIZES = (20, 200, 2000)  # Labels, half of them spam.
LATER_SPAM_MIN, LATER_SPAM_MAX = 90, 400  # Judged after each size.
WRONG_SHARE = 0.05
LIST_LABELS, LIST_REPORTS = 200, 100
BOGOFILTER_SPAM_FROM = 0.99  # Its default cutoff.
NARROW, VARIED, REPORTS, WRONG = "narrow ham", "varied ham", "reports alone", "5 % wrong"
PROVE, FLAWLESS, NO_RECORD = "prove now", "record flawless", "record empty"

Mails = list[LabelledMail]


@dataclasses.dataclass
class Count:
    """Of mail with at least some number of points."""

    trained: int = 0
    untrained: int = 0
    of: int = 0

    def add(self, trained: list[float], untrained: list[float], points_min: float) -> None:
        self.trained += sum(score >= points_min for score in trained)
        self.untrained += sum(score >= points_min for score in untrained)
        self.of += len(trained)

    def percent(self) -> float:
        return 100 * self.trained / self.of

    def percent_untrained(self) -> float:
        return 100 * self.untrained / self.of

    def percent_of_missed(self) -> float:
        return 100 * (self.trained - self.untrained) / max(1, self.of - self.untrained)


def commands(command: str, mails: Mails) -> list[str]:
    return [f"{command} {mail.path}" for mail in mails]


def oldest_first(mails: Mails) -> Mails:
    return sorted(mails, key=modern_mail.date_of)


def in_turns(sources: list[Mails]) -> Mails:
    return [mail for row in itertools.zip_longest(*sources) for mail in row if mail]


def stream_of(*kinds: Mails) -> Mails:
    """The kinds, spread evenly."""
    places = {mail: (i + 0.5) / len(kind) for kind in kinds for i, mail in enumerate(kind)}
    return sorted(places, key=lambda mail: places[mail])


def scores(trial: str, model: str, lines: list[str]) -> list[float]:
    """For each mail that is judged."""
    done = subprocess.run([trial], input="\n".join([f"model {model}", *lines]), capture_output=True, text=True, check=True)
    return [float(answer.split()[1]) for answer in done.stdout.splitlines()]


def lessons_of(case: str, ham: Mails, spam: Mails) -> list[str]:
    if case == REPORTS:
        return [*commands("report", spam), PROVE]
    if case == WRONG:
        wrong = set(random.Random(len(spam)).sample(ham + spam, max(1, round(WRONG_SHARE * len(ham + spam)))))
        ham, spam = ([mail for mail in ham + spam if (mail.is_spam != (mail in wrong)) == is_spam] for is_spam in (False, True))
    return [*commands("spam", spam), PROVE, *commands("good", ham), PROVE]


class Learning:
    def __init__(self, results: Results, trial: str, mails: Mails, model_without: Callable[[set[str]], str]) -> None:
        self.results, self.trial, self.model_without = results, trial, model_without
        self.good: dict[str, Mails] = collections.defaultdict(list)
        self.spam: dict[str, Mails] = collections.defaultdict(list)
        for mail in oldest_first(mails):
            (self.spam if mail.is_spam else self.good)[mail.source].append(mail)
        self.firms = sorted(modern_mail.FIRMS & set(self.good))
        self.lists = sorted(source for source in self.good if len(self.spam.get(source, [])) > LIST_LABELS)
        self.spam_caught: dict[tuple[str, int], dict[str, Count]] = collections.defaultdict(lambda: collections.defaultdict(Count))
        self.firms_lost: dict[tuple[str, int], dict[str, Count]] = collections.defaultdict(lambda: collections.defaultdict(Count))
        self.firms_earned: dict[tuple[str, int], dict[str, Count]] = collections.defaultdict(lambda: collections.defaultdict(Count))
        self.firms_near: dict[tuple[str, int], dict[str, Count]] = collections.defaultdict(lambda: collections.defaultdict(Count))

    def run(self) -> None:
        # Each source of spam is a site. The small ones together are one more, which is large enough for all sizes.
        sites = {source: {source} for source in self.spam}
        sites["small sources"] = {source for source, spam in self.spam.items() if len(spam) < max(SIZES) // 2 + LATER_SPAM_MIN}
        for site, sources in sorted(sites.items()):
            for held_out in (set(self.firms[0::2]), set(self.firms[1::2])):
                self.train_site(site, sources, held_out)
        for case, size in sorted(self.spam_caught, key=lambda key: key[1]):
            self.report(case, size)
        for source in self.lists:
            model, stream = self.model_without({source}), stream_of(self.good[source], self.spam[source])
            self.list_after_labels(model, stream)
            self.list_after_reports(model, stream)

    def in_junk(self, model: str, lines: list[str]) -> list[bool]:
        return [score >= JUNK_FROM for score in scores(self.trial, model, lines)]

    def train_site(self, site: str, sources: set[str], held_out: set[str]) -> None:
        """Neither the built-in model nor the labels have the firms that are held out."""
        model = self.model_without(sources | held_out)
        spam = in_turns([self.spam[source] for source in sorted(sources)])
        firms = [mail for source in sorted(held_out) for mail in self.good[source]]
        of_people = sorted((source for source in self.good if source not in self.firms), key=lambda source: -len(self.good[source]))
        narrow = [mail for source in of_people for mail in self.good[source]]
        varied = in_turns([self.good[source] for source in sorted(self.good) if source not in held_out])
        later = {size: spam[size // 2:][:LATER_SPAM_MAX] for size in SIZES if len(spam) >= size // 2 + LATER_SPAM_MIN}
        to_judge = list(dict.fromkeys(itertools.chain(firms, *later.values())))
        untrained = dict(zip(to_judge, scores(self.trial, model, commands("judge", to_judge)), strict=True))
        hams: dict[str, Mails] = {NARROW: narrow, VARIED: varied, REPORTS: [], WRONG: varied}
        for case, ham in hams.items():
            lines: list[str] = []
            for before, size in itertools.pairwise([0, *later]):
                new = slice(before // 2, size // 2)
                lines += lessons_of(case, ham[new], spam[new])
                lines += commands("judge-own" if case == REPORTS else "judge", firms + later[size])
                lines += [FLAWLESS, PROVE, *commands("judge", firms), NO_RECORD]
            answers = iter(scores(self.trial, model, lines))
            for size in later:
                of_firms, of_spam, under_earned = [([next(answers) for _ in mails], [untrained[mail] for mail in mails])
                                                   for mails in (firms, later[size], firms)]
                self.firms_earned[case, size][site].add(*under_earned, JUNK_FROM)
                self.firms_lost[case, size][site].add(*of_firms, JUNK_FROM)
                self.firms_near[case, size][site].add(*of_firms, NEAR_JUNK_FROM)
                self.spam_caught[case, size][site].add(*of_spam, JUNK_FROM)

    def report(self, case: str, size: int) -> None:
        name, caught = f"{size} labels, {case}", self.spam_caught[case, size].values()
        for metric, counts, bar in (("firms' mail, worst site", self.firms_lost, 1), ("the same in or near Junk", self.firms_near, 3),
                                    ("the same, earned threshold", self.firms_earned, 1)):
            worst = max(counts[case, size].values(), key=Count.percent)
            self.results.add(name, metric, worst.percent(), "%", "untrained", worst.percent_untrained(),
                             bar=bar, holds=worst.percent() <= bar)
        total = Count(*(sum(column) for column in zip(*map(dataclasses.astuple, caught))))
        self.results.add(name, "spam in Junk", total.percent(), "%", "untrained", total.percent_untrained())
        least = min(count.percent() - count.percent_untrained() for count in caught)
        self.results.add(name, "gain of the worst site", least, "points", bar=0, holds=least >= 0)
        if (case, size) == (VARIED, 200):
            gained = total.percent_of_missed()
            self.results.add(name, "of the spam missed", gained, "%", bar=33.4, holds=gained >= 100 / 3)

    def list_after_labels(self, model: str, stream: Mails) -> None:
        case, labels, later = f"{stream[0].source}, {LIST_LABELS} labels", stream[:LIST_LABELS], stream[LIST_LABELS:]
        lessons = [("spam" if mail.is_spam else "good", mail.path) for mail in labels]
        ours = self.in_junk(model, [*map(" ".join, lessons), PROVE, *commands("judge", later)])
        their_scores = bogofilter.scores(lessons + [("none", mail.path) for mail in later])[LIST_LABELS:]
        theirs = [score >= BOGOFILTER_SPAM_FROM for score in their_scores]
        (spam, good), (their_spam, their_good) = percents(later, ours), percents(later, theirs)
        self.results.add(case, "spam in Junk", spam, "%", "bogofilter", their_spam, bar=90, holds=spam >= 90 and spam > their_spam)
        self.results.add(case, "good mail in Junk", good, "%", "bogofilter", their_good, bar=0.5, holds=good <= 0.5)

    def list_after_reports(self, model: str, stream: Mails) -> None:
        end = [i for i, mail in enumerate(stream) if mail.is_spam][LIST_REPORTS]
        case, later = f"{stream[0].source}, {LIST_REPORTS} reports", stream[end:]
        lessons = [f"{'report' if mail.is_spam else 'kept'} {mail.path}" for mail in stream[:end]]
        before, _ = percents(later, self.in_junk(model, commands("judge", later)))
        spam, good = percents(later, self.in_junk(model, [*lessons, PROVE, *commands("judge", later)]))
        gained = 100 * (spam - before) / max(100 - before, 1e-9)
        self.results.add(case, "of the spam missed", gained, "%", bar=50, holds=gained >= 50)
        self.results.add(case, "good mail in Junk", good, "%", bar=0.5, holds=good <= 0.5)


def percents(mails: Mails, in_junk: list[bool]) -> tuple[float, float]:
    """Of the spam and of the good mail."""
    def percent(is_spam: bool) -> float:
        of_kind = [is_in_junk for mail, is_in_junk in zip(mails, in_junk, strict=True) if mail.is_spam == is_spam]
        return 100 * sum(of_kind) / max(1, len(of_kind))
    return percent(True), percent(False)
