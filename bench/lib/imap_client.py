"""An IMAP client for benchmarks: it times commands, and does not look at what is told."""

import re
import socket
import time


class ImapClient:
    def __init__(self, port):
        self.socket = socket.create_connection(("127.0.0.1", port))
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.number = 0
        self.socket.recv(4096)

    def close(self):
        self.socket.close()

    def ask(self, command):
        """Seconds until the command has ended."""
        began = time.monotonic()
        self.read(command, kept=0)
        return time.monotonic() - began

    def read(self, command, kept=1 << 20):
        """The same, for the first bytes of what was told."""
        self.number += 1
        self.socket.sendall(f"a{self.number} {command}\r\n".encode())
        return self.read_until(f"a{self.number}", kept)

    def read_until(self, tag, kept=0):
        end = re.compile(rb"(?:^|\n)" + tag.encode() + rb" (\w+)[^\r\n]*\r\n\Z")
        tail, text = b"", b""
        while True:
            data = self.socket.recv(1 << 20)
            if not data:
                raise ConnectionError("the node closed the connection")
            if len(text) < kept:
                text += data
            tail = (tail + data)[-4096:]
            ended = end.search(tail)
            if ended and ended.group(1) != b"OK":
                raise ValueError(ended.group(0).decode().strip())
            if ended:
                return text.decode(errors="replace")
