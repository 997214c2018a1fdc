#!/usr/bin/env bash
# The program contains no test code: nothing from the testing libraries beside it (cmake/module.cmake), and nothing that
# is named like a simulation, a fake or a part of GoogleTest.
# Usage: no_test_code_test.sh PROGRAM
set -euo pipefail
export LC_ALL=C
program=$1
test_names='(^|::)(Sim|Fake|Mock)[A-Z][A-Za-z]*::|MemoryConnection::|SeedOfTest|^testing::'

fail() {
  echo "FAILED: $*"
  exit 1
}

# Prints the functions in the files whose type, as nm shows it, is one of the given letters.
functions() {
  local types=$1
  shift
  nm --demangle --defined-only "$@" | sed -nE "s/^[0-9a-f]+ [$types] //p" | sort -u
}

# RocksDB is linked statically, and has a mock file system of its own.
in_program=$(functions TtWw "$program" | grep -vE '^rocksdb::|rocksdb::(\(anonymous namespace\)::)?Mock')
grep -q '^mffs::Volume::' <<<"$in_program" || fail "$program has no symbols to check"
# Only T: inline functions and templates also occur in the code of the program.
in_libraries=$(functions T "$(dirname "$program")"/libposthorn_*_testing.a)
grep -qE "$test_names" <<<"$in_libraries" || fail "the testing libraries lack the simulated disk"

found=$(comm -12 <(echo "$in_program") <(echo "$in_libraries"); grep -E "$test_names" <<<"$in_program" || true)
[ -z "$found" ] || fail "the program contains test code; keep it in files named *_testing.cc:"$'\n'"$(head -20 <<<"$found")"
echo "no_test_code: none of $(wc -l <<<"$in_libraries") functions for tests is in the program"
