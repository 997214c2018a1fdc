# shellcheck shell=bash disable=SC2034  # The scripts that source this file use its variables.
# Sets debian_release to 12 or 13, or to nothing on a system or a CPU that Posthorn is not built on,
# and multiarch to the name of the directory under /usr/lib that has this CPU's libraries.
debian_release=$(
  # shellcheck source=/dev/null
  source "${OS_RELEASE_FILE:-/etc/os-release}" 2>/dev/null || exit 0
  if [[ ${ID:-} == debian && ${VERSION_ID:-} =~ ^(12|13)$ && $(uname -m) =~ ^(x86_64|aarch64)$ ]]; then echo "$VERSION_ID"; fi
)
multiarch=$(uname -m)-linux-gnu
