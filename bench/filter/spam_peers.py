"""Debian's Rspamd and SpamAssassin as peers of bench/filter/spam.py: untaught, with the rules and thresholds that they come with.

Each runs in a network namespace of its own, and without the checks that need a network: the mails have real addresses and links.
"""

import http.client
import json
import os
import subprocess
import sys

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../lib"))
import filtering_peer
from bench_lib import BIN

ROOT = filtering_peer.PEERS_ROOT
NETWORK_CHECKS = json.dumps({"groups_disabled": ["policies", "spf", "dkim", "dmarc", "arc", "rbl", "surbl", "hfilter"]})
SPAMASSASSIN = """
use Mail::SpamAssassin;
my $filter = Mail::SpamAssassin->new({rules_filename => "$ARGV[0]/usr/share/spamassassin", userprefs_filename => "/dev/null",
    site_rules_filename => "$ARGV[0]/etc/spamassassin", local_tests_only => 1, dont_copy_prefs => 1, post_config_text => "use_bayes 0"});
while (my $path = <STDIN>) {
    chomp $path;
    open my $file, "<", $path or die "$path: $!";
    my $mail = $filter->parse($file);
    my $status = $filter->check($mail);
    print $status->is_spam() ? "spam\\n" : "good\\n";
    $status->finish();
    $mail->finish();
}
"""


def rspamd(paths: list[str]) -> list[bool]:
    """Whether each mail would be marked or rejected."""
    return ask([sys.executable, os.path.abspath(__file__)], paths)


def spamassassin(paths: list[str]) -> list[bool]:
    return ask([os.path.join(BIN, "perl-mail-dkim"), "-e", SPAMASSASSIN, ROOT], paths)


def ask(command: list[str], paths: list[str]) -> list[bool]:
    done = subprocess.run(["unshare", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh", *command],
                          input="".join(path + "\n" for path in paths), capture_output=True, text=True, check=False)
    if done.returncode != 0:
        sys.exit(f"{command[0]} has failed (a network namespace needs root): {done.stderr[-1000:]}")
    return [word == "spam" for word in done.stdout.split()]


class RspamdOverHttp(filtering_peer.Rspamd):
    def write(self, name: str, text: str) -> str:
        changes = {"worker-proxy.inc": text + "milter = no;\n", "phishing.conf": "openphish_enabled = false;\nphishtank_enabled = false;\n"}
        path: str = super().write(name, changes.get(os.path.basename(name), text))
        return path

    def is_spam(self, path: str) -> bool:
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=120)
        with open(path, "rb") as file:
            connection.request("POST", "/checkv2", file.read(), {"Settings": NETWORK_CHECKS})
        return json.load(connection.getresponse())["action"] in ("add header", "rewrite subject", "reject")


if __name__ == "__main__":
    with RspamdOverHttp(dns_port=53, dns_lists=[]) as server:
        for line in sys.stdin:
            print("spam" if server.is_spam(line.rstrip("\n")) else "good")
