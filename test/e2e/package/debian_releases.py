"""Commands in the minimal Debian systems of scripts/test/in-debian.sh."""

import contextlib
import os
import pathlib
import signal
import subprocess

from fixtures.posthorn_node import ROOT

SYSTEMS = pathlib.Path(ROOT, "build/debian")


def in_debian(release, name, *command):
    return [os.path.join(ROOT, "scripts/test/in-debian.sh"), str(release), name, *command]


@contextlib.contextmanager
def serving(command):
    """From the node's welcome until Ctrl-C."""
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True, start_new_session=True) as process:
        try:
            for line in process.stdout:
                print(line, end="", flush=True)
                if line.startswith("Send a mail"):
                    break
            else:
                raise AssertionError(f"{' '.join(command)} ended with {process.wait()}")
            yield
        finally:
            if process.poll() is None:
                os.killpg(process.pid, signal.SIGINT)
            process.communicate(timeout=60)
