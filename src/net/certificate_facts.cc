#include "net/certificate_facts.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <ctime>

#include <fmt/format.h>
#include <openssl/sha.h>
#include <openssl/x509v3.h>

#include "base/hex.h"
#include "base/utc_time.h"
#include "net/certificate_chain.h"
#include "net/resolver.h"

namespace net {
namespace {

// Renewed in time, a certificate of 90 days has 30 left, one of 6 days has 2.
constexpr int kShareLeftWhenLate = 6;

std::string HostNameIn(const ASN1_STRING* text) {
  return PlainName(
      {reinterpret_cast<const char*>(ASN1_STRING_get0_data(text)), static_cast<std::size_t>(ASN1_STRING_length(text))});
}

std::vector<std::string> DnsNamesOf(X509* certificate) {
  std::vector<std::string> names;
  auto* const listed =
      static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr));
  for (int i = 0; i < sk_GENERAL_NAME_num(listed); ++i) {
    const GENERAL_NAME* const name = sk_GENERAL_NAME_value(listed, i);
    if (name->type == GEN_DNS) names.push_back(HostNameIn(name->d.dNSName));
  }
  GENERAL_NAMES_free(listed);
  const X509_NAME* const subject = X509_get_subject_name(certificate);
  const int common = X509_NAME_get_index_by_NID(subject, NID_commonName, -1);
  if (names.empty() && common >= 0) {
    names.push_back(HostNameIn(X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, common))));
  }
  return names;
}

base::WallTime FromAsn1(const ASN1_TIME* time) {
  std::tm parts{};
  if (ASN1_TIME_to_tm(time, &parts) != 1) return {};
  return base::WallTime(std::chrono::seconds(::timegm(&parts)));
}

std::string KeyDigestOf(const X509* certificate) {
  unsigned char* encoded = nullptr;
  const int size = i2d_X509_PUBKEY(X509_get_X509_PUBKEY(certificate), &encoded);
  if (size <= 0) return {};
  std::array<std::byte, SHA256_DIGEST_LENGTH> digest{};
  SHA256(encoded, static_cast<std::size_t>(size), reinterpret_cast<unsigned char*>(digest.data()));
  OPENSSL_free(encoded);
  return base::ToHex(digest);
}

}  // namespace

bool CoversName(std::string_view pattern, std::string_view name) {
  if (pattern == name) return !name.empty();
  const std::size_t dot = name.find('.');
  return pattern.starts_with("*.") && dot != 0 && dot != std::string_view::npos &&
         name.substr(dot) == pattern.substr(1);
}

bool CoversName(const std::vector<std::string>& patterns, std::string_view name) {
  return std::ranges::any_of(patterns, [name](std::string_view pattern) { return CoversName(pattern, name); });
}

bool CertificateFacts::IsValidFor(std::string_view server_name) const {
  return CoversName(names, PlainName(server_name));
}

CertificateFacts FactsOfCertificate(X509* certificate) {
  const base::WallTime first = FromAsn1(X509_get0_notBefore(certificate));
  const base::WallTime last = FromAsn1(X509_get0_notAfter(certificate));
  return {.names = DnsNamesOf(certificate),
          .not_before = first,
          .not_after = last,
          .last_day = CalendarDayOf(last),
          .ends_soon = last - base::SystemClock().WallNow() < (last - first) / kShareLeftWhenLate,
          .key_digest = KeyDigestOf(certificate)};
}

base::Result<CertificateFacts> ReadCertificateFacts(const std::string& path, const std::string& server_name) {
  ASSIGN_OR_RETURN(const std::vector<CertificateChain> chains, ReadChains(path));
  return chains[ChooseChain(chains, server_name)].facts;
}

base::Result<std::vector<CertificateFacts>> ReadAllCertificateFacts(const std::string& path) {
  ASSIGN_OR_RETURN(const std::vector<CertificateChain> chains, ReadChains(path));
  std::vector<CertificateFacts> all;
  for (const CertificateChain& chain : chains) all.push_back(chain.facts);
  return all;
}

std::string CalendarDayOf(base::WallTime time) {
  return base::FormatUtc(std::chrono::floor<std::chrono::seconds>(time), "%Y-%m-%d");
}

}  // namespace net
