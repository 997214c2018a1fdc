"""1,000 destinations, 10 of which hang, are slow or put all mail off: all mail for the others arrives while those still hang.
`make bench-isolation` measures its latency.

Usage: isolation_test.py [--seconds 4] [--rate 100] [--seed S]
"""

import argparse
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.isolation import Round


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seconds", type=float, default=4)
    parser.add_argument("--rate", type=float, default=100)
    parser.add_argument("--seed", type=int, default=int.from_bytes(os.urandom(4), "little"))
    arguments = parser.parse_args()
    print(f"seed {arguments.seed}", flush=True)
    # Mail that waited for a server that hangs would wait for its timeout of 300 s, and the round gives up before that.
    arrived = Round(True, arguments.rate, arguments.seconds, arguments.seed).run()
    assert len(arrived) == int(arguments.rate * arguments.seconds)


if __name__ == "__main__":
    main()
