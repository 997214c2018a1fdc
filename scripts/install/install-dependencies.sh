#!/usr/bin/env bash
# Installs what Posthorn needs to be built, tested, linted and measured, on Debian 12 or 13. It also tries on derivatives of Debian.
# With SKIP_INSTALL=1 it does nothing, for a system on which the user has installed the equivalents.
# Idempotent: one dpkg-query call when nothing is missing. Needs root or sudo only when something is.
# No server is installed: servers that tests use as peers are unpacked by scripts/peers/unpack-peers.sh, beside the system.
# Usage: install-dependencies.sh [--list] [build|test|lint|bench|deb|cluster|systems|arm64 ...]   (no group: the first six)
set -euo pipefail
# shellcheck source=scripts/install/debian-release.sh
source "$(dirname "${BASH_SOURCE[0]}")/debian-release.sh"

# Prints those of the named packages that are installed. dpkg-query exits 1 for an unknown one, which only means that it is missing.
installed_among() {
  dpkg-query -W -f '${Package} ${db:Status-Status}\n' "$@" 2>/dev/null | sed -n 's/ installed$//p' || true
}

# Prints the version of Boost that is installed, or else the oldest that apt offers, or nothing if apt knows none. Only versions
# with Boost.URL count, which Debian 12's default one lacks.
boost_version() {
  local names
  names=$(installed_among 'libboost-url[0-9]*-dev')
  [ -n "$names" ] || names=$(apt-cache pkgnames libboost-url 2>/dev/null || true)
  sed -n 's/^libboost-url\([0-9.]\+\)-dev$/\1/p' <<<"$names" | sort -V | sed -n 1p
}

# group  package  why. A library stands here when cmake/dependencies.cmake asks for it.
packages() {
  local boost
  boost=$(boost_version)
  cat <<TABLE
build  clang-19              the compiler (g++ 12 miscompiles coroutines)
build  lld-19                the linker
build  llvm-19               symbols in crash and sanitizer reports; make profile
build  libclang-rt-19-dev    sanitizers and libFuzzer
build  cmake                 the build
build  ninja-build           the build
build  python3               shows the progress of the build
build  ccache                a second build takes seconds
build  pkg-config            finds the libraries
build  nodejs                runs npm, and compresses the web console
build  npm                   fetches the libraries of the web console (web/package.json)
build  esbuild               bundles the web console
build  libboost$boost-dev    network and coroutines (Asio), HTTP (Beast)
build  libboost-json$boost-dev JSON
build  libboost-url$boost-dev URLs
build  libfmt-dev            text formatting
build  libspdlog-dev         the log's file writing
build  libtomlplusplus-dev   the configuration file
build  libcli11-dev          the command line
build  liburing-dev          the disk (io_uring)
build  librocksdb-dev        the mailbox index
build  libsqlite3-dev        the search index (FTS5)
build  libssl-dev            TLS and digests
build  ca-certificates       the authorities of other servers' certificates
build  libgmime-3.0-dev      MIME text and character sets
build  libidn2-dev           international domain names
build  libunbound-dev        DNS
build  dns-root-data         the DNS root: where it is, and the key that signs it
build  libicu-dev            Unicode
build  libcctz-dev           time zones and dates
build  tzdata                the rules of those time zones
build  libxml2-dev           XML in Autodiscover requests and DMARC reports
build  libpsl-dev            registrable domains (Public Suffix List)
build  publicsuffix          the current state of that list
build  libpng-dev            QR codes in mail: PNG
build  libturbojpeg0-dev     QR codes in mail: JPEG
build  libwebp-dev           QR codes in mail: WebP
build  libstb-dev            QR codes in mail: GIF and BMP
build  libzxing-dev          QR codes in mail: finds and reads them
build  poppler-utils         links and text of attached PDFs; the node runs these programs
build  poppler-data          the character maps of Chinese, Japanese and Korean PDFs
build  libarchive-dev        programs inside 7z, RAR and tar archives
build  libseccomp-dev        confines the decoders of PDFs and images
build  libre2-dev            patterns of filter rules
build  libgoogle-perftools-dev the allocator (tcmalloc)
build  libcrypt-dev          password hashes
build  libargon2-dev         imported password hashes: Argon2
build  libyaml-dev           imported accounts: Mailu's export
build  libldap-dev           accounts from LDAP and Active Directory
build  libpq-dev             accounts from PostgreSQL
build  libmariadb-dev        accounts from MariaDB and MySQL
build  libcjose-dev          signatures of OAuth 2.0 access tokens
build  libjansson-dev        the JSON of libcjose
build  zlib1g-dev            imports of compressed mail: gzip
build  libbz2-dev            imports of compressed mail: bzip2
build  liblzma-dev           imports of compressed mail: xz
build  liblz4-dev            imports of compressed mail: Dovecot's LZ4
build  pst-utils             imports of Outlook's PST files; the command runs readpst
build  libzstd-dev           compression of stored mail, and imports: zstd
build  libsodium-dev         encryption of backups
build  libnghttp2-dev        HTTP/2, which rclone speaks on its standard input
build  rclone                backups to S3 and SFTP; the commands run this program
build  libsimde-dev          vector instructions on arm64
build  libgtest-dev          the tests of each module
build  libgmock-dev          the tests of each module
build  libgumbo-dev          the HTML5 parser with which a test compares ours
build  libical-dev           the recurrences with which a test compares ours
test   python3-dateutil      the same
test   python3-radicale      the old CalDAV and CardDAV server of a migration, as a library
test   curl                  client of the end-to-end tests: SMTP, IMAP, POP3, HTTP
test   swaks                 client of the end-to-end tests: SMTP
test   libnet-ssleay-perl    STARTTLS for swaks
test   msmtp                 client of the end-to-end tests: submission
test   mpop                  client of the end-to-end tests: POP3
test   isync                 client of the end-to-end tests: mbsync
test   vdirsyncer            client of the end-to-end tests: CalDAV, CardDAV
test   python3-caldav        client of the end-to-end tests: CalDAV
test   neomutt               client of the end-to-end tests: IMAP in a terminal
test   tmux                  the terminal of neomutt
test   m4                    meli reads its configuration through it
test   libsasl2-modules      SASL for mbsync: PLAIN, SCRAM-SHA-256
test   openssl               client of the end-to-end tests: s_client
test   python3               the end-to-end tests; smtplib, poplib, imaplib
test   python3-hypothesis    the life test: plans and shrinks its steps
test   strace                the flags of a node's signal handlers, and a kill at a system call
test   python3-certbot       renewals of the certificate
test   pebble                the certificate authority for those
test   libfaketime           a node of a cluster whose clock is wrong
test   procps                process figures in tests
test   iproute2              sockets and network namespaces in tests
test   e2fsprogs             volumes on ext4
test   xfsprogs              volumes on XFS
test   btrfs-progs           volumes on btrfs
test   mount                 loop devices and private mounts in tests
test   chromium-headless-shell the console and the webmail in a browser
test   chromium              the webmail's notifications and installation
test   fonts-wqy-microhei    the console in Chinese
test   qrencode              QR codes for the filter
test   webp                  the same as WebP
test   qpdf                  encrypted PDFs for the filter
test   oathtool              an authenticator app's codes
test   git                   the tests of the lint and of the compiler wrapper
test   patch                 plants the faults of test/mutants
test   zstd                  unpacks the data of released versions
test   systemd               judges the unit, and says which system calls it leaves (systemd-analyze)
test   zsh                   shell completion
test   fish                  shell completion
test   man-db               the manual pages, as a reader sees them
test   mandoc               the manual pages, checked
cluster golang-go             the Raft engine of a cluster's nodes; with the next one 450 MB
cluster golang-etcd-server-dev etcd's Raft library
deb    dpkg-dev             make deb
deb    debhelper            make deb
systems lintian              make deb-test: the package's rules
systems debootstrap          make deb-test, image-test, test-fresh and test-debian: a Debian of their own
systems buildah              make image-test: builds the image
systems umoci                make image-test: unpacks it
systems bubblewrap           make image-test: runs it
systems python3-yaml         make image-test: reads the compose files
systems curl                 make test-debian: the first mail
arm64  qemu-user-static      make test-arm64: runs programs for arm64
lint   git                   tells new code from old
lint   clang-tidy-19         static checks of new code
lint   clang-format-19       one format
lint   flake8                Python: names, imports, layout
lint   mypy                  Python: types
lint   shellcheck            shell scripts
lint   nodejs                runs the checks of the web console
lint   npm                   fetches those: TypeScript, ESLint, Prettier
lint   python3               the checks in tools/
bench  curl                  metrics while a benchmark runs
bench  fio                   the limit of the disk
bench  time                  the peak memory of a command
bench  restic                the peer of backups
bench  linux-perf            where the processor time goes
bench  python3               the benchmarks' programs
bench  procps                processor time a mail
TABLE
}

fail() {
  echo "install-dependencies.sh: $*" >&2
  exit 1
}

list=no
groups=()
for argument in "$@"; do
  case $argument in
    --list) list=yes ;;
    build | test | lint | bench | deb | cluster | systems | arm64) groups+=("$argument") ;;
    *) fail "unknown argument '$argument'; give --list or any of: build test lint bench deb cluster systems arm64" ;;
  esac
done
[ ${#groups[@]} -gt 0 ] || groups=(build test lint bench deb cluster)

# Prints the rows of the chosen groups.
rows() {
  packages | while read -r group package why; do
    case " ${groups[*]} " in *" $group "*) printf '%-7s %-24s %s\n' "$group" "$package" "$why" ;; esac
  done
}

# Sets missing to the packages of the chosen groups that are not installed, and missing_rows to their rows.
find_missing() {
  local wanted names installed row package
  wanted=$(rows | awk '!seen[$2]++')
  mapfile -t names < <(awk '{print $2}' <<<"$wanted")
  installed=$(installed_among "${names[@]}")
  missing=()
  missing_rows=()
  while read -r row; do
    read -r _ package _ <<<"$row"
    # A nodejs that is not Debian's brings npm along, and cannot stand beside Debian's.
    if [ "$package" = npm ] && command -v npm >/dev/null; then continue; fi
    if [[ $'\n'$installed$'\n' == *$'\n'"$package"$'\n'* ]]; then continue; fi
    missing+=("$package")
    missing_rows+=("$row")
  done <<<"$wanted"
}

if [ $list = yes ]; then
  rows
  exit
fi
[ -z "${SKIP_INSTALL:-}" ] || exit 0
[ -n "$is_like_debian" ] || fail "Posthorn builds on Debian and its derivatives for x86-64 and arm64, so on this system use the container image \
('make image', see README.md), or install the equivalents of '$0 --list' yourself and give make the argument SKIP_INSTALL=1"

find_missing
[ ${#missing[@]} -gt 0 ] || exit 0
echo "Posthorn needs ${#missing[@]} packages that are not installed (${groups[*]}):"
printf '  %s\n' "${missing_rows[@]}"
[ -n "$debian_release" ] || echo "Only Debian 12 and 13 are tested; this system may lack some of them."

as_root=()
if [ "$(id -u)" != 0 ]; then
  command -v sudo >/dev/null || fail "installing needs root; run this as root: $0 ${groups[*]}"
  as_root=(sudo)
fi
apt() { "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=600 -o Dpkg::Use-Pty=0 "$@"; }

echo "Reading the package lists, then installing."
apt -qq update || fail "apt-get update failed; check the network and /etc/apt/sources.list, then run this again"
find_missing # The new lists may offer another version of Boost.
# With -qq, apt would not say which dependencies are unmet.
if ! said=$(apt -q install -y --no-install-recommends "${missing[@]}" 2>&1); then
  tail -n 40 <<<"$said" >&2
  fail "apt-get could not install the packages; its own message stands before this line (the updates and security updates must be \
among apt's sources, and on Ubuntu also universe)"
fi
echo "Installed ${#missing[@]} packages."
