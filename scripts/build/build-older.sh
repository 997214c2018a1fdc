#!/usr/bin/env bash
# Builds the program and the Raft engine of another commit, in build/older.
# Usage: build-older.sh COMMIT JOBS
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

commit=$(git rev-parse --verify "$1^{commit}")
folder=build/older
if [ "$(cat "$folder/commit" 2>/dev/null)" != "$commit" ]; then
  rm -rf "$folder"
  mkdir -p "$folder"
  git archive "$commit" | tar -x -C "$folder"
  # The release was written for the compiler and the headers of its day. Newer ones warn of more, and <linux/ioprio.h> of
  # Linux 6.1.197 names a parameter `class`.
  sed -i 's/ -Werror)/)/' "$folder/cmake/options.cmake"
  sed -i 's|^#include <linux/ioprio.h>|#define class io_class\n&\n#undef class|' "$folder/src/node/backup/job_process.cc"
  echo "$commit" >"$folder/commit"
fi
make -C "$folder" configure-release
cmake --build "$folder/build/release" -j "$2" --target posthorn raft_engine
