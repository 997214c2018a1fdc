#!/usr/bin/env python3
"""What mail programs ask all day, of a node and of Dovecot; both write through to the disk before they answer.

Cases, with clients that ask as fast as they are answered (imap_load):
  mailbox  20 clients read and change one mailbox of some 30 mails
  day      20 clients with 200 mails each: 50 commands to each new mail, of IMAP and POP3
  reads    the same clients, which only read: what a command takes of the engine's thread
  idle     how soon a client in IDLE hears of a new mail while those of `reads` go on
  flood    how long a NOOP takes while others shake hands for TLS and guess passwords as fast as they can
  sort     SORT and THREAD of 100,000 mails
In the first two Posthorn and Dovecot alternate, and a figure is the median of the pairs.

Usage: imap.py [--seconds 10] [--pairs 3] [--seed 1] [CASE ...]
"""

import argparse
import concurrent.futures
import json
import multiprocessing
import os
import shutil
import socket
import ssl
import subprocess
import sys
import time

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../lib"))
from bench_lib import ROOT, WORK, Results, median, spread
from imap_sort import compare_sorting, write_maildir
from node import BenchNode, written_volume

sys.path.insert(0, os.path.join(ROOT, "test/e2e"))
from fixtures.dovecot_server import DovecotServer, why_not  # pylint: disable=wrong-import-position
from fixtures.posthorn_node import PEERS, free_port  # pylint: disable=wrong-import-position

LOAD = os.path.join(ROOT, "build/release/bench/imap_load")
CLIENTS = 20
MAILS_EACH = 200
NEWS = 100
VOLUME_GIB = 1
FLOODERS = 32
CASES = ("mailbox", "day", "reads", "idle", "flood", "sort")
USERS = ["shared"] + [f"reader{number}" for number in range(1, CLIENTS + 1)]

KEYS = """
[imap]
listen = ["127.0.0.1:0"]
listen_tls = ["127.0.0.1:0"]
[pop3]
listen = ["127.0.0.1:0"]
[auth]
plaintext_on_loopback = true
"""
ACCOUNT = '[[account]]\naddress = "{user}@bench.test"\npassword = "secret"\n'

# A home for each user, Dovecot's own format, and the promise that a node makes.
DOVECOT = """
mail_home = {folder}/home/%{{user}}
mail_fsync = always
mail_max_userip_connections = 1000
service imap-login {{
  {syntax.requests_max} = {syntax.unlimited}
  client_limit = 1000
}}
service imap {{
  process_limit = 1000
}}
"""
# Each look by POP3 is a connection of its own: a process serves one after the other, so that none costs a new process.
DOVECOT_POP3 = """
service pop3-login {{
  chroot =
  {syntax.requests_max} = {syntax.unlimited}
  client_limit = 1000
  inet_listener pop3 {{
    port = POP3_PORT
  }}
  inet_listener pop3s {{
    port = 0
  }}
}}
service pop3 {{
  process_limit = 1000
  {syntax.requests_max} = 1000
}}
"""


def has_pop3_peer():
    """Whether the unpacked Dovecot speaks POP3: those of an older scripts/peers/unpack-peers.sh do not."""
    return os.path.exists(os.path.join(PEERS, "../root/usr/lib/dovecot/pop3"))


class Node(BenchNode):
    def __init__(self, top=""):
        volume = written_volume(os.path.join(WORK, "imap.mffs"), VOLUME_GIB << 30)
        super().__init__(extra=KEYS + "".join(ACCOUNT.format(user=user) for user in USERS), top=top, volume=volume, volume_size=f"{VOLUME_GIB}GiB")

    @property
    def imap_port(self):
        return self.ports["imap"]

    @property
    def pop3_port(self):
        return self.ports["pop3"]

    def engine_seconds(self):
        """Processor time of the engine's thread, which is the first."""
        with open(f"/proc/{self.pid}/task/{self.pid}/schedstat") as file:
            return int(file.read().split()[0]) / 1e9


class Dovecot(DovecotServer):
    """Its mail lies where a node's does."""

    login = "shared@bench.test"
    mail_format = mail_folder = "mdbox"

    def __init__(self):
        super().__init__()
        self.users = DOVECOT
        if has_pop3_peer():
            self.protocols = "pop3"
            self.pop3_port = free_port()
            self.users += DOVECOT_POP3.replace("POP3_PORT", str(self.pop3_port))
        shutil.rmtree(self.folder)
        self.folder = os.path.join(WORK, "dovecot")
        shutil.rmtree(self.folder, ignore_errors=True)
        os.makedirs(self.folder)

    @property
    def imap_port(self):
        return self.port


def load_command(server, habit, amount, seed):
    user = "shared@bench.test" if habit == "mailbox" else "reader%@bench.test"
    pop3_port = server.pop3_port if habit == "day" and has_pop3_peer() else 0
    return [LOAD, str(server.imap_port), str(pop3_port), str(CLIENTS), str(amount), str(seed), habit, user, "secret"]


def told(habit, process):
    """What imap_load tells at its end."""
    out, errors = process.communicate(timeout=600)
    if process.returncode != 0:
        sys.exit(f"imap_load: {errors[:500]}")
    result = json.loads(out)
    if result["faults"] > 0:
        sys.exit(f"{habit}: {result['faults']} commands were refused; the first: {result['first_fault']}")
    return result


def load(server, habit, amount, seed):
    return told(habit, subprocess.Popen(load_command(server, habit, amount, seed), stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True))


def run(server, habit, arguments, seed):
    if habit != "mailbox":
        load(server, "fill", MAILS_EACH, seed)
    return load(server, habit, arguments.seconds, seed)


def text_of(result):
    kinds = ", ".join(f"{kind} {figures['p50_ms']:.2f}/{figures['p99_ms']:.1f}/{figures['max_ms']:.0f}" for kind, figures in result["kinds"].items())
    return f"{result['commands'] / result['seconds']:,.0f} commands/s; ms p50/p99/max: {kinds}"


def compare(results, case, arguments):
    ratios, rates, peer_rates, p99s, peer_p99s = [], [], [], [], []
    for number in range(arguments.pairs):
        seed = arguments.seed + number
        with Node() as node:
            ours = run(node, case, arguments, seed)
        with Dovecot() as dovecot:
            theirs = run(dovecot, case, arguments, seed)
        rates.append(ours["commands"] / ours["seconds"])
        peer_rates.append(theirs["commands"] / theirs["seconds"])
        p99s.append(ours["p99_ms"])
        peer_p99s.append(theirs["p99_ms"])
        ratios.append(rates[-1] / peer_rates[-1])
        print(f"  {case} pair {number + 1}, seed {seed}\n    posthorn {text_of(ours)}\n    Dovecot  {text_of(theirs)}", flush=True)
    print(f"  {case}: ratios {spread(ratios)}", flush=True)
    ratio = median(ratios)
    results.add(case, "commands", median(rates), "/s", "Dovecot", median(peer_rates), ratio, 2.0, ratio >= 2.0, arguments.pairs)
    p99, peer_p99 = median(p99s), median(peer_p99s)
    results.add(case, "p99", p99, "ms", "Dovecot", peer_p99, p99 / peer_p99, 1.0, p99 <= peer_p99, arguments.pairs)


def reads(results, arguments):
    with Node("session_threads = 1") as node:  # So that the engine's thread is alone.
        load(node, "fill", MAILS_EACH, arguments.seed)
        before = node.engine_seconds()
        result = load(node, "reads", arguments.seconds, arguments.seed)
        took = (node.engine_seconds() - before) / result["commands"] * 1e6
    print(f"  reads: {text_of(result)}", flush=True)
    results.add("reads", "engine's thread", took, "us", bar=5.0, holds=took <= 5.0)


class Client:
    """A plain one, for what is measured in milliseconds."""

    def __init__(self, port, user):
        self.socket = socket.create_connection(("127.0.0.1", port))
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.file = self.socket.makefile("rb")
        self.file.readline()
        self.do(f"LOGIN {user}@bench.test secret")

    def say(self, text):
        self.socket.sendall(text.encode())

    def read_until(self, *marks):
        """The first line that has one of them."""
        while True:
            line = self.file.readline()
            if not line:
                sys.exit("the server closed the connection")
            if any(mark in line for mark in marks):
                return line

    def do(self, command):
        self.say(f"x {command}\r\n")
        line = self.read_until(b"x OK", b"x NO", b"x BAD")
        if not line.startswith(b"x OK"):
            sys.exit(f"{command[:60]}: {line}")


def idle(results, arguments):
    mail = "Subject: news\r\n\r\nx\r\n"
    with Node() as node:
        load(node, "fill", MAILS_EACH, arguments.seed)
        waiting, sending = Client(node.imap_port, "shared"), Client(node.imap_port, "shared")
        waiting.do("SELECT INBOX")
        waiting.say("i IDLE\r\n")
        waiting.read_until(b"+ ")
        others = subprocess.Popen(load_command(node, "reads", arguments.seconds, arguments.seed), stdout=subprocess.PIPE,
                                  stderr=subprocess.PIPE, text=True)
        times = []
        for _ in range(NEWS):
            time.sleep(arguments.seconds / NEWS / 2)
            sending.do(f"APPEND INBOX {{{len(mail)}+}}\r\n{mail}")
            stored = time.monotonic()
            waiting.read_until(b" EXISTS")
            times.append((time.monotonic() - stored) * 1000)
        told("reads", others)
    slowest = max(times)
    results.add("idle", "news, median", median(times), "ms", runs=NEWS)
    results.add("idle", "news, slowest", slowest, "ms", bar=20.0, holds=slowest <= 20.0, runs=NEWS)


def shake_hands_and_guess(port, is_over):
    """How often until it is over, a connection each time. Guesses are answered late, and nobody waits for that."""
    context = ssl.create_default_context()
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    count = 0
    while not is_over.is_set():
        try:
            with socket.create_connection(("127.0.0.1", port)) as plain, context.wrap_socket(plain) as secure:
                secure.sendall(f"x LOGIN reader{count % CLIENTS + 1}@bench.test wrong{count}\r\n".encode())
                count += 1
        except OSError:  # Also what ssl raises. A server may turn some away.
            pass
    return count


def flooders(port, is_over, count):
    """In a process of their own, so that they do not hold up who measures."""
    with concurrent.futures.ThreadPoolExecutor(FLOODERS) as pool:
        done = [pool.submit(shake_hands_and_guess, port, is_over) for _ in range(FLOODERS)]
        count.value = sum(one.result() for one in done)


def flood(results, arguments):
    with Node() as node:
        client, times = Client(node.imap_port, "shared"), []
        client.do("SELECT INBOX")
        is_over, count = multiprocessing.Event(), multiprocessing.Value("Q")
        others = multiprocessing.Process(target=flooders, args=(node.ports["imaps"], is_over, count))
        others.start()
        end = time.monotonic() + arguments.seconds
        while time.monotonic() < end:
            began = time.monotonic()
            client.do("NOOP")
            times.append((time.monotonic() - began) * 1000)
            time.sleep(0.005)
        is_over.set()
        others.join()
    p99 = sorted(times)[len(times) * 99 // 100]
    results.add("flood", "handshakes", count.value / arguments.seconds, "/s")
    results.add("flood", "NOOP, p99", p99, "ms", bar=20.0, holds=p99 <= 20.0, runs=len(times))


def sort(results, arguments):
    dovecot = DovecotServer()
    write_maildir(dovecot.maildir, arguments.seed)
    with Node() as node, dovecot:
        compare_sorting(results, node, dovecot.maildir, dovecot.port, dovecot.login)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seconds", type=int, default=10)
    parser.add_argument("--pairs", type=int, default=3)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("cases", nargs="*", metavar="CASE", help=", ".join(CASES))
    arguments = parser.parse_args()
    unknown = set(arguments.cases) - set(CASES)
    if unknown:
        parser.error(f"no such case: {', '.join(sorted(unknown))}")
    os.makedirs(WORK, exist_ok=True)
    results = Results("imap")
    for case in arguments.cases or CASES:
        if case == "reads":
            reads(results, arguments)
        elif case == "idle":
            idle(results, arguments)
        elif case == "flood":
            flood(results, arguments)
        elif why_not():
            sys.exit(why_not())
        elif case == "sort":
            sort(results, arguments)
        else:
            if case == "day" and not has_pop3_peer():
                print("  day: NO POP3, the peers are old: run scripts/peers/unpack-peers.sh", flush=True)
            compare(results, case, arguments)


if __name__ == "__main__":
    main()
