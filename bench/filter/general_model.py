"""The mail that the general model is trained on, and the role of each message. docs/benchmarks.md, "Training"."""

import collections
import dataclasses
import email.parser
import os
import pathlib
import re
import subprocess
import zlib
from collections.abc import Callable

import mail_corpus
from bench_lib import ROOT, WORK
from languages import language_of
from made_html import plain
from made_mail_writer import training_mails
from made_texts import FOLDER, read_texts
from modern_mail import FIRMS, LabelledMail

TRAINER = os.path.join(ROOT, "build/release/bench/general_model_trainer")
MADE, BARE = "made", "made-bare"
TEST_ONLY = {"alltag"}  # Its licence, CC BY-SA, would extend to the model.
OLD_NEWSLETTERS = "hard-ham-1"
OLD_GROUPS = {OLD_NEWSLETTERS, "easy-ham-2", "spam-2"}  # Of the corpus of 2002.
MADE_UP_SENDER = re.compile(r"\.test\b|\bwiped_")  # What the publishers of the data have put into the From field.

FOLDS = 5
SOURCE_MAILS = 300  # A source counts by the root of its size; one of this size counts mail for mail.
SOURCE_WEIGHT_MAX = 3
MADE_GOOD_WEIGHT, MADE_SPAM_WEIGHT, OLD_WEIGHT = 0.6, 2, 0.3
SPAM_PER_GOOD_MAX = 2  # In any one language.
# In the calibration. A model knows made mail too well, because one author wrote all of it.
FIRM_CALIBRATION, MADE_CALIBRATION = 3, 0.3
# The share of each kind of good mail that may be in Junk or near it, if none of the other kinds is.
GOOD_IN_JUNK, FIRMS_IN_JUNK, MADE_IN_JUNK = 0.0075, 0.02, 0.025
# The share of real mail from firms that its content, without any credit for the sender, may bring near to 4 points or beyond.
FIRMS_WITHOUT_ROOM = 0.12


@dataclasses.dataclass(frozen=True)
class Example:
    mail: LabelledMail
    campaign: str
    language: str


def old_mails() -> list[LabelledMail]:
    mail_corpus.install()
    mails = mail_corpus.read_mails(os.path.join(WORK, "corpus/whole"))
    return [LabelledMail(mail.path, mail.is_spam, mail.group) for mail in mails if mail.group in OLD_GROUPS]


def bare_mails() -> list[LabelledMail]:
    """The made texts alone. With only whole messages, the model would know good mail by its footers and not by its text."""
    folder = pathlib.Path(WORK, "made_mail/bare")
    folder.mkdir(parents=True, exist_ok=True)
    mails = []
    for text in read_texts(FOLDER):
        path = folder / f"{text.name}.eml"
        body = "\n".join(plain(line) for line in text.lines if not line.startswith("+ "))
        path.write_text(f"Subject: {text.subject}\nContent-Type: text/plain; charset=utf-8\n\n{body}\n", encoding="utf-8")
        mails.append(LabelledMail(str(path), text.is_spam, BARE))
    return mails


def has_real_sender(mail: LabelledMail) -> bool:
    with open(mail.path, "rb") as file:
        header = email.parser.BytesHeaderParser().parsebytes(file.read(16384))
    return not MADE_UP_SENDER.search(str(header.get("From", "")))


def content_weights(examples: list[Example]) -> list[float]:
    copies = collections.Counter(example.campaign for example in examples)
    weights = [copies[example.campaign] ** -0.75 for example in examples]

    def sums_by(key: Callable[[Example], str]) -> dict[tuple[str, bool], float]:
        sums: dict[tuple[str, bool], float] = collections.defaultdict(float)
        for example, weight in zip(examples, weights):
            sums[key(example), example.mail.is_spam] += weight
        return sums

    # One large source must not decide what spam is, or good mail.
    sizes = sums_by(lambda example: example.mail.source)
    for i, mail in enumerate(example.mail for example in examples):
        if mail.source in (MADE, BARE):
            weights[i] *= MADE_SPAM_WEIGHT if mail.is_spam else MADE_GOOD_WEIGHT
        else:
            weights[i] *= min(SOURCE_WEIGHT_MAX, (SOURCE_MAILS / sizes[mail.source, mail.is_spam]) ** 0.5)
            weights[i] *= OLD_WEIGHT if mail.source in OLD_GROUPS else 1
    # A language teaches only as much as it has good mail. Else its commonest words would be signs of spam.
    sizes = sums_by(lambda example: example.language)
    for i, example in enumerate(examples):
        if example.mail.is_spam:
            weights[i] *= min(1, SPAM_PER_GOOD_MAX * sizes[example.language, False] / sizes[example.language, True])
    return weights


def folds_of(mails: list[LabelledMail]) -> list[int]:
    """A source is held out whole, and each fold has its share of the spam and of the firms. Both forms of a made text share one."""
    sizes = collections.Counter(mail.source for mail in mails if mail.source not in (MADE, BARE))
    with_spam = {mail.source for mail in mails if mail.is_spam}
    order = sorted(sizes, key=lambda source: (source in OLD_GROUPS, source not in with_spam, source in FIRMS, -sizes[source], source))
    return [(order.index(mail.source) if mail.source in sizes else zlib.crc32(os.path.basename(mail.path).encode())) % FOLDS
            for mail in mails]


def calibration_share(mail: LabelledMail) -> float:
    if mail.source in OLD_GROUPS | {BARE}:
        return 0
    return MADE_CALIBRATION if mail.source == MADE else FIRM_CALIBRATION if mail.source in FIRMS else 1


def junk_costs(mails: list[LabelledMail]) -> list[float]:
    def allowed_share(mail: LabelledMail) -> float:
        if mail.is_spam or calibration_share(mail) == 0:
            return 0
        return MADE_IN_JUNK if mail.source == MADE else FIRMS_IN_JUNK if mail.source in FIRMS else GOOD_IN_JUNK

    shares = [allowed_share(mail) for mail in mails]
    counts = collections.Counter(shares)
    return [share and 1 / (share * counts[share]) for share in shares]


def wording_costs(mails: list[LabelledMail]) -> list[float]:
    """The old newsletters double the number of real messages, and have the sales talk that receipts and notices lack."""
    of_firms = [mail.source in FIRMS | {OLD_NEWSLETTERS} and not mail.is_spam for mail in mails]
    cost = 1 / (FIRMS_WITHOUT_ROOM * sum(of_firms))
    return [cost * is_of_firm for is_of_firm in of_firms]


def roles_of(examples: list[Example]) -> dict[LabelledMail, str]:
    """The numbers of bench::TrainingRole."""
    mails = [example.mail for example in examples]
    return {mail: f"{fold} {weight:.5f} {weight * calibration_share(mail):.5f} {junk:.6f} {wording:.6f}"
            for mail, fold, weight, junk, wording
            in zip(mails, folds_of(mails), content_weights(examples), junk_costs(mails), wording_costs(mails), strict=True)}


class Trainer:
    """Reads the mails once, and trains on any part of them."""

    def __init__(self, modern: list[LabelledMail]) -> None:
        self.process = subprocess.Popen([TRAINER], stdin=subprocess.PIPE, stdout=subprocess.PIPE, encoding="utf-8", errors="replace")
        self.examples = []
        self.signal_points: list[str] = []  # Of the last model, as NAME=POINTS.
        for mail in [mail for mail in modern if mail.source not in TEST_ONLY] + training_mails() + bare_mails() + old_mails():
            label, sender = "spam" if mail.is_spam else "good", "real" if has_real_sender(mail) else "made-up"
            campaign, _, text = self.ask(f"{label} {sender} {mail.path}").partition(" ")
            self.examples.append(Example(mail, campaign, language_of(text)))

    def train(self, left_out: set[str]) -> str:
        """The model in base64. Those sources have no part in it, nor in the choice of its scale."""
        roles = roles_of([example for example in self.examples if example.mail.source not in left_out])
        numbers = " ".join(roles.get(example.mail, "0 0 0 0 0") for example in self.examples)
        model, *self.signal_points = self.ask(f"train {numbers}").split()
        return model

    def ask(self, line: str) -> str:
        assert self.process.stdin and self.process.stdout
        print(line, file=self.process.stdin, flush=True)
        answer: str = self.process.stdout.readline()
        if not answer:
            raise SystemExit(f"{TRAINER} has ended")
        return answer.rstrip("\n")
