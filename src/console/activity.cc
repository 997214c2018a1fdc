#include "console/activity.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/tenure.h"
#include "async/deadline.h"
#include "base/checked_clock.h"
#include "base/printable.h"
#include "gateway/account_records.h"
#include "history/headline.h"
#include "mail/text/text.h"

namespace console {
namespace {

constexpr std::size_t kActivityTextBytesMax = 200;
constexpr std::chrono::hours kLoginNotedEvery{1};
constexpr std::size_t kWritesPerSecondMax = 50;
constexpr int kSecondsPerWriteOfFailures = 5;

std::string ProtocolOfLogin(auth::Service service) {
  return std::string(service == auth::Service::kApi ? "web" : auth::ToString(service));
}

template <class Entry>
void MergeEntries(const std::vector<Entry>& more, base::WallTime now, std::vector<Entry>* entries) {
  entries->insert(entries->begin(), more.begin(), more.end());
  std::ranges::sort(*entries, std::ranges::greater(), &Entry::time);
  std::vector<Entry> kept;
  for (Entry& entry : *entries) {
    if (kept.size() == RecentActivity::kEntriesMax || entry.time < now - RecentActivity::kKeptFor) break;
    if (std::ranges::none_of(kept, [&entry](const Entry& newer) { return newer.key() == entry.key(); }))
      kept.push_back(std::move(entry));
  }
  *entries = std::move(kept);
}

std::string ActivityText(std::string_view text) {
  return base::ReplaceUnprintable(text.substr(0, kActivityTextBytesMax), "");
}

}  // namespace

void RecentActivity::Add(const RecentActivity& more, base::WallTime now) {
  last_login = std::max(last_login, more.last_login);
  for (const std::vector<RecentLogin>* const list : {&std::as_const(logins), &more.logins}) {
    for (const RecentLogin& login : *list) last_login = std::max(last_login, login.time);
  }
  MergeEntries(more.logins, now, &logins);
  MergeEntries(more.refused, now, &refused);
  MergeEntries(more.failed_logins, now, &failed_logins);
}

void Activity::NoteLogin(const std::string& account, auth::Service service, std::string_view client_ip) {
  const std::string protocol = ProtocolOfLogin(service);
  const base::WallTime now = clock_->WallNow();
  const std::string key = fmt::format("{} {} {}", account, protocol, client_ip);
  const bool is_news = waiting_.With([&](Waiting& waiting) {
    std::optional<base::WallTime>& noted = waiting.noted_logins.Touch(key);
    if (noted && now - *noted < kLoginNotedEvery && !IsOfFormerOwner(account, *noted)) return false;
    noted = now;
    return true;
  });
  if (is_news) Note(&Waiting::usual, account, {.logins = {{now, protocol, std::string(client_ip)}}});
}

void Activity::NoteFailedLogin(const std::string& account, auth::Service service, std::string_view client_ip) {
  Note(&Waiting::failures, account,
       {.failed_logins = {{clock_->WallNow(), ProtocolOfLogin(service), std::string(client_ip)}}});
}

void Activity::NoteRefusal(std::string_view account, std::string_view sender, std::string_view header,
                           std::string_view reply) {
  const history::Headline headline = history::HeadlineOf(header);
  Note(&Waiting::usual, account,
       {.refused = {{.time = clock_->WallNow(),
                     .sender = ActivityText(headline.from.empty() ? sender : headline.from),
                     .subject = ActivityText(mail::DecodeHeaderText(headline.subject)),
                     .reply = ActivityText(reply)}}});
}

void Activity::Note(Queue Waiting::* queue, std::string_view account, const RecentActivity& more) {
  const base::WallTime now = clock_->WallNow();
  waiting_.With([&](Waiting& all) {
    Queue& waiting = all.*queue;
    if (waiting.order.size() >= kWaitingMax) return;
    const auto [entry, is_new] = waiting.entries.try_emplace(std::string(account));
    if (is_new) waiting.order.emplace_back(account);
    entry->second.Add(more, now);
  });
}

bool Activity::IsOfFormerOwner(std::string_view address, base::WallTime noted) const {
  return accounts::FindEndedTenure(mail_->site_table(), *clock_, address, noted).has_value();
}

RecentActivity Activity::OfPresentOwner(std::string_view address, RecentActivity waiting) const {
  const auto is_former = [this, address](const auto& entry) { return IsOfFormerOwner(address, entry.time); };
  std::erase_if(waiting.logins, is_former);
  std::erase_if(waiting.refused, is_former);
  std::erase_if(waiting.failed_logins, is_former);
  waiting.last_login = {};  // Add() takes it from the logins.
  return waiting;
}

async::Task<void> Activity::KeepWriting() {
  for (int second = 1;; second = second % kSecondsPerWriteOfFailures + 1) {
    co_await async::Sleep(std::chrono::seconds(1));
    co_await WriteSome(&Waiting::usual, kWritesPerSecondMax);
    if (second == kSecondsPerWriteOfFailures) co_await WriteSome(&Waiting::failures, 1);
  }
}

// An account that gets more meanwhile waits for the next round, so it is written once a second at most.
async::Task<void> Activity::WriteSome(Queue Waiting::* queue, std::size_t count_max) {
  const std::size_t count = waiting_.With([queue](const Waiting& all) { return (all.*queue).order.size(); });
  for (std::size_t i = 0; i < std::min(count, count_max); ++i) {
    writing_ = waiting_.With([queue](Waiting& all) {
      Queue& waiting = all.*queue;
      if (waiting.order.empty()) return ByAccount::node_type();
      auto entry = waiting.entries.extract(waiting.order.front());
      waiting.order.pop_front();
      return entry;
    });
    if (!writing_) break;
    base::Ignore(co_await Write(writing_.key(), writing_.mapped()));
    writing_ = {};
  }
}

async::Task<base::Result<>> Activity::Write(std::string account, RecentActivity more) {
  ASSIGN_OR_CO_RETURN(const store::Recipient owner, co_await mail_->FindRecipient(account));
  more = OfPresentOwner(account, std::move(more));
  const base::WallTime now = base::EarliestPossibleNow(*clock_);
  co_return co_await gateway::UpdateRecord<RecentActivity>(mail_, owner.id, {},
                                                           [&](std::optional<RecentActivity>& stored) {
                                                             if (!stored) stored.emplace();
                                                             stored->Add(more, now);
                                                             return base::Result<>();
                                                           });
}

async::Task<base::Result<RecentActivity>> Activity::Read(store::Account account) {
  RecentActivity all;
  waiting_.With([&, now = clock_->WallNow()](const Waiting& waiting) {
    for (const Queue* const queue : {&waiting.usual, &waiting.failures}) {
      if (const auto found = queue->entries.find(account.address); found != queue->entries.end())
        all.Add(found->second, now);
    }
  });
  if (writing_ && writing_.key() == account.address) all.Add(writing_.mapped(), clock_->WallNow());
  all = OfPresentOwner(account.address, std::move(all));
  ASSIGN_OR_CO_RETURN(const auto stored, co_await gateway::ReadRecord<RecentActivity>(mail_, account.id));
  all.Add(stored.value_or(RecentActivity()), clock_->WallNow());
  co_return all;
}

}  // namespace console
