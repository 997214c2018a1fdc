"""The mail that the general model is trained on, and how much each mail counts. docs/benchmarks.md, "Training"."""

import collections
import dataclasses
import os
import pathlib
import subprocess
from collections.abc import Callable

import mail_corpus
from bench_lib import ROOT, WORK
from languages import language_of
from modern_mail import LabelledMail

TRAINER = os.path.join(ROOT, "build/release/bench/general_model_trainer")
MADE_MAIL = pathlib.Path(ROOT, "bench/made_mail")
TEST_ONLY = {"alltag"}  # Its licence, CC BY-SA, would extend to the model.
OLD_GROUPS = {"hard-ham-1", "easy-ham-2", "spam-2"}  # Of the corpus of 2002. The first has real newsletters.

SOURCE_MAILS = 300  # A source counts by the root of its size; one of this size counts mail for mail.
SOURCE_WEIGHT_MAX = 3
MADE_GOOD_WEIGHT = 0.6
SPAM_PER_GOOD_MAX = 2  # In any one language.


@dataclasses.dataclass(frozen=True)
class Example:
    mail: LabelledMail
    campaign: str
    language: str


def made_mails() -> list[LabelledMail]:
    """Those of bench/made_mail, each written to a file."""
    folder = pathlib.Path(WORK, "made_mail")
    folder.mkdir(parents=True, exist_ok=True)
    mails = []
    for file in sorted(MADE_MAIL.glob("*.txt")):
        for number, entry in enumerate(file.read_text(encoding="utf-8").split("\n@@ ")[1:]):
            label, subject, text = entry.split("\n", 2)
            path = folder / f"{file.stem}-{number}.eml"
            path.write_text(f"Subject: {subject}\nContent-Type: text/plain; charset=utf-8\n\n{text}\n", encoding="utf-8")
            mails.append(LabelledMail(str(path), label.startswith("spam"), "made"))
    return mails


def old_mails() -> list[LabelledMail]:
    mail_corpus.install()
    mails = mail_corpus.read_mails(os.path.join(WORK, "corpus/whole"))
    return [LabelledMail(mail.path, mail.is_spam, mail.group) for mail in mails if mail.group in OLD_GROUPS]


def weights_of(examples: list[Example], left_out: set[str]) -> list[float]:
    copies = collections.Counter(example.campaign for example in examples if example.mail.source not in left_out)
    weights = [0 if example.mail.source in left_out else copies[example.campaign] ** -0.75 for example in examples]

    def sums_by(key: Callable[[Example], str]) -> dict[tuple[str, bool], float]:
        sums: dict[tuple[str, bool], float] = collections.defaultdict(float)
        for example, weight in zip(examples, weights):
            sums[key(example), example.mail.is_spam] += weight
        return sums

    # One large source must not decide what spam is, or good mail.
    sizes = sums_by(lambda example: example.mail.source)
    for i, mail in enumerate(example.mail for example in examples):
        if mail.source == "made":
            weights[i] *= 1 if mail.is_spam else MADE_GOOD_WEIGHT
        elif weights[i]:
            weights[i] *= min(SOURCE_WEIGHT_MAX, (SOURCE_MAILS / sizes[mail.source, mail.is_spam]) ** 0.5)
    # A language teaches only as much as it has good mail. Else its commonest words would be signs of spam.
    sizes = sums_by(lambda example: example.language)
    for i, example in enumerate(examples):
        if example.mail.is_spam and weights[i]:
            weights[i] *= min(1, SPAM_PER_GOOD_MAX * sizes[example.language, False] / sizes[example.language, True])
    return weights


class Trainer:
    """Reads the mails once, and trains on any part of them."""

    def __init__(self, modern: list[LabelledMail]) -> None:
        self.process = subprocess.Popen([TRAINER], stdin=subprocess.PIPE, stdout=subprocess.PIPE, encoding="utf-8", errors="replace")
        self.examples = []
        for mail in [mail for mail in modern if mail.source not in TEST_ONLY] + made_mails() + old_mails():
            campaign, _, text = self.ask(f"{'spam' if mail.is_spam else 'good'} {mail.path}").partition(" ")
            self.examples.append(Example(mail, campaign, language_of(text)))

    def train(self, left_out: set[str]) -> str:
        """The model in base64, trained without those sources."""
        return self.ask("train " + " ".join(f"{weight:.5f}" for weight in weights_of(self.examples, left_out)))

    def ask(self, line: str) -> str:
        assert self.process.stdin and self.process.stdout
        print(line, file=self.process.stdin, flush=True)
        answer: str = self.process.stdout.readline()
        if not answer:
            raise SystemExit(f"{TRAINER} has ended")
        return answer.rstrip("\n")
