"""What benchmarks share: running peers and nodes, pairs of measurements, tables, JSON lines."""

import concurrent.futures
import ctypes
import functools
import json
import os
import pathlib
import platform
import re
import socket
import statistics
import subprocess
import sys
import time

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
BIN = os.path.join(ROOT, "build/peers/bin")
WORK = os.path.join(ROOT, "build/bench")
ACCOUNTS = 1000


@functools.cache
def machine():
    """What the figures were taken on: processors, kernel, file system."""
    with open("/proc/cpuinfo") as file:
        model = re.search(r"model name\s*: (.*)", file.read())
    file_system = subprocess.run(["findmnt", "--noheadings", "--output", "FSTYPE", "--target", ROOT], capture_output=True, text=True, check=True).stdout.strip()
    return f"{os.cpu_count()} x {model.group(1) if model else platform.machine()}, Linux {platform.release()}, {file_system}"


class Results:
    """Gathers rows, writes bench-results/NAME.jsonl, prints a table."""

    def __init__(self, bench):
        self.bench = bench
        self.rows = []
        os.makedirs(os.path.join(ROOT, "bench-results"), exist_ok=True)
        self.path = os.path.join(ROOT, "bench-results", bench + ".jsonl")

    def add(self, case, metric, value, unit, peer=None, peer_value=None, ratio=None, bar=None, holds=None, runs=1, **more):
        """`more` is kept for the plots."""
        row = {"bench": self.bench, "case": case, "metric": metric, "value": value, "unit": unit, "peer": peer, "peer_value": peer_value,
               "ratio": ratio, "bar": bar, "holds": holds, "runs": runs, "machine": machine(), **more}
        self.rows.append(row)
        with open(self.path, "a") as file:
            file.write(json.dumps(row) + "\n")
        self.print_row(row)

    @staticmethod
    def print_row(row):
        def text(value):
            if value is None:
                return "-"
            return f"{value:,.2f}" if isinstance(value, float) and abs(value) < 100 else (f"{value:,.0f}" if isinstance(value, (int, float)) else str(value))
        verdict = {None: "", True: "holds", False: "DOES NOT HOLD"}[row["holds"]]
        print(f"{row['case']:<28} {row['metric']:<22} {text(row['value']):>10} {row['unit']:<8} {row['peer'] or '':<18} {text(row['peer_value']):>10}"
              f" ratio {text(row['ratio']):>7} bar {text(row['bar']):>6} {verdict}", flush=True)


def wait_until_listening(port, seconds=20):
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        try:
            socket.create_connection(("127.0.0.1", port)).close()
            return
        except ConnectionRefusedError:
            time.sleep(0.05)
    sys.exit(f"no server on port {port}")


def settle_disk() -> None:
    """What the run before has left in the page cache is written now, and not during the next one."""
    os.sync()


def stolen_seconds() -> float:
    """How long a core of this virtual machine was ready while its host did other work, since the start; the mean of all cores."""
    with open("/proc/stat", encoding="ascii") as file:
        return int(file.readline().split()[8]) / os.sysconf("SC_CLK_TCK") / (os.cpu_count() or 1)


class HostTheft:
    """What the host has taken of the cores since this was made. Then a thread that sleeps wakes late, and no ratio is fair."""

    def __init__(self) -> None:
        self._began, self._before = time.monotonic(), stolen_seconds()

    def share(self) -> float:
        return (stolen_seconds() - self._before) / (time.monotonic() - self._began)

    def remark(self) -> str:
        """For the end of a line; empty if it is next to nothing."""
        share = self.share()
        return f"; the host took {share:.0%} of the cores" if share >= 0.02 else ""


def median(values):
    return statistics.median(values)


def spread(values):
    return f"{min(values):.2f}..{max(values):.2f}"


def cpu_seconds(pid: int) -> float:
    """Processor time of a process so far, that of threads which have ended included."""
    clock = ctypes.c_int()
    if code := ctypes.CDLL(None).clock_getcpuclockid(pid, ctypes.byref(clock)):
        raise OSError(code, os.strerror(code))
    return time.clock_gettime(clock.value)


def await_zeroes(pids: list[int]) -> None:
    """Until those nodes have filled their new volumes with zeroes: that takes processor time once, and not for each mail."""
    def is_zeroing(pid: int) -> bool:
        try:
            return any(name.read_text() == "zeroer\n" for name in pathlib.Path(f"/proc/{pid}/task").glob("*/comm"))
        except OSError:  # A thread has ended meanwhile.
            return True

    while any(map(is_zeroing, pids)):
        time.sleep(0.5)


def memory_bytes(pid):
    """Resident memory (VmRSS) of a process."""
    with open(f"/proc/{pid}/status") as file:
        return int(re.search(r"VmRSS:\s+(\d+) kB", file.read()).group(1)) * 1024


def load(port, seconds, size, sessions, kept, recipient="user@bench.test", sender="from@src.test", host="127.0.0.1", file=None):
    """smtp-source, with the mail of `file` if there is one, in batches of ACCOUNTS mails, one to each account (the recipient with a number before it), until `seconds` have passed. Returns (mails, seconds)."""
    command = [os.path.join(BIN, "smtp-source"), "-s", str(sessions), "-m", str(ACCOUNTS), "-N", "-f", sender, "-t", recipient]
    if kept:
        command.append("-d")
    if file:
        return load_from_file([*command, "-F", "/dev/stdin", f"{host}:{port}"], seconds, file)
    command += ["-l", str(size), f"{host}:{port}"]
    began = time.monotonic()
    mails = 0
    while time.monotonic() - began < seconds:
        done = subprocess.run(command, capture_output=True, text=True, timeout=300, check=False)
        if done.returncode != 0 or done.stderr:
            sys.exit(f"smtp-source: {done.stderr[:500]}")
        mails += ACCOUNTS
    return mails, time.monotonic() - began


def load_from_file(command: list[str], seconds: float, file: str) -> tuple[int, float]:
    """Each batch is started while the one before it sends, and waits for its mail. Else a quick server idles a twentieth of the time."""
    with open(file, "rb") as source:
        mail = source.read()
    start = functools.partial(subprocess.Popen, command, stdin=subprocess.PIPE, stderr=subprocess.PIPE, bufsize=0)
    began = time.monotonic()
    mails = 0
    with concurrent.futures.ThreadPoolExecutor(1) as starter:
        following = starter.submit(start)
        try:
            while time.monotonic() - began < seconds:
                batch, following = following.result(), starter.submit(start)
                _, said = batch.communicate(mail, timeout=300)
                if batch.returncode != 0 or said:
                    sys.exit(f"smtp-source: {said[:500]!r}")
                mails += ACCOUNTS
            return mails, time.monotonic() - began
        finally:
            with following.result() as unused:
                unused.kill()
