#!/usr/bin/env bash
# Unpacks Cyrus 3.12, the JMAP server that tests and benchmarks compare with, into build/peers/cyrus-root (or $CYRUS_ROOT).
# About 70 MB to fetch.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
exec scripts/peers/unpack-from-debian-13.sh "${CYRUS_ROOT:-$PWD/build/peers/cyrus-root}" \
  cyrus-{common,imapd,caldav}/trixie-backports libsasl2-modules sasl2-bin
