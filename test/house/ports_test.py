#!/usr/bin/env python3
"""A port that a test has chosen for its server is given to nobody else."""

import os
import socket
import subprocess
import sys
import unittest

TOOLS = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../tools/cluster")
sys.path.insert(0, TOOLS)
from ports import automatic_ports, free_port, reserve  # pylint: disable=wrong-import-position


class PortsTest(unittest.TestCase):
    def test_the_kernel_gives_it_to_nobody(self):
        with socket.socket() as other:
            other.bind(("127.0.0.1", 0))
            self.assertIn(other.getsockname()[1], automatic_ports())
        self.assertEqual([port for port in (free_port() for _ in range(20)) if port in automatic_ports()], [])

    def test_no_other_test_gets_it(self):
        port = free_port()
        other = subprocess.run([sys.executable, "-c", f"import ports; print(ports.reserve({port}))"], cwd=TOOLS,
                               capture_output=True, text=True, check=True)
        self.assertEqual(other.stdout, "False\n")

    def test_one_where_a_server_listens_is_left_out(self):
        with socket.create_server(("127.0.0.1", 0)) as server:
            self.assertFalse(reserve(server.getsockname()[1]))


if __name__ == "__main__":
    unittest.main()
