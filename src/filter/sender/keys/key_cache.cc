#include "filter/sender/keys/key_cache.h"

#include <utility>

namespace filter::sender {
namespace {

base::Result<KeyCache::Key> ReadKey(std::string_view text) {
  ASSIGN_OR_RETURN(KeyRecord record, KeyRecord::Parse(text));
  ASSIGN_OR_RETURN(VerifyingKey key, VerifyingKey::Make(record.type, record.bytes));
  return KeyCache::Key{std::move(record), std::move(key)};
}

}  // namespace

base::Result<KeyCache::Key*> KeyCache::Find(std::string_view record) {
  if (record.size() > KeyRecord::kBytesMax) return KeyRecord::Parse(record).error();
  std::optional<base::Result<Key>>& kept = keys_.Touch(record);
  if (!kept.has_value()) kept.emplace(ReadKey(record));
  if (!kept->has_value()) return base::Error(kept->error());
  return &**kept;
}

}  // namespace filter::sender
