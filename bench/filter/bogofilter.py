"""Debian's bogofilter as a peer: judges each mail, then is taught what the list says."""

import hashlib
import itertools
import os
import subprocess
import sys
import tempfile
from collections.abc import Iterator

from bench_lib import BIN, WORK

PROGRAM = os.path.join(BIN, "bogofilter")
SPAM, GOOD = 0, 1  # Its exit codes; 2 is unsure, 3 an error.

Lines = list[tuple[str, str]]  # (spam, good or none; the mail's path)


def scores(lines: Lines) -> list[float]:
    """Its answers are kept in build/bench/bogofilter, under a hash of its version, the list and the mails' sizes."""
    version = subprocess.run([PROGRAM, "-V"], capture_output=True, text=True, check=False).stdout
    key = hashlib.sha256(repr((version, [(taught, path, os.path.getsize(path)) for taught, path in lines])).encode()).hexdigest()[:24]
    kept = os.path.join(WORK, "bogofilter", key)
    if not os.path.exists(kept):
        os.makedirs(os.path.dirname(kept), exist_ok=True)
        with open(kept + ".new", "w") as file:
            file.writelines(f"{score}\n" for score in run(lines))
        os.rename(kept + ".new", kept)
    with open(kept) as file:
        return [float(line) for line in file]


def run(lines: Lines) -> Iterator[str]:
    """As it comes, without a configuration file, taught every label, with all 16 digits of its scores. Its word list lies in
    memory and has no transactions, which changes no score."""
    with tempfile.TemporaryDirectory(dir="/dev/shm" if os.access("/dev/shm", os.W_OK) else None) as folder:
        call = [PROGRAM, "-C", "-d", folder, "--db-transaction=no"]
        for is_taught, group in itertools.groupby(lines, key=lambda line: line[0] != "none"):
            if is_taught:
                yield from (judge_and_teach(call, path, taught == "spam", bool(os.listdir(folder))) for taught, path in group)
            elif os.listdir(folder):
                yield from judge(call, [path for _, path in group])
            else:
                yield from ("0.5" for _ in group)


def judge(call: list[str], paths: list[str]) -> list[str]:
    answers = ask([*call, "-TT", "-B", *paths]).stdout.splitlines()
    if len(answers) != len(paths):
        sys.exit(f"bogofilter gave {len(answers)} answers for {len(paths)} mails, from {paths[0]} on")
    return [answer.split()[-1] for answer in answers]


def judge_and_teach(call: list[str], path: str, is_spam: bool, has_word_list: bool) -> str:
    """One call judges the mail and registers it as judged (-u; with one threshold it is always sure), and a second one
    registers it anew if that was wrong: the scores of two calls a mail, in half the time. One process for several mails (-b)
    would be quicker still, but with -u it counts the mails wrongly."""
    if not has_word_list:
        ask([*call, "-s" if is_spam else "-n", "-I", path])
        return "0.5"
    done = ask([*call, "-TT", "-u", "-o", "0.5,0.5", "-I", path])
    if done.returncode != (SPAM if is_spam else GOOD):
        ask([*call, "-Ns" if is_spam else "-Sn", "-I", path])
    return done.stdout.strip()


def ask(command: list[str]) -> "subprocess.CompletedProcess[str]":
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode not in (SPAM, GOOD, 2):
        sys.exit(f"bogofilter has failed on {command[-1]}: {done.stderr}")
    return done
