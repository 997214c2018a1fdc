#!/usr/bin/env bash
# scripts/install/install-dependencies.sh: quick when nothing is missing, names each package once a group, accepts derivatives
# of Debian, and covers the CMake files and the package's dependencies.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
script=scripts/install/install-dependencies.sh

fail() {
  echo "FAILED: $*"
  exit 1
}

# `make test` has installed these groups before ctest runs. Processor time, since other tests run beside this one.
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
printed=$work/printed
TIMEFORMAT='%3U %3S'
took_ms=$({ time $script build test >"$printed" 2>&1; } 2>&1 | awk '{ printf "%d", ($1 + $2) * 1000 }')
[ ! -s "$printed" ] || fail "it printed something although nothing is missing: $(cat "$printed")"
[ "$took_ms" -lt 500 ] || fail "it took $took_ms ms although nothing is missing"

twice=$($script --list | awk '{print $1, $2}' | sort | uniq -d)
[ -z "$twice" ] || fail "named twice: $twice"
! $script desktop 2>/dev/null || fail "an unknown group is not refused"

for system in 'ID=fedora VERSION_ID=41' 'ID=rocky ID_LIKE="rhel centos fedora"' ''; do
  ! OS_RELEASE_FILE=<(echo "$system") $script build 2>"$printed" || fail "another system is not refused: $system"
  [[ $(wc -l <"$printed") == 1 && $(<"$printed") == *"make image"* ]] || fail "it does not say what to do: $(<"$printed")"
  SKIP_INSTALL=1 OS_RELEASE_FILE=<(echo "$system") $script build || fail "SKIP_INSTALL=1 has no effect"
done

# A system without any package. Its apt knows the versions of Boost in OFFERED, but only after an update, and lacks LACKING.
mkdir "$work/bin"
cat >"$work/bin/apt-get" <<'PROGRAM'
#!/bin/bash
cd "$(dirname "$0")/.."
case " $* " in
  *" update "*) printf 'libboost-url%s-dev\n' "" $OFFERED >lists ;;
  *" ${LACKING:-nothing} "*) echo " $LACKING : Depends: libother but it is not installable" && exit 100 ;;
  *) printf '%s\n' "$@" >installed ;;
esac
PROGRAM
printf '#!/bin/sh\ncat %s/lists\n' "$work" >"$work/bin/apt-cache"
printf '#!/bin/sh\nexit 1\n' >"$work/bin/dpkg-query"
printf '#!/bin/sh\nexec "$@"\n' >"$work/bin/sudo"
chmod +x "$work"/bin/*
install_on() {
  rm -f "$work/lists" "$work/installed"
  PATH=$work/bin:$PATH OS_RELEASE_FILE=<(echo "$1") $script build >"$printed" 2>&1
}
while IFS='|' read -r system offered boost warnings; do
  OFFERED=$offered install_on "$system" || fail "$system is refused: $(<"$printed")"
  [ "$(grep libboost "$work/installed" | xargs)" = "libboost$boost-dev libboost-json$boost-dev libboost-url$boost-dev" ] ||
    fail "$system does not get Boost $boost: $(xargs <"$work/installed")"
  [ "$(grep -c 'are tested' "$printed")" = "$warnings" ] || fail "$system is not told whether it is tested: $(<"$printed")"
done <<'SYSTEMS'
ID=debian VERSION_ID=12|1.81|1.81|0
ID=debian VERSION_ID=13|1.88 1.83|1.83|0
ID=ubuntu ID_LIKE=debian VERSION_ID=24.04|1.83|1.83|1
ID=linuxmint ID_LIKE=debian VERSION_ID=6|1.81|1.81|1
ID=elementary ID_LIKE=ubuntu VERSION_ID=8|1.100 1.90|1.90|1
SYSTEMS
! OFFERED=1.83 LACKING=clang-19 install_on 'ID=ubuntu' || fail "a failure of apt is ignored"
grep -q 'clang-19 : Depends: libother' "$printed" || fail "apt's message is hidden: $(<"$printed")"

# `make run` gets the programs and data that the package depends on. Only the package's own scripts call adduser and openssl.
build=$($script --list build | awk '{print $2}')
needed=$(sed -n 's/^Depends://p' packaging/debian/control | tr -d ,)
[[ $needed == *poppler-data* ]] || fail "the package does not depend on poppler-data"
for package in $needed; do
  [[ $package =~ ^(adduser|openssl)$ ]] || grep -qx "$package" <<<"$build" || fail "the build group lacks $package"
done

# Each library that CMake asks for by a pkg-config name is given by a package of the build group.
while read -r module; do
  file=$(pkg-config --variable=pcfiledir "$module")/$module.pc
  owner=$(dpkg-query -S "$(realpath "$file")" | cut -d: -f1)
  $script --list build | awk '{print $2}' | grep -qx "$owner" || fail "$module comes from $owner, which the build group lacks"
done < <(sed -n 's/^pkg_check_modules(.* IMPORTED_TARGET \(.*\))$/\1/p' cmake/dependencies.cmake | tr ' ' '\n')

echo "install-dependencies.sh: nothing missing, $took_ms ms"
