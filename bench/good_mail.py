"""How much good mail the filter takes for spam, as it is on its first day: the good mails of the public corpus (mail_corpus.py),
and bounces of many servers, which Barry Warsaw and others have collected for flufl.bounce (Apache-2.0; Debian's package)."""

import collections
import glob
import json
import os
import shutil
import subprocess
import sys

import mail_corpus
from bench_lib import ROOT, WORK

PACKAGE = "python3-flufl.bounce"
BOUNCES = os.path.join(ROOT, "build/bounces")
POSTHORN = os.environ.get("POSTHORN", os.path.join(ROOT, "build/release/src/posthorn"))
AT_ONCE = 500  # Mails that one command judges.
IN_JUNK_MAX = 4


def bounces():
    """The files, fetched once."""
    place = os.path.join(BOUNCES, "root/usr/lib/python3/dist-packages/flufl/bounce/tests/data")
    if not os.path.isdir(place):
        print(f"Fetching {PACKAGE} into build/bounces (not installed)", flush=True)
        shutil.rmtree(BOUNCES, ignore_errors=True)
        os.makedirs(BOUNCES)
        user = subprocess.run(["id", "-un"], capture_output=True, text=True, check=True).stdout.strip()
        done = subprocess.run(["apt-get", "-qq", "-o", f"APT::Sandbox::User={user}", "download", PACKAGE], cwd=BOUNCES, check=False)
        if done.returncode != 0:
            sys.exit(f"apt-get could not download {PACKAGE}; run apt-get update")
        subprocess.run(["dpkg", "-x", *glob.glob(os.path.join(BOUNCES, "*.deb")), os.path.join(BOUNCES, "root")], check=True)
    return sorted(glob.glob(os.path.join(place, "*.txt")))


def judge(files):
    """What `posthorn filter check` says of each, with the settings that a new server has."""
    config = os.path.join(WORK, "no-settings.toml")
    with open(config, "w") as file:
        file.write('hostname = "mx.bench.test"\n[mail]\ndomains = ["bench.test"]\n')
    for begin in range(0, len(files), AT_ONCE):
        command = [POSTHORN, "--config", config, "filter", "check", "--alone", "--json", *files[begin:begin + AT_ONCE]]
        for line in subprocess.run(command, capture_output=True, text=True, check=True).stdout.splitlines():
            yield json.loads(line)


def report(results):
    mail_corpus.install()
    mails = mail_corpus.read_mails(os.path.join(WORK, "corpus/whole"))
    good = [mail.path for mail in mails if not mail.is_spam]
    spam = collections.Counter(verdict["class"] for verdict in judge([mail.path for mail in mails if mail.is_spam]))
    print(f"  of {spam.total():,} spams {spam['suspect']:,} go to Junk, {spam['held']} are held", flush=True)
    in_junk = held = 0
    for kind, files in (("good mails", good), ("bounces", bounces())):
        verdicts = list(judge(files))
        classes = collections.Counter(verdict["class"] for verdict in verdicts)
        in_junk += classes["suspect"]
        held += classes["held"]
        print(f"  of {len(verdicts):,} {kind} {classes['suspect']} go to Junk, {classes['held']} are held", flush=True)
        for verdict in verdicts:
            if verdict["class"] in ("suspect", "held"):
                reasons = ", ".join(f"{reason['name']} {reason['weight']:.1f}" for reason in verdict["reasons"])
                print(f"    {os.path.relpath(verdict['file'], ROOT)}: {verdict['class']}, {verdict['score']:.1f}: {reasons}")
    results.add("good mail", "in Junk", in_junk, "mails", bar=IN_JUNK_MAX, holds=in_junk <= IN_JUNK_MAX)
    results.add("good mail", "held", held, "mails", bar=0, holds=held == 0)
