"""The Debian of debian_system.py with its own systemd running."""

import os
import re
import subprocess

from package import debian_system
from package.debian_system import ENVIRONMENT, SYSTEM, run
from fixtures.posthorn_node import wait_until

BOOT = os.path.join(os.path.dirname(os.path.abspath(__file__)), "boot-systemd.sh")
# What it needs of the kernel. Containers are often refused one of them.
NEEDS = ["unshare", "--mount", "--pid", "--fork", "--uts", "--ipc", "--cgroup", "--net", "sh", "-ec",
         "mount -t proc proc /proc; mount -t sysfs -o ro sysfs /sys; mount -t cgroup2 cgroup2 /mnt"]
NAMESPACES = ["--mount", "--pid", "--uts", "--ipc", "--cgroup"]


def cgroups():
    """Where this machine has its cgroups of version 2, or None."""
    with open("/proc/mounts") as file:
        mounted = re.search(r"^\S+ (\S+) cgroup2 rw\b", file.read(), re.MULTILINE)
    return mounted and mounted.group(1)


def why_not():
    """Why systemd cannot run; None: it can."""
    if debian_system.why_not():
        return debian_system.why_not()
    if not cgroups():
        return "NO REAL SYSTEMD: no cgroup2 is mounted that can be written to"
    tried = run(*NEEDS, check=False)
    return None if tried.returncode == 0 else "NO REAL SYSTEMD: no namespaces of its own here: " + tried.stderr.strip()


class BootedSystem:
    """Use as a context manager. Its network has loopback only."""

    def __init__(self):
        self.cgroup = os.path.join(cgroups(), f"posthorn-test-{os.getpid()}")
        self.booted = None

    def __enter__(self):
        os.mkdir(self.cgroup)
        # It ends with this test, however that ends.
        self.booted = subprocess.Popen(["setpriv", "--pdeathsig", "KILL", BOOT, SYSTEM, self.cgroup], stdin=subprocess.DEVNULL)
        try:
            wait_until(self._is_up, "systemd has started what it starts", seconds=60)
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        # With process 1 all others of its namespace end, and their mounts with them.
        self.booted.kill()
        self.booted.wait()
        wait_until(self._is_empty, "all its processes have ended")
        for folder, _, _ in os.walk(self.cgroup, topdown=False):
            os.rmdir(folder)

    def run(self, *command, **options):
        return self._enter([*NAMESPACES, "--net"], command, options)

    def command(self, *command):
        """For who runs it himself, at a terminal."""
        return ["nsenter", "--target", str(self.process_1()), *NAMESPACES, "--net", "env", f"PATH={ENVIRONMENT['PATH']}", *command]

    def install(self, *packages):
        """Installs the packages with this machine's network, which apt needs for their dependencies."""
        return self._enter(NAMESPACES, ["apt-get", "-qq", "install", "-y", "--no-install-recommends", *packages], {})

    def process_1(self):
        """Its systemd, by the number that it has outside."""
        with open(self.cgroup + "/init.scope/cgroup.procs") as file:
            return int(file.readline())

    def _enter(self, namespaces, command, options):
        return run("nsenter", "--target", str(self.process_1()), *namespaces, *command, env=ENVIRONMENT, **options)

    def _is_up(self):
        assert self.booted.poll() is None, "systemd has ended"
        try:
            return self.run("systemctl", "is-system-running", check=False).stdout.strip() in ("running", "degraded")
        except (FileNotFoundError, ValueError):  # It has not made its cgroup yet, or not gone there.
            return False

    def _is_empty(self):
        with open(self.cgroup + "/cgroup.events") as file:
            return "populated 0" in file.read()
