"""Completion in the real shells: what the Tab key makes of a command line."""

import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.posthorn_node import POSTHORN
from fixtures.run_tests import run_tests
from fixtures.terminal import Terminal

SHELLS = {"bash --norc": "source <(posthorn completion bash)",
          "zsh -f": "autoload compinit; compinit -u -D; source <(posthorn completion zsh)",
          "fish --no-config": "set fish_autosuggestion_enabled 0; posthorn completion fish | source"}
COMPLETED = {"posthorn que": "posthorn queue",
             "posthorn --config user user pass": "posthorn --config user user passwd",
             "posthorn backup folder --kee": "posthorn backup folder --keep",
             "posthorn queue list --sock": "posthorn queue list --socket",
             "posthorn --config some": "posthorn --config some-file.toml"}


class Completion(unittest.TestCase):
    def test_each_shell_completes_commands_options_and_files(self):
        for shell, setup in SHELLS.items():
            with self.subTest(shell), tempfile.TemporaryDirectory() as home:
                pathlib.Path(home, "some-file.toml").touch()
                pathlib.Path(home, "posthorn").symlink_to(POSTHORN)
                with Terminal(["env", "-C", home, f"PATH={home}:/usr/bin:/bin", *shell.split()], home) as terminal:
                    terminal.press(f"{setup}; echo is' 'ready", "Enter")
                    terminal.wait_for("is ready")
                    for typed, completed in COMPLETED.items():
                        terminal.press("C-u", typed, "Tab")
                        terminal.wait_for(re.escape(completed) + "$")

    def test_hidden_commands_and_the_values_of_options_are_not_offered(self):
        def offered(*words):
            done = subprocess.run([POSTHORN, "complete"], input="\n".join(words) + "\n", capture_output=True, text=True, check=True)
            return [line.split("\t")[0] for line in done.stdout.splitlines()]
        self.assertEqual(offered("comple"), ["completion"])
        self.assertEqual(offered("--config", ""), [])
        self.assertEqual(offered("--config", "=", "queue", "config", ""), ["check", "resolve"])


if __name__ == "__main__":
    run_tests()
