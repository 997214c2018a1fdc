"""What most sites filter with: Postfix asks Rspamd (milter) and delivers to Dovecot (LMTP, sdbox).

Rspamd has Debian's configuration, but for the modules that ask services of the Internet or need Redis: nobody would answer them here. It
checks SPF, DKIM, DMARC and DNS lists as a node does, with the same DNS server.
"""

import contextlib
import os
import shutil
import sys
import time
from collections.abc import Iterable, Iterator

from bench_lib import ROOT
from peers import Postfix

sys.path.insert(0, os.path.join(ROOT, "test/e2e"))
from fixtures.dovecot_server import DovecotServer  # pylint: disable=wrong-import-position
from fixtures.filter_servers import FilterProcess  # pylint: disable=wrong-import-position

PEERS_ROOT = os.path.join(ROOT, "build/peers/root")
ASKING_MODULES = ("arc", "asn", "dkim_signing", "fuzzy_check", "greylist", "neural", "phishing", "ratelimit", "surbl")
RSPAMD_PORT = 11332  # That of its configuration. The benchmark has a network of its own.

LIST = """    list{number} {{
      symbol = "LIST{number}"; rbl = "{zone}"; checks = [{checks}];
      exclude_local = false; disable_monitoring = true;
    }}
"""
DOVECOT = """
mail_home = {folder}/home/%{{user}}
service lmtp {{
  process_min_avail = 4
  unix_listener {folder}/lmtp {{
    mode = 0666
  }}
}}
"""


class Dovecot(DovecotServer):
    protocols = "lmtp"
    users = DOVECOT
    mail_format = mail_folder = "sdbox"
    login = "alice@bench.test"


class Rspamd(FilterProcess):
    """Two workers, which also speak the milter protocol."""

    name = "rspamd"
    port = RSPAMD_PORT
    address = f"127.0.0.1:{RSPAMD_PORT}"

    def __init__(self, dns_port: int, dns_lists: Iterable[str], domain_lists: Iterable[str] = ()) -> None:
        self.dns_port = dns_port
        self.dns_lists = {zone: '"from"' for zone in dns_lists} | {zone: '"urls", "dkim"' for zone in domain_lists}
        super().__init__()

    def start(self):
        shutil.copytree(os.path.join(PEERS_ROOT, "etc/rspamd"), os.path.join(self.folder, "conf"))
        os.makedirs(os.path.join(self.folder, "conf/local.d"), exist_ok=True)
        self.write("conf/local.d/worker-proxy.inc", 'count = 2;\nupstream "local" { default = yes; self_scan = yes; }\n')
        # Else it would check nothing of a client on this machine.
        self.write("conf/local.d/options.inc", f'check_local = true;\ndns {{ nameserver = ["127.0.0.1:{self.dns_port}"]; }}\n'
                                               f'url_tld = "{PEERS_ROOT}/usr/share/publicsuffix/effective_tld_names.dat";\n')
        self.write("conf/local.d/logging.inc", 'type = "console";\nlevel = "error";\n')
        for name in [f"worker-{worker}.inc" for worker in ("normal", "controller", "fuzzy")] + [f"{module}.conf" for module in ASKING_MODULES]:
            self.write(f"conf/local.d/{name}", "enabled = false;\n")
        lists = "".join(LIST.format(number=number, zone=zone, checks=checks) for number, (zone, checks) in enumerate(self.dns_lists.items()))
        # In place of those of the Internet. Rspamd 3.4 needs the default, and 3.12 disables a list that has that key itself.
        self.write("conf/modules.d/rbl.conf", f"rbl {{\n  default_exclude_private_ips = false;\n  rbls {{\n{lists}  }}\n}}\n")
        self.write("conf/statistic.conf", "# The Bayes classifier needs Redis.\n")
        share = os.path.join(PEERS_ROOT, "usr/share/rspamd")
        places = {"CONFDIR": f"{self.folder}/conf", "LOCAL_CONFDIR": f"{self.folder}/conf", "DBDIR": self.folder, "RUNDIR": self.folder, "LOGDIR": self.folder,
                  "SHAREDIR": share, "RULESDIR": f"{share}/rules", "PLUGINSDIR": f"{share}/plugins", "LUALIBDIR": f"{share}/lualib", "WWWDIR": f"{share}/www"}
        self.run("--no-fork", "--insecure", "--config", f"{self.folder}/conf/rspamd.conf", *[f"--var={name}={place}" for name, place in places.items()])

    def processor_seconds(self):
        """Of all its processes."""
        ticks = 0
        for pid in filter(str.isdigit, os.listdir("/proc")):
            try:
                with open(f"/proc/{pid}/stat") as file:
                    fields = file.read().rpartition(")")[2].split()
            except OSError:
                continue
            if int(fields[2]) == self.process.pid:
                ticks += int(fields[11]) + int(fields[12])
        return ticks / os.sysconf("SC_CLK_TCK")

    def wait_until_idle(self):
        """After its start it compiles its patterns, which takes a while, and is slower until then."""
        before = -1
        while (now := self.processor_seconds()) - before > 0.05:
            before = now
            time.sleep(2)


@contextlib.contextmanager
def filtering_postfix(dns_port: int, dns_lists: Iterable[str], domain_lists: Iterable[str] = (), tls_files: Iterable[str] = ()) -> Iterator[Postfix]:
    """The Postfix of the three, ready to be measured. With `tls_files`, a key and its certificate each, it offers STARTTLS."""
    with Rspamd(dns_port, dns_lists, domain_lists) as rspamd, Dovecot() as dovecot:
        postfix = Postfix()
        postfix.name = "Postfix + Rspamd"
        postfix.environment = {"TRANSPORT": f"lmtp:unix:{dovecot.folder}/lmtp", "MILTER": f"inet:{rspamd.address}",
                               "TLS_FILES": " ".join(tls_files)}
        with postfix:
            postfix.run(0.1, 4096, False)  # Makes the mailboxes.
            rspamd.wait_until_idle()
            yield postfix
