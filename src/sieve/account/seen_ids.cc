#include "sieve/account/seen_ids.h"

#include <algorithm>
#include <optional>

#include <fmt/format.h>

#include "gateway/account_records.h"
#include "mail/digest.h"

namespace sieve {
namespace {

std::string BucketOf(SeenIds::Kind kind, const std::array<std::uint8_t, 16>& digest) {
  return fmt::format("{}{:02}", static_cast<char>(kind), digest.front() % SeenIds::kBuckets);
}

}  // namespace

async::Task<base::Result<bool>> SeenIds::Contains(Kind kind, std::string id) const {
  const auto digest = mail::DigestOf(id);
  ASSIGN_OR_CO_RETURN(const auto bucket,
                      co_await gateway::ReadRecord<SeenBucket>(client_, account_, BucketOf(kind, digest)));
  if (!bucket) co_return false;
  const auto seen = std::ranges::find(bucket->ids, digest, &SeenId::digest);
  co_return seen != bucket->ids.end() && IsOfOther(*seen);
}

async::Task<base::Result<bool>> SeenIds::Insert(Kind kind, TrackedId tracked) const {
  const SeenId mine{.digest = mail::DigestOf(tracked.id), .delivery = delivery_.bytes, .until = now_ + tracked.period};
  bool is_first = false;
  const gateway::RecordEdit<SeenBucket> edit = [&](std::optional<SeenBucket>& bucket) {
    if (!bucket) bucket.emplace();
    is_first = InsertInto(&bucket->ids, mine, tracked.renews);
    return base::Result<>();
  };
  auto stored = co_await gateway::UpdateRecord<SeenBucket>(client_, account_, BucketOf(kind, mine.digest), edit);
  // Waiting would not help, and a reply that cannot be remembered would be sent for every mail.
  if (!stored && stored.error().code() == base::Errc::kLimit) co_return false;
  if (!stored) co_return std::move(stored).error();
  co_return is_first;
}

bool SeenIds::InsertInto(std::vector<SeenId>* ids, const SeenId& mine, bool renews) const {
  const auto seen = std::ranges::find(*ids, mine.digest, &SeenId::digest);
  if (seen != ids->end() && seen->until > now_) {
    if (renews) seen->until = std::max(seen->until, mine.until);
    return !IsOfOther(*seen);
  }
  std::erase_if(*ids, [this](const SeenId& id) { return id.until <= now_; });
  if (ids->size() >= kIdsPerBucketMax) ids->erase(std::ranges::min_element(*ids, {}, &SeenId::until));
  ids->push_back(mine);
  return true;
}

}  // namespace sieve
