"""DiskLimit: lets a server that is not ours write to the disk only so fast, by a control group (cgroup) of its own.

Data that a process writes and flushes counts. The file system's journal does not where cgroups are of version 1: it is written by a thread of the kernel.
"""

import os
import time

V1 = "/sys/fs/cgroup/blkio"
V2 = "/sys/fs/cgroup"


def whole_disk(folder):
    """The numbers "8:0" of the disk below a folder; limits go by disks, not by partitions."""
    number = os.stat(folder).st_dev
    path = os.path.realpath(f"/sys/dev/block/{os.major(number)}:{os.minor(number)}")
    if os.path.exists(os.path.join(path, "partition")):
        path = os.path.dirname(path)
    with open(os.path.join(path, "dev")) as file:
        return file.read().strip()


class DiskLimit:
    """A context manager. `why_not` is None while the limit holds, else it says why there is none."""

    def __init__(self, folder, bytes_per_second):
        self.folder = folder
        self.bytes_per_second = int(bytes_per_second)
        self.group = None
        self.why_not = "no limit was asked for"

    def __enter__(self):
        if self.bytes_per_second > 0:
            try:
                self.make_group()
                self.why_not = None
            except OSError as error:
                self.why_not = f"this machine does not let us limit it ({error.strerror}: {error.filename})"
                self.remove_group()
        return self

    def __exit__(self, *_):
        self.remove_group()

    def make_group(self):
        disk = whole_disk(self.folder)
        is_v1 = os.path.exists(os.path.join(V1, "blkio.throttle.write_bps_device"))
        group = os.path.join(V1 if is_v1 else V2, f"posthorn-bench-{os.getpid()}")
        os.mkdir(group)
        self.group = group
        if is_v1:
            for what in ("write", "read"):
                self.say(f"blkio.throttle.{what}_bps_device", f"{disk} {self.bytes_per_second}")
        else:
            self.say("io.max", f"{disk} wbps={self.bytes_per_second} rbps={self.bytes_per_second}")

    def say(self, name, text):
        with open(os.path.join(self.group, name), "w") as file:
            file.write(text)

    def around(self, command):
        """The command, run within the limit with all that it starts."""
        if self.group is None:
            return command
        return ["sh", "-c", 'echo $$ > "$0" && exec "$@"', os.path.join(self.group, "cgroup.procs"), *command]

    def remove_group(self):
        """Once the last process in it has ended, which may take it a moment."""
        for _ in range(100):
            if self.group is None:
                return
            try:
                os.rmdir(self.group)
                self.group = None
            except OSError:
                time.sleep(0.1)
