#!/usr/bin/env python3
"""Runs a cluster of three nodes on loopback addresses until Ctrl-C: `make cluster`."""

import argparse
import os
import subprocess
import sys
import time

from cluster_nodes import PORTS, ClusterNode, form
from node_process import POSTHORN, ROOT

NODES = 3


def explain(nodes):
    first = nodes[0]
    program = os.path.relpath(POSTHORN)
    print("\n" + first.run("cluster", "status").stdout)
    print(first.run("cluster", "map").stdout)
    print("The nodes:")
    for node in nodes:
        config = os.path.relpath(node.config)
        print(f"  node {node.number}  {node.ip}, ports {PORTS['smtp']} (SMTP), {PORTS['imap']} (IMAP), {PORTS['pop3']} (POP3)")
        print(f"          kill it:        kill -9 {node.pid}")
        print(f"          bring it back:  {program} serve --config {config}")
    print(f"\nWatch the others: {program} --config {os.path.relpath(nodes[1].config)} cluster status")
    print("Kill the coordinator: another node has all mail, and goes on. Ctrl-C stops all nodes.", flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", nargs="?", default=os.path.join(ROOT, "var/cluster"), help="where their data stays: var/cluster")
    folder = os.path.abspath(parser.parse_args().folder)
    nodes = [ClusterNode(number, os.path.join(folder, str(number))) for number in range(1, NODES + 1)]
    started = []
    try:
        for node in nodes:
            started.append(node)
            node.start()
        form(nodes)
        explain(nodes)
        while any(node.process.poll() is None for node in nodes):
            time.sleep(1)
    except KeyboardInterrupt:
        print("\nStopping.")
    except (AssertionError, OSError, ValueError, subprocess.CalledProcessError) as error:
        sys.exit(f"make cluster: {getattr(error, 'stderr', None) or error}")
    finally:
        for node in started:
            if node.process is not None and node.process.poll() is None:
                node.stop()


if __name__ == "__main__":
    main()
