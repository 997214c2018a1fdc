// DomainKey: a key by which a domain signs its mail, as the volume keeps it. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "base/result.h"
#include "filter/sender/keys/key_record.h"
#include "filter/sender/keys/key_signing.h"

namespace deliver {

struct DomainKey {
  std::string domain;  // In A-labels.
  std::string selector;
  filter::sender::SigningKey key;
  base::WallTime made;
  std::optional<base::WallTime> signs_since{};  // Nothing: the DNS was not seen to have its record yet.

  std::string RecordName() const { return filter::sender::KeyRecordName(selector, domain); }
};

// What begins the names of these values (store/site_value.h).
inline constexpr std::string_view kDomainKeyPrefix = "dkim/";

// "dkim/example.org/ph20261224"
std::string ValueNameOf(const DomainKey& key);
// Lines "name: value", then the key as PEM. Other programs read it as a file with a private key: they look for the PEM.
std::string EncodeDomainKey(const DomainKey& key);
// Errors: kCorrupt, kUnsupported (a version of the future). They quote nothing of the text.
base::Result<DomainKey> DecodeDomainKey(std::string_view name, std::string_view text);

// Whether a TXT record publishes the key of this record (SigningKey::RecordText), however the two are written.
bool HasSameKey(std::string_view txt, std::string_view record);

}  // namespace deliver
