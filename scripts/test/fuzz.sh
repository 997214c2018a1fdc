#!/usr/bin/env bash
# Runs each fuzz target in build/fuzzers for SECONDS on its committed corpus (test/corpus/NAME for NAME_fuzz).
# New inputs are kept in build/fuzz/corpus, failing ones in build/fuzz/crashes. Exit code 1 if a target failed.
# FUZZ_JOBS targets run side by side (one for each core unless given).
# Usage: fuzz.sh SECONDS [NAME ...]
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
seconds=${1:?usage: fuzz.sh SECONDS [NAME ...]}
shift

targets=()
if [ $# -gt 0 ]; then
  for name in "$@"; do targets+=("build/fuzzers/src/${name%_fuzz}_fuzz"); done
else
  mapfile -t targets < <(find build/fuzzers -maxdepth 3 -type f -name '*_fuzz' -perm -u+x | sort)
fi
[ ${#targets[@]} -gt 0 ] || { echo "fuzz.sh: no fuzz target is built; run 'make fuzz'" >&2; exit 1; }

export ASAN_SYMBOLIZER_PATH=/usr/bin/llvm-symbolizer-19
jobs=${FUZZ_JOBS:-$(nproc)}
# An input's time is counted by the clock, so targets that share a core get more of it.
limit=$((10 * (jobs + $(nproc) - 1) / $(nproc)))
rm -rf build/fuzz/failed
mkdir -p build/fuzz/crashes build/fuzz/failed

run_target() {
  local target=$1 name seeds log
  name=$(basename "$target" _fuzz)
  seeds=test/corpus/$name
  [ -d "$seeds" ] || { echo "fuzz.sh: $name has no corpus; add seeds to $seeds" >&2; touch "build/fuzz/failed/$name"; return; }
  mkdir -p "build/fuzz/corpus/$name"
  log=build/fuzz/$name.log
  if "$target" -max_total_time="$seconds" -timeout="$limit" -rss_limit_mb=2048 -print_final_stats=1 \
    -artifact_prefix="build/fuzz/crashes/$name-" "build/fuzz/corpus/$name" "$seeds" >"$log" 2>&1; then
    echo "$name: $(sed -n 's/^stat::number_of_executed_units: *//p' "$log") inputs in $seconds s, no failure"
  else
    touch "build/fuzz/failed/$name"
    echo "$name: FAILED; the end of $log:"
    tail -n 40 "$log"
  fi
}

for target in "${targets[@]}"; do
  while [ "$(jobs -rp | wc -l)" -ge "$jobs" ]; do wait -n || true; done
  run_target "$target" &
done
wait
failed=$(ls build/fuzz/failed)
if [ -n "$failed" ]; then
  echo "fuzz.sh: failed: ${failed//$'\n'/ }; the inputs are in build/fuzz/crashes"
  exit 1
fi
