// KeyCache: the public keys of those who sent mail lately, ready to verify with.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

#include "base/bounded_table.h"
#include "base/result.h"
#include "filter/sender/keys/key_record.h"
#include "filter/sender/keys/key_verifying.h"

namespace filter::sender {

// To make a key of the text of a DNS record takes OpenSSL 3 several times as long as to verify a signature. What is
// kept goes by that text and not by a name: how long a record holds is for the DNS to say.
//
// Thread: one shard. Memory: about 5 KiB a key.
class KeyCache {
 public:
  explicit KeyCache(std::size_t keys_max = 1024) : keys_(keys_max) {}

  struct Key {
    KeyRecord record;
    VerifyingKey key;
  };
  // The key of a TXT record's text. It holds until the next call. Errors: those of KeyRecord::Parse() and
  // VerifyingKey::Make(); they are kept too.
  base::Result<Key*> Find(std::string_view record);

 private:
  base::BoundedTable<std::optional<base::Result<Key>>> keys_;
};

}  // namespace filter::sender
