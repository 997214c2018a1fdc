#include "net/tls_file.h"

#include <algorithm>
#include <cerrno>
#include <initializer_list>
#include <iterator>
#include <memory>
#include <optional>
#include <vector>

#include <fcntl.h>
#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/pkcs12.h>
#include <openssl/pkcs7.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>
#include <sys/stat.h>
#include <unistd.h>

#include "net/pem.h"

namespace net {
namespace {

using base::Errc;
using base::Error;
using base::Result;

constexpr std::string_view kKeyAlone =
    "has a private key and no certificate: are the two files swapped? Name the certificate's here";
constexpr std::string_view kCertificateAlone =
    "has a certificate and no private key: are the two files swapped? Name the key's here";

std::string_view NameOf(TlsFileKind kind) {
  return kind == TlsFileKind::kCertificate ? "certificate" : "private key";
}

// As a shell takes it.
std::string Argument(const std::string& path) {
  constexpr std::string_view kPlain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-./+:@";
  if (path.find_first_not_of(kPlain) == std::string::npos) return path;
  std::string quoted = "'";
  for (const char c : path) quoted += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return quoted + "'";
}

// What OpenSSL makes of the bytes in DER, read by `read`.
template <class T>
bool IsDer(std::string_view bytes, T* (*read)(T**, const unsigned char**, long)) {
  const auto* at = reinterpret_cast<const unsigned char*>(bytes.data());
  const Owned<T> found(read(nullptr, &at, static_cast<long>(bytes.size())));
  ERR_clear_error();
  return found != nullptr;
}

// What is wrong with it, and what to do, as the rest of a sentence that begins with the path.
using Finding = std::optional<std::string>;

bool HasLabel(std::string_view bytes, std::string_view label) {
  return bytes.contains(fmt::format("-----BEGIN {}-----", label));
}

bool HasKey(std::string_view bytes) {
  for (const std::string_view label : {"PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY", "ENCRYPTED PRIVATE KEY"}) {
    if (HasLabel(bytes, label)) return true;
  }
  return false;
}

// One line for each way in which the pair comes.
Finding InDer(TlsFileKind kind, const std::string& bytes, const std::string& file) {
  const bool is_certificate = kind == TlsFileKind::kCertificate;
  if (IsDer(bytes, d2i_PKCS12)) {
    return fmt::format("is a PKCS#12 file (.pfx, .p12): `openssl pkcs12 -in {} {}` writes the {} as PEM", file,
                       is_certificate ? "-nokeys -out certificate.pem" : "-nocerts -nodes -out key.pem", NameOf(kind));
  }
  if (IsDer(bytes, d2i_PKCS7)) {
    return fmt::format(
        "is a PKCS#7 file (.p7b): `openssl pkcs7 -inform DER -in {} -print_certs -out certificate.pem` "
        "writes its certificates as PEM",
        file);
  }
  if (IsDer(bytes, d2i_X509)) {
    if (!is_certificate) return std::string(kCertificateAlone);
    return fmt::format("is in DER: `openssl x509 -inform DER -in {} -out certificate.pem` writes it as PEM", file);
  }
  if (IsDer(bytes, d2i_AutoPrivateKey) || IsDer(bytes, d2i_X509_SIG)) {
    if (is_certificate) return std::string(kKeyAlone);
    return fmt::format("is in DER: `openssl pkey -inform DER -in {} -out key.pem` writes it as PEM", file);
  }
  return std::nullopt;
}

// By the NULs beside its letters, with or without a mark.
Finding InUtf16(std::string_view bytes, const std::string& file) {
  const bool is_marked = bytes.starts_with("\xff\xfe") || bytes.starts_with("\xfe\xff");
  const std::size_t dash = bytes.find('-');
  const bool has_nuls =
      dash != std::string_view::npos && bytes.substr(dash).starts_with(std::string_view("-\0-\0-", 5));
  if (!is_marked && !has_nuls) return std::nullopt;
  const std::string_view charset = is_marked ? "UTF-16" : dash % 2 == 0 ? "UTF-16LE" : "UTF-16BE";
  return fmt::format("is saved as UTF-16 (\"Unicode\"): `iconv -f {} -t UTF-8 {} > new.pem` makes it readable", charset,
                     file);
}

Finding InPem(TlsFileKind kind, std::string_view bytes, const std::string& file) {
  const bool is_certificate = kind == TlsFileKind::kCertificate;
  const bool has_certificate = HasLabel(bytes, "CERTIFICATE") || HasLabel(bytes, "TRUSTED CERTIFICATE");
  if (!is_certificate && (HasLabel(bytes, "ENCRYPTED PRIVATE KEY") || bytes.contains("Proc-Type: 4,ENCRYPTED"))) {
    return fmt::format(
        "is locked with a password: `openssl pkey -in {} -out key.pem` asks for it and writes the key "
        "without one",
        file);
  }
  if (is_certificate && has_certificate) return std::nullopt;
  if (!is_certificate && HasKey(bytes)) return std::nullopt;
  if (HasLabel(bytes, "PKCS7")) {
    return fmt::format(
        "is a PKCS#7 file (.p7b): `openssl pkcs7 -in {} -print_certs -out certificate.pem` writes its "
        "certificates as PEM",
        file);
  }
  if (HasLabel(bytes, "CERTIFICATE REQUEST") || HasLabel(bytes, "NEW CERTIFICATE REQUEST")) {
    return "is a request for a certificate: name the file that the authority has made of it";
  }
  if (HasLabel(bytes, "OPENSSH PRIVATE KEY")) return "is a key of SSH: name the one that the certificate was made for";
  if (HasKey(bytes)) return std::string(kKeyAlone);
  if (has_certificate) return std::string(kCertificateAlone);
  if (HasLabel(bytes, "PUBLIC KEY")) return fmt::format("has a public key only: name the file of the {}", NameOf(kind));
  return std::nullopt;
}

// As mails, web pages and old Macs leave its lines: indented, quoted, parted by empty ones, ended by CR.
std::string WithPlainLines(std::string_view bytes) {
  std::string plain;
  for (const char c : bytes) {
    const bool is_at_begin = plain.empty() || plain.back() == '\n';
    const char plain_c = c == '\r' ? '\n' : c;
    if (is_at_begin && std::string_view(" \t>\n").contains(plain_c)) continue;
    plain.push_back(plain_c);
  }
  return plain;
}

Finding InOddLines(TlsFileKind kind, std::string_view bytes, const std::string& file) {
  const std::string plain = WithPlainLines(bytes);
  const bool is_mended =
      kind == TlsFileKind::kCertificate ? ParseCertificates(plain).has_value() : ParsePrivateKeys(plain).has_value();
  if (!is_mended) return std::nullopt;
  return fmt::format(
      "has lines that are indented, quoted, empty or ended by CR alone: `tr '\\r' '\\n' < {} | sed 's/^[ \\t>]*//; "
      "/^$/d' > new.pem` fixes them",
      file);
}

}  // namespace

Result<> CheckTlsFile(TlsFileKind kind, const std::string& path) {
  // Not blocking: a pipe would wait for its writer.
  const int fd = ::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (fd < 0) return base::ErrnoError(fmt::format("cannot read the {} {}", NameOf(kind), path), errno);
  struct stat status{};
  const bool is_known = ::fstat(fd, &status) == 0;
  ::close(fd);
  if (is_known && S_ISREG(status.st_mode) && status.st_size > 0) return {};
  const std::string_view what = S_ISDIR(status.st_mode)   ? "a folder: name the file in it"
                                : S_ISREG(status.st_mode) ? "empty: write it again"
                                                          : "a pipe or device: name a file";
  return Error(Errc::kInvalid, fmt::format("the {} {} is {}", NameOf(kind), path, what));
}

Error TlsFileError(TlsFileKind kind, const std::string& path, std::string_view reason) {
  const std::string bytes = ReadPemFile(path).value_or("");
  const std::string file = Argument(path);
  Finding finding = InUtf16(bytes, file);
  if (!finding) finding = InDer(kind, bytes, file);
  if (!finding) finding = InPem(kind, bytes, file);
  if (!finding) finding = InOddLines(kind, bytes, file);
  if (finding) return Error(Errc::kInvalid, path + " " + *finding);
  return Error(
      Errc::kInvalid,
      fmt::format("{} is not a usable PEM {} ({}): get it again; it begins with a line \"-----BEGIN {}-----\"", path,
                  NameOf(kind), reason, kind == TlsFileKind::kCertificate ? "CERTIFICATE" : "PRIVATE KEY"));
}

Error TlsPairError(const std::string& certificate, const std::string& key) {
  const auto keys = ParsePrivateKeys(ReadPemFile(key).value_or(""));
  const auto chain = ParseCertificates(ReadPemFile(certificate).value_or("")).value_or(std::vector<Owned<X509>>());
  const auto own = std::ranges::find_if(chain, [&](const Owned<X509>& one) {
    return keys.has_value() && X509_check_private_key(one.get(), keys->front().get()) == 1;
  });
  ERR_clear_error();
  // The key of the authority itself is another mistake.
  const bool is_servers = own != chain.end() && X509_check_issued(own->get(), chain.front().get()) != X509_V_OK;
  if (!is_servers) {
    return Error(Errc::kInvalid, fmt::format("the private key {} does not belong to the certificate {}: name the two "
                                             "files of one pair",
                                             key, certificate));
  }
  const auto place = own - chain.begin() + 1;
  const std::string file = Argument(certificate);
  return Error(Errc::kInvalid,
               fmt::format("{} has its certificates in the wrong order; the server's own, now number {}, comes first: "
                           "`(awk '/-BEGIN/{{n++}} n=={}' {}; awk '/-BEGIN/{{n++}} n!={}' {}) > new.pem` fixes it",
                           certificate, place, place, file, place, file));
}

}  // namespace net
