#include "filter/sender/keys/key_record.h"

#include <utility>

#include <fmt/compile.h>

#include "filter/sender/dkim/signature_tags.h"

namespace filter::sender {
namespace {

using base::Errc;
using base::Error;
using base::Result;

Result<KeyType> ReadType(const TagList& tags) {
  const std::string_view type = tags.Find("k").value_or("rsa");
  if (type == "rsa") return KeyType::kRsa;
  if (type == "ed25519") return KeyType::kEd25519;
  return Error(Errc::kUnsupported, "the key is of an unknown kind");
}

}  // namespace

Result<KeyRecord> KeyRecord::Parse(std::string_view text) {
  if (text.size() > kBytesMax) return Error(Errc::kInvalid, "the key record is too long");
  const auto tags = TagList::Parse(text);
  if (!tags.has_value() || tags->tags().empty()) return Error(Errc::kInvalid, "the key record cannot be read");
  const auto version = tags->Find("v");
  if (version.has_value() && (*version != "DKIM1" || tags->tags().front().name != "v")) {
    return Error(Errc::kInvalid, "the record is none of a DKIM key");
  }
  const auto key = tags->Find("p");
  if (!key.has_value()) return Error(Errc::kInvalid, "the key record has no key");
  if (key->empty()) return Error(Errc::kNotFound, "the key was revoked");
  KeyRecord record;
  ASSIGN_OR_RETURN(record.type, ReadType(*tags));
  if (!HasPart(tags->Find("h").value_or("sha256"), ':', "sha256")) {
    return Error(Errc::kUnsupported, "the key is not for SHA-256");
  }
  const std::string_view services = tags->Find("s").value_or("*");
  if (!HasPart(services, ':', "*") && !HasPart(services, ':', "email")) {
    return Error(Errc::kUnsupported, "the key is not for mail");
  }
  auto bytes = DecodeTagBase64(*key);
  if (!bytes.has_value()) return Error(Errc::kInvalid, "the key in the record is not base64");
  record.bytes = *std::move(bytes);
  const std::string_view flags = tags->Find("t").value_or("");
  record.is_testing = HasPart(flags, ':', "y");
  record.is_strict = HasPart(flags, ':', "s");
  return record;
}

std::string KeyRecordName(std::string_view selector, std::string_view domain) {
  return fmt::format(FMT_COMPILE("{}._domainkey.{}"), selector, domain);
}

}  // namespace filter::sender
