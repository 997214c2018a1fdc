#!/usr/bin/env python3
"""Trains the general model that is part of the program, and writes src/filter/learn/general_model.bin.

Usage: DATA=FOLDER train_model.py. `make bench-spam` shows how such a model does on sources that it has not seen.
"""

import base64
import pathlib
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path += [str(ROOT / "bench/filter"), str(ROOT / "bench/lib")]

import modern_mail
from general_model import Trainer

TARGET = ROOT / "src/filter/learn/general_model.bin"


def main() -> None:
    trainer = Trainer(modern_mail.read_mails())
    model = base64.b64decode(trainer.train(left_out=set()))
    TARGET.write_bytes(model)
    print(f"{TARGET.relative_to(ROOT)}: {len(model):,} bytes, trained on {len(trainer.examples):,} mails")
    print("Points, for docs/reference/filter.md:", *trainer.signal_points)


if __name__ == "__main__":
    main()
