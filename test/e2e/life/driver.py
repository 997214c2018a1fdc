"""The real site: nodes in a network of their own, and the way in which clients and commands reach them."""

import contextlib
import os
import pathlib
import re
import subprocess

from fixtures.posthorn_node import POSTHORN, SESSION_THREADS
from life.clients import HTTPS_PORT, PATIENCE, PORTS, TEMPORARY, Imap, NotYet, persist
from life.model import DOMAIN, Model
from life.old_server import OldServer, migration_keys
from life.originals import Originals

# tools/ is on the path by posthorn_node.
from cluster_nodes import UNRESTRICTED_POLICY, settled_server
from node_process import CommandFailed
from wired_nodes import NETWORK, WiredNode, bridge

PARTITIONS = 16
SUSPECT_AT = 40

# Only the rule decides what is spam. Nothing is due to expire, unless a node believes a clock that has jumped by months.
CONFIG = """
dev = true
hostname = "node{node.number}.{host_domain}"
data_folder = "{node.data}"
control_socket = "{node.folder}/control.sock"
session_threads = {threads}
volume.size = "96MiB"
volume.size_max = 0
mail.domains = ["{domain}"]
public.listen_tls = ["{node.ip}:{https_port}"]
lmtp.networks = ["{network}.0/24"]
auth.shared_networks = ["{network}.0/24"]
limits.by_load = false
dns.servers = ["127.0.0.1"]
deliver.routes = ["unreachable.test smtp:127.0.0.1:25"]
filter.rules = "{node.folder}/rules"
filter.steps_off = ["header", "attachment", "signals", "reverse_dns", "spf", "dkim", "dmarc", "learn"]
filter.suspect_at = {suspect_at}
filter.held_at = 50
filter.digest = "off"
queue.retry_min = 1
queue.lifetime = 8640000
queue.delay_notice_after = 8000000
undelete.keep_days = 100
"""
TEMPORARY_CODES = ("busy", "timeout", "closed")


class SiteNode(WiredNode):
    """Its configuration and its log are outside `data`, and survive the loss of that."""

    def __init__(self, number, folder, is_clustered, target, domain):
        super().__init__(number, folder, PORTS, network=NETWORK)
        self.data = os.path.join(folder, "data")
        listeners = [f'{name}.listen = ["{self.ip}:{port}"]\n' for name, port in PORTS.items() if is_clustered or name != "cluster"]
        keys = CONFIG.format(node=self, host_domain=domain, domain=DOMAIN, network=NETWORK, threads=SESSION_THREADS, https_port=HTTPS_PORT,
                             suspect_at=SUSPECT_AT)
        pathlib.Path(self.config).write_text(keys + migration_keys() + target.keys() + "".join(listeners))
        pathlib.Path(folder, "rules").write_text("spam 100 Subject: ^spam-\n")

    def attempt(self, *words):
        """Runs a command by the true clock, and returns the CompletedProcess."""
        return subprocess.run([POSTHORN, "--config", self.config, *words], capture_output=True, text=True, timeout=PATIENCE)

    def posthorn(self, *words):
        """Runs a command that must succeed, and returns its output."""
        done = self.attempt(*words)
        assert done.returncode == 0, f"{words} exits with {done.returncode} at node {self.number}: {done.stdout}{done.stderr}"
        return done.stdout

    def set_zone(self, zone):
        config = pathlib.Path(self.config)
        config.write_text(f'cluster.zone = "{zone}"\n' + re.sub(r"cluster\.zone = .*\n", "", config.read_text()))

    def dispose(self):
        if self.process:
            self.kill()
        if self.own is not None:
            os.close(self.own)


class Site(contextlib.ExitStack):
    """A context manager. Within it, this thread and those that it starts reach this site's nodes and nothing else."""

    def __init__(self, folder, node_count, target, domain=DOMAIN):
        """`domain` is that of the nodes' names."""
        super().__init__()
        self.folder = folder
        self.target = target
        self.is_cluster = node_count > 1
        self.nodes = [SiteNode(number, os.path.join(folder, str(number)), self.is_cluster, target, domain)
                      for number in range(1, node_count + 1)]
        self.node = self.nodes[0]  # Where clients and commands go at the moment.
        self.impaired = ()  # The numbers of the nodes that need not answer the checks.
        self.expected = Model()  # The state after the current step.
        self.repairs = contextlib.ExitStack()  # Closing it ends the current fault.
        self.resent = set()  # Mail that was offered again after an unknown outcome, and may therefore be there twice.
        self.originals = Originals()
        self.in_transit = set()  # Mail that was accepted in this step, and may still be in the queue.
        self.sessions = {}  # By address and node. They stay open, as those of mail programs do.
        self.refused_logins = set()
        self.tokens = {}  # The text of each that was ever created, by its name.
        self.refused_tokens = set()
        self.cookies = {}  # Of each login to the webmail, by the browser's name.
        self.refused_cookies = set()
        self.jmap_copies = {}  # By the JMAP ids of the user's own account and of the one that is copied.
        self.dav_copies = {}  # By the id of the user and the path of the collection.
        self.restores = 0  # Only a restore, or a clock that has jumped, may make a client begin afresh.
        self.has_clock_jumped = False

    def __enter__(self):
        self.enter_context(bridge())
        self.old_server = self.enter_context(OldServer(lambda: self.expected.old_mails))
        for node in self.nodes:
            self.callback(node.dispose)
        self.callback(lambda: [session.close() for session in self.sessions.values()])
        return self

    def beside(self, name, node_count, domain=DOMAIN):
        """Other machines with the same target, for which this site's clients keep what they know."""
        other = Site(os.path.join(self.folder, name), node_count, self.target, domain)
        other.resent, other.originals, other.tokens, other.cookies = self.resent, self.originals, self.tokens, self.cookies
        other.has_clock_jumped = self.has_clock_jumped
        return other

    def start(self):
        for node in self.nodes:
            node.start()
        self.await_health()

    def create(self):
        first, *others = self.nodes
        for node in self.nodes:
            node.start()
        if others:
            first.posthorn("cluster", "init", "--partitions", str(PARTITIONS))
        for node in others:
            node.posthorn("cluster", "join", first.cluster_address, "--token", self.command("cluster.token")["token"], "--json")
        self.await_health()
        self.command("policy.set", **UNRESTRICTED_POLICY)

    def await_health(self):
        def attempt():
            if settled_server(self.nodes) is None:
                raise NotYet(self.node.call("cluster.status"))
        if self.is_cluster:
            self.persist(attempt)

    def assert_no_crash(self):
        for node in self.nodes:
            process = node.process
            # Another thread may be killing or stopping it.
            assert not process or process.poll() in (None, 0, -9), f"node {node.number} has crashed:\n{node.log()[-3000:]}"

    def persist(self, attempt):
        return persist(attempt, self.assert_no_crash)

    def command(self, command, **arguments):
        """Runs a command of the control socket until it has succeeded, and returns its result."""
        return self.command_at(self.node, command, arguments)

    def command_at_each_node(self, command):
        """The results by the numbers of the nodes that are not impaired."""
        return {node.number: self.command_at(node, command, {}) for node in self.nodes if node.number not in self.impaired}

    def command_at(self, node, command, arguments):
        attempts = 0

        def attempt():
            nonlocal attempts
            attempts += 1
            try:
                return node.call(command, **arguments)
            except CommandFailed as error:
                if error.code in TEMPORARY_CODES:
                    raise NotYet(error) from error
                if attempts > 1 and error.code in ("exists", "not_found"):
                    return {}  # An earlier attempt may have done it. The checks will tell.
                raise
        return self.persist(attempt)

    def posthorn(self, *words):
        """Runs a command that can be repeated until it exits with 0, and returns its output. An election may make it fail."""
        def attempt():
            try:
                return self.node.posthorn(*words)
            except AssertionError as error:
                if self.is_cluster:
                    raise NotYet(error) from error
                raise
        return self.persist(attempt)

    def rows(self, command, key, **arguments):
        """All pages of a listing."""
        page = self.command(command, **arguments)
        return page[key] + (self.rows(command, key, **arguments | {"after": page["next"]}) if "next" in page else [])

    def may_recall(self, address):
        """While a partition is slow, a cluster accepts mail for a removed account from its cache (docs/design/cluster.md)."""
        return self.is_cluster and self.expected.leads_to_removed_account(address)

    @contextlib.contextmanager
    def storing(self, mail):
        """Around a request that may have stored the mail even if it fails temporarily."""
        try:
            yield
        except TEMPORARY:
            self.resent.add(mail)
            raise

    def imap(self, address, work):
        """Returns work(session). After a temporary failure it is repeated in a new session."""
        key = address, self.node

        def attempt():
            if key not in self.sessions:
                self.sessions[key] = Imap(self.node, address)
            try:
                return work(self.sessions[key])
            except TEMPORARY:
                self.sessions.pop(key).close()
                raise
        return self.persist(attempt)
