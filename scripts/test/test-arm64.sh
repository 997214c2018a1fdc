#!/usr/bin/env bash
# Runs what `make test-arm64` has cross-compiled under qemu: the unit tests of the modules with CPU-specific code, and the
# golden volumes, which x86-64 has written. qemu shows wrong results, but neither speed nor faults of memory order.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
qemu=(qemu-aarch64-static -cpu cortex-a53 -L "$PWD/build/arm64-root")
# qemu passes no seccomp filters on to the kernel.
not_emulated='NameFile.*'

for test in base_test mail_test filter_learn_test mffs_device_test mffs_test; do
  "${qemu[@]}" "build/arm64/src/$test" --gtest_brief=1 --gtest_filter="-$not_emulated"
done

program=$PWD/build/arm64/src/posthorn-under-qemu
printf '#!/bin/sh\nexec %s %s "$@"\n' "${qemu[*]}" "$PWD/build/arm64/src/posthorn" >"$program"
chmod +x "$program"
POSTHORN=$program python3 test/e2e/storage/golden_test.py
