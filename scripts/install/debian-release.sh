# shellcheck shell=bash disable=SC2034  # The scripts that source this file use its variables.
# Sets is_like_debian to "yes" on Debian and its derivatives, if Posthorn is built for the CPU, and otherwise to nothing;
# debian_release to 12 or 13 on these tested releases, and otherwise to nothing;
# and multiarch to the name of the directory under /usr/lib that has this CPU's libraries.
read -r is_like_debian debian_release <<<"$(
  # shellcheck source=/dev/null
  source "${OS_RELEASE_FILE:-/etc/os-release}" 2>/dev/null || exit 0
  [[ " ${ID:-} ${ID_LIKE:-} " =~ \ (debian|ubuntu)\  && $(uname -m) =~ ^(x86_64|aarch64)$ ]] || exit 0
  if [[ $ID == debian && ${VERSION_ID:-} =~ ^(12|13)$ ]]; then echo "yes $VERSION_ID"; else echo yes; fi
)"
multiarch=$(uname -m)-linux-gnu
