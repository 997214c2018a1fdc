"""Runs an unpacked image as a container engine would, without one: bubblewrap for the mounts and processes, and a bridge for the network.

The caller must be root, in a network namespace of its own.
"""

import ipaddress
import json
import os
import pathlib
import signal
import subprocess

from fixtures.outside_world import WORLD
from fixtures.posthorn_node import wait_until
from package.debian_system import run


def in_network_of(process):
    return ["nsenter", f"--net=/proc/{process.pid}/ns/net"]


class Image:
    """An image of Buildah's, unpacked into `folder`."""

    def __init__(self, name, folder):
        self.config = json.loads(run("buildah", "inspect", "--type", "image", name).stdout)["Docker"]["config"]
        run("buildah", "push", "--disable-compression", name, f"oci:{folder}/layout:image")
        run("umoci", "unpack", "--image", f"{folder}/layout:image", f"{folder}/bundle")
        self.root = pathlib.Path(folder, "bundle/rootfs")
        self.environment = dict(entry.split("=", 1) for entry in self.config["Env"])
        self.user, self.group = self.config["User"].split(":")
        (self.volume,) = self.config["Volumes"]
        # An engine makes the mount points.
        for path in ("run/secrets", "backup"):
            (self.root / path).mkdir(exist_ok=True)

    def make_volume(self, folder):
        """A named volume starts as a copy of what the image has there, with its owner."""
        run("cp", "-a", f"{self.root}{self.volume}", str(folder))
        return folder


class Network:
    """A bridge with the subnet's first address and that of the outside world, whose DNS server knows the containers by name."""

    def __init__(self, subnet):
        self.subnet = ipaddress.ip_network(subnet)
        self.gateway = self.subnet[1]
        for command in ("link set lo up", f"addr add {WORLD}/32 dev lo", "link add name containers up type bridge",
                        f"addr add {self.gateway}/{self.subnet.prefixlen} dev containers"):
            run("ip", *command.split())

    def attach(self, address):
        """Returns a process that holds a new network namespace with this address, until its input is closed."""
        holder = subprocess.Popen(["unshare", "--net", "sh", "-c", "echo; cat"], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        holder.stdout.readline()
        run("ip", *f"link add name veth{holder.pid} up master containers type veth peer name eth0 netns {holder.pid}".split())
        for command in ("link set lo up", f"addr add {address}/{self.subnet.prefixlen} dev eth0", "link set eth0 up",
                        f"route add default via {self.gateway}"):
            run(*in_network_of(holder), "ip", *command.split())
        return holder


class Container:
    """The image with a read-only root, as its user and without capabilities. `mounts` maps paths in it to paths outside."""

    def __init__(self, image, folder, environment, mounts, tmpfs):
        self.image = image
        self.tmpfs = tmpfs
        self.folder = pathlib.Path(folder)
        self.folder.mkdir()
        self.environment = image.environment | environment
        self.resolv_conf = self.folder / "resolv.conf"
        self.resolv_conf.write_text(f"nameserver {WORLD}\n")
        self.mounts = {image.volume: image.make_volume(self.folder / "volume"), "/etc/resolv.conf": self.resolv_conf} | mounts
        self.process = self.network_holder = self.address = self.first_pid = None

    def start(self, network, address):
        self.address = str(address)
        self.network_holder = network.attach(address)
        binds = [word for inside, outside in self.mounts.items() for word in ("--bind", str(outside), inside)]
        binds += [word for inside in self.tmpfs for word in ("--perms", "1777", "--tmpfs", inside)]
        reading, writing = os.pipe()
        command = [*in_network_of(self.network_holder), "bwrap", "--ro-bind", self.image.root, "/", "--tmpfs", "/run/secrets",
                   *binds, "--proc", "/proc", "--dev", "/dev", "--unshare-pid", "--as-pid-1", "--info-fd", str(writing), "--chdir", "/",
                   *self._as_user(), *self.image.config["Entrypoint"], *self.image.config["Cmd"]]
        with open(self.folder / "stdout", "a") as stdout, open(self.folder / "stderr", "a") as stderr:
            self.process = subprocess.Popen(command, env=self.environment, stdin=subprocess.DEVNULL, stdout=stdout, stderr=stderr,
                                            pass_fds=[writing])
        os.close(writing)
        with open(reading) as info:
            self.first_pid = json.load(info)["child-pid"]
        wait_until(lambda: self.process.poll() is not None or self.is_healthy(), "the health check passes", 60)

    def stop(self, number=signal.SIGTERM):
        """Returns the exit code."""
        if self.process.poll() is None:
            os.kill(self.first_pid, number)
        code = self.process.wait(60)
        if self.network_holder.returncode is None:
            self.network_holder.communicate()
        return code

    def exec(self, *command, **options):
        enter = ["nsenter", "--target", str(self.first_pid), "--mount", "--net", "--pid"]
        return run(*enter, *self._as_user(), *command, env=self.environment, **options)

    def is_healthy(self):
        kind, *command = self.image.config["Healthcheck"]["Test"]
        assert kind == "CMD"
        return self.exec(*command, check=False).returncode == 0

    def output(self, stream="stdout"):
        return (self.folder / stream).read_text()

    def _as_user(self):
        return ["setpriv", "--reuid", self.image.user, "--regid", self.image.group, "--clear-groups", "--no-new-privs"]
