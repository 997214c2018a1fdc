// KeyCache: the public keys of those who sent mail lately, ready to verify with.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/bounded_table.h"
#include "base/result.h"
#include "filter/sender/keys/key_record.h"
#include "filter/sender/keys/key_verifying.h"

namespace filter::sender {

// To make a key of the text of a DNS record takes OpenSSL 3 several times as long as to verify a signature. What is
// kept goes by that text and not by a name: how long a record holds is for the DNS to say.
//
// Thread: one shard. Memory: about 5 KiB a key, and as much for a thread that computes ahead.
class KeyCache {
 public:
  explicit KeyCache(std::size_t keys_max = 1024) : keys_max_(keys_max), keys_(keys_max), last_records_(keys_max) {}

  struct Key {
    KeyRecord record;
    VerifyingKey key;
  };
  // The key of a TXT record's text. It holds until the next call. Errors: those of KeyRecord::Parse() and
  // VerifyingKey::Make(); they are kept too.
  base::Result<Key*> Find(std::string_view record);

  // The record by which a signature has passed last under that name: a guess at what the DNS will say. Null: none has.
  // It holds until the next note.
  const std::string* LastRecordAt(std::string_view name) { return last_records_.Find(name); }
  void NoteRecordAt(std::string_view name, std::string_view record) { last_records_.Touch(name) = record; }
  // Another cache, for the one thread that computes ahead for this shard.
  const std::shared_ptr<KeyCache>& OfSpareThread();

 private:
  std::size_t keys_max_;
  base::BoundedTable<std::optional<base::Result<Key>>> keys_;
  base::BoundedTable<std::string> last_records_;
  std::shared_ptr<KeyCache> of_spare_thread_;
};

}  // namespace filter::sender
