#!/usr/bin/env bash
# scripts/install/install-dependencies.sh: quick when nothing is missing, names each package once a group, and covers the CMake files.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
script=scripts/install/install-dependencies.sh

fail() {
  echo "FAILED: $*"
  exit 1
}

# `make test` has installed these groups before ctest runs. Processor time, since other tests run beside this one.
printed=$(mktemp)
trap 'rm -f "$printed"' EXIT
TIMEFORMAT='%3U %3S'
took_ms=$({ time $script build test >"$printed" 2>&1; } 2>&1 | awk '{ printf "%d", ($1 + $2) * 1000 }')
[ ! -s "$printed" ] || fail "it printed something although nothing is missing: $(cat "$printed")"
[ "$took_ms" -lt 500 ] || fail "it took $took_ms ms although nothing is missing"

twice=$($script --list | awk '{print $1, $2}' | sort | uniq -d)
[ -z "$twice" ] || fail "named twice: $twice"
! $script desktop 2>/dev/null || fail "an unknown group is not refused"

for system in 'ID=ubuntu VERSION_ID="24.04"' 'ID=debian VERSION_ID="11"' ''; do
  ! OS_RELEASE_FILE=<(echo "$system") $script build 2>"$printed" || fail "another system is not refused: $system"
  [[ $(wc -l <"$printed") == 1 && $(<"$printed") == *"make image"* ]] || fail "it does not say what to do: $(<"$printed")"
  SKIP_INSTALL=1 OS_RELEASE_FILE=<(echo "$system") $script build || fail "SKIP_INSTALL=1 has no effect"
done

# Each library that CMake asks for by a pkg-config name is given by a package of the build group.
while read -r module; do
  file=$(pkg-config --variable=pcfiledir "$module")/$module.pc
  owner=$(dpkg-query -S "$(realpath "$file")" | cut -d: -f1)
  $script --list build | awk '{print $2}' | grep -qx "$owner" || fail "$module comes from $owner, which the build group lacks"
done < <(sed -n 's/^pkg_check_modules(.* IMPORTED_TARGET \(.*\))$/\1/p' cmake/dependencies.cmake | tr ' ' '\n')

echo "install-dependencies.sh: nothing missing, $took_ms ms"
