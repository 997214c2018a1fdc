#!/usr/bin/env bash
# Checks the web console: types (tsc), lint (ESLint) and format (Prettier). With --format it only formats its files.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
scripts/install/install-npm-packages.sh web build/web-lint --omit=optional
# The checkers look for packages beside the sources, and so do editors.
ln -sfn ../build/web-lint/node_modules web/node_modules
cd web
PATH=$PWD/node_modules/.bin:$PATH
if [ "${1:-}" = --format ]; then exec prettier --log-level warn --write .; fi

status=0
tsc || status=1
eslint --max-warnings 0 . || status=1
prettier --log-level warn --check . || status=1
[ $status != 0 ] || echo "web: nothing found"
exit $status
