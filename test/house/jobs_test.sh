#!/usr/bin/env bash
# scripts/build/count-jobs.sh gives each core a job, as far as memory and disk allow.
set -euo pipefail
count=$(dirname "${BASH_SOURCE[0]}")/../../scripts/build/count-jobs.sh
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# The script sees a machine of 16 cores through these programs.
fake() {
  printf '#!/bin/sh\n%s\n' "$2" >"$work/$1"
  chmod +x "$work/$1"
}
fake nproc "echo 16"

# expect JOBS MEMORY_GIB CONTAINER_BYTES DISK_GIB [CONTAINER_CPU_QUOTA], where a job needs 2 GiB of memory and 4 GiB of disk.
expect() {
  fake awk "echo $(($2 << 20))"
  fake cat "case \$1 in */cpu.max) echo ${5:-max} 100000 ;; *) echo $3 ;; esac"
  fake df "echo $(($4 << 20))"
  local jobs
  jobs=$(PATH=$work:$PATH "$count" 2 4)
  [ "$jobs" = "$1" ] || { echo "FAILED: $jobs jobs instead of $1 with: ${*:2}" && exit 1; }
}
expect 16 64 max 500
expect 7 15 max 500
expect 3 64 $((6 << 30)) 500
expect 5 64 max 21
expect 2 1 max 500
expect 4 64 max 500 350000
expect 1 64 max 500 100000
echo "ok"
