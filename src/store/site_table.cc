#include "store/site_table.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "base/record.h"

namespace store {
namespace {

// Where a row lies in its bucket, in which each row is its name and its bytes, both with their lengths.
struct RowSpan {
  std::size_t begin = 0;
  std::size_t size = 0;
  std::string_view bytes;
};

std::optional<RowSpan> FindInBucket(std::string_view bucket, std::string_view kind, std::string_view key) {
  for (base::Decoder in(bucket); in.remaining() > 0;) {
    const std::size_t begin = bucket.size() - in.remaining();
    const std::string_view name = in.Text();
    const std::string_view bytes = in.Text();
    if (name.size() == kind.size() + key.size() && name.ends_with(key) && name.starts_with(kind)) {
      return RowSpan{.begin = begin, .size = bucket.size() - in.remaining() - begin, .bytes = bytes};
    }
  }
  return std::nullopt;
}

}  // namespace

std::optional<std::string> SiteTable::Find(std::string_view kind, std::string_view key) const {
  if (!MayHave(kind)) return std::nullopt;
  const std::size_t hash = HashOf(kind, key);
  return stripes_.at(hash % kLocks).With([&](const Buckets& buckets) -> std::optional<std::string> {
    if (buckets.empty()) return std::nullopt;
    const std::optional<RowSpan> row = FindInBucket(buckets[hash / kLocks % kBucketsPerLock], kind, key);
    return row ? std::optional<std::string>(row->bytes) : std::nullopt;
  });
}

void SiteTable::ForEach(std::string_view kind,
                        const std::function<void(std::string_view, std::string_view)>& visit) const {
  if (!MayHave(kind)) return;
  for (base::Guarded<Buckets>& stripe : stripes_) {
    // A copy, so that `visit` holds up no lookup and may make one itself.
    for (const std::string& bucket : stripe.With([](const Buckets& buckets) { return buckets; })) {
      for (base::Decoder in(bucket); in.remaining() > 0;) {
        const std::string_view name = in.Text();
        const std::string_view bytes = in.Text();
        if (name.starts_with(kind)) visit(name.substr(kind.size()), bytes);
      }
    }
  }
}

std::optional<AccountId> SiteTable::FindPlacement(std::string_view address) const {
  const std::optional<std::string> bytes = Find(Placement::kName, address);
  if (!bytes) return std::nullopt;
  const auto decoded = base::DecodeRecord<Placement>(*bytes);
  return decoded ? std::optional(decoded->record.account) : std::nullopt;
}

void SiteTable::Put(std::string_view name, std::optional<std::string_view> bytes) {
  const std::string_view kind = name.substr(0, name.find('/') + 1);
  const std::string_view key = name.substr(kind.size());
  const std::size_t hash = HashOf(kind, key);
  std::atomic<std::uint32_t>& count = counts_.at(CounterOf(kind));
  stripes_.at(hash % kLocks).With([&](Buckets& buckets) {
    buckets.resize(kBucketsPerLock);
    std::string& bucket = buckets[hash / kLocks % kBucketsPerLock];
    const std::optional<RowSpan> old = FindInBucket(bucket, kind, key);
    if (old) bucket.erase(old->begin, old->size);
    if (bytes) {
      base::Encoder out(bucket);
      out.Text(name);
      out.Text(*bytes);
    }
    if (bytes && !old) count += 1;
    if (old && !bytes) count -= 1;
  });
}

void SiteTable::EndChange(std::uint64_t revision) {
  revision_ = revision;
  is_changing_ = false;
}

void SiteTable::Adopt(SiteTable* other) {
  BeginChange();
  for (std::size_t i = 0; i < kKindCounters; ++i) counts_.at(i) += other->counts_.at(i);
  for (std::size_t i = 0; i < kLocks; ++i) {
    other->stripes_.at(i).With(
        [&](Buckets& theirs) { stripes_.at(i).With([&theirs](Buckets& ours) { ours.swap(theirs); }); });
  }
  for (std::size_t i = 0; i < kKindCounters; ++i) counts_.at(i) = other->counts_.at(i).load();
  EndChange(other->revision());
}

std::size_t SiteTable::HashOf(std::string_view kind, std::string_view key) {
  return std::hash<std::string_view>()(key) + CounterOf(kind);
}

}  // namespace store
