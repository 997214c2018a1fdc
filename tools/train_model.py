#!/usr/bin/env python3
"""Trains the general model that is part of the program, and writes src/filter/learn/general_model_data.cc.

Usage: DATA=FOLDER train_model.py. `make bench-spam` shows how such a model does on sources that it has not seen.
"""

import pathlib
import sys

ROOT = pathlib.Path(__file__).resolve().parent.parent
sys.path.insert(0, str(ROOT / "bench"))

import modern_mail
from general_model import Trainer

TARGET = ROOT / "src/filter/learn/general_model_data.cc"
COLUMNS = 112


def main() -> None:
    trainer = Trainer(modern_mail.read_mails())
    model = trainer.train(left_out=set())
    lines = "\n".join(f'    "{model[at:at + COLUMNS]}"sv,' for at in range(0, len(model), COLUMNS))
    TARGET.write_text(f"""// Written by `make model`; docs/format/model.md says what it is.
//
// Trained on {len(trainer.examples):,} mails. docs/benchmarks.md names their sources, with licences and credits.
#include "filter/learn/general_model_data.h"

namespace filter::learn {{
namespace {{

// The suffix spares the compiler from counting the characters, which would exceed its limit of steps.
using namespace std::string_view_literals;

// clang-format off
constexpr std::string_view kLines[] = {{
{lines}
}};
// clang-format on

}}  // namespace

constinit const std::span<const std::string_view> kGeneralModelData = kLines;

}}  // namespace filter::learn
""")
    print(f"{TARGET.relative_to(ROOT)}: {len(model) * 3 // 4:,} bytes of weights")
    print("Points, for docs/reference/filter.md:", *trainer.signal_points)


if __name__ == "__main__":
    main()
