#!/usr/bin/env bash
# Runs the unit tests of the webmail (web/src/**/*_test.ts) in Node. An argument selects those whose path contains it.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# The packages are in web/node_modules, which scripts/test/lint-web.sh makes, or in NODE_PATH.
out=$(mktemp -d)
trap 'rm -rf "$out"' EXIT
mapfile -t tests < <(find web/src -name '*_test.ts' -path "*${1:-}*")
esbuild "${tests[@]}" --bundle --platform=node --format=esm --log-level=warning \
  --sourcemap=inline --loader:.css=empty --define:LANGUAGES='"{}"' --entry-names='[name]' \
  --out-extension:.js=.mjs --outdir="$out"
TZ=UTC node --enable-source-maps --test "$out"/*.mjs
