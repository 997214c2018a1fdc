"""Plays the steps of a life on a new site."""

import contextlib
import multiprocessing.pool
import os
import pathlib
import shutil
import tempfile
import time
import traceback
from typing import NamedTuple

from fixtures.posthorn_node import ROOT
from life.checks import check_all, check_briefly
from life.driver import Site
from life.probes import Probes
from life.target import Target


class Failure(NamedTuple):
    steps: list  # Up to the one that failed.
    report: str
    folder: str  # With the nodes' logs and data.


def play(steps, node_count, is_quiet=False):
    """Returns a Failure or None."""
    base = pathlib.Path(ROOT, "build/e2e")
    base.mkdir(parents=True, exist_ok=True)
    folder, began, count = tempfile.mkdtemp(prefix="life-", dir=base), time.monotonic(), 0
    with Target(folder) as target, Site(folder, node_count, target) as site, contextlib.closing(Probes(site.nodes)) as probes:
        try:
            site.create()
            for count, step in enumerate(steps, 1):
                if not is_quiet:
                    print(f"{count:4} {time.monotonic() - began:6.1f} s  {step}", flush=True)
                play_step(site, probes, step)
        except Exception:
            return Failure(steps[:count], traceback.format_exc(limit=-4, chain=False), os.path.relpath(folder))
    shutil.rmtree(folder)
    return None


def play_step(site, probes, step):
    always_valid = sorted(set(site.expected.valid_addresses()) & set(step.expected.valid_addresses()))
    site.expected, site.node = step.expected, site.nodes[step.node - 1]
    # Unlike an executor, this pool does not wait for the other calls after a failure or Ctrl-C.
    with probes.asking_for(always_valid), multiprocessing.pool.ThreadPool(len(step.calls)) as threads:
        list(threads.imap_unordered(lambda call: call(site), step.calls))
    site.node, site.impaired = site.nodes[step.witness - 1], step.impaired
    (check_briefly if step.is_brief else check_all)(site)
