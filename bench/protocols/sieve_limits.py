#!/usr/bin/env python3
"""What Sieve scripts cost at their limits: ordinary rules on a mail of 50 MB, and other mail beside a hostile script.

Usage: sieve_limits.py
"""

import base64
import os
import random
import sys
import time

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../lib"))
from bench_lib import ROOT, cpu_seconds, median

sys.path.insert(0, os.path.join(ROOT, "test/e2e"))
from fixtures.posthorn_node import wait_until
from fixtures.sieve_node import ALICE, BOB, SieveCase, mail_text

RULES = 20
HOSTILE_MAILS = 100
OTHER_MAILS = 20
ORDINARY = "".join(f'if anyof (body :raw :regex "filename={number}.*\\\\.(exe|scr|bat|cmd|js|jar)", body :text :contains "word{number}", '
                   f'header :mime :anychild :param "filename" :matches "content-disposition" "*.{number}") {{ discard; }}'
                   for number in range(RULES)) + 'fileinto "Archive";'
HOSTILE = 'if body :raw :regex "a[ab]{200}c" { discard; }'


def deliver(case: SieveCase, subject: str, text: str, to: str = ALICE) -> tuple[float, float]:
    """The seconds from the reply to the delivery, and the node's CPU seconds for the whole mail."""
    cpu = cpu_seconds(case.node.process.pid)
    before = case.node.log().count('fileinto \\"Archive')
    case.send(subject, to, text=text)
    start = time.monotonic()
    while case.node.log().count('fileinto \\"Archive') == before:
        assert time.monotonic() < start + 120, case.trace(subject)
        time.sleep(0.002)
    return time.monotonic() - start, cpu_seconds(case.node.process.pid) - cpu


def measure_large_mail(case: SieveCase) -> None:
    for name, script in (("no test", 'fileinto "Archive";'), (f"{RULES} rules of three tests", ORDINARY)):
        photo = base64.encodebytes(random.Random(name).randbytes(36_500_000)).decode().replace("\n", "\r\n")
        body = f"--b\r\nContent-Type: image/jpeg\r\nContent-Transfer-Encoding: base64\r\n\r\n{photo}--b\r\n\r\nThe photo.\r\n--b--\r\n"
        case.put(script)
        text = mail_text(name, headers="Content-Type: multipart/mixed; boundary=b\r\n", body=body)
        print(f"a mail of {len(text) / 1e6:.0f} MB, {name}: {deliver(case, name, text)[1]:.2f} s of CPU time")


def measure_hostile_script(case: SieveCase) -> None:
    body = "".join("".join(random.Random(line).choices("ab", k=900)) + "\r\n" for line in range(300))
    case.put(HOSTILE)
    case.put('if body :contains "ab" { fileinto "Archive"; }', BOB)
    for name, count in (("alone", 0), (f"beside {HOSTILE_MAILS} mails for a hostile script", HOSTILE_MAILS // OTHER_MAILS)):
        waits = []
        for number in range(OTHER_MAILS):
            for hostile in range(count):
                case.send("hostile", text=mail_text(f"hostile {number} {hostile}", body=body))
            waits.append(deliver(case, "other", mail_text(f"other {count} {number}", body=body), BOB)[0])
        print(f"another account's mail with a body test, {name}: median {median(waits) * 1000:.0f} ms, at most {max(waits) * 1000:.0f} ms")
    wait_until(lambda: "needs more than" in case.node.log(), "the end of a hostile run")


def main() -> None:
    case = SieveCase()
    try:
        case.start(volume_size="1GiB")
        measure_large_mail(case)
        measure_hostile_script(case)
    finally:
        case.doCleanups()


if __name__ == "__main__":
    main()
