#!/usr/bin/env python3
"""Builds the reference of good mail from bench/made_mail/reference, and writes src/filter/learn/reference_mail.zst.

Usage: make_reference.py [FOLDER]
With a folder, it writes each message to a file there instead.
"""

import pathlib
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path += [str(ROOT / "bench/lib")]

from made_mail_writer import reference_messages

TARGET = ROOT / "src/filter/learn/reference_mail.zst"


def write_frame(messages: list[bytes]) -> None:
    joined = b"".join(message + b"\0" for message in messages)
    frame = subprocess.run(["zstd", "-19", f"--stream-size={len(joined)}"], input=joined, capture_output=True, check=True).stdout
    TARGET.write_bytes(frame)
    print(f"{TARGET.relative_to(ROOT)}: {len(messages)} messages, {len(joined):,} bytes, {len(frame):,} compressed")


def main() -> None:
    messages = reference_messages()
    if len(sys.argv) == 1:
        write_frame(list(messages.values()))
        return
    folder = pathlib.Path(sys.argv[1])
    folder.mkdir(parents=True, exist_ok=True)
    for name, message in messages.items():
        (folder / f"{name}.eml").write_bytes(message)


if __name__ == "__main__":
    main()
