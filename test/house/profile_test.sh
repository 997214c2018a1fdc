#!/usr/bin/env bash
# The compiler says nothing when the profile no longer fits the code, or does not reach it. So the program is asked.
# Usage: profile_test.sh PROGRAM
set -euo pipefail
bytes_min=$((700 << 10))  # Half of what a new profile gives.
# shellcheck source=scripts/install/debian-release.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../scripts/install/debian-release.sh"
# The profile is made on Debian 12. With other versions of libstdc++ and Boost, half as much of it fits.
[ "$debian_release" = 12 ] || bytes_min=$((bytes_min / 2))

size=$(llvm-size-19 -A "$1" | awk '$1 == ".text.hot" { print $2 }')
if ((${size:-0} < bytes_min)); then
  echo "FAILED: the profile fits only ${size:-0} bytes of the program's code; run make profile"
  exit 1
fi
echo "ok"
