#!/usr/bin/env bash
# Runs a scenario, unless the time in POSTHORN_START_BY (seconds since 1970) has come: then ctest shows it as skipped.
# ctest's own --stop-time would also kill the scenarios that are running.
# Usage: start-in-time.sh COMMAND...
if [ -n "${POSTHORN_START_BY:-}" ] && ((EPOCHSECONDS >= POSTHORN_START_BY)); then
  echo "SKIPPED: CI has no time left for it"
  exit 77
fi
exec "$@"
