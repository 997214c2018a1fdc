#!/usr/bin/env python3
"""Writes cmake/posthorn.profdata: how often each branch of the program is taken under load. The compiler arranges the code by it.

The program that POSTHORN names must have been built with -DPOSTHORN_PROFILE=count; `make profile` does both. It gets a little of the load
of each benchmark, without the peers. That takes about three minutes, and root for a network of its own.

Usage: [DATA=FOLDER] train_profile.py [--seconds 2]
"""

import argparse
import os
import pathlib
import subprocess
import sys
import tempfile
from collections.abc import Callable

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path += [str(ROOT / folder) for folder in ("bench/cluster", "bench/filter", "bench/lib", "bench/protocols")]

# pylint: disable=wrong-import-position
import copies  # noqa: E402
import filter as filter_bench  # noqa: E402
import imap  # noqa: E402
import load_run  # noqa: E402
import made_mail_writer  # noqa: E402
import mail_corpus  # noqa: E402
import peers  # noqa: E402
import real_mail  # noqa: E402
import real_site  # noqa: E402
import relay  # noqa: E402
import scale  # noqa: E402
import servers  # noqa: E402
import smtp  # noqa: E402

PROFILE = ROOT / "cmake/posthorn.profdata"
PROFDATA = "llvm-profdata-19"
# What has run less often is left out. The compiler would take it for code that never matters, as that of a start or a repair.
COUNT_MIN = 200


def bring_plain_mail(seconds: float) -> None:
    for size, kept, path, *_ in smtp.CASES.values():
        with smtp.BenchNode(path) as node:
            smtp.run_posthorn(node, seconds, size, kept)
    with smtp.BenchNode(top="session_threads = 1") as node:
        smtp.run_posthorn(node, seconds, 4096, False)


def bring_signed_mail(seconds: float) -> None:
    with filter_bench.DnsServer() as dns:
        filter_bench.add_records(dns)
        filter_bench.write_signed_mail(dns)
        filter_bench.run(filter_bench.write_rules(), dns, 3 * seconds, filter_bench.write_lessons())


def bring_real_mail(seconds: float) -> None:
    mails, teach = real_mail.prepare()
    with servers.PosthornServer(0, {}, packs=True) as server:
        real_mail.teach_filter(server, teach)
        load_run.load(server, seconds, mails=mails, sessions=50, spam=0.5)
    with servers.PosthornServer(0, servers.oracle()) as server:
        load_run.load(server, seconds, sessions=50, spam=0.3)


def bring_html_over_tls(seconds: float) -> None:
    """The load of bench-real. Without DATA, its messages are made of the repository's training mail."""
    if not os.environ.get("DATA"):
        data = pathlib.Path(smtp.WORK, "profile_mail")
        for mail in made_mail_writer.training_mails(data / "written"):
            source = data / ("spam" if mail.is_spam else "good") / mail.source
            source.mkdir(parents=True, exist_ok=True)
            os.replace(mail.path, source / os.path.basename(mail.path))
        os.environ["DATA"] = str(data)
    subprocess.run(["ip", "route", "replace", "local", str(real_site.NETWORK), "dev", "lo"], check=True)
    with real_site.Site() as site, site.node("ecdsa") as node:
        site.saturate(node, "ecdsa", 3 * seconds)


def relay_mail(seconds: float) -> None:
    with peers.Sink() as sink, relay.RelayNode(sink.port) as node:
        relay.run(node, seconds, 0)


def read_mail(seconds: float) -> None:
    with imap.Node() as node:
        imap.load(node, "fill", imap.MAILS_EACH, 1)
        for habit in ("mailbox", "day"):
            imap.load(node, habit, max(1, round(seconds)), 1)


def copy_mail(seconds: float) -> None:
    copies.run(3, seconds)


def spread_mail(seconds: float) -> None:
    """Among more nodes than there are copies."""
    speed = 2 << 20
    with scale.cluster([speed] * 5) as (home, nodes):
        scale.measure_at_all(home, nodes, speed, 10 * seconds)
        for node in nodes:
            node.stop()  # One that is killed writes no counts.


LOADS: dict[str, Callable[[float], None]] = {
    "plain mail": bring_plain_mail, "signed mail": bring_signed_mail, "real mail": bring_real_mail, "HTML over TLS": bring_html_over_tls,
    "mail that goes on": relay_mail, "IMAP and POP3": read_mail, "three nodes": copy_mail, "five nodes": spread_mail}


def highest_count(function: str) -> int:
    """Of a function in the text format of llvm-profdata: its name, then numbers, each kind below a comment."""
    counts = function.partition("# Counter Values:\n")[2].partition("#")[0]
    return max(map(int, counts.split()), default=0)


def write_profile(folder: pathlib.Path) -> None:
    raw = sorted(folder.glob("*.profraw"))
    if not raw:
        sys.exit("the program has counted nothing: build it with -DPOSTHORN_PROFILE=count, as `make profile` does")
    text = subprocess.run([PROFDATA, "merge", "--text", "--output=-", *raw], capture_output=True, text=True, check=True).stdout
    head, mark, rest = text.partition(":ir\n")
    often = [function for function in rest.split("\n\n") if highest_count(function) >= COUNT_MIN]
    (folder / "often.txt").write_text(head + mark + "\n\n".join(often) + "\n\n")
    subprocess.run([PROFDATA, "merge", f"--output={PROFILE}", folder / "often.txt"], check=True)
    print(f"{PROFILE.relative_to(ROOT)}: {len(often):,} functions, {PROFILE.stat().st_size >> 10:,} KiB")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seconds", type=float, default=2, help="of each load")
    arguments = parser.parse_args()
    if "POSTHORN_BENCH_NETWORK" not in os.environ:
        mail_corpus.install()
        filter_bench.in_own_network()
    os.makedirs(smtp.WORK, exist_ok=True)
    with tempfile.TemporaryDirectory() as folder:
        os.environ["LLVM_PROFILE_FILE"] = f"{folder}/%m.profraw"  # All runs add to one file.
        for number, (name, load) in enumerate(LOADS.items(), 1):
            print(f"[{number}/{len(LOADS)}] {name}", flush=True)
            load(arguments.seconds)
        write_profile(pathlib.Path(folder))


if __name__ == "__main__":
    main()
