#include "net/answer_cache.h"

#include <utility>

namespace net {
namespace {

constexpr std::size_t kEntryBytes = 160;  // Of memory, beside texts.

std::string KeyOf(std::string_view name, DnsType type) {
  std::string key = PlainName(name);
  const auto number = static_cast<std::uint16_t>(type);
  key += static_cast<char>(number >> 8);
  key += static_cast<char>(number & 0xff);
  return key;
}

}  // namespace

std::optional<DnsAnswer> AnswerCache::Find(std::string_view name, DnsType type, Time now) {
  std::string key = KeyOf(name, type);
  return halves_.With([&](Halves& halves) -> std::optional<DnsAnswer> {
    if (const auto kept = halves.newer.find(key); kept != halves.newer.end()) {
      if (kept->second.until > now) return kept->second.answer;
      return std::nullopt;
    }
    const auto kept = halves.older.find(key);
    if (kept == halves.older.end() || kept->second.until <= now) return std::nullopt;
    DnsAnswer answer = kept->second.answer;
    Add(&halves, std::move(key), Kept(kept->second));
    return answer;
  });
}

void AnswerCache::Keep(std::string_view name, DnsType type, const DnsAnswer& answer, Time until) {
  std::string key = KeyOf(name, type);
  halves_.With([&](Halves& halves) { Add(&halves, std::move(key), {.answer = answer, .until = until}); });
}

void AnswerCache::Add(Halves* halves, std::string key, Kept kept) const {
  std::size_t bytes = kEntryBytes + key.size() + kept.answer.target.size();
  for (const std::string& record : kept.answer.records) bytes += sizeof(record) + record.size();
  if (bytes > half_bytes_max_) return;
  if (halves->newer_bytes + bytes > half_bytes_max_) {
    halves->older = std::exchange(halves->newer, {});
    halves->newer_bytes = 0;
  }
  const bool is_new = halves->newer.insert_or_assign(std::move(key), std::move(kept)).second;
  if (is_new) halves->newer_bytes += bytes;
}

}  // namespace net
