#!/usr/bin/env bash
# Runs the unit tests of the webmail (web/src/**/*_test.ts) in Node. An argument selects those whose path contains it.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
[ -e web/node_modules ] || scripts/install-npm-packages.sh web build/web-test --omit=dev
out=$(mktemp -d)
trap 'rm -rf "$out"' EXIT
mapfile -t tests < <(find web/src -name '*_test.ts' -path "*${1:-}*")
NODE_PATH=build/web-test/node_modules esbuild "${tests[@]}" --bundle --platform=node --format=esm --log-level=warning \
  --sourcemap=inline --loader:.css=empty --define:LANGUAGES='"{}"' --entry-names='[name]' \
  --out-extension:.js=.mjs --outdir="$out"
TZ=UTC node --enable-source-maps --test "$out"/*.mjs
