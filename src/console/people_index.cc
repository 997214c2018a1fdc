#include "console/people_index.h"

#include <algorithm>
#include <iterator>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "accounts/login/login_state.h"
#include "console/activity.h"
#include "console/second_factor.h"
#include "mail/address/removed_address.h"
#include "store/sharing/access_list.h"

namespace console {
namespace {

using async::Task;
using base::Result;
using std::chrono::steady_clock;

constexpr std::chrono::seconds kSweepPauseMin{30};
constexpr int kPausePerSweepTime = 20;  // So sweeps take at most a twentieth of the time.
constexpr std::chrono::hours kUnusedIndexKeptFor{24};
constexpr std::chrono::seconds kSweepAwaitedMax{20};
constexpr std::chrono::minutes kOldRowsKeptFor{10};

// A record that is missing or unreadable counts as empty, so that one account cannot fail the list of all.
template <store::AccountRecord T>
std::optional<T> RecordAmong(const store::ValueListing& listing) {
  const auto value = std::ranges::find(listing.values, T::kName, &store::AccountValue::name);
  if (value == listing.values.end()) return std::nullopt;
  auto decoded = store::DecodeValue<T>(*value);
  return decoded ? std::optional(std::move(decoded->record)) : std::nullopt;
}

Task<Result<PersonDetails>> ReadPersonDetails(gateway::Client* mail, store::Account account) {
  store::ValueListing values;
  if (account.values_revision != store::kNoRevision) {
    ASSIGN_OR_CO_RETURN(values, co_await mail->ListValues(account.id, ""));
  }
  const accounts::Profile profile = RecordAmong<accounts::Profile>(values).value_or(accounts::Profile());
  RecentActivity activity;
  // A record of an earlier release has only the list of logins.
  activity.Add(RecordAmong<RecentActivity>(values).value_or(RecentActivity()), {});
  co_return PersonDetails{.name = FullNameOf(profile),
                          .search_key = SearchKeyOf(profile, account.address),
                          .last_login = activity.last_login,
                          .has_second_factor = RecordAmong<SecondFactor>(values).value_or(SecondFactor()).is_on(),
                          .is_team = RecordAmong<store::AccessList>(values).value_or(store::AccessList()).is_team,
                          .is_archive = RecordAmong<accounts::ArchiveMark>(values).has_value(),
                          .is_room = profile.is_room,
                          .has_offboarding_mark = profile.is_offboarded,
                          .room_domains = profile.room_domains};
}

Task<Result<store::ListedAccount>> ReadListedAccount(gateway::Client* mail, std::string address) {
  ASSIGN_OR_CO_RETURN(store::Account account, co_await mail->FindAccount(address));
  ASSIGN_OR_CO_RETURN(store::Credentials credentials, co_await mail->FindCredentials(address));
  co_return store::ListedAccount{std::move(account), std::move(credentials.password_hash)};
}

}  // namespace

PeopleIndex::PeopleIndex(const accounts::Site* site, std::function<bool()> is_coordinator)
    : site_(site),
      is_coordinator_(std::move(is_coordinator)),
      table_lock_(site->mail->home()),
      sweep_requested_(site->mail->home()),
      sweep_ended_(site->mail->home()) {}

Task<void> PeopleIndex::KeepCurrent() {
  for (SteadyTime next_sweep{};;) {
    // Commands run on the coordinator, so another node does not hear of their changes.
    const bool is_coordinator = is_coordinator_();
    if (!is_coordinator) NoteChangeOfAll();
    const SteadyTime began = steady_clock::now();
    if (sweep_awaited_ > sweeps_begun_ || (last_search_ && is_coordinator && began >= next_sweep)) {
      sweeps_begun_ += 1;
      last_sweep_ = co_await Sweep();
      sweeps_ended_ = sweeps_begun_;
      if (last_sweep_) std::tie(sweep_succeeded_, swept_at_) = std::pair(sweeps_ended_, steady_clock::now());
      sweep_ended_.NotifyAll();
      const SteadyTime now = steady_clock::now();
      next_sweep = now + std::max<steady_clock::duration>(kSweepPauseMin, kPausePerSweepTime * (now - began));
    } else if (!last_search_) {
      co_await sweep_requested_.Wait();
    } else if (began - *last_search_ > kUnusedIndexKeptFor && !table_lock_.is_held()) {
      Drop();
    } else {
      co_await sweep_requested_.WaitFor(std::chrono::seconds(1));
    }
  }
}

Task<Result<PeoplePage>> PeopleIndex::Search(PeopleQuery query) {
  last_search_ = steady_clock::now();
  if (table_.size() < kPageAccounts) NoteChangeOfAll();
  // Clients poll the company directory at every node, and only the coordinator hears of changes without a sweep.
  const bool is_new_enough =
      query.may_be_old && table_.size() >= kPageAccounts && *last_search_ < swept_at_ + kOldRowsKeptFor;
  if (sweep_succeeded_ < sweep_needed_ && !is_new_enough) CO_RETURN_IF_ERROR(co_await AwaitSweep(sweep_needed_));
  const async::TaskLock::Held held = co_await table_lock_.Take();
  CO_RETURN_IF_ERROR(co_await ReadChanged());
  ASSIGN_OR_CO_RETURN(Result<PeoplePage> page,
                      co_await site_->worker->Run([this, &query] { return SearchPeople(table_, query); }));
  co_return page;
}

void PeopleIndex::NoteChange(const std::string& address) {
  if (mail::IsRemovedAddress(address)) return;
  // After an import, one sweep is cheaper than reading each account.
  if (changed_.size() >= kPageAccounts || changed_during_page_.size() >= kPageAccounts) {
    changed_.clear();
    changed_during_page_.clear();
    NoteChangeOfAll();
  }
  change_count_ += 1;
  changed_.insert(address);
  if (sweeps_begun_ > sweeps_ended_) changed_during_page_.insert(address);
}

Task<Result<>> PeopleIndex::AwaitSweep(std::uint64_t number) {
  number = std::max(number, sweeps_ended_ + 1);  // That one may have failed.
  sweep_awaited_ = std::max(sweep_awaited_, number);
  sweep_requested_.NotifyAll();
  const SteadyTime deadline = steady_clock::now() + kSweepAwaitedMax;
  while (sweeps_ended_ < number && steady_clock::now() < deadline)
    co_await sweep_ended_.WaitFor(deadline - steady_clock::now());
  if (sweeps_ended_ >= number) co_return last_sweep_;
  co_return base::Error(base::Errc::kBusy,
                        fmt::format("the list of accounts is still being read ({} so far); try again", table_.size()));
}

Task<Result<>> PeopleIndex::Sweep() {
  for (std::string after;;) {
    changed_during_page_.clear();
    ASSIGN_OR_CO_RETURN(std::vector<store::ListedAccount> page,
                        co_await site_->mail->SearchAccounts({.after = after, .limit = kPageAccounts}));
    const bool is_last = page.size() < kPageAccounts;
    std::string last = is_last ? std::string() : page.back().account.address;
    ASSIGN_OR_CO_RETURN(std::vector<PersonRow> rows, co_await RowsOf(std::move(page)));
    const async::TaskLock::Held held = co_await table_lock_.Take();
    MergePage(after, last, std::move(rows));
    if (table_.size() > kAccountsMax) {
      co_return base::Error(base::Errc::kLimit,
                            fmt::format("names cannot be searched on a site with more than {} accounts; `posthorn user "
                                        "list TEXT` searches their addresses",
                                        kAccountsMax));
    }
    if (is_last) co_return Result<>();
    after = std::move(last);
  }
}

void PeopleIndex::MergePage(const std::string& after, const std::string& last, std::vector<PersonRow> rows) {
  const auto is_older_than_page = [this](const std::string& address) {
    return !changed_during_page_.contains(address);
  };
  const auto remove_range = [&](auto& all, const auto& address_of) {
    const auto end = last.empty() ? all.end() : all.upper_bound(last);
    for (auto one = all.upper_bound(after); one != end;)
      one = is_older_than_page(address_of(*one)) ? all.erase(one) : std::next(one);
  };
  remove_range(table_, [](const PeopleTable::value_type& entry) -> const std::string& { return entry.first; });
  remove_range(changed_, std::identity());
  for (PersonRow& row : rows) {
    std::string address = row.account.address;
    if (is_older_than_page(address)) table_.emplace(std::move(address), std::move(row));
  }
}

Task<Result<>> PeopleIndex::ReadChanged() {
  // Changes that are noted meanwhile wait for the next search, or a stream of them would hold this one up.
  const std::vector<std::string> addresses(changed_.begin(), changed_.end());
  for (const std::string& address : addresses) {
    // The address stays noted if the read fails or is cancelled, or if it changes again.
    const std::uint64_t changes_before = change_count_;
    const Result<store::ListedAccount> listed = co_await ReadListedAccount(site_->mail, address);
    std::vector<PersonRow> rows;
    if (!accounts::IsNotFound(listed)) {
      CO_RETURN_IF_ERROR(listed);
      ASSIGN_OR_CO_RETURN(rows, co_await RowsOf(std::vector(1, *listed)));
    }
    table_.erase(address);
    if (!rows.empty()) table_.emplace(address, std::move(rows.front()));
    if (change_count_ == changes_before) changed_.erase(address);
  }
  co_return Result<>();
}

// Leaves out accounts that have been removed since they were listed.
Task<Result<std::vector<PersonRow>>> PeopleIndex::RowsOf(std::vector<store::ListedAccount> listed) {
  std::vector<PersonRow> rows;
  rows.reserve(listed.size());
  for (store::ListedAccount& one : listed) {
    PersonRow row{.account = std::move(one.account),
                  .is_locked = accounts::LoginState::Of(one.password_hash).is_locked};
    const auto known = table_.find(row.account.address);
    if (known != table_.end() && known->second.account.id == row.account.id &&
        known->second.account.values_revision == row.account.values_revision) {
      row.details = known->second.details;
    } else {
      Result<PersonDetails> details = co_await ReadPersonDetails(site_->mail, row.account);
      if (accounts::IsNotFound(details)) continue;
      ASSIGN_OR_CO_RETURN(row.details, std::move(details));
    }
    row.role = accounts::FindRow<accounts::Role>(site_->mail->site_table(), accounts::KeyOf(row.account.id))
                   .value_or(accounts::Role());
    rows.push_back(std::move(row));
  }
  co_return rows;
}

void PeopleIndex::Drop() {
  // Freeing a million rows would stall this thread.
  site_->worker->Post([rows = std::exchange(table_, {})] {});
  changed_.clear();
  last_search_.reset();
  NoteChangeOfAll();
}

}  // namespace console
