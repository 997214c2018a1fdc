#!/usr/bin/env bash
# Unpacks Debian's Roundcube with its plugins and PHP into build/peers/roundcube-root, and makes build/peers/bin/roundcube-php: PHP in
# a mount namespace in which those files are where Debian has them. Nothing is installed. Idempotent: does nothing when it is there.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/install/debian-release.sh
source scripts/peers/peer-packages.sh
peers=$PWD/build/peers
root=$peers/roundcube-root
packages=(php-cli php-sqlite3 php-mbstring php-xml php-intl roundcube-sqlite3 roundcube-core roundcube-plugins)

stamp="$debian_release $(cat scripts/peers/{unpack-roundcube,peer-packages}.sh | sha256sum | cut -c1-16)"
if [ "$(cat "$peers/roundcube-unpacked" 2>/dev/null)" = "$stamp" ] && [ -x "$peers/bin/roundcube-php" ]; then exit 0; fi

# PHP's own web server takes the place of Apache.
mapfile -t wanted < <({ printf '%s\n' "${packages[@]}"; missing_packages "${packages[@]}"; } | grep -v apache2 | sort -u)
echo "Unpacking Roundcube into build/peers/roundcube-root (not installed): ${wanted[*]}"
rm -rf "$root" "$peers/roundcube-unpacked" "$peers/roundcube-packages"
mkdir -p "$root" "$peers/bin" "$peers/roundcube-packages"
(cd "$peers/roundcube-packages" && apt-get -qq -o APT::Sandbox::User="$(id -un)" download "${wanted[@]}")
for package in "$peers"/roundcube-packages/*.deb; do dpkg -x "$package" "$root"; done
rm -rf "$peers/roundcube-packages"

extensions=$(printf -- '-d extension=%s ' ctype iconv pdo pdo_sqlite mbstring xml dom intl fileinfo)
cat >"$peers/bin/roundcube-php" <<END
#!/bin/sh
# Made by scripts/peers/unpack-roundcube.sh.
export LD_LIBRARY_PATH=$root/usr/lib/$multiarch
exec unshare --mount --propagation private sh -ec '
  for folder in /usr /etc /var/lib; do mount -t overlay overlay -o "lowerdir=$root\$folder:\$folder" "\$folder"; done
  exec /usr/bin/php[0-9].[0-9] -n $extensions "\$@"' php "\$@"
END
chmod +x "$peers/bin/roundcube-php"
echo "$stamp" >"$peers/roundcube-unpacked"
