#!/usr/bin/env bash
# An empty entry in the program's unwind table can hide that of the next function, which has the same address.
# An exception that passes through that function then aborts the program (cmake/profile.cmake).
# Usage: unwind_test.sh PROGRAM
set -euo pipefail

ranges=$(llvm-dwarfdump-19 --eh-frame "$1" | sed -n 's/.* FDE .* pc=\([0-9a-f]*\)\.\.\.\([0-9a-f]*\)$/\1 \2/p')
if [ -z "$ranges" ]; then
  echo "FAILED: found no unwind table in $1"
  exit 1
fi
empty=$(awk '$1 "" == $2 "" { print $1 }' <<<"$ranges")
if [ -n "$empty" ]; then
  echo "FAILED: the unwind table has empty entries at" "$empty"
  exit 1
fi
echo "ok"
