"""Senders that keep asking every node about the valid addresses while a step runs. No answer may be a 5xx."""

import contextlib
import threading
import time

from life.clients import STRANGER, TEMPORARY, Refused, expect_positive, smtp_session


class Probes:
    """A thread for each node, also for one that is starting, cut off or paused."""

    def __init__(self, nodes):
        self.valid_since = {}  # By address. It is replaced and never changed, so the threads need no lock.
        self.step_began = 0
        self.is_active = threading.Event()
        self.is_closed = False
        self.faults = []
        for node in nodes:
            threading.Thread(target=self._run, args=(node,), daemon=True).start()

    def close(self):
        self.is_closed = True
        self.is_active.set()

    @contextlib.contextmanager
    def asking_for(self, addresses):
        self.step_began = time.monotonic()
        self.valid_since = {address: self.valid_since.get(address, self.step_began) for address in addresses}
        self.is_active.set()
        yield
        self.is_active.clear()
        assert not self.faults, f"valid mail was rejected: {self.faults[0]}"

    def _await_turn(self):
        """Races lie in a step's first moments. Later rounds are rarer, to save CPU time."""
        self.is_active.wait()
        time.sleep(min((time.monotonic() - self.step_began) / 20, 0.2))
        return not self.is_closed

    def _run(self, node):
        while self._await_turn():
            try:
                with contextlib.suppress(*TEMPORARY), smtp_session(node, "smtp") as client:
                    while self._await_turn():
                        self._ask(client)
            except Refused as refusal:
                self.faults.append(f"at node {node.number}, {refusal}")

    def _ask(self, client):
        asked = self.valid_since
        client.send(f"MAIL FROM:<{STRANGER}>\r\n" + "".join(f"RCPT TO:<{address}>\r\n" for address in asked) + "RSET\r\n")
        expect_positive(client.getreply(), "MAIL")
        for address, since in asked.items():
            reply = client.getreply()
            # An answer can take until a later step, which may have removed the address.
            if reply[0] >= 500 and self.valid_since.get(address) == since:
                expect_positive(reply, address)
        expect_positive(client.getreply(), "RSET")
