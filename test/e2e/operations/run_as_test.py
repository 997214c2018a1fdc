"""A node that root starts binds its ports, gives all it makes to another user, and becomes that user for good."""

import glob
import os
import pwd
import resource
import shutil
import signal
import smtplib
import stat
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from fixtures.posthorn_node import POSTHORN, NodeProcess, await_log, message
from fixtures.run_tests import run_tests

CONFIG = """
{top}
hostname = "mx.example.test"
data_folder = "{folder}/data"
[volume]
size = "512MiB"
segment_size = "16MiB"
{volume}
[mail]
domains = ["example.test"]
[smtp]
listen = ["127.0.0.77:25"]
[imap]
listen = ["127.0.0.1:0"]
[http]
listen = ["127.0.0.1:0"]
"""
NOBODY = pwd.getpwnam("nobody")


def status_of(path):
    with open(path) as file:
        return dict(line.rstrip("\n").split(":\t", 1) for line in file if ":\t" in line)


@unittest.skipUnless(os.geteuid() == 0, "needs root")
class RunAsTest(unittest.TestCase):
    def setUp(self):
        # The checkout may lie where only root gets in; /tmp may be a tmpfs, and the volume needs O_DIRECT.
        self.folder = tempfile.mkdtemp(dir="/var/tmp")
        self.addCleanup(shutil.rmtree, self.folder)
        os.chmod(self.folder, 0o755)

    def node(self, top, volume=""):
        return NodeProcess(self.folder, CONFIG.format(folder=self.folder, top=top, volume=volume))

    def files(self):
        return [path for path in glob.glob(self.folder + "/data/**", recursive=True, include_hidden=True)]

    def check_files(self):
        self.assertGreater(len(self.files()), 5)
        for path in self.files():
            try:
                status = os.lstat(path)
            except FileNotFoundError:  # RocksDB has dropped it meanwhile.
                continue
            self.assertEqual((status.st_uid, status.st_gid), (NOBODY.pw_uid, NOBODY.pw_gid), path)
            if stat.S_ISREG(status.st_mode):
                self.assertEqual(stat.S_IMODE(status.st_mode) & 0o077, 0, path)
        self.assertEqual(stat.S_IMODE(os.stat(self.folder + "/data/control.sock").st_mode), 0o660)
        self.assertEqual(stat.S_IMODE(os.stat(self.folder + "/data/volume.mffs").st_mode), 0o600)

    def test_it_keeps_no_right_of_root_in_any_thread(self):
        with self.node('run_as = "nobody"') as node:
            tasks = glob.glob(f"/proc/{node.pid}/task/*/status")
            self.assertGreater(len(tasks), 2)
            for path in tasks:
                status = status_of(path)
                self.assertEqual(status["Uid"].split(), [str(NOBODY.pw_uid)] * 4)
                self.assertEqual(status["Gid"].split(), [str(NOBODY.pw_gid)] * 4)
                self.assertEqual(status["Groups"].split(), [str(NOBODY.pw_gid)])
                self.assertEqual(status["NoNewPrivs"], "1")
                for rights in ("CapInh", "CapPrm", "CapEff", "CapAmb"):
                    self.assertEqual(int(status[rights], 16), 0, rights)
            with open(f"/proc/{node.pid}/limits") as file:
                limits = {line[:25].strip(): line[25:].split() for line in file}
            self.assertEqual(limits["Max open files"][0], limits["Max open files"][1])
            self.check_files()

    def test_it_has_the_groups_of_that_user_but_never_roots(self):
        groups = os.path.join(self.folder, "group")
        with open(groups, "w") as file:
            file.write("root:x:0:nobody\nopendkim:x:4711:nobody\nclamav:x:4712:daemon,nobody\nother:x:4713:daemon\n")
        with_groups = ["unshare", "--mount", "sh", "-c", f'mount --bind {groups} /etc/group && exec "$@"', "sh"]
        if subprocess.run([*with_groups, "true"], check=False).returncode != 0:
            self.skipTest("there is no mount namespace to be had")
        node = self.node('run_as = "nobody"')
        node.program = [*with_groups, POSTHORN]
        with node:
            for path in glob.glob(f"/proc/{node.pid}/task/*/status"):
                self.assertCountEqual(status_of(path)["Groups"].split(), ["4711", "4712", str(NOBODY.pw_gid)])

    def test_it_serves_as_that_user_across_a_restart_and_a_reload(self):
        node = self.node('run_as = "nobody"')
        self.addCleanup(node.stop)
        for _ in range(2):
            node.start()
            node.run("user", "add", "alice@example.test", "--password-stdin", stdin="seven green kettles\n", check=False)
            with smtplib.SMTP("127.0.0.77", 25) as client:
                client.sendmail("you@example.org", ["alice@example.test"], message("hello"))
            os.kill(node.pid, signal.SIGHUP)
            await_log(node, " reloaded ")
            self.check_files()
            self.assertEqual(node.stop(), 0)
        self.assertNotIn(" error ", node.log())

    def test_what_root_made_before_is_handed_over(self):
        with self.node("dev = true") as node:  # Stays root.
            self.assertEqual(status_of(f"/proc/{node.pid}/status")["Uid"].split()[0], "0")
        os.chmod(self.folder + "/data/volume.mffs", 0o644)
        with self.node('run_as = "nobody:nogroup"') as node:
            self.check_files()
            await_log(node, " volume_rights ")

    def test_a_configuration_that_only_root_reads_is_told_at_the_start(self):
        node = self.node('run_as = "nobody"')
        with node:
            self.assertNotIn(" config_unreadable ", node.log())
        os.chmod(node.config, 0o600)
        with node:
            await_log(node, " config_unreadable ")

    def test_a_volume_in_a_folder_of_roots_is_made_and_handed_over(self):
        path = self.folder + "/volume.mffs"
        for _ in range(2):
            with self.node('run_as = "nobody"', f'path = "{path}"') as node:
                self.assertEqual(status_of(f"/proc/{node.pid}/status")["Uid"].split()[0], str(NOBODY.pw_uid))
                self.assertEqual(os.stat(path).st_uid, NOBODY.pw_uid)

    def test_folders_that_are_made_above_its_own_let_it_through(self):
        node = self.node('run_as = "nobody"')
        with open(node.config) as file:
            text = file.read()
        with open(node.config, "w") as file:
            file.write(text.replace(self.folder + "/data", self.folder + "/srv/mail/data"))
        with node:
            self.assertEqual(status_of(f"/proc/{node.pid}/status")["Uid"].split()[0], str(NOBODY.pw_uid))
            modes = [stat.S_IMODE(os.stat(self.folder + path).st_mode) for path in ("/srv", "/srv/mail", "/srv/mail/data")]
            self.assertEqual(modes, [0o755, 0o755, 0o750])

    def test_one_line_says_what_to_do_when_buffers_cannot_be_locked(self):
        node = self.node("dev = true")
        with open(node.config) as file:
            text = file.read().replace("127.0.0.77:25", "127.0.0.1:0")
        with open(node.config, "w") as file:
            file.write(text)
        os.mkdir(self.folder + "/data")
        shutil.copy(POSTHORN, self.folder + "/posthorn")
        os.chown(self.folder + "/data", NOBODY.pw_uid, NOBODY.pw_gid)
        limits = lambda: resource.setrlimit(resource.RLIMIT_MEMLOCK, (64 << 10, 64 << 10))
        with subprocess.Popen([self.folder + "/posthorn", "serve", "--config", node.config], user=NOBODY.pw_uid, group=NOBODY.pw_gid,
                              extra_groups=[], preexec_fn=limits, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as process:
            for line in process.stdout:
                if line.startswith("  http"):
                    break
            process.send_signal(signal.SIGTERM)
            log = process.communicate(timeout=30)[1]
        if "io_uring_refused" in log:
            self.skipTest("this machine has no io_uring")
        lines = [line for line in log.splitlines() if "io_uring_buffers_not_registered" in line]
        self.assertEqual(len(lines), 1, log)
        self.assertIn("set LimitMEMLOCK=", lines[0])

    def test_the_one_right_of_the_systemd_unit_is_enough(self):
        """As systemd starts it: never root, with AmbientCapabilities=CAP_NET_BIND_SERVICE alone."""
        node = self.node("")
        os.mkdir(self.folder + "/data")
        os.chown(self.folder + "/data", NOBODY.pw_uid, NOBODY.pw_gid)
        shutil.copy(POSTHORN, self.folder + "/posthorn")
        right = "=-all,+net_bind_service"
        command = ["setpriv", f"--reuid={NOBODY.pw_uid}", f"--regid={NOBODY.pw_gid}", "--clear-groups", "--no-new-privs", "--inh-caps" + right,
                   "--ambient-caps" + right, "--bounding-set" + right, self.folder + "/posthorn", "serve", "--config", node.config]
        with open(node.log_path, "w") as log, subprocess.Popen(command, stdout=subprocess.PIPE, stderr=log, text=True) as process:
            try:
                self.assertTrue(any(line.startswith("  http") for line in process.stdout), node.log())
                self.assertEqual(int(status_of(f"/proc/{process.pid}/status")["CapEff"], 16), 1 << 10)
                with smtplib.SMTP("127.0.0.77", 25) as client:
                    self.assertEqual(client.noop()[0], 250)
            finally:
                process.terminate()
            self.assertEqual(process.wait(30), 0)

    def test_it_does_not_go_on_as_root(self):
        for top, part in (('run_as = "no-such-user"', 'there is no user "no-such-user"'), ('run_as = "root"', "has root's rights")):
            node = self.node(top)
            done = subprocess.run([POSTHORN, "serve", "--config", node.config], capture_output=True, text=True, timeout=30)
            self.assertEqual(done.returncode, 78)
            self.assertIn(part, done.stderr)
            self.assertIn("dev = true", done.stderr)
            self.assertEqual(len(done.stderr.strip().splitlines()), 1)
            self.assertFalse(os.path.exists(self.folder + "/data"))


if __name__ == "__main__":
    run_tests()
