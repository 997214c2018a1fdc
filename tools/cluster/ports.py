"""Ports for servers of tests and benchmarks that must be known before the server starts."""

import errno
import random
import socket

LOWEST = 10000

_reservations: list[socket.socket] = []


def automatic_ports() -> range:
    """Those that the kernel gives to clients, and to servers that ask for port 0."""
    with open("/proc/sys/net/ipv4/ip_local_port_range") as file:
        first, last = map(int, file.read().split())
    return range(first, last + 1)


def reserve(port: int) -> bool:
    """Whether nobody listens at `port`, and no caller has got it. It is then this process's until that ends."""
    reservation = socket.socket(socket.AF_UNIX)
    try:
        reservation.bind(f"\0posthorn-port-{port}")
        with socket.socket() as probe:
            probe.bind(("127.0.0.1", port))
    except OSError as error:
        reservation.close()
        if error.errno != errno.EADDRINUSE:
            raise
        return False
    _reservations.append(reservation)
    return True


def free_port() -> int:
    """A port where nobody listens, and which neither the kernel nor this function gives to another."""
    automatic = automatic_ports()
    ports = [port for port in range(LOWEST, 65536) if port not in automatic]
    first = random.SystemRandom().randrange(len(ports) or 1)
    for port in ports[first:] + ports[:first]:
        if reserve(port):
            return port
    raise OSError(f"no port from {LOWEST} on is free outside net.ipv4.ip_local_port_range; make that range smaller")
