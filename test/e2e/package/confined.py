#!/usr/bin/env python3
"""Runs the program with the address families and system calls that packaging/systemd/posthorn.service leaves it, and without memory that is both
written and executed, by the means that systemd has: a seccomp filter, and prctl().

Other sockets are refused with EAFNOSUPPORT, other calls with EPERM. Which calls a group such as @system-service has, systemd-analyze tells: without
it only the sockets are refused. Usage: confined.py UNIT PROGRAM [ARGUMENT ...]
"""

import ctypes
import errno
import os
import re
import shutil
import socket
import struct
import subprocess
import sys

PR_SET_SECCOMP, PR_SET_NO_NEW_PRIVS, PR_SET_MDWE, SECCOMP_MODE_FILTER = 22, 38, 65, 2
SECCOMP_RET_ALLOW, SECCOMP_RET_ERRNO = 0x7FFF0000, 0x00050000
LOAD, JUMP_IF_EQUAL, RETURN = 0x20, 0x15, 0x06  # Classic BPF, words of 32 bits.
NUMBER_AT, ARGUMENT_AT = 0, 16  # struct seccomp_data.
CALL_NUMBER_LIMIT = 1024
NATIVE_ARCHITECTURE = 0

# Each architecture numbers its system calls differently. systemd looks them up in this library, too.
LIBSECCOMP = ctypes.CDLL("libseccomp.so.2")
LIBSECCOMP.seccomp_syscall_resolve_num_arch.restype = ctypes.c_char_p
SYS_SOCKET = LIBSECCOMP.seccomp_syscall_resolve_name(b"socket")


def settings(unit, name):
    """The values of each line, in order."""
    with open(unit, encoding="utf-8") as file:
        return re.findall(rf"^{name}=(.*)$", file.read(), re.MULTILINE)


def families(unit):
    return [int(getattr(socket, name)) for name in settings(unit, "RestrictAddressFamilies")[0].split()]


def calls_of(name):
    """Of a group, those of the groups in it too."""
    if not name.startswith("@"):
        return {name}
    listed = subprocess.run(["systemd-analyze", "syscall-filter", name], capture_output=True, text=True, check=True).stdout
    words = [line.strip() for line in listed.splitlines()[1:]]
    return set().union(*(calls_of(word) for word in words if word and not word.startswith("#")))


def refused_calls(unit):
    """Numbers of the system calls that the unit takes away."""
    if shutil.which("systemd-analyze") is None:
        return []
    allowed = calls_of("@default")
    for line in settings(unit, "SystemCallFilter"):
        named = set().union(*(calls_of(word) for word in line.removeprefix("~").split()))
        allowed = allowed - named if line.startswith("~") else allowed | named
    names = (LIBSECCOMP.seccomp_syscall_resolve_num_arch(NATIVE_ARCHITECTURE, number) for number in range(CALL_NUMBER_LIMIT))
    return [number for number, name in enumerate(names) if name and name.decode() not in allowed]


def confine(allowed, refused):
    """From here on this process and its children make sockets of the allowed families alone, and none of the refused calls."""
    # Every call but socket() goes on to the last instruction, and so does socket() of an allowed family.
    program = [(LOAD, 0, 0, NUMBER_AT)]
    for number in refused:
        program += [(JUMP_IF_EQUAL, 0, 1, number), (RETURN, 0, 0, SECCOMP_RET_ERRNO | errno.EPERM)]
    program += [(JUMP_IF_EQUAL, 0, len(allowed) + 2, SYS_SOCKET), (LOAD, 0, 0, ARGUMENT_AT)]
    program += [(JUMP_IF_EQUAL, len(allowed) - place, 0, family) for place, family in enumerate(allowed)]
    program += [(RETURN, 0, 0, SECCOMP_RET_ERRNO | errno.EAFNOSUPPORT), (RETURN, 0, 0, SECCOMP_RET_ALLOW)]
    code = ctypes.create_string_buffer(b"".join(struct.pack("<HBBI", *instruction) for instruction in program))
    filter_program = ctypes.create_string_buffer(struct.pack("<HxxxxxxQ", len(program), ctypes.addressof(code)))
    libc = ctypes.CDLL(None, use_errno=True)
    arguments = [ctypes.c_ulong(number) for number in (1, 0, 0, 0)]
    libc.prctl(PR_SET_MDWE, *arguments)  # MemoryDenyWriteExecute, as kernels from 6.3 on have it; before, nothing comes of this.
    if libc.prctl(PR_SET_NO_NEW_PRIVS, *arguments) != 0 or libc.prctl(PR_SET_SECCOMP, ctypes.c_ulong(SECCOMP_MODE_FILTER), ctypes.byref(filter_program)) != 0:
        sys.exit(f"confined.py: no seccomp filter here: {os.strerror(ctypes.get_errno())}")


def main():
    confine(families(sys.argv[1]), refused_calls(sys.argv[1]))
    os.execv(sys.argv[2], sys.argv[2:])


if __name__ == "__main__":
    main()
