#!/usr/bin/env bash
# Unpacks the servers that the tests of remote backups use: Debian's OpenSSH into build/peers/ssh-root, and the S3 server
# Garage, which Debian lacks, from conda-forge into build/peers/garage. conda-forge's newest rclone, whose errors differ
# from those of Debian's, goes into build/peers/rclone. Nothing is installed, and no service is started.
# Without micromamba the tests that need these two are skipped. Idempotent.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=scripts/install/debian-release.sh
source scripts/install/debian-release.sh
# shellcheck source=scripts/peers/peer-packages.sh
source scripts/peers/peer-packages.sh
peers=$PWD/build/peers
root=$peers/ssh-root

unpack_openssh() {
  local wanted package
  mapfile -t wanted < <({ printf '%s\n' openssh-server openssh-client; missing_packages openssh-server | grep '^lib' || true; } | sort -u)
  echo "Unpacking test peers into build/peers/ssh-root (not installed): ${wanted[*]}"
  rm -rf "$root" "$peers/ssh-unpacked"
  mkdir -p "$root/packages"
  (cd "$root/packages" && apt-get -qq -o APT::Sandbox::User="$(id -un)" download "${wanted[@]}")
  for package in "$root"/packages/*.deb; do dpkg -x "$package" "$root"; done
  rm -r "$root/packages"
  # Debian 12 has some libraries in /lib, and the wrapper below lays only /usr over the system's.
  if [ -d "$root/lib/$multiarch" ]; then cp -a "$root/lib/$multiarch" "$root/usr/lib/"; fi
}

# As root, sshd would need a user and a folder that only an installation creates. So it runs as a user without rights,
# who exists only in its mount namespace. That user may not be able to enter the checkout, and gets a /usr of its own.
write_wrappers() {
  local options='' own_paths=''
  if [ "$debian_release" != 12 ]; then
    options='-o PerSourcePenalties=no'
    own_paths="-o SshdSessionPath=$root/usr/lib/openssh/sshd-session -o SshdAuthPath=$root/usr/lib/openssh/sshd-auth"
  fi
  echo 'posthorn-test:*:65534:65534::/nonexistent:/usr/sbin/nologin' >"$root/passwd"
  chmod 644 "$root/passwd"
  cat >"$peers/bin/sshd" <<WRAPPER
#!/bin/sh
# Made by scripts/peers/unpack-backup-peers.sh.
[ "\$(id -u)" = 0 ] || LD_LIBRARY_PATH=$root/usr/lib/$multiarch exec $root/usr/sbin/sshd $options $own_paths "\$@"
exec unshare --mount --propagation private sh -c 'mount -t overlay overlay -o lowerdir=$root/usr:/usr /usr &&
  mount --bind $root/passwd /etc/passwd &&
  exec setpriv --reuid 65534 --regid 65534 --clear-groups /usr/sbin/sshd $options "\$@"' sshd "\$@"
WRAPPER
  cat >"$peers/bin/ssh-keygen" <<WRAPPER
#!/bin/sh
# Made by scripts/peers/unpack-backup-peers.sh.
LD_LIBRARY_PATH=$root/usr/lib/$multiarch exec $root/usr/bin/ssh-keygen "\$@"
WRAPPER
  chmod +x "$peers/bin/sshd" "$peers/bin/ssh-keygen"
}

# The arguments are the program's name and the package to ask for.
install_from_conda_forge() {
  [ ! -x "$peers/$1/bin/$1" ] || return 0
  if ! command -v micromamba >/dev/null; then
    echo "unpack-backup-peers.sh: micromamba is not installed, so the tests that need its $1 are skipped" >&2
    return
  fi
  echo "Installing $1 from conda-forge into build/peers/$1"
  rm -rf "${peers:?}/$1"
  micromamba create --quiet --yes --prefix "$peers/$1" --channel conda-forge "$2" >/dev/null ||
    echo "unpack-backup-peers.sh: micromamba could not install $1, so the tests that need it are skipped" >&2
}

mkdir -p "$peers/bin"
stamp="$debian_release $(cat scripts/peers/{unpack-backup-peers,peer-packages}.sh | sha256sum | cut -c1-16)"
if [ "$(cat "$peers/ssh-unpacked" 2>/dev/null)" != "$stamp" ]; then
  unpack_openssh
  echo "$stamp" >"$peers/ssh-unpacked"
fi
write_wrappers
install_from_conda_forge garage 'garage=2'
install_from_conda_forge rclone rclone
[ ! -x "$peers/garage/bin/garage" ] || ln -sf ../garage/bin/garage "$peers/bin/garage"
