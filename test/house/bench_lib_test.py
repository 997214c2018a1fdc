#!/usr/bin/env python3
"""What the benchmarks measure with."""

import os
import sys
import threading
import time
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../bench/lib"))
from bench_lib import cpu_seconds


class ProcessorTimeTest(unittest.TestCase):
    def test_a_thread_that_has_ended_still_counts(self):
        def work():
            while time.thread_time() < 0.2:
                pass

        before = cpu_seconds(os.getpid())
        thread = threading.Thread(target=work)
        thread.start()
        thread.join()
        while os.path.exists(f"/proc/self/task/{thread.native_id}"):
            time.sleep(0.01)
        self.assertGreaterEqual(cpu_seconds(os.getpid()) - before, 0.2)

    def test_a_process_that_is_not_there_is_an_error(self):
        with self.assertRaises(ProcessLookupError):
            cpu_seconds(2**22 + 1)


if __name__ == "__main__":
    unittest.main()
