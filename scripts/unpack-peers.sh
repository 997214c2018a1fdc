#!/usr/bin/env bash
# Unpacks the programs that tests and benchmarks use as peers into build/peers/root, with programs to call in build/peers/bin:
# Postfix with smtp-source and smtp-sink, Dovecot, fail2ban, bogofilter, Rspamd, SpamAssassin, clamd, and OpenDKIM, dkimpy and
# Mail::DKIM, which sign and verify mail; haproxy; promtool of Prometheus; and Pebble, a test CA for ACME.
# Nothing is installed and no daemon of the system is touched.
# Idempotent: does nothing when build/peers/unpacked names the same packages.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
peers=$PWD/build/peers
root=$peers/root

servers=(postfix dovecot-core dovecot-imapd dovecot-pop3d dovecot-lmtpd fail2ban opendkim python3-dkim libmail-dkim-perl bogofilter-bdb)
servers+=(rspamd clamav-daemon spamassassin)
servers+=(haproxy prometheus pebble)
# Libraries these servers are linked with that a system may lack; only missing ones are unpacked.
libraries=(libapparmor1 libbz2-1.0 libcap2 libcrypt1 libdb5.3 libexttextcat-2.0-0 libicu72 liblua5.4-0 liblz4-1 liblzma5
  libnsl2 libpam0g libsasl2-2 libsodium23 libssl3 libstemmer0d libsystemd0 libtirpc3 libunwind8 libwrap0 libzstd1 zlib1g)
libraries+=(libgsl27 libgslcblas0)  # Of bogofilter.
libraries+=(libhtml-parser-perl libhtml-tagset-perl libhttp-date-perl libnetaddr-ip-perl liburi-perl)  # Of SpamAssassin.
# Of Rspamd and clamd.
libraries+=(libclamav12 libcurl4 libglib2.0-0 libhyperscan5 libjson-c5 libluajit-5.1-2 libmspack0 libncurses6 libpcre2-8-0 libsqlite3-0
  libtinfo6 libxml2)
libraries+=(libopentracing-c-wrapper0 libopentracing1)  # Of haproxy.
# Those of the programs that sign mail.
libraries+=(libbsd0 libevent-2.1-7 libhashkit2 libldap-2.5-0 liblua5.3-0 libmd0 libmemcached11 libmilter1.0.1 libopendbx1
  libopendkim11 librbl1 libunbound8 libvbr2 python3-authres python3-cffi-backend python3-dnspython python3-nacl libclone-perl
  libcrypt-openssl-bignum-perl libcrypt-openssl-random-perl libcrypt-openssl-rsa-perl liberror-perl libjson-perl
  libmail-authenticationresults-perl libmailtools-perl libnet-dns-perl libscalar-list-utils-perl libtimedate-perl)
programs=(usr/sbin/smtp-source usr/sbin/smtp-sink usr/sbin/postfix usr/sbin/postconf usr/sbin/dovecot usr/bin/doveconf usr/bin/doveadm
  usr/sbin/opendkim usr/bin/bogofilter-bdb usr/bin/rspamd usr/sbin/clamd)
programs+=(usr/sbin/haproxy usr/bin/promtool usr/bin/pebble)

fail() {
  echo "unpack-peers.sh: $*" >&2
  exit 1
}

as_root() {
  if [ "$(id -u)" = 0 ]; then "$@"; else sudo "$@"; fi
}

stamp="${servers[*]} ${libraries[*]} $(sha256sum "${BASH_SOURCE[0]}" | cut -c1-16)"
if [ "$(cat "$peers/unpacked" 2>/dev/null)" = "$stamp" ]; then exit 0; fi

present=$(dpkg-query -W -f '${Package} ${db:Status-Status}\n' "${libraries[@]}" 2>/dev/null | sed -n 's/ installed$//p' || true)
wanted=("${servers[@]}")
for library in "${libraries[@]}"; do
  case $'\n'$present$'\n' in *$'\n'"$library"$'\n'*) ;; *) wanted+=("$library") ;; esac
done

echo "Unpacking test peers into build/peers/root (not installed): ${wanted[*]}"
rm -rf "$root" "$peers/bin" "$peers/unpacked"
mkdir -p "$peers/packages" "$root" "$peers/bin"
cd "$peers/packages"
rm -f ./*.deb
download() { apt-get -qq -o APT::Sandbox::User="$(id -un)" download "${wanted[@]}"; }
# The package lists may be absent (a new machine) or older than the mirror's packages: read them once, then try again.
if ! download 2>/dev/null; then
  as_root apt-get -qq update || fail "apt-get update failed; check the network and /etc/apt/sources.list"
  download || fail "apt-get could not download ${wanted[*]}"
fi
for package in ./*.deb; do dpkg -x "$package" "$root"; done
rm -f ./*.deb

library_path=$root/usr/lib/postfix:$root/usr/lib/dovecot:$root/usr/lib/dovecot/modules/old-stats
library_path+=:$root/usr/lib/x86_64-linux-gnu:$root/lib/x86_64-linux-gnu:$root/usr/lib:$root/usr/lib/rspamd
write_wrapper() { # NAME LINES, the lines of a shell script
  printf '#!/bin/sh\n# Made by scripts/unpack-peers.sh.\nexport LD_LIBRARY_PATH=%s\n%s\n' "$library_path" "$2" >"$peers/bin/$1"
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
# It finds its Lua by these, and would keep files where Debian has them.
write_wrapper rspamd "export LANG=C SHAREDIR=$root/usr/share/rspamd LUALIBDIR=$root/usr/share/rspamd/lualib
export RULESDIR=$root/usr/share/rspamd/rules PLUGINSDIR=$root/usr/share/rspamd/plugins
exec $root/usr/bin/rspamd \"\$@\""
# Python and Perl with the modules: scripts are their arguments. The modules are for Debian's own python3.
write_wrapper python3-dkim "export PYTHONPATH=$root/usr/lib/python3/dist-packages
exec /usr/bin/python3 \"\$@\""
write_wrapper perl-mail-dkim "export PERL5LIB=$root/usr/share/perl5:\$(echo $root/usr/lib/x86_64-linux-gnu/perl5/*)
exec perl \"\$@\""
# Dovecot looks for its programs and modules in folders that no setting changes: it gets a /usr of its own, in a mount namespace.
write_wrapper dovecot "[ \"\$(id -u)\" = 0 ] || { echo 'dovecot changes users and so needs root; run this as root' >&2; exit 1; }
exec unshare --mount --propagation private sh -c 'mount -t overlay overlay -o lowerdir=$root/usr:/usr /usr && exec dovecot \"\$@\"' dovecot \"\$@\""

for program in "${programs[@]}" usr/lib/postfix/sbin/{smtpd,cleanup,virtual,qmgr} usr/lib/dovecot/{imap,pop3,lmtp,auth}; do
  lacking=$(LD_LIBRARY_PATH=$library_path ldd "$root/$program" | sed -n 's/=> not found//p' | xargs)
  [ -z "$lacking" ] || fail "$program lacks $lacking; add its package to 'libraries' in this script"
done
echo "$stamp" >"$peers/unpacked"
echo "Test peers are in build/peers/bin: $(ls "$peers/bin" | xargs)"
