// KeyRecord: what a domain says about one of its keys, in the TXT record at SELECTOR._domainkey.DOMAIN (RFC 6376
// §3.6.1).
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/result.h"
#include "filter/sender/keys/key_type.h"

namespace filter::sender {

struct KeyRecord {
  static constexpr std::size_t kBytesMax = 4096;  // Of the text; that of an RSA key of 4,096 bits takes 730.

  KeyType type = KeyType::kRsa;
  std::string bytes;        // p=, decoded. Never empty.
  bool is_testing = false;  // t=y: a signature that fails says nothing.
  bool is_strict = false;   // t=s: i= must have the very domain of d=.

  // A pure function of a stranger's bytes. Errors, with a sentence about the record: kInvalid (no key record),
  // kNotFound (the key was withdrawn), kUnsupported (a key of another kind, or for something else than mail).
  static base::Result<KeyRecord> Parse(std::string_view text);
};

// Where the record stands: "mail._domainkey.example.org".
std::string KeyRecordName(std::string_view selector, std::string_view domain);

}  // namespace filter::sender
