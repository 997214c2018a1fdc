#include "jmap/push/subscriptions.h"

#include <algorithm>
#include <utility>

#include "gateway/account_records.h"
#include "gateway/due_work.h"

namespace jmap {
namespace {

void RemoveExpired(base::WallTime now, PushSubscriptions* record) {
  std::erase_if(record->list, [now](const PushSubscription& one) { return one.expires <= now; });
  // A time in the future is that of a clock that was wrong.
  std::erase_if(record->creations, [now](base::WallTime time) {
    return std::chrono::abs(now - time) >= PushSubscriptions::kCreationsCountFor;
  });
}

// Nothing: the record is empty.
std::optional<base::WallTime> NextExpiryIn(const PushSubscriptions& record) {
  std::vector<base::WallTime> times;
  for (const PushSubscription& one : record.list) times.push_back(one.expires);
  for (const base::WallTime time : record.creations) times.push_back(time + PushSubscriptions::kCreationsCountFor);
  return times.empty() ? std::nullopt : std::optional(std::ranges::min(times));
}

}  // namespace

PushSubscription* PushSubscriptions::Find(std::string_view id) {
  const auto found = std::ranges::find(list, id, &PushSubscription::id);
  return found == list.end() ? nullptr : &*found;
}

void PushSubscriptions::Remove(std::string_view id) {
  std::erase_if(list, [id](const PushSubscription& one) { return one.id == id; });
}

async::Task<base::Result<PushSubscriptions>> SubscriptionStore::Read() const {
  ASSIGN_OR_CO_RETURN(auto stored, co_await gateway::ReadRecord<PushSubscriptions>(client_, account_));
  PushSubscriptions record = std::move(stored).value_or(PushSubscriptions());
  RemoveExpired(clock_->WallNow(), &record);
  co_return record;
}

async::Task<base::Result<>> SubscriptionStore::Update(Edit edit) const {
  const std::string name(PushSubscriptions::kName);
  for (int attempt = 0; attempt < gateway::kRecordUpdateAttemptsMax; ++attempt) {
    ASSIGN_OR_CO_RETURN(const auto stored, co_await client_->GetValue(account_, name));
    const base::WallTime now = clock_->WallNow();
    std::optional<base::WallTime> due;
    const auto edit_record = [&](std::optional<PushSubscriptions>& record) -> base::Result<> {
      if (!record) record.emplace();
      RemoveExpired(now, &*record);
      RETURN_IF_ERROR(edit(*record));
      due = NextExpiryIn(*record);
      if (!due) record.reset();
      return {};
    };
    ASSIGN_OR_CO_RETURN(const auto change, store::EditValue<PushSubscriptions>(name, stored, edit_record));
    if (!change && stored) co_return base::Result<>();
    // Without a record there may still be due work: a lock or a new password removes only the record.
    std::vector<store::ValueChange> changes = {
        change.value_or(store::ValueChange{.name = name, .expected_revision = store::kNoRevision}),
        due ? gateway::ScheduleDue(kPushWork, "", *due, now) : gateway::CancelDue(kPushWork, "")};
    auto changed = co_await client_->ChangeValues(account_, std::move(changes));
    if (changed) co_return base::Result<>();
    if (changed.error().code() != base::Errc::kExists) co_return std::move(changed).error();
  }
  co_return base::Error(base::Errc::kBusy, "other writers keep changing the push subscriptions; try again");
}

}  // namespace jmap
