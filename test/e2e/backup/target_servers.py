"""Real servers for remote backups, on loopback: Garage for S3, and OpenSSH for SFTP.

Clients reach each through a Relay, with which a test counts what is sent and breaks the connection at a chosen byte.
"""

import contextlib
import http.server
import os
import pathlib
import pwd
import secrets
import signal
import socket
import ssl
import threading
import unittest
from collections.abc import Iterator

from fixtures.peer_server import HOST, PeerServer, run_peer
from fixtures.posthorn_node import PEERS, free_port
from storage.volume_text import flip

SSHD_USER_ID = 65534  # If root runs the tests: scripts/peers/unpack-backup-peers.sh.

needs_garage = unittest.skipUnless(os.path.exists(os.path.join(PEERS, "garage")),
                                   "the S3 server Garage is missing: install micromamba, then run `make peers`")
needs_sshd = unittest.skipUnless(os.path.exists(os.path.join(PEERS, "sshd")), "sshd is missing: run `make peers`")
NEWEST_RCLONE_FOLDER = os.path.join(os.path.dirname(PEERS), "rclone/bin")
needs_newest_rclone = unittest.skipUnless(os.path.exists(os.path.join(NEWEST_RCLONE_FOLDER, "rclone")),
                                          "conda-forge's rclone is missing: install micromamba, then run `make peers`")


class Relay:
    """Passes TCP connections on to a server."""

    ACCESS_DENIED = (b"HTTP/1.1 403 Forbidden\r\nConnection: close\r\n\r\n"
                     b"<Error><Code>AccessDenied</Code><Message>Access Denied</Message></Error>")

    def __init__(self, server_port: int) -> None:
        self.server_port = server_port
        self.listener = socket.create_server((HOST, 0))
        self.port: int = self.listener.getsockname()[1]
        self.sent_bytes = 0  # To the server.
        self.received_bytes = 0
        self.connections = 0
        self.denies_http_delete = False
        self.stall_at: int | None = None
        self.stalled = threading.Event()
        self.lock = threading.Lock()
        self.sockets: list[socket.socket] = []
        threading.Thread(target=self.accept, daemon=True).start()

    def stall_after(self, more_bytes: int) -> None:
        """After so many more bytes, in both directions together, nothing passes any more, and `stalled` is set."""
        self.stalled.clear()
        self.stall_at = self.sent_bytes + self.received_bytes + more_bytes

    def disconnect(self) -> None:
        """Ends all connections, and the stall. New connections work."""
        with self.lock:
            for each in self.sockets:
                with contextlib.suppress(OSError):
                    each.shutdown(socket.SHUT_RDWR)
            self.sockets.clear()
            self.stall_at = None

    def close(self) -> None:
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()
        self.disconnect()

    def stalls(self) -> bool:
        if self.stall_at is None or self.sent_bytes + self.received_bytes < self.stall_at:
            return False
        self.stalled.set()
        return True

    def accept(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=self.serve, args=self.listener.accept()[:1], daemon=True).start()

    def serve(self, client: socket.socket) -> None:
        with client, contextlib.suppress(OSError), socket.create_connection((HOST, self.server_port)) as server:
            with self.lock:
                self.sockets += [client, server]
                self.connections += 1
            for each in (client, server):
                each.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            answers = threading.Thread(target=self.pass_answers, args=(server, client), daemon=True)
            answers.start()
            with contextlib.suppress(OSError):
                self.pass_requests(client, server)
            server.shutdown(socket.SHUT_RDWR)
            answers.join()

    def pass_requests(self, client: socket.socket, server: socket.socket) -> None:
        while data := client.recv(1 << 18):
            if self.denies_http_delete and data.startswith(b"DELETE /"):
                client.sendall(self.ACCESS_DENIED)
                return
            with self.lock:
                if self.stalls():
                    continue
                self.sent_bytes += len(data)
            server.sendall(data)

    def pass_answers(self, server: socket.socket, client: socket.socket) -> None:
        with contextlib.suppress(OSError):
            while data := server.recv(1 << 18):
                with self.lock:
                    if self.stalls():
                        continue
                    self.received_bytes += len(data)
                client.sendall(data)
        with contextlib.suppress(OSError):
            client.shutdown(socket.SHUT_RDWR)


class TargetServer(PeerServer):
    """`stored` is the folder in which the server keeps what it is sent."""

    def __init__(self) -> None:
        super().__init__()
        self.relay = Relay(self.port)
        self.stored = self.folder / "stored"
        self.stored.mkdir()

    def __exit__(self, *_: object) -> None:
        self.relay.close()
        super().__exit__()

    def target(self, name: str) -> str:
        raise NotImplementedError

    def settings(self) -> dict[str, str]:
        """The [backup] keys that give access. The options of the commands have the same names."""
        raise NotImplementedError

    def secret(self) -> str:
        """A part of the credentials that must not be shown anywhere."""
        raise NotImplementedError

    def forbid_deleting(self, forbids: bool = True) -> None:
        raise NotImplementedError

    def break_largest_file(self, since: float) -> None:
        """Of those written since that time. The server still lists it, but fails to send it."""
        raise NotImplementedError

    def largest_file(self, pattern: str, since: float) -> pathlib.Path:
        return max((path for path in self.stored.glob(pattern) if path.stat().st_mtime >= since), key=os.path.getsize)

    def options(self, **changed: str) -> list[str]:
        return [f"--{key.replace('_', '-')}={value}" for key, value in (self.settings() | changed).items() if value]


class S3Server(TargetServer):
    BUCKET = "backups"
    REGION = "garage"
    stop_signal = signal.SIGKILL  # Otherwise it waits ten seconds for its clients.

    def __init__(self) -> None:
        super().__init__()
        self.config = self.folder / "garage.toml"
        self.key_id, self.secret_key = "GK" + secrets.token_hex(12), secrets.token_hex(32)
        self.credentials = self.write_credentials("credentials", self.key_id, self.secret_key)

    def __enter__(self) -> "S3Server":
        super().__enter__()
        try:
            node = self.garage("node", "id", "--quiet").partition("@")[0]
            self.garage("layout", "assign", "--zone", "here", "--capacity", "1G", node)
            self.garage("layout", "apply", "--version", "1")
            self.garage("bucket", "create", self.BUCKET)
            self.add_key(self.key_id, self.secret_key, "--read", "--write")
        except BaseException:
            self.__exit__()
            raise
        return self

    def prepare(self) -> None:
        rpc = f"{HOST}:{free_port()}"
        self.config.write_text(f"""
            metadata_dir = "{self.stored}/metadata"
            data_dir = "{self.stored}/data"
            db_engine = "sqlite"
            replication_factor = 1
            compression_level = "none"
            rpc_bind_addr = "{rpc}"
            rpc_public_addr = "{rpc}"
            rpc_secret = "{secrets.token_hex(32)}"
            [s3_api]
            s3_region = "{self.REGION}"
            api_bind_addr = "{HOST}:{self.port}"
            """)

    def command(self) -> list[str]:
        return [os.path.join(PEERS, "garage"), "--config", str(self.config), "server"]

    def garage(self, *arguments: str) -> str:
        return run_peer("garage", "--config", str(self.config), *arguments)

    def add_key(self, key_id: str, secret_key: str, *rights: str) -> None:
        self.garage("key", "import", "--yes", key_id, secret_key)
        self.garage("bucket", "allow", *rights, "--key", key_id, self.BUCKET)

    def write_credentials(self, name: str, key_id: str, secret_key: str) -> str:
        (self.folder / name).write_text(f"[default]\naws_access_key_id = {key_id}\naws_secret_access_key = {secret_key}\n")
        return str(self.folder / name)

    def target(self, name: str) -> str:
        return f"s3://{self.BUCKET}/{name}"

    def settings(self) -> dict[str, str]:
        return {"s3_endpoint": f"http://{HOST}:{self.relay.port}", "s3_region": self.REGION, "s3_credentials_file": self.credentials}

    def secret(self) -> str:
        return self.secret_key

    def forbid_deleting(self, forbids: bool = True) -> None:
        """Garage has no right to write without the right to delete, so the relay answers as such a policy would."""
        self.relay.denies_http_delete = forbids

    def break_largest_file(self, since: float) -> None:
        flip(self.largest_file("data/*/*/*", since), 1000)


@contextlib.contextmanager
def empty_bucket_with_tls(certificate: str, key: str) -> Iterator[str]:
    """Yields the endpoint of a server that answers every listing with no files. Garage does not speak TLS."""
    class Listing(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>")

        def do_HEAD(self) -> None:
            """Newer versions of rclone first ask whether the prefix is a file."""
            self.send_error(404)

        def log_message(self, *_: object) -> None:
            pass

    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate, key)
    with http.server.HTTPServer((HOST, 0), Listing) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        try:
            yield f"https://{HOST}:{server.server_port}"
        finally:
            server.shutdown()


class SftpServer(TargetServer):
    """Its one account has no shell. With the second of its two keys, sshd refuses to remove or rename anything."""

    HOST_KEY_TYPES = ("ecdsa", "ed25519")

    def __init__(self) -> None:
        super().__init__()
        self.user = "posthorn-test" if os.geteuid() == 0 else pwd.getpwuid(os.geteuid()).pw_name
        self.login_key = self.folder / "full"

    def make_key(self, name: str, kind: str = "ed25519", passphrase: str = "") -> pathlib.Path:
        run_peer("ssh-keygen", "-q", "-t", kind, "-N", passphrase, "-C", name, "-f", str(self.folder / name))
        return self.folder / name

    def write_known_hosts(self, name: str, *host_keys: str) -> str:
        lines = [f"[{HOST}]:{self.relay.port} {self.public_key(key)}" for key in host_keys]
        (self.folder / name).write_text("".join(lines))
        return str(self.folder / name)

    def public_key(self, name: str) -> str:
        return (self.folder / f"{name}.pub").read_text()

    def prepare(self) -> None:
        host_keys = "\n".join(f"HostKey {self.make_key(kind, kind)}" for kind in self.HOST_KEY_TYPES)
        self.write_known_hosts("known_hosts", *self.HOST_KEY_TYPES)
        self.make_key("full")
        self.make_key("append-only")
        (self.folder / "authorized_keys").write_text(
            f'restrict,command="internal-sftp" {self.public_key("full")}'
            f'restrict,command="internal-sftp -P remove,rmdir,rename,posix-rename,setstat,fsetstat" {self.public_key("append-only")}')
        (self.folder / "sshd_config").write_text(f"""
            ListenAddress {HOST}:{self.port}
            {host_keys}
            AuthorizedKeysFile {self.folder}/authorized_keys
            PidFile none
            StrictModes no
            PasswordAuthentication no
            KbdInteractiveAuthentication no
            Subsystem sftp internal-sftp
            """)
        if os.geteuid() == 0:
            for path in (self.folder, *self.folder.rglob("*")):
                os.chown(path, SSHD_USER_ID, SSHD_USER_ID)

    def command(self) -> list[str]:
        return [os.path.join(PEERS, "sshd"), "-D", "-e", "-f", str(self.folder / "sshd_config")]

    def target(self, name: str) -> str:
        return f"sftp://{self.user}@{HOST}:{self.relay.port}{self.stored}/{name}"

    def settings(self) -> dict[str, str]:
        return {"sftp_key_file": str(self.login_key), "sftp_known_hosts_file": str(self.folder / "known_hosts")}

    def secret(self) -> str:
        return self.login_key.read_text().splitlines()[4]

    def forbid_deleting(self, forbids: bool = True) -> None:
        self.login_key = self.folder / ("append-only" if forbids else "full")

    def break_largest_file(self, since: float) -> None:
        self.largest_file("*/*/packs/*", since).chmod(0)


class SmallSftpServer(SftpServer):
    """It stores its files on a disk of 2,600 KiB that only it can see. That needs root."""

    def command(self) -> list[str]:
        script = 'mount -t tmpfs -o size=2600k none "$0" && exec "$@"'
        return ["unshare", "--mount", "sh", "-c", script, str(self.stored), *super().command()]
