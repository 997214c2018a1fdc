#!/usr/bin/env bash
# Unpacks packages of Debian 13 or its backports with every library that they need, so they also run on Debian 12.
# Nothing is installed. Idempotent: does nothing when they are there.
# Usage: unpack-from-debian-13.sh ROOT PACKAGE...
set -euo pipefail
root=$1
packages=("${@:2}")

stamp=$({ cat "${BASH_SOURCE[0]}"; echo "${packages[*]}"; } | sha256sum | cut -c1-16)
[ "$(cat "$root/unpacked" 2>/dev/null)" != "$stamp" ] || exit 0

mirror=$(apt-get indextargets --format "\$(REPO_URI)" 'Label: Debian' | head -1)
[ -n "$mirror" ] || { echo "unpack-from-debian-13.sh: apt knows no Debian mirror; run apt-get update" >&2; exit 1; }

# With an empty list of installed packages, apt downloads all dependencies down to the C library.
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$work/lists/partial" "$work/archives/partial" "$work/no-sources"
touch "$work/installed"
for suite in trixie trixie-backports; do
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $suite main"
done >"$work/sources.list"
cat >"$work/apt.conf" <<END
Dir::Cache "$work";
Dir::State { Lists "$work/lists"; status "$work/installed"; };
Dir::Etc { SourceList "$work/sources.list"; SourceParts "$work/no-sources"; };
APT { Install-Recommends "false"; Sandbox::User "$(id -un)"; };
END

echo "Unpacking ${packages[*]} into $root (not installed)"
apt-get -qq -c "$work/apt.conf" update
apt-get -qq -c "$work/apt.conf" install --download-only "${packages[@]}"
rm -rf "${root:?}"/{etc,usr,var,unpacked}
mkdir -p "$root"
find "$work/archives" -name '*.deb' -exec dpkg -x {} "$root" \;
echo "$stamp" >"$root/unpacked"
