#!/usr/bin/env python3
"""How much spam reaches Junk, and how much good mail, at the default thresholds and without a network.

  first-day   Each source of DATA is judged by a general model that was trained without it, and so are the newsletters of 2002.
  disguised   The same with padding, hidden text and styled letters added to the spam.
  peers       The same beside Debian's Rspamd and SpamAssassin, on an even sample of each source (--sample 0: on all).
  learning    Such a model is taught 20, 200 and 2,000 labels of several kinds, and judges later spam and mail from firms
              that neither has seen. On each source that has both kinds it is also compared with bogofilter.
  lacking     Its spam has a language, or a kind of mail, that its ham lacks. Then good mail of that kind arrives.
  sites       Each source of spam is a site whose users report half of the missed spam, and rescue most of the lost mail.

Usage: DATA=FOLDER spam.py [--sample MAILS] [--show] [first-day] [disguised] [peers] [learning] [lacking] [sites]
"""

import argparse
import collections
import dataclasses
import os
import subprocess
import sys

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../lib"))
import modern_mail
import spam_disguised
import spam_peers
import spam_sites
import spam_trained
from bench_lib import ROOT, Results
from general_model import OLD_NEWSLETTERS, Trainer, old_mails
from modern_mail import LabelledMail

TRIAL = os.path.join(ROOT, "build/release/bench/filter_trial")

InJunk = dict[LabelledMail, bool]


@dataclasses.dataclass
class Verdict:
    cls: str
    text: str

    @property
    def in_junk(self) -> bool:
        return self.cls in ("suspect", "held")

    @property
    def is_near_junk(self) -> bool:
        return float(self.text.split()[1]) >= spam_trained.NEAR_JUNK_FROM


def judge(model: str, mails: list[LabelledMail]) -> dict[LabelledMail, Verdict]:
    lines = [f"model {model}"] + [f"judge {mail.path}" for mail in mails]
    answers = subprocess.run([TRIAL], input="\n".join(lines), capture_output=True, text=True, check=True).stdout.splitlines()
    return {mail: Verdict(answer.split()[0], answer) for mail, answer in zip(mails, answers, strict=True)}


def in_junk(verdicts: dict[LabelledMail, Verdict]) -> InJunk:
    return {mail: verdict.in_junk for mail, verdict in verdicts.items()}


def percent(junk: InJunk, mails: list[LabelledMail], is_spam: bool) -> float:
    of_kind = [junk[mail] for mail in mails if mail.is_spam == is_spam]
    return 100 * sum(of_kind) / max(1, len(of_kind))


def by_folder(mails: list[LabelledMail]) -> dict[tuple[bool, str], list[LabelledMail]]:
    folders = collections.defaultdict(list)
    for mail in mails:
        folders[mail.is_spam, mail.source].append(mail)
    return folders


def evenly(mails: list[LabelledMail], count: int) -> list[LabelledMail]:
    return mails if not 0 < count < len(mails) else [mails[i * len(mails) // count] for i in range(count)]


def first_day(results: Results, verdicts: dict[LabelledMail, Verdict]) -> None:
    junk, mails = in_junk(verdicts), list(verdicts)
    for (is_spam, source), part in by_folder(mails).items():
        count = sum(junk[mail] for mail in part)
        if is_spam:
            results.add(f"first day, {source}", f"of {len(part)} spam", percent(junk, part, True), "%")
        else:
            bar = max(2, len(part) // 100)
            results.add(f"first day, {source}", f"of {len(part)} good", count, "in Junk", bar=bar, holds=count <= bar)
    spam, good = percent(junk, mails, True), percent(junk, mails, False)
    held = sum(verdict.cls == "held" and not mail.is_spam for mail, verdict in verdicts.items())
    of_firms = [mail for mail in mails if mail.source in modern_mail.FIRMS]
    firms = percent(junk, of_firms, False)
    near = percent({mail: verdicts[mail].is_near_junk for mail in of_firms}, of_firms, False)
    results.add("first day", "spam in Junk", spam, "%", bar=76, holds=spam >= 76)
    results.add("first day", "good mail in Junk", good, "%", bar=0.3, holds=good <= 0.3)
    results.add("first day", "mail from firms in Junk", firms, "%", bar=1, holds=firms <= 1)
    results.add("first day", "mail from firms in or near Junk", near, "%", bar=3, holds=near <= 3)
    results.add("first day", "good mail held", held, "mails", bar=0, holds=held == 0)


def old_newsletters(results: Results, trainer: Trainer) -> None:
    """DATA has no long commercial newsletters, which are the good mail that is most like padded spam."""
    mails = [mail for mail in old_mails() if mail.source == OLD_NEWSLETTERS]
    verdicts = judge(trainer.train(left_out={OLD_NEWSLETTERS}), mails)
    junk = percent(in_junk(verdicts), mails, False)
    near = percent({mail: verdict.is_near_junk for mail, verdict in verdicts.items()}, mails, False)
    results.add("first day", "newsletters of 2002 in Junk", junk, "%", bar=4, holds=junk <= 4)
    results.add("first day", "newsletters of 2002 in or near Junk", near, "%")


def beside_peers(results: Results, junk: InJunk, sample_size: int) -> None:
    """Each source counts by its whole size, so that the figures are estimates of those for all mail."""
    folders = by_folder(list(junk))
    samples = {folder: evenly(part, sample_size) for folder, part in folders.items()}
    sample = [mail for part in samples.values() for mail in part]

    def estimate(of: InJunk, is_spam: bool) -> float:
        sizes = {folder: len(part) for folder, part in folders.items() if folder[0] == is_spam}
        return sum(size * percent(of, samples[folder], is_spam) for folder, size in sizes.items()) / sum(sizes.values())

    for peer, ask in (("Rspamd", spam_peers.rspamd), ("SpamAssassin", spam_peers.spamassassin)):
        theirs = dict(zip(sample, ask([mail.path for mail in sample]), strict=True))
        ours, their = estimate(junk, True), estimate(theirs, True)
        results.add(f"first day, {len(sample)} mails", "spam in Junk", ours, "%", peer, their, holds=ours > their)
        results.add(f"first day, {len(sample)} mails", "good mail in Junk", estimate(junk, False), "%", peer, estimate(theirs, False))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("parts", nargs="*", default=["first-day", "disguised", "peers", "learning", "lacking", "sites"])
    parser.add_argument("--sample", type=int, default=40, help="mails of each source that the peers judge; 0: all")
    parser.add_argument("--show", action="store_true", help="print the reasons of each good mail in or near Junk")
    arguments = parser.parse_args()
    mails = modern_mail.read_mails()
    trainer = Trainer(mails)
    results = Results("spam")
    if {"first-day", "disguised", "peers"} & set(arguments.parts):
        verdicts: dict[LabelledMail, Verdict] = {}
        disguised = spam_disguised.make(mails) if "disguised" in arguments.parts else {}
        judged = mails + [mail for part in disguised.values() for mail in part]
        for source in sorted({mail.source for mail in mails}):
            verdicts |= judge(trainer.train(left_out={source}), [mail for mail in judged if mail.source == source])
        junk = in_junk(verdicts)
        verdicts = {mail: verdicts[mail] for mail in mails}
        first_day(results, verdicts)
        old_newsletters(results, trainer)
        spam_disguised.report(results, disguised, junk)
        for mail, verdict in verdicts.items():
            if arguments.show and verdict.is_near_junk and not mail.is_spam:
                print(mail.path, verdict.text)
        if "peers" in arguments.parts:
            beside_peers(results, in_junk(verdicts), arguments.sample)
    if "learning" in arguments.parts:
        spam_trained.Learning(results, TRIAL, mails, trainer.train).run()
    if "lacking" in arguments.parts:
        spam_sites.lacking(results, TRIAL, mails, trainer.train)
    if "sites" in arguments.parts:
        spam_sites.sites(results, TRIAL, mails, trainer.train)


if __name__ == "__main__":
    main()
