#!/usr/bin/env bash
# scripts/count-jobs.sh gives each core a job, as far as memory and disk allow.
set -euo pipefail
count=$(dirname "${BASH_SOURCE[0]}")/../../scripts/count-jobs.sh
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# The script sees a machine of 16 cores through these programs.
fake() {
  printf '#!/bin/sh\necho %s\n' "$2" >"$work/$1"
  chmod +x "$work/$1"
}
fake nproc 16

# expect JOBS MEMORY_GIB CONTAINER_BYTES DISK_GIB, where a job needs 2 GiB of memory and 4 GiB of disk.
expect() {
  fake awk $(($2 << 20))
  fake cat "$3"
  fake df $(($4 << 20))
  local jobs
  jobs=$(PATH=$work:$PATH "$count" 2 4)
  [ "$jobs" = "$1" ] || { echo "FAILED: $jobs jobs instead of $1 with: ${*:2}" && exit 1; }
}
expect 16 64 max 500
expect 7 15 max 500
expect 3 64 $((6 << 30)) 500
expect 5 64 max 21
expect 1 1 max 500
echo "ok"
