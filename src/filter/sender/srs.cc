#include "filter/sender/srs.h"

#include <algorithm>
#include <array>
#include <optional>

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "base/check.h"
#include "base/text.h"
#include "mail/address/address.h"
#include "mail/ascii.h"

namespace filter::sender {
namespace {

using base::Errc;
using base::Error;
using base::Result;
using mail::Address;

constexpr std::string_view kFirst = "SRS0";
constexpr std::string_view kAgain = "SRS1";
constexpr std::string_view kSeparators = "=+-";                           // What may stand behind the two.
constexpr std::string_view kBase32 = "abcdefghijklmnopqrstuvwxyz234567";  // RFC 4648 §6. Relays may change the case.
constexpr std::size_t kChecksumDigits = 8;                                // 40 bits: each guess costs a RCPT.
constexpr int kDaysMax = 1024;                                            // Two digits; then they begin anew.
constexpr mail::AddressSyntax kSyntax{.utf8 = true, .underscores = true, .misplaced_dots = true};

int DayOf(base::WallTime now);
std::string WriteDay(int day);
std::optional<int> ReadDay(std::string_view digits);
std::string Checksum(std::string_view key, std::string_view text);
bool IsChecksum(const SrsSettings& settings, std::string_view checksum, std::string_view text);
bool IsRewritten(std::string_view local, std::string_view kind);
// "other.example==v3k2=5q=example.org=ann" of a sender that others have rewritten; empty of any other sender.
std::string WayToFirstForwarder(const Address& sender);
Result<std::string> ToAddress(std::string local, std::string_view domain);

}  // namespace

Result<std::string> RewriteSender(const SrsSettings& settings, std::string_view sender, base::WallTime now) {
  CHECK(!settings.keys.empty());
  if (sender.empty()) return std::string();
  ASSIGN_OR_RETURN(const Address address, Address::Parse(sender, kSyntax));
  if (address.domain == settings.domain) return std::string(sender);
  if (address.IsLiteral()) return Error(Errc::kInvalid, "the sender has an IP address instead of a domain");
  std::string_view kind = kFirst;
  std::string text = WriteDay(DayOf(now)) + "=" + address.domain + "=" + address.local;
  // Forwarded before: the first forwarder knows the sender, and is all that a notice needs.
  if (auto way = WayToFirstForwarder(address); !way.empty()) {
    kind = kAgain;
    text = std::move(way);
  }
  const std::string checksum = Checksum(settings.keys.front(), std::string(kind) + text);
  return ToAddress(std::string(kind) + "=" + checksum + "=" + text, settings.domain);
}

bool IsRewrittenSender(const SrsSettings& settings, std::string_view recipient) {
  const std::size_t at = recipient.rfind('@');
  if (at == std::string_view::npos || !mail::EqualsIgnoreCase(recipient.substr(at + 1), settings.domain)) return false;
  std::string_view local = recipient.substr(0, at);
  if (local.starts_with('"')) local.remove_prefix(1);
  return IsRewritten(local, kFirst) || IsRewritten(local, kAgain);
}

Result<std::string> RestoreSender(const SrsSettings& settings, std::string_view recipient, base::WallTime now) {
  const auto address = Address::Parse(recipient, kSyntax);
  if (!address.has_value() || !IsRewrittenSender(settings, recipient)) {
    return Error(Errc::kInvalid, "this is no address of a forwarded mail's sender");
  }
  const bool is_first = IsRewritten(address->local, kFirst);
  std::string_view text = std::string_view(address->local).substr(kFirst.size() + 1);
  const std::string_view checksum = base::TakeUntil(&text, '=');
  if (!IsChecksum(settings, checksum, std::string(is_first ? kFirst : kAgain) + std::string(text))) {
    return Error(Errc::kDenied, "this address of a forwarded mail's sender was not made here");
  }
  if (!is_first) {
    const std::string_view forwarder = base::TakeUntil(&text, '=');
    return ToAddress(std::string(kFirst) + std::string(text), forwarder);
  }
  const auto day = ReadDay(base::TakeUntil(&text, '='));
  if (!day.has_value()) return Error(Errc::kInvalid, "this is no address of a forwarded mail's sender");
  // A day ahead: the clocks of two servers may stand on both sides of midnight.
  const int age = (DayOf(now) - *day + 1 + kDaysMax) % kDaysMax - 1;
  if (age > settings.lifetime.count()) {
    return Error(Errc::kNotFound, "the mail was forwarded too long ago for a bounce to its sender");
  }
  const std::string_view domain = base::TakeUntil(&text, '=');
  return ToAddress(std::string(text), domain);
}

namespace {

int DayOf(base::WallTime now) {
  const auto days = std::chrono::floor<std::chrono::days>(now).time_since_epoch().count();
  return static_cast<int>((days % kDaysMax + kDaysMax) % kDaysMax);
}

std::string WriteDay(int day) {
  return {kBase32[static_cast<std::size_t>(day / 32)], kBase32[static_cast<std::size_t>(day % 32)]};
}

std::optional<int> ReadDay(std::string_view digits) {
  if (digits.size() != 2) return std::nullopt;
  const std::size_t high = kBase32.find(mail::LowerAscii(digits[0]));
  const std::size_t low = kBase32.find(mail::LowerAscii(digits[1]));
  if (high == std::string_view::npos || low == std::string_view::npos) return std::nullopt;
  return static_cast<int>(high * 32 + low);
}

// Of the text in lower case, since relays may change the case of a local part.
std::string Checksum(std::string_view key, std::string_view text) {
  const std::string lower = mail::LowerAscii(text);
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  unsigned size = 0;
  CHECK(::HMAC(::EVP_sha256(), key.data(), static_cast<int>(key.size()),
               reinterpret_cast<const unsigned char*>(lower.data()), lower.size(), digest.data(), &size) != nullptr);
  std::string digits;
  for (std::size_t i = 0; i < kChecksumDigits; ++i) digits.push_back(kBase32[digest[i] % 32]);
  return digits;
}

bool IsChecksum(const SrsSettings& settings, std::string_view checksum, std::string_view text) {
  const std::string given = mail::LowerAscii(checksum);
  return given.size() == kChecksumDigits && std::ranges::any_of(settings.keys, [&](const std::string& key) {
           return ::CRYPTO_memcmp(Checksum(key, text).data(), given.data(), kChecksumDigits) == 0;
         });
}

bool IsRewritten(std::string_view local, std::string_view kind) {
  return mail::StartsWithIgnoreCase(local, kind) && local.size() > kind.size() &&
         kSeparators.contains(local[kind.size()]);
}

std::string WayToFirstForwarder(const Address& sender) {
  const std::string_view local = sender.local;
  // Checksum, day, domain and local part.
  if (IsRewritten(local, kFirst) && std::ranges::count(local.substr(kFirst.size() + 1), '=') >= 3) {
    return sender.domain + "=" + std::string(local.substr(kFirst.size()));
  }
  if (!IsRewritten(local, kAgain)) return "";
  std::string_view way = local.substr(kAgain.size() + 1);
  base::TakeUntil(&way, '=');  // The checksum of the forwarder before us.
  std::string_view rest = way;
  const std::string_view forwarder = base::TakeUntil(&rest, '=');
  const bool is_domain = forwarder.contains('.') && mail::CanonicalDomain(forwarder, kSyntax).has_value();
  return is_domain && !rest.empty() && kSeparators.contains(rest.front()) ? std::string(way) : "";
}

Result<std::string> ToAddress(std::string local, std::string_view domain) {
  std::string text = Address{.local = std::move(local), .domain = std::string(domain)}.ToString();
  if (text.size() > kSyntax.mailbox_bytes_max) return Error(Errc::kLimit, "the rewritten sender would be too long");
  // The domain was somebody's text: only what is an address goes out.
  RETURN_IF_ERROR(Address::Parse(text, kSyntax));
  return text;
}

}  // namespace
}  // namespace filter::sender
