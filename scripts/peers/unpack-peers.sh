#!/usr/bin/env bash
# Unpacks the programs that tests and benchmarks use as peers into build/peers/root, with programs to call in build/peers/bin:
# Postfix with smtp-source and smtp-sink, Dovecot, fail2ban, bogofilter, Rspamd, SpamAssassin, clamd, and OpenDKIM, dkimpy and
# Mail::DKIM, which sign and verify mail; haproxy; promtool of Prometheus; Pebble, a test CA for ACME; and for Sieve, Dovecot's
# interpreter with sieve-test, and the ManageSieve client sieve-connect; and as account directories OpenLDAP, PostgreSQL, MariaDB
# and Samba's domain controller.
# Nothing is installed and no daemon of the system is touched.
# Idempotent: does nothing when build/peers/unpacked is from this script and this release of Debian.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/install/debian-release.sh
source scripts/peers/peer-packages.sh
peers=$PWD/build/peers
root=$peers/root

servers=(postfix dovecot-core dovecot-imapd dovecot-pop3d dovecot-lmtpd fail2ban opendkim python3-dkim libmail-dkim-perl bogofilter-bdb)
servers+=(rspamd publicsuffix clamav-daemon spamassassin)
servers+=(haproxy pebble)
servers+=(dovecot-sieve sieve-connect)
postgresql=17
[ "$debian_release" != 12 ] || postgresql=15
servers+=(slapd ldap-utils "postgresql-$postgresql" "postgresql-client-$postgresql" mariadb-server mariadb-server-core mariadb-client-core)
servers+=(samba samba-ad-dc samba-ad-provision samba-common samba-common-bin samba-dsdb-modules samba-libs python3-samba)
if [ "$debian_release" = 12 ]; then servers+=(prometheus); else servers+=(promtool); fi
# dkimpy needs these for ARC and Ed25519, but does not depend on them.
servers+=(python3-authres python3-nacl)
programs=(usr/sbin/smtp-source usr/sbin/smtp-sink usr/sbin/postfix usr/sbin/postconf usr/sbin/dovecot usr/bin/doveconf usr/bin/doveadm
  usr/sbin/opendkim usr/bin/bogofilter-bdb usr/bin/rspamd usr/sbin/clamd)
programs+=(usr/sbin/haproxy usr/bin/promtool usr/bin/pebble usr/bin/sieve-test)
programs+=(usr/sbin/slapd usr/bin/ldapmodify "usr/lib/postgresql/$postgresql/bin/postgres" usr/sbin/mariadbd usr/bin/mariadb)

fail() {
  echo "unpack-peers.sh: $*" >&2
  exit 1
}

as_root() {
  if [ "$(id -u)" = 0 ]; then "$@"; else sudo "$@"; fi
}

stamp="$debian_release $(cat scripts/peers/{unpack-peers,peer-packages}.sh | sha256sum | cut -c1-16)"
if [ "$(cat "$peers/unpacked" 2>/dev/null)" = "$stamp" ]; then exit 0; fi

# Of the missing dependencies only libraries and modules are needed, not the scripts of web pages or the tools of an installation.
download() {
  local missing wanted
  missing=$(missing_packages "${servers[@]}") || return
  mapfile -t wanted < <({ printf '%s\n' "${servers[@]}"; sed -n '/^libjs-/d; /^\(lib\|python3-\)/p' <<<"$missing"; } | sort -u)
  echo "Unpacking test peers into build/peers/root (not installed): ${wanted[*]}"
  apt-get -qq -o APT::Sandbox::User="$(id -un)" download "${wanted[@]}"
}

rm -rf "$root" "$peers/bin" "$peers/unpacked"
mkdir -p "$peers/packages" "$root" "$peers/bin"
cd "$peers/packages"
rm -f ./*.deb
# The package lists may be absent (a new machine) or older than the mirror's packages: read them once, then try again.
if ! download 2>/dev/null; then
  as_root apt-get -qq update || fail "apt-get update failed; check the network and /etc/apt/sources.list"
  download || fail "apt-get could not download ${servers[*]} and their libraries"
fi
for package in ./*.deb; do dpkg -x "$package" "$root"; done
rm -f ./*.deb
# Debian's Postfix 3.10 fills its chroot with a script that it expects to be installed. The peer runs without a chroot.
sed -i '\|^ */usr/lib/postfix/configure-instance.sh |d' "$root/usr/lib/postfix/sbin/post-install"

library_path=$root/usr/lib/postfix:$root/usr/lib/dovecot:$root/usr/lib/dovecot/modules/old-stats
library_path+=:$root/usr/lib/$multiarch:$root/lib/$multiarch:$root/usr/lib:$root/usr/lib/rspamd
write_wrapper() { # NAME LINES, the lines of a shell script
  printf '#!/bin/sh\n# Made by scripts/peers/unpack-peers.sh.\nexport LD_LIBRARY_PATH=%s\n%s\n' "$library_path" "$2" >"$peers/bin/$1"
  chmod +x "$peers/bin/$1"
}
for name in smtp-source smtp-sink postfix postconf postmap; do write_wrapper "$name" "exec $root/usr/sbin/$name \"\$@\""; done
write_wrapper doveadm "exec $root/usr/bin/doveadm \"\$@\""
write_wrapper bogofilter "exec $root/usr/bin/bogofilter-bdb \"\$@\""
write_wrapper fail2ban-regex "export PYTHONPATH=$root/usr/lib/python3/dist-packages
exec python3 $root/usr/bin/fail2ban-regex \"\$@\""
write_wrapper opendkim "exec $root/usr/sbin/opendkim \"\$@\""
write_wrapper clamd "exec $root/usr/sbin/clamd \"\$@\""
write_wrapper haproxy "exec $root/usr/sbin/haproxy \"\$@\""
write_wrapper promtool "exec $root/usr/bin/promtool \"\$@\""
write_wrapper pebble "exec $root/usr/bin/pebble \"\$@\""
for name in slapd slapadd mariadbd; do write_wrapper $name "exec $root/usr/sbin/$name \"\$@\""; done
for name in ldapmodify ldapsearch mariadb mariadb-install-db; do write_wrapper $name "exec $root/usr/bin/$name \"\$@\""; done
write_wrapper psql "exec $root/usr/lib/postgresql/$postgresql/bin/psql \"\$@\""
# PostgreSQL refuses to run as root, and another user may not be able to enter this folder: it finds its files in a /usr of its own.
for name in initdb postgres; do
  program=/usr/lib/postgresql/$postgresql/bin/$name
  write_wrapper $name "[ \"\$(id -u)\" = 0 ] || exec $root$program \"\$@\"
exec unshare --mount --propagation private sh -c 'mount -t overlay overlay -o lowerdir=$root/usr:/usr /usr &&
  exec setpriv --reuid 65534 --regid 65534 --clear-groups $program \"\$@\"' $name \"\$@\""
done
# It finds its Lua by these, and would keep files where Debian has them.
write_wrapper rspamd "export LANG=C SHAREDIR=$root/usr/share/rspamd LUALIBDIR=$root/usr/share/rspamd/lualib
export RULESDIR=$root/usr/share/rspamd/rules PLUGINSDIR=$root/usr/share/rspamd/plugins
exec $root/usr/bin/rspamd \"\$@\""
# Python and Perl with the modules: scripts are their arguments. The modules are for Debian's own python3.
write_wrapper python3-dkim "export PYTHONPATH=$root/usr/lib/python3/dist-packages
exec /usr/bin/python3 \"\$@\""
perl_modules="export PERL5LIB=$root/usr/share/perl5:\$(echo $root/usr/lib/$multiarch/perl5/*)"
write_wrapper perl-mail-dkim "$perl_modules
exec perl \"\$@\""
write_wrapper sieve-connect "$perl_modules
exec perl $root/usr/bin/sieve-connect \"\$@\""
# Dovecot looks for its programs and modules in folders that no setting changes: it gets a /usr of its own, in a mount namespace.
for name in dovecot sieve-test; do
  write_wrapper $name "[ \"\$(id -u)\" = 0 ] || { echo '$name changes users and so needs root; run this as root' >&2; exit 1; }
exec unshare --mount --propagation private sh -c 'mount -t overlay overlay -o lowerdir=$root/usr:/usr /usr && exec $name \"\$@\"' $name \"\$@\""
done
# So does Samba. Its python3 takes a script that uses Samba's modules.
for program in samba:/usr/sbin/samba python3-samba:/usr/bin/python3; do
  write_wrapper "${program%:*}" "exec unshare --mount --propagation private sh -c 'mount -t overlay overlay -o lowerdir=$root/usr:/usr /usr &&
  exec ${program#*:} \"\$@\"' samba \"\$@\""
done

for program in "${programs[@]}" usr/lib/postfix/sbin/{smtpd,cleanup,virtual,qmgr} usr/lib/dovecot/{imap,pop3,lmtp,auth}; do
  lacking=$(LD_LIBRARY_PATH=$library_path ldd "$root/$program" | sed -n 's/=> not found//p' | xargs)
  [ -z "$lacking" ] || fail "$program lacks $lacking; add its package to 'servers' in this script"
done
echo "$stamp" >"$peers/unpacked"
echo "Test peers are in build/peers/bin: $(ls "$peers/bin" | xargs)"
