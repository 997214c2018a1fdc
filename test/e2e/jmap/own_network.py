"""A network namespace with public and private addresses, for tests of what a node may connect to. Nothing leaves it."""

import os
import subprocess
import sys

from fixtures.run_tests import skip

# The whole network of an address on the loopback interface is local, but only that address is the machine's own.
OWN, PUBLIC, PRIVATE, LINK_LOCAL = "11.0.0.1", "11.0.0.2", "10.0.0.2", "169.254.7.2"
INTERFACE_ADDRESSES = f"{OWN}/24", "10.0.0.1/24", "169.254.7.1/24"
FORBIDDEN = {"own": OWN, "private": PRIVATE, "link-local": LINK_LOCAL, "loopback": "127.0.0.2", "any": "0.0.0.0", "loopback6": "::1",
             "mapped": f"::ffff:{PRIVATE}"}


def enter_own_network() -> None:
    """Starts the program anew in one, unless it is there already."""
    if "IN_OWN_NETWORK" in os.environ:
        return
    addresses = "".join(f"ip address add {address} dev lo; " for address in INTERFACE_ADDRESSES)
    unshare = ["unshare", "--net", "sh", "-ec", f'ip link set lo up; {addresses}exec "$@"', "sh"]
    if subprocess.run([*unshare, "true"], capture_output=True, check=False).returncode != 0:
        skip("it cannot have a network of its own")
    os.execvpe("unshare", [*unshare, sys.executable, *sys.argv], os.environ | {"IN_OWN_NETWORK": "yes"})
