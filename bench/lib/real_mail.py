"""Real mail for loads: one half of the public corpus (mail_corpus.py) teaches the filter, the other is sent."""

import os
import shutil

import mail_corpus
from bench_lib import WORK

FOLDER = os.path.join(WORK, "real-mail")
AT_ONCE = 500  # Mails that one command teaches.


def prepare():
    """The folder for mail_load --mails, and {label of `filter learn`: files to teach}."""
    mail_corpus.install()
    mails = mail_corpus.shuffled(mail_corpus.read_mails(os.path.join(WORK, "corpus")), seed=1)
    shutil.rmtree(FOLDER, ignore_errors=True)
    teach = {"--ham": [], "--spam": []}
    for kind in ("good", "spam"):
        os.makedirs(os.path.join(FOLDER, kind))
        of_kind = [mail for mail in mails if mail.is_spam == (kind == "spam")]
        for number, mail in enumerate(of_kind):
            if number % 2:
                os.symlink(mail.path, os.path.join(FOLDER, kind, f"{number}.eml"))
            else:
                teach["--spam" if mail.is_spam else "--ham"].append(mail.path)
    return FOLDER, teach


def teach_filter(node, teach):
    """In turns, as mail comes: a filter that has seen only one kind judges badly."""
    for begin in range(0, max(map(len, teach.values())), AT_ONCE):
        for label, files in teach.items():
            if files[begin:begin + AT_ONCE]:
                node.run("filter", "learn", label, *files[begin:begin + AT_ONCE])
