#!/usr/bin/env bash
# scripts/build/compile.sh in a checkout of its own: who changes a file again does not wait for the rest of its piece, and a second
# checkout compiles nothing.
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$work/scripts/build" "$work/src" "$work/Unity"
cp "$(dirname "${BASH_SOURCE[0]}")/../../scripts/build/compile.sh" "$work/scripts/build"
cd "$work"
unset CCACHE_DISABLE
export CCACHE_DIR=$work/cache

fail() {
  echo "FAILED: $*"
  exit 1
}
compile() { "$work/scripts/build/compile.sh" clang++-19 -O2 -MD -MT piece.o -MF piece.o.d -o piece.o -c "$work/Unity/piece.cxx"; }
# The program of the piece ends with this code.
expect() {
  compile
  clang++-19 piece.o -o program
  local code=0
  ./program || code=$?
  [ "$code" = "$1" ] || fail "$2: the program gives $code, not $1"
}
compiled() { ccache --print-stats | sed -n 's/^cache_miss\t//p'; }
# ccache does not trust files of this second. So git can tell a change by its size alone.
write() {
  printf '%s\n' "${@:2}" >"src/$1"
  touch -d '1 minute ago' "src/$1"
}

write ten.h 'inline int Ten() { return 10; }'
write a.cc '#include "ten.h"' 'int A() { return Ten() + 1; }'
write b.cc 'int A();' 'int B() { return A() + 1; }'
write main.cc 'int B();' 'int main() { return B(); }'
printf '#include "%s"\n' "$work"/src/{a,b,main}.cc >Unity/piece.cxx
git init -q .
git add src
git -c user.name=test -c user.email=test@example.test commit -qm first
expect 12 "as committed"

write b.cc 'int A();' 'int B() { return A() + 1 + 1; }'
expect 13 "after a change"
before=$(compiled)
write b.cc 'int A();' 'int B() { return A() + 1 + 1 + 1; }'
expect 14 "after a second change"
[ $(($(compiled) - before)) = 1 ] || fail "the second change had the rest compiled again"
for file in ten.h a.cc b.cc main.cc; do
  grep -q "src/$file" piece.o.d || fail "the build is not told that the piece depends on $file"
done

write ten.h 'inline int Ten() { return 20; }'
expect 24 "after a change of a header of the rest"

write b.cc 'int B() { return nonsense; }'
if compile 2>errors; then fail "a mistake in the changed file is not noticed"; fi
grep -q 'b.cc:1:.*nonsense' errors || fail "the mistake is not told: $(cat errors)"

write b.cc '#include "ten.h"' 'int B() { return Ten(); }'
write ten.h '#pragma once' 'inline int Ten() { return 30; }'
write main.cc 'int B();' 'int main() { return Ten(); }'
write a.cc 'int A() { return 0; }'
git -c user.name=test -c user.email=test@example.test commit -qm second src
write b.cc '#include "ten.h"' 'int B() { return Ten() + 1; }'
expect 30 "where the rest lacks an include"

# build_in CHECKOUT: makes a precompiled header, and compiles a piece with it.
build_in() {
  mkdir -p "$1/build/Unity"
  cp -rp scripts src "$1"
  printf '#include "%s"\n' "$1/src/b.cc" >"$1/build/Unity/piece.cxx"
  local options=(clang++-19 -g "-I$1/src" -Xclang -fno-pch-timestamp -MD)
  (
    cd "$1/build"
    "$1/scripts/build/compile.sh" "${options[@]}" -x c++-header -MT ten.pch -MF ten.d -o ten.pch -c "$1/src/ten.h"
    "$1/scripts/build/compile.sh" "${options[@]}" -Xclang -include-pch -Xclang "$1/build/ten.pch" -MT piece.o -MF piece.o.d -o piece.o \
      -c "$1/build/Unity/piece.cxx"
  )
}
write ten.h '#ifndef TEN' '#define TEN' 'inline int Ten() { return 30; }' '#endif'
build_in "$work/first"
before=$(compiled)
build_in "$work/deeper/second"
[ "$(compiled)" = "$before" ] || fail "a second checkout was not built from the cache"
cmp first/build/piece.o deeper/second/build/piece.o || fail "a second checkout has another object"
grep -q "$work/deeper/second/src/b.cc" deeper/second/build/piece.o.d || fail "the second checkout does not depend on its own files"
echo "ok"
