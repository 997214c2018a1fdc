#!/usr/bin/env bash
# Installs the npm packages that SOURCE/package-lock.json names into TARGET/node_modules, without running their scripts.
# Nothing is installed in the system. Idempotent: does nothing when TARGET has what the lock file names.
# Usage: install-npm-packages.sh SOURCE TARGET [OPTIONS OF npm ci]   (both folders from the top of the checkout)
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source=$1
target=$2
shift 2

fail() {
  echo "install-npm-packages.sh: $*" >&2
  exit 1
}

stamp=$(cat "$source/package.json" "$source/package-lock.json" | sha256sum | cut -c1-16)
if [ "$(cat "$target/installed" 2>/dev/null)" = "$stamp" ]; then exit 0; fi
command -v npm >/dev/null || fail "npm is missing; on Debian: apt-get install --no-install-recommends nodejs npm"

echo "Installing the npm packages of $source into $target."
rm -rf "$target"
mkdir -p "$target"
cp "$source/package.json" "$source/package-lock.json" "$target"
(cd "$target" && npm ci --ignore-scripts --no-audit --no-fund "$@" >npm.log 2>&1) ||
  fail "npm ci failed; its own words are in $target/npm.log (the registry that npm is set up with must be reached)"
echo "$stamp" >"$target/installed"
