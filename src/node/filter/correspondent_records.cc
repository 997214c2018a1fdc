#include "node/filter/correspondent_records.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "async/deadline.h"
#include "async/hop.h"
#include "async/side_by_side.h"
#include "base/bytes.h"
#include "base/checked_clock.h"
#include "gateway/account_records.h"
#include "mail/digest.h"

namespace node {
namespace {

using async::Task;
using base::Result;
using filter::known::Minute;

constexpr std::size_t kUnsavedAccountsMax = 100'000;
constexpr std::size_t kRecordWritesAtOnce = 64;
constexpr std::size_t kRecordReadsAtOnceMax = 2000;
// Writes fail for as long as a partition has no leader, or the volume is full.
constexpr std::chrono::seconds kRecordWritesAgainAfter{30};

std::uint64_t DigestOfCorrespondent(std::string_view address) {
  return base::LoadLe<std::uint64_t>(mail::DigestOf(address).data());
}

}  // namespace

void CorrespondentList::Add(const std::vector<Correspondent>& more, Minute now) {
  for (const Correspondent& one : more) {
    auto place = std::ranges::lower_bound(entries, one.digest, {}, &Correspondent::digest);
    if (place == entries.end() || place->digest != one.digest) place = entries.insert(place, one);
    place->until = std::max(place->until, one.until);
  }
  std::erase_if(entries, [now](const Correspondent& one) { return one.until <= now; });
  while (entries.size() > kEntriesMax) entries.erase(std::ranges::min_element(entries, {}, &Correspondent::until));
}

CorrespondentRecords::CorrespondentRecords(gateway::Client* mail, filter::KnownSenders* senders,
                                           const base::Clock* clock)
    : mail_(mail), senders_(senders), clock_(clock), tasks_(mail->home(), "correspondents") {}

std::vector<service::Job> CorrespondentRecords::Jobs() {
  return {{.name = "saving correspondents",
           .retry_min = kRecordWritesAgainAfter,
           .retry_max = kRecordWritesAgainAfter,
           .watches = [this] { return unsaved_revision_.load(std::memory_order_relaxed); },
           .run = [this] { return WriteAll(); }}};
}

Task<void> CorrespondentRecords::Stop() {
  co_await tasks_.Stop();
  base::Ignore(co_await async::WithDeadline(WriteAll(), std::chrono::seconds(1)));
}

Task<Result<store::AccountId>> CorrespondentRecords::FindId(std::string account) {
  if (const auto known = mail_->FindKnownAccount(account)) co_return *known;
  ASSIGN_OR_CO_RETURN(const store::Recipient found, co_await mail_->FindRecipient(std::move(account)));
  co_return found.id;
}

// ---- Reading ----

Task<void> CorrespondentRecords::Load(std::vector<std::string> accounts, std::vector<std::string> addresses) {
  return async::WaitOn(mail_->home(), [this, accounts = std::move(accounts), addresses = std::move(addresses)] {
    return ReadEach(accounts, std::bind_front(&CorrespondentRecords::ReadCorrespondents, this, addresses));
  });
}

Task<void> CorrespondentRecords::LoadHabit(std::string account) {
  return async::WaitOn(mail_->home(), [this, account = std::move(account)] {
    return ReadEach({account}, std::bind_front(&CorrespondentRecords::ReadHabit, this));
  });
}

Task<void> CorrespondentRecords::ReadEach(std::vector<std::string> accounts, Reader read) {
  const auto loading = std::make_shared<Loading>(std::move(read), 0, async::Notifier(mail_->home()));
  for (std::string& account : accounts) {
    if (tasks_.stopping() || tasks_.size() > kRecordReadsAtOnceMax) break;
    if (mail_->IsHeldUp(mail_->PartitionOf(account))) continue;
    loading->reads_left += 1;
    tasks_.Spawn(Read(std::move(account), loading));
  }
  if (loading->reads_left > 0) co_await loading->done.WaitFor(kLoadWaitMax);
}

Task<void> CorrespondentRecords::Read(std::string account, std::shared_ptr<Loading> loading) {
  if (const auto id = co_await FindId(account)) co_await loading->read(*id, account);
  if (--loading->reads_left == 0) loading->done.NotifyAll();
}

Task<void> CorrespondentRecords::ReadCorrespondents(std::vector<std::string> addresses, store::AccountId id,
                                                    std::string account) {
  const auto list = co_await gateway::ReadRecord<CorrespondentList>(mail_, id);
  const std::vector<Correspondent> entries = list.value_or(std::nullopt).value_or(CorrespondentList()).entries;
  for (const std::string& address : addresses) {
    const auto found = std::ranges::equal_range(entries, DigestOfCorrespondent(address), {}, &Correspondent::digest);
    if (!found.empty()) senders_->RestoreCorrespondent(account, address, found.front().until);
  }
}

Task<void> CorrespondentRecords::ReadHabit(store::AccountId id, std::string account) {
  const auto saved = (co_await gateway::ReadRecord<SendingHabit>(mail_, id)).value_or(std::nullopt);
  if (saved) senders_->RestoreHabit(account, saved->habit);
}

// ---- Writing ----

void CorrespondentRecords::Save(std::string_view account, std::string_view address, Minute until) {
  Keep(std::string(account), {.correspondents = {{.digest = DigestOfCorrespondent(address), .until = until}}});
}

void CorrespondentRecords::SaveHabit(std::string_view account, const filter::known::AccountHabits::LongTerm& habit) {
  Keep(std::string(account), {.habit = habit});
}

void CorrespondentRecords::SaveContacts(const std::string& account, std::vector<filter::Sighting> sightings) {
  Keep(account, {.sightings = std::move(sightings)});
}

void CorrespondentRecords::Keep(const std::string& account, const News& news) {
  const std::string owner = senders_->names().Of(account);
  if (!news.owner.empty() && news.owner != owner) return;
  unsaved_.With([&](Unsaved& unsaved) {
    if (unsaved.size() >= kUnsavedAccountsMax && !unsaved.contains(account)) return;
    News& waiting = unsaved[account];
    if (waiting.owner != owner) waiting = {.owner = owner};
    if (waiting.correspondents.size() < CorrespondentList::kEntriesMax)
      std::ranges::copy(news.correspondents, std::back_inserter(waiting.correspondents));
    if (waiting.sightings.size() < filter::Contacts::kEntriesMax)
      std::ranges::copy(news.sightings, std::back_inserter(waiting.sightings));
    if (news.habit && (!waiting.habit || waiting.habit->at <= news.habit->at)) waiting.habit = news.habit;
    unsaved_revision_.fetch_add(1, std::memory_order_relaxed);
  });
}

Task<Result<service::NextRun>> CorrespondentRecords::WriteAll() {
  Unsaved taken = unsaved_.With([](Unsaved& unsaved) { return std::exchange(unsaved, {}); });
  Result<> outcome;
  while (!taken.empty()) {
    std::vector<Task<void>> writes;
    while (!taken.empty() && writes.size() < kRecordWritesAtOnce) {
      auto next = taken.extract(taken.begin());
      writes.push_back(Write(std::move(next.key()), std::move(next.mapped()), &outcome));
    }
    co_await async::SideBySide(std::move(writes));
  }
  CO_RETURN_IF_ERROR(outcome);
  co_return service::NextRun::WhenWoken();
}

Task<void> CorrespondentRecords::Write(std::string account, News news, Result<>* outcome) {
  const Result<> written = co_await WriteRecords(account, &news);
  if (written || written.error().code() == base::Errc::kNotFound || written.error().code() == base::Errc::kLimit)
    co_return;
  Keep(account, news);
  *outcome = written;
}

Task<Result<>> CorrespondentRecords::WriteRecords(std::string account, const News* news) {
  const Minute now = filter::known::MinuteOf(base::EarliestPossibleNow(*clock_));
  const auto add_contacts = [news, now](std::optional<filter::Contacts>& stored) {
    filter::Contacts& contacts = stored ? *stored : stored.emplace();
    contacts.DropExpired(now);
    for (const filter::Sighting& sighting : news->sightings) contacts.Add(sighting);
    return Result<>();
  };
  const auto add = [news, now](std::optional<CorrespondentList>& list) {
    (list ? *list : list.emplace()).Add(news->correspondents, now);
    return Result<>();
  };
  // One that begins later is of a table that had dropped the account, and could not read this record in time.
  const auto replace = [news](std::optional<SendingHabit>& saved) {
    if (!saved || news->habit->first <= saved->habit.first) saved = SendingHabit{*news->habit};
    return Result<>();
  };
  ASSIGN_OR_CO_RETURN(const store::AccountId id, co_await FindId(account));
  if (news->owner != senders_->names().Of(account)) co_return Result<>();
  if (news->habit) CO_RETURN_IF_ERROR(co_await gateway::UpdateRecord<SendingHabit>(mail_, id, {}, replace));
  if (!news->correspondents.empty())
    CO_RETURN_IF_ERROR(co_await gateway::UpdateRecord<CorrespondentList>(mail_, id, {}, add));
  if (!news->sightings.empty())
    CO_RETURN_IF_ERROR(co_await gateway::UpdateRecord<filter::Contacts>(mail_, id, {}, add_contacts));
  co_return Result<>();
}

}  // namespace node
