#!/usr/bin/env bash
# Unpacks the arm64 libraries of this Debian release into build/arm64-root, for cross-compiling and for qemu.
# apt works with package lists of its own there, so nothing is installed and the system gets no foreign architecture.
# Idempotent: does nothing when the same packages are unpacked.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
root=$PWD/build/arm64-root
state=$root/apt

mapfile -t libraries < <(scripts/install/install-dependencies.sh --list build | awk '$2 ~ /-dev$/ && $2 !~ /clang/ {print $2}')
libraries+=("$(dpkg-query -W -f '${Depends}' clang-19 | grep -o 'libstdc++-[0-9]*-dev')")
if [ "$(cat "$root/unpacked" 2>/dev/null)" = "${libraries[*]}" ]; then exit 0; fi

echo "Unpacking the libraries for arm64 into build/arm64-root (not installed)."
rm -rf "$root"
mkdir -p "$state"/{lists,archives}/partial "$root/usr/lib"
ln -s usr/lib "$root/lib"
touch "$state/status"
apt() {
  apt-get -qq -o APT::Architecture=arm64 -o APT::Architectures::=arm64 -o APT::Sandbox::User="$(id -un)" \
    -o Dir::State="$state" -o Dir::State::status="$state/status" -o Dir::Cache="$state" "$@"
}
apt update
apt install -y --download-only --no-install-recommends "${libraries[@]}"
for package in "$state"/archives/*.deb; do
  dpkg-deb --fsys-tarfile "$package" | tar -x -C "$root" --keep-directory-symlink --exclude=./usr/share/doc
done
rm -rf "$state"

# An absolute link would lead to this machine's own files.
find "$root" -type l -lname '/*' | while read -r link; do ln -sfnr "$root$(readlink "$link")" "$link"; done
echo "${libraries[*]}" >"$root/unpacked"
