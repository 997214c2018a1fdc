#!/usr/bin/env bash
# Builds the Raft engine of a cluster's nodes (src/raft/engine) from Debian's packages, without the network.
# Without Go it says how to get it and builds nothing: everything else does without.
# Usage: build-raft-engine.sh OBJECT   (the shared object to write; Go's own cache serves every checkout)
set -euo pipefail
object=${1:?usage: build-raft-engine.sh OBJECT}
source=$(dirname "$(realpath "${BASH_SOURCE[0]}")")/../../src/raft/engine
library=/usr/share/gocode/src/go.etcd.io/etcd/raft

if ! command -v go >/dev/null || [ ! -d "$library" ]; then
  echo "The Raft engine is not built, for want of Go or etcd's library: only nodes of a cluster need it. To have it:"
  echo "  scripts/install/install-dependencies.sh cluster"
  exit 0
fi
# GOPATH is where Debian keeps the sources of its Go packages; no module is looked for anywhere else.
cd "$source"
env -u GOFLAGS GO111MODULE=off GOPATH=/usr/share/gocode GOPROXY=off CC="${CC:-clang-19}" \
  go build -buildmode=c-shared -trimpath -ldflags='-s -w' -o "$object.new" .
rm -f "$object.h"  # Go writes a C header beside it; core.cc looks the functions up by name.
mv "$object.new" "$object"
