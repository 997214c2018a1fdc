#!/usr/bin/env python3
"""Sends a sample of labelled mail by SMTP to the node of `make run`, and compares each class with that of `posthorn filter check`.

The mails have real addresses and links. So the node runs in a network namespace of its own (that needs root), with a DNS server
that knows no name, and with its data in a temporary folder.

Usage: DATA=FOLDER compare_smtp_with_check.py [MAILS]. Exit code 1 if a class differs.
"""

import collections
import json
import os
import pathlib
import re
import smtplib
import socket
import subprocess
import sys
import tempfile
import threading

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path += [str(ROOT / "bench/lib")]

import modern_mail
from bench_lib import wait_until_listening

POSTHORN = os.environ.get("POSTHORN", str(ROOT / "build/release/src/posthorn"))
CLIENT, HELO = "192.0.2.7", "mail.sender.test"


def answer_no_such_name(server: socket.socket) -> None:
    while True:
        question, asker = server.recvfrom(2000)
        server.sendto(question[:2] + b"\x81\x83\0\1\0\0\0\0\0\0" + question[12:question.index(b"\0", 12) + 5], asker)


def run_posthorn(config: pathlib.Path, *arguments: str) -> str:
    return subprocess.run([POSTHORN, "--config", str(config), *arguments], capture_output=True, text=True, check=True).stdout


def classes_of(config: pathlib.Path, path: str, sender: str) -> tuple[str, str]:
    """By `filter check` just before the mail is sent, since each mail changes its client's reputation; and by its trace."""
    checked = run_posthorn(config, "filter", "check", "--json", "--dns", "--client", CLIENT, "--helo", HELO, "--from", sender, path)
    with smtplib.SMTP("127.0.0.1", 2525, HELO, source_address=(CLIENT, 0)) as client:
        client.sendmail(sender, ["alice@example.test"], re.sub(rb"\r\n|\r|\n", b"\r\n", pathlib.Path(path).read_bytes()))
    traced = re.search(r"verdict \S+ (\w+)", run_posthorn(config, "trace", "--from", sender))
    return json.loads(checked)["class"], traced.group(1) if traced else "normal"


def main() -> int:
    mails = modern_mail.read_mails()
    count = min(len(mails), int(sys.argv[1]) if len(sys.argv) > 1 else 200)
    if "POSTHORN_OWN_NETWORK" not in os.environ:
        prepare = f'ip link set lo up && ip address add {CLIENT}/32 dev lo && POSTHORN_OWN_NETWORK=1 exec "$@"'
        os.execvp("unshare", ["unshare", "--net", "sh", "-c", prepare, "sh", sys.executable, *sys.argv])
    dns = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    dns.bind(("127.0.0.1", 0))
    threading.Thread(target=answer_no_such_name, args=(dns,), daemon=True).start()
    pairs: collections.Counter[tuple[bool, str, str]] = collections.Counter()
    with tempfile.TemporaryDirectory(dir="/var/tmp") as folder:  # /tmp may be a tmpfs, which cannot hold a volume.
        config = pathlib.Path(folder, "node.toml")
        config.write_text((ROOT / "config/dev.toml").read_text().replace("var/dev", f"{folder}/data").replace("4GiB", "256MiB")
                          + f'\n[dns]\nservers = ["127.0.0.1@{dns.getsockname()[1]}"]\n')
        with subprocess.Popen([POSTHORN, "serve", "--config", str(config)], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as node:
            try:
                wait_until_listening(2525)
                for number, mail in enumerate(mails[i * len(mails) // count] for i in range(count)):
                    checked, sent = classes_of(config, mail.path, f"sender{number}@sender.test")
                    pairs[mail.is_spam, checked, sent] += 1
            finally:
                node.terminate()
    for (is_spam, checked, sent), times in sorted(pairs.items()):
        print(f"{times:5} {'spam' if is_spam else 'good'}: {checked} by filter check, {sent} by SMTP")
    return int(any(checked != sent for _, checked, sent in pairs))


if __name__ == "__main__":
    sys.exit(main())
