#!/usr/bin/env bash
# Runs ctest, and then looks for unexpected skips in its report, BUILD/report.xml.
# Usage: run-ctest.sh fail|list BUILD [OPTION OF ctest...]
set -uo pipefail
report=$(realpath "$2")/report.xml
# The reasons for skips are in the tests' output, which ctest would cut.
output_bytes_max=100000000

status=0
ctest --test-dir "$2" --output-on-failure --no-tests=error --no-label-summary --output-junit "$report" \
  --test-output-size-passed $output_bytes_max "${@:3}" || status=$?
"$(dirname "${BASH_SOURCE[0]}")/../../tools/test/check_skips.py" "$1" "$report" || status=$?
exit $status
