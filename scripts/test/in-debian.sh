#!/usr/bin/env bash
# Runs a command as root in a Debian of its own, which has a clone of this checkout's last commit in /src.
# The system is build/debian/RELEASE-NAME. The first call makes it, with nothing but git, make and all current updates;
# remove it to start afresh.
# It shares this machine's network, certificate authorities, package mirrors and compiler cache.
# Usage: in-debian.sh 12|13 NAME COMMAND...
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
declare -A codenames=([12]=bookworm [13]=trixie)
if [ $# -lt 3 ] || [ -z "${codenames[$1]:-}" ] || [ "$(id -u)" != 0 ]; then
  echo "usage, as root: in-debian.sh 12|13 NAME COMMAND..." >&2
  exit 2
fi
codename=${codenames[$1]}
base=$PWD/build/debian/$1.tar
system=$PWD/build/debian/$1-$2
# The compiler cache has this checkout's objects under its path, so the same release sees the clone there too.
source scripts/install/debian-release.sh
workdir=/src
[ "$1" != "$debian_release" ] || workdir=$PWD
shift 2

# The first of this machine's package sources with this label.
mirror() {
  # shellcheck disable=SC2016  # apt expands it.
  apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' "Label: $1" | sed -n 1p
}

make_base() {
  echo "Making a minimal Debian $codename in build/debian." >&2
  rm -rf "$base.new"
  mkdir -p "$base.new"
  debootstrap --variant=minbase --include=ca-certificates,git,make "$codename" "$base.new" "$(mirror Debian)" >"$base.log"
  echo force-unsafe-io >"$base.new/etc/dpkg/dpkg.cfg.d/unsafe-io"
  # No package may start a service: it would take this machine's ports.
  printf '#!/bin/sh\nexit 101\n' | install -m 755 /dev/stdin "$base.new/usr/sbin/policy-rc.d"
  for path in /usr/local/share/ca-certificates /etc/apt/auth.conf.d /etc/apt/apt.conf.d/*prox* /root/.npmrc; do
    [ ! -e "$path" ] || cp -r --parents "$path" "$base.new"
  done
  chroot "$base.new" update-ca-certificates >/dev/null
  tar -C "$base.new" -cf "$base.part" --exclude='./var/cache/apt/archives/*.deb' .
  mv "$base.part" "$base"
  rm -rf "$base.new"
}

# enter COMMAND...: replaces this shell.
# pivot_root and not chroot, in which the kernel allows no user namespaces: tests need them.
enter() {
  # shellcheck disable=SC2016  # The inner shell expands these.
  exec unshare --mount --propagation private bash -ec '
    mount --bind "$0" "$0"
    cd "$0"
    mount -t proc proc proc
    mount --rbind /dev dev
    mount --rbind /sys sys
    mount --bind ~/.cache/ccache root/.cache/ccache
    pivot_root . .outside
    hash -r
    umount --lazy /.outside
    mount --bind /src "$1"
    cd "$1"
    shift
    exec env -i HOME=/root LANG=C.UTF-8 PATH=/usr/sbin:/usr/bin DEBIAN_FRONTEND=noninteractive "$@"' "$system" "$workdir" "$@"
}

if [ ! -d "$system/src" ]; then
  [ -e "$base" ] || make_base
  mkdir -p "$system"
  tar -C "$system" -xf "$base"
  printf 'deb %s %s main\n' "$(mirror Debian)" "$codename" "$(mirror Debian)" "$codename-updates" \
    "$(mirror Debian-Security)" "$codename-security" >"$system/etc/apt/sources.list"
  git clone -q "file://$PWD" "$system/src"
fi
git -C "$system/src" fetch -q "file://$PWD" HEAD
git -C "$system/src" reset -q --hard FETCH_HEAD
cp /etc/resolv.conf /etc/hosts "$system/etc/"
mkdir -p "$system/root/.cache/ccache" "$system/.outside" "$system$workdir" ~/.cache/ccache
if [ ! -e "$system/.upgraded" ]; then
  (enter sh -c 'apt-get -qq update --error-on=any && apt-get -qq full-upgrade -y' </dev/null >"$system.log")
  touch "$system/.upgraded"
fi
enter "$@"
