# shellcheck shell=bash
# Sourced by the scripts that unpack peers.

# Prints the packages that apt would install for those given: the ones that this system lacks, and the dependencies that it lacks.
# Fails if apt's package lists do not have them.
missing_packages() { # PACKAGE...
  apt-get install --simulate --no-install-recommends "$@" | sed -n 's/^Inst \([^ ]*\) .*/\1/p'
}
