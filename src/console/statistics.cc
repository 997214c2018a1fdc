#include "console/statistics.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "accounts/site.h"
#include "console/day_rows.h"

namespace console {
namespace {

constexpr std::size_t kUnsavedRowsMax = 20'000;
constexpr std::size_t kReasonNameBytesMax = 64;

bool IsTakenForSpam(const mail::Verdict& verdict) {
  return verdict.cls == mail::Class::kSuspect || verdict.cls == mail::Class::kHeld;
}

// `count` for all mails, and for each reason that has any weight.
std::vector<ReasonCount> ForEachReason(const mail::Verdict& verdict, const ReasonCount& count) {
  std::vector<ReasonCount> counts{count};
  for (const mail::Reason& reason : verdict.reasons) {
    std::string name = reason.name.substr(0, kReasonNameBytesMax);
    if (reason.weight == 0 || std::ranges::count(counts, name, &ReasonCount::name) > 0) continue;
    counts.emplace_back(count).name = std::move(name);
  }
  return counts;
}

}  // namespace

std::uint32_t QuarterOf(base::WallTime time) {
  return static_cast<std::uint32_t>(time.time_since_epoch() / std::chrono::minutes(15));
}

void DayStatistics::Add(const DayStatistics& more) {
  for (const QuarterHour& added : more.quarters) {
    auto sum = std::ranges::lower_bound(quarters, added.number, {}, &QuarterHour::number);
    if (sum == quarters.end() || sum->number != added.number) sum = quarters.insert(sum, {.number = added.number});
    sum->received += added.received;
    sum->sent += added.sent;
    sum->judged += added.judged;
    sum->spam += added.spam;
    sum->queue_age_seconds = std::max(sum->queue_age_seconds, added.queue_age_seconds);
    sum->volume_permille = std::max(sum->volume_permille, added.volume_permille);
  }
  for (const ReasonCount& added : more.reasons) {
    auto sum = std::ranges::lower_bound(reasons, added.name, {}, &ReasonCount::name);
    const bool is_new = sum == reasons.end() || sum->name != added.name;
    if (is_new && reasons.size() >= kReasonsMax) continue;
    if (is_new) sum = reasons.insert(sum, {.name = added.name});
    sum->mails += added.mails;
    sum->spam += added.spam;
    sum->false_positives += added.false_positives;
    sum->false_negatives += added.false_negatives;
  }
}

void Statistics::CountReceived(std::span<const std::string> accounts) {
  Count(accounts, {.quarters = {{.received = 1}}});
}

void Statistics::CountSent(const std::string& account) {
  Count({&account, 1}, {.quarters = {{.sent = 1}}});
}

void Statistics::CountVerdict(std::span<const std::string> accounts, const mail::Verdict& verdict) {
  const std::uint64_t spam = IsTakenForSpam(verdict) ? 1 : 0;
  Count(accounts,
        {.quarters = {{.judged = 1, .spam = spam}}, .reasons = ForEachReason(verdict, {.mails = 1, .spam = spam})});
}

void Statistics::CountLabel(const std::string& account, const mail::Verdict& verdict, bool is_spam) {
  if (is_spam == IsTakenForSpam(verdict)) return;
  const ReasonCount mistake = is_spam ? ReasonCount{.false_negatives = 1} : ReasonCount{.false_positives = 1};
  Count({&account, account.empty() ? 0u : 1u}, {.reasons = ForEachReason(verdict, mistake)});
}

void Statistics::NoteLevels(std::chrono::seconds queue_age, std::uint64_t volume_permille) {
  const auto seconds = static_cast<std::uint64_t>(std::max<std::int64_t>(queue_age.count(), 0));
  Count({}, {.quarters = {{.queue_age_seconds = seconds, .volume_permille = volume_permille}}});
}

void Statistics::Count(std::span<const std::string> accounts, DayStatistics counts) {
  const base::WallTime now = clock_->WallNow();
  if (!counts.quarters.empty()) counts.quarters.front().number = QuarterOf(now);
  std::set<std::string_view> domains{kWholeSite};
  for (const std::string& account : accounts) domains.insert(accounts::DomainOf(account));
  for (const std::string_view domain : domains) Keep({DayOf(now), std::string(domain)}, counts);
}

void Statistics::Keep(const Rows::key_type& key, const DayStatistics& counts) {
  unsaved_.With([&](Rows& rows) {
    if (rows.size() < kUnsavedRowsMax || rows.contains(key)) rows[key].Add(counts);
  });
}

async::Task<base::Result<>> Statistics::Flush(std::vector<std::string> domains) {
  const std::vector<Rows::key_type> keys = unsaved_.With([&domains](const Rows& rows) {
    std::vector<Rows::key_type> chosen;
    for (const auto& [key, counts] : rows) {
      if (domains.empty() || std::ranges::count(domains, key.second) > 0) chosen.push_back(key);
    }
    return chosen;
  });
  for (const Rows::key_type& key : keys) {
    const Rows::node_type taken = unsaved_.With([&key](Rows& rows) { return rows.extract(key); });
    if (taken.empty()) continue;
    const base::Result<> stored = co_await UpdateDay<DayStatistics>(
        mail_, KeyOfDay(key.first, key.second), [&taken](DayStatistics* row) { row->Add(taken.mapped()); });
    if (stored) continue;
    Keep(key, taken.mapped());
    co_return stored;
  }
  co_return base::Result<>();
}

}  // namespace console
