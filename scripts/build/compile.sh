#!/usr/bin/env bash
# What the build calls the compiler through (cmake/options.cmake): with ccache if there is one, and with a faster allocator.
#
# The compiler runs in the root of the checkout and knows that folder only as /proc/self/cwd. Precompiled headers contain the
# absolute paths of their files, so only under such a fixed name can ccache give one checkout what another has compiled.
#
# Files are compiled in pieces (cmake/unity_groups.cmake). Where one or two files of a piece differ from the last commit,
# somebody works on them: they are compiled apart from the rest, which ccache has from the second time on.
# Usage: compile.sh COMPILER ARGUMENT... -MF DEPENDENCIES -o OBJECT -c SOURCE
set -euo pipefail
root=${BASH_SOURCE[0]%/scripts/build/compile.sh}
fixed_root=/proc/self/cwd
apart_max=2

# CMake calls the compiler in other ways only to probe it.
[[ ${*: -6:1} == -MF ]] || exec "$@"
source=${*: -1}
dependencies=$PWD/${*: -5:1}
object=$PWD/${*: -3:1}
command=("${@:1:$#-6}" "-ffile-prefix-map=$fixed_root=.")
# The Makefile sets this for the developers' targets. As an option of CMake, it would make `make run` and `make build` compile
# everything again after each other.
if [ "${POSTHORN_WERROR:-}" = 1 ]; then command+=(-Werror); fi
if command -v ccache >/dev/null; then command=(ccache "${command[@]}"); fi

# The compiler takes a twentieth less time with it.
allocator=/usr/lib/$HOSTTYPE-linux-gnu/libtcmalloc_minimal.so.4
[ -e "$allocator" ] || allocator=
export CCACHE_SLOPPINESS=pch_defines,time_macros  # For precompiled headers.
export CCACHE_DEPEND=1  # What is not cached is then preprocessed once, not twice.
cd "$root"

with_real_root() { sed "s|$fixed_root|$root|g" "$@"; }

# compile SOURCE [SUFFIX]: writes the object and its dependencies, with that suffix on their names.
compile() {
  local argument arguments=()
  for argument in "${command[@]}" -MF "$dependencies${2:-}" -o "$object${2:-}" -c "$1"; do
    if [[ $argument =~ ^(-I|-[a-z-]+=)?"$root"(/.*)?$ ]]; then argument=${BASH_REMATCH[1]}$fixed_root${BASH_REMATCH[2]}; fi
    arguments+=("$argument")
  done
  PWD=$fixed_root LD_PRELOAD=$allocator "${arguments[@]}" 2>&1 | with_real_root >&2 || return
  with_real_root -i "$dependencies${2:-}"
}

# compile_part NAME SUFFIX GREP-ARGUMENT...: compiles those files of the piece that grep selects. They keep the piece's name,
# by which the profile knows their functions (cmake/profile.cmake).
compile_part() {
  local part=${source%/*}/$1/${source##*/}
  mkdir -p "${part%/*}"
  grep "${@:3}" "$source" | sed "s|^#include \"$root/|#include \"$fixed_root/|" >"$part"
  compile "$part" "$2" || return
  sed -i "s|$part|$source|" "$dependencies$2"
}

# Fails if the piece has to be compiled whole, and ends the script if a changed file has a mistake.
compile_changed_files_apart() {
  local files changed rest
  [ -z "${CCACHE_DISABLE:-}" ] && [ "${command[0]}" = ccache ] || return
  mapfile -t files < <(sed -n "s|^#include \"$root/\(.*\)\"$|\1|p" "$source")
  mapfile -t changed < <(git --no-optional-locks status --porcelain --no-renames -- "${files[@]}" 2>/dev/null | cut -c4-)
  ((${#changed[@]} > 0 && ${#changed[@]} <= apart_max && ${#changed[@]} < ${#files[@]})) || return

  compile_part rest .rest -vF "$(printf '/%s"\n' "${changed[@]}")" 2>/dev/null &
  rest=$!
  if ! compile_part changed .changed -F "$(printf '/%s"\n' "${changed[@]}")"; then
    wait $rest || true
    exit 1
  fi
  # The rest may lack an include that only a changed file has.
  wait $rest || return
  ld.lld-19 -r -o "$object" "$object.changed" "$object.rest" && cat "$dependencies.changed" "$dependencies.rest" >"$dependencies"
}

if [[ $source == */Unity/* ]]; then
  compile_changed_files_apart || compile_part whole "" ""
else
  compile "$source"
fi
