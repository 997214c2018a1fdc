#!/usr/bin/env bash
# What the build calls the compiler through (cmake/options.cmake): with ccache if there is one, and with a faster allocator.
#
# Files are compiled in pieces (cmake/unity_groups.cmake). Where one or two files of a piece differ from the last commit,
# somebody works on them: they are compiled apart from the rest, which ccache has from the second time on.
# Usage: compile.sh COMPILER ARGUMENT... -MF DEPENDENCIES -o OBJECT -c SOURCE
set -euo pipefail
root=${BASH_SOURCE[0]%/scripts/compile.sh}
apart_max=2

# The compiler takes a twentieth less time with it.
allocator=/usr/lib/$HOSTTYPE-linux-gnu/libtcmalloc_minimal.so.4
if [ -e "$allocator" ]; then export LD_PRELOAD=$allocator; fi
command -v ccache >/dev/null || exec "$@"
export CCACHE_SLOPPINESS=pch_defines,time_macros  # For precompiled headers.
export CCACHE_DEPEND=1  # What is not cached is then preprocessed once, not twice.

source=${*: -1}
[[ $source == */Unity/* && ${*: -6:1} == -MF && -z ${CCACHE_DISABLE:-} ]] || exec ccache "$@"
dependencies=${*: -5:1}
object=${*: -3:1}
command=("${@:1:$#-6}")

mapfile -t files < <(sed -n "s|^#include \"$root/\(.*\)\"$|\1|p" "$source")
mapfile -t changed < <(git -C "$root" --no-optional-locks status --porcelain --no-renames -- "${files[@]}" 2>/dev/null | cut -c4-)
((${#changed[@]} > 0 && ${#changed[@]} <= apart_max && ${#changed[@]} < ${#files[@]})) || exec ccache "$@"

# compile NAME PATTERN-OPTION: the piece's files that are among the changed ones (-F) or are not (-vF). They keep the piece's
# name, by which the profile knows their functions (cmake/profile.cmake).
compile() {
  local part=${source%/*}/$1/${source##*/}
  mkdir -p "${part%/*}"
  grep "$2" -f <(printf '/%s"\n' "${changed[@]}") "$source" >"$part"
  ccache "${command[@]}" -MF "$dependencies.$1" -o "$object.$1" -c "$part"
}
compile rest -vF 2>/dev/null &
rest=$!
if ! compile changed -F; then
  wait $rest || true
  exit 1
fi
# The rest may lack an include that only a changed file has.
wait $rest || exec ccache "$@"
ld.lld-19 -r -o "$object" "$object.changed" "$object.rest"
sed 's|[^ ]*/Unity/[a-z]*/[^ ]*\.cxx||' "$dependencies.changed" "$dependencies.rest" >"$dependencies"
