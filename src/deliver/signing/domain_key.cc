#include "deliver/signing/domain_key.h"

#include <charconv>
#include <cstdint>
#include <utility>

#include <fmt/format.h>

namespace deliver {

using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::string_view kVersionLine = "Posthorn signing key, version 1";
constexpr std::string_view kAnyVersion = "Posthorn signing key, version ";
constexpr std::string_view kMade = "made";
constexpr std::string_view kSignsSince = "signs since";

// The time behind "name: " in the lines before the key; nothing: there is none.
std::optional<base::WallTime> TimeIn(std::string_view text, std::string_view name) {
  const std::string begin = fmt::format("\n{}: ", name);
  const std::size_t at = text.find(begin);
  if (at == std::string_view::npos) return std::nullopt;
  text.remove_prefix(at + begin.size());
  std::int64_t microseconds = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), microseconds);
  if (error != std::errc() || end == text.data() + text.size() || *end != '\n') return std::nullopt;
  return base::WallTimeOf(microseconds);
}

}  // namespace

std::string ValueNameOf(const DomainKey& key) {
  return fmt::format("{}{}/{}", kDomainKeyPrefix, key.domain, key.selector);
}

std::string EncodeDomainKey(const DomainKey& key) {
  std::string text = fmt::format("{}\n{}: {}\n", kVersionLine, kMade, base::MicrosOf(key.made));
  if (key.signs_since.has_value()) text += fmt::format("{}: {}\n", kSignsSince, base::MicrosOf(*key.signs_since));
  return text + key.key.ToPem();
}

Result<DomainKey> DecodeDomainKey(std::string_view name, std::string_view text) {
  const std::size_t slash = name.rfind('/');
  const bool is_name = name.starts_with(kDomainKeyPrefix) && slash > kDomainKeyPrefix.size();
  if (!is_name || !text.starts_with(kAnyVersion)) {
    return Error(Errc::kCorrupt, fmt::format("the signing key {} cannot be read", name));
  }
  if (!text.starts_with(kVersionLine)) {
    return Error(Errc::kUnsupported, fmt::format("a newer version has written the signing key {}", name));
  }
  const std::size_t pem = text.find("-----BEGIN");
  const std::string_view lines = text.substr(0, pem);
  auto key = filter::sender::SigningKey::FromPem(pem == std::string_view::npos ? std::string_view() : text.substr(pem));
  if (!key) return std::move(key).error().In(fmt::format("the signing key {} cannot be read", name));
  return DomainKey{.domain = std::string(name.substr(kDomainKeyPrefix.size(), slash - kDomainKeyPrefix.size())),
                   .selector = std::string(name.substr(slash + 1)),
                   .key = *std::move(key),
                   .made = TimeIn(lines, kMade).value_or(base::WallTime()),
                   .signs_since = TimeIn(lines, kSignsSince)};
}

bool HasSameKey(std::string_view txt, std::string_view record) {
  const auto there = filter::sender::KeyRecord::Parse(txt);
  const auto ours = filter::sender::KeyRecord::Parse(record);
  return there && ours && there->type == ours->type && there->bytes == ours->bytes;
}

}  // namespace deliver
