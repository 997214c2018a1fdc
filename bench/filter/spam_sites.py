"""What a site's own training and record do: the parts `lacking` and `sites` of spam.py.

docs/benchmarks.md, "What the ham lacks" and "A simulated site".
"""

import dataclasses
import email
import random
import subprocess
from collections.abc import Callable

import modern_mail
from bench_lib import Results
from languages import language_of
from made_mail_writer import LETTER_KINDS, training_mails
from made_texts import FOLDER, read_texts
from modern_mail import LabelledMail
from spam_trained import FLAWLESS, JUNK_FROM, PROVE, Count, Mails, commands, in_turns, oldest_first, scores, stream_of

ModelWithout = Callable[[set[str]], str]

LETTERS, NOTICES, LIST = "alltag", "devise", "usrp"  # German letters, notices in many languages, and an English list.
LABELS = (24, 200, 1000)  # Half of them spam.
MORE_IN_JUNK_MAX = 0.5  # Percentage points.

USERS = 5
REPORTED, RESCUED = 0.5, 0.8  # Of the missed spam, and of the good mail in Junk.
MAILS_PER_PROOF = 50
GOOD_OF_A_SOURCE = 300


def language_of_mail(mail: LabelledMail) -> str:
    with open(mail.path, "rb") as file:
        message = email.message_from_binary_file(file)
    for part in message.walk():
        body = part.get_payload(decode=True)
        if part.get_content_type() == "text/plain" and isinstance(body, bytes):
            try:
                return language_of(body.decode(part.get_content_charset() or "utf-8", "replace"))
            except LookupError:
                break
    return "other"


def of_source(mails: Mails, source: str, is_spam: bool = False) -> Mails:
    return [mail for mail in mails if mail.source == source and mail.is_spam == is_spam]


def made_german_without_letters() -> Mails:
    names = {f"{text.name}.eml" for text in read_texts(FOLDER) if text.language == "de" and text.kind not in LETTER_KINDS}
    return [mail for mail in training_mails() if not mail.is_spam and mail.path.rpartition("/")[2] in names]


def lacking(results: Results, trial: str, mails: Mails, model_without: ModelWithout) -> None:
    """The spam has what the ham lacks. The site then gets the lowest threshold that the reference allows."""
    model = model_without({NOTICES})
    mails = random.Random(1).sample(mails, len(mails))
    spam = [mail for mail in mails if mail.is_spam]
    languages = {mail: language_of_mail(mail) for mail in spam + of_source(mails, NOTICES)}
    german, english = ([mail for mail in spam if languages[mail] == language] for language in ("de", "en"))
    foreign = [mail for mail in spam if languages[mail] not in ("en", "other")]
    letters = of_source(mails, LETTERS)
    notices = [mail for mail in of_source(mails, NOTICES) if languages[mail] != "en"]
    listed = of_source(mails, LIST)
    varied = in_turns([of_source(mails, source) for source in ("bounces", "erofs", "notices", "optech", "parcels", "postmark", LIST)])
    a_fifth_german = in_turns([german, *(english[i::4] for i in range(4))])
    few_letters = [letters.pop() if i % 100 == 0 else mail for i, mail in enumerate(listed)]
    german_firms = in_turns([made_german_without_letters(), listed])

    untrained = dict(zip(letters + notices, scores(trial, model, commands("judge", letters + notices)), strict=True))
    cases: list[tuple[str, Mails, Mails, Mails]] = [
        ("German letters, ham of one list", listed, a_fifth_german, letters),
        ("German letters, varied ham", varied, a_fifth_german, letters),
        ("German letters, 1 % in the ham", few_letters, a_fifth_german, letters),
        ("German letters, ham from firms", german_firms, a_fifth_german, letters),
        ("German letters, one user's reports", [], german, letters),
        ("notices in many languages", varied, foreign, notices)]
    for case, ham, its_spam, good in cases:
        counts = []
        for size in LABELS:
            lessons = [*commands("good", ham[:size // 2]), *commands("spam" if ham else "report", its_spam[:size // 2])]
            trained = scores(trial, model, [*lessons, FLAWLESS, PROVE, *commands("judge-own", good)])
            counts.append(Count())
            counts[-1].add(trained, [untrained[mail] for mail in good], JUNK_FROM)
        worst = max(counts, key=Count.percent)
        bar = worst.percent_untrained() + MORE_IN_JUNK_MAX
        results.add(case, "in Junk, worst size", worst.percent(), "%", "untrained", worst.percent_untrained(),
                    bar=round(bar, 2), holds=worst.percent() <= bar)


@dataclasses.dataclass
class Delivery:
    mail: LabelledMail
    in_junk: bool
    is_by_threshold: bool


class Site:
    """Its users keep the good mail of their inboxes, and delete the spam that they do not report."""

    def __init__(self, trial: str, model: str) -> None:
        self.process = subprocess.Popen([trial], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.random = random.Random(1)
        self.tell(f"model {model}")

    def tell(self, line: str) -> None:
        print(line, file=self.process.stdin, flush=True)

    def ask(self, line: str) -> str:
        assert self.process.stdout
        self.tell(line)
        answer: str = self.process.stdout.readline()
        return answer

    def deliver(self, mail: LabelledMail) -> Delivery:
        self.tell(f"user user{self.random.randrange(USERS)}@example.test")
        verdict = self.ask(f"deliver {mail.path}")
        in_junk, chance = float(verdict.split()[1]) >= JUNK_FROM, self.random.random()
        if mail.is_spam and not in_junk and chance < REPORTED:
            self.tell(f"report {mail.path}")
        elif not mail.is_spam and (not in_junk or chance < RESCUED):
            self.tell(f"{'rescue' if in_junk else 'kept'} {mail.path}")
        return Delivery(mail, in_junk, "earned_threshold=" in verdict)

    def live(self, stream: Mails) -> tuple[list[Delivery], float]:
        """The deliveries of the second half, and the threshold for strangers at the end."""
        deliveries = []
        for number, mail in enumerate(stream, 1):
            deliveries.append(self.deliver(mail))
            if number % MAILS_PER_PROOF == 0:
                self.tell(PROVE)
        threshold = float(self.ask("threshold now"))
        self.process.communicate()
        return deliveries[len(stream) // 2:], threshold


def percent_in_junk(deliveries: list[Delivery], is_of_kind: Callable[[LabelledMail], bool]) -> float:
    of_kind = [delivery.in_junk for delivery in deliveries if is_of_kind(delivery.mail)]
    return 100 * sum(of_kind) / max(1, len(of_kind))


def sites(results: Results, trial: str, mails: Mails, model_without: ModelWithout) -> None:
    """Each source of spam is a site. Its built-in model has seen none of its mail."""
    mails = oldest_first(mails)
    firms = sorted(modern_mail.FIRMS)
    later: list[Delivery] = []
    untrained: list[float] = []
    for number, source in enumerate(sorted({mail.source for mail in mails if mail.is_spam})):
        sources = {source, LIST, LETTERS, *firms[number % 2::2]}
        model = model_without(sources)
        stream = stream_of(*(of_source(mails, name)[:GOOD_OF_A_SOURCE] for name in sorted(sources)), of_source(mails, source, True))
        deliveries, threshold = Site(trial, model).live(stream)
        before = scores(trial, model, commands("judge", [delivery.mail for delivery in deliveries if delivery.mail.is_spam]))
        results.add(f"site {source}, threshold {threshold}", "spam in Junk", percent_in_junk(deliveries, lambda mail: mail.is_spam), "%",
                    "untrained", 100 * sum(score >= JUNK_FROM for score in before) / len(before))
        later += deliveries
        untrained += before
    caught = percent_in_junk(later, lambda mail: mail.is_spam)
    lost = percent_in_junk(later, lambda mail: not mail.is_spam)
    of_firms = percent_in_junk(later, lambda mail: mail.source in modern_mail.FIRMS)
    by_threshold = sum(delivery.is_by_threshold and delivery.mail.is_spam for delivery in later)
    caught_untrained = 100 * sum(score >= JUNK_FROM for score in untrained) / len(untrained)
    results.add("all sites", "spam in Junk", caught, "%", "untrained", caught_untrained, bar=90, holds=caught >= 90)
    results.add("all sites", "of that by earned thresholds", 100 * by_threshold / len(untrained), "points")
    results.add("all sites", "good mail in Junk", lost, "%", bar=0.3, holds=lost <= 0.3)
    results.add("all sites", "mail from firms in Junk", of_firms, "%", bar=1, holds=of_firms <= 1)
