#!/usr/bin/env bash
# Prints how many jobs can run at once: one for each core, as far as the memory and the free disk space allow. Two cores always get two.
# Usage: count-jobs.sh MEMORY_GIB DISK_GIB   (what one job needs; a disk of 0 sets no limit)
set -euo pipefail
cores=$(nproc)
# A container's limits show neither in nproc nor in /proc/meminfo.
read -r quota period < <(cat /sys/fs/cgroup/cpu.max 2>/dev/null || echo max)
if [ "$quota" != max ] && ((quota / period < cores)); then cores=$(((quota + period - 1) / period)); fi
jobs=$cores

limit() { # KIB_AVAILABLE GIB_PER_JOB
  if (($2 > 0 && $1 / ($2 << 20) < jobs)); then jobs=$(($1 / ($2 << 20))); fi
}

limit "$(awk '/^MemAvailable:/ { print $2 }' /proc/meminfo)" "$1"
container_bytes=$(cat /sys/fs/cgroup/memory.max 2>/dev/null || echo max)
[ "$container_bytes" = max ] || limit $((container_bytes >> 10)) "$1"
limit "$(df -k --output=avail . | tail -n 1)" "$2"
echo $((jobs > 2 ? jobs : cores > 1 ? 2 : 1))
