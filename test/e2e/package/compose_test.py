"""What can be checked of a container's setup without building the image: the compose files, and the note about hidden clients."""

import os
import pathlib
import re
import smtplib
import subprocess
import sys
import tomllib
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.posthorn_node import ROOT, Node
from fixtures.run_tests import run_tests

FILES = pathlib.Path(ROOT, "packaging/container")
SINGLE, CLUSTER = "compose.yaml", "compose-cluster.yaml"
GATEWAY, NEIGHBOUR = "172.30.25.1", "172.30.25.7"


def values(file, key):
    """Of all lines with this key; a list gives its items."""
    found = re.findall(rf"^ *{key}: (\[[^]]*\]|\S+)", (FILES / file).read_text(), re.MULTILINE)
    return [item.strip('[]" \n') for value in found for item in value.split(",")]


def ports_of(addresses):
    return {address.rpartition(":")[2] for address in addresses}


class ComposeFiles(unittest.TestCase):
    def test_ports_are_published_on_ipv4_only(self):
        for file in (SINGLE, CLUSTER):
            self.assertEqual({port.split(":")[0] for port in values(file, "ports")}, {"0.0.0.0"}, file)

    def test_the_published_ports_are_those_that_are_served(self):
        tables = tomllib.loads((FILES / "posthorn.toml").read_text())
        del tables["http"]
        served = ports_of(address for table in tables.values() for address in table.get("listen", []) + table.get("listen_tls", []))
        balanced = ",".join(re.findall(r"^ *bind (\S+)", (FILES / "haproxy.cfg").read_text(), re.MULTILINE)).split(",")
        for addresses in (values(SINGLE, "ports"), values(CLUSTER, "ports"), balanced):
            self.assertEqual(ports_of(addresses), served)

    def test_a_read_only_container_has_room_for_temporary_files(self):
        for file in (SINGLE, CLUSTER):
            self.assertEqual((values(file, "read_only"), values(file, "tmpfs")), (["true"], ["/tmp"]), file)

    def test_images_of_others_name_their_registry(self):
        images = values(CLUSTER, "image") + re.findall(r"ARG BASE=(\S+)", pathlib.Path(ROOT, "Containerfile").read_text())
        self.assertEqual({image.split("/")[0] for image in images}, {"posthorn", "docker.io"})


@unittest.skipUnless("POSTHORN_OWN_NETWORK" in os.environ, "needs root for a network namespace")
class HiddenClients(unittest.TestCase):
    def test_status_tells_of_clients_that_arrive_from_the_gateway(self):
        for command in ("link set lo up", f"address add {GATEWAY}/24 dev lo", f"route add default via {GATEWAY}"):
            subprocess.run(["ip", *command.split()], check=True)
        node = self.enterContext(Node())

        def status_after(client):
            smtplib.SMTP("127.0.0.1", node.ports["smtp"], "client.test", source_address=(client, 0)).quit()
            return " ".join(node.run("status").stdout.split())
        self.assertNotIn("default gateway", status_after(NEIGHBOUR))
        self.assertIn(f"arrive from {GATEWAY}, the default gateway (1 since the start)", status_after(GATEWAY))


if __name__ == "__main__":
    if "POSTHORN_OWN_NETWORK" not in os.environ and subprocess.run(["unshare", "--net", "true"], capture_output=True).returncode == 0:
        os.execvpe("unshare", ["unshare", "--net", sys.executable, *sys.argv], os.environ | {"POSTHORN_OWN_NETWORK": "1"})
    run_tests()
