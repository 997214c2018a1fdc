#!/usr/bin/env bash
# Builds the container image from the Containerfile, with the first of Docker, Podman and Buildah that works here.
# Usage: build-image.sh NAME [OPTION...]   (the options go to that program, such as --build-arg BASE=IMAGE)
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
options=(--file Containerfile --tag "${1:?usage: build-image.sh NAME [OPTION...]}" "${@:2}" .)

if docker info >/dev/null 2>&1 && ! docker --version | grep -qi podman; then
  DOCKER_BUILDKIT=1 exec docker build "${options[@]}"
fi
for builder in podman buildah; do
  # Their default format, OCI, has no place for the health check.
  if command -v $builder >/dev/null; then exec $builder build --format docker "${options[@]}"; fi
done
echo "build-image.sh: install Docker, Podman or Buildah; if Docker is installed, check that 'docker info' works for this user" >&2
exit 1
