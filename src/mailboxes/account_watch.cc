#include "mailboxes/account_watch.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "async/deadline.h"
#include "gateway/account_records.h"
#include "gateway/sharing.h"
#include "mail/address/address_domain.h"

namespace mailboxes {
namespace {

using std::chrono::steady_clock;

constexpr steady_clock::duration kWatchPauseMin = std::chrono::milliseconds(20);
constexpr steady_clock::duration kWatchPauseMax = std::chrono::seconds(5);
constexpr steady_clock::duration kWatchPauseAfterFailure = std::chrono::seconds(1);
constexpr int kWatchPausePerReading = 4;

}  // namespace

AccountWatch::AccountWatch(const async::Executor& executor, const Services& services, Actor actor,
                           std::function<void()> on_change)
    : client_(services.client),
      actor_(std::move(actor)),
      on_change_(std::move(on_change)),
      tasks_(executor, "account watch"),
      reading_begun_(executor) {}

async::Task<base::Result<>> AccountWatch::Follow(bool shared) {
  const auto watch = [this](store::AccountId account) {
    if (watched_.insert_or_assign(account, true).second) tasks_.Spawn(Watch(account));
  };
  watch(actor_.account);
  if (!shared) co_return base::Result<>();
  ASSIGN_OR_CO_RETURN(const auto owners, co_await gateway::ListSharingAccounts(client_, actor_.account));
  if (owners.size() > kAccountsMax) co_return base::Error(base::Errc::kLimit, "too many accounts share with the user");
  for (auto& [account, goes_on] : watched_) goes_on = account == actor_.account;
  for (const store::Account& owner : owners) watch(owner.id);
  co_return base::Result<>();
}

void AccountWatch::BeginReading() {
  has_changed_ = false;
  is_reading_ = true;
  reading_since_ = steady_clock::now();
  reading_begun_.NotifyAll();
}

void AccountWatch::EndReading(bool is_complete) {
  const steady_clock::time_point now = steady_clock::now();
  quiet_until_ = now + std::clamp((now - reading_since_) * kWatchPausePerReading,
                                  is_complete ? kWatchPauseMin : kWatchPauseAfterFailure, kWatchPauseMax);
  is_reading_ = false;
  if (std::exchange(has_changed_meanwhile_, false) || !is_complete) NoteChange();
}

async::Task<base::Result<std::optional<std::map<std::string, MailboxMetadata>>>> AccountWatch::ReadChangedMetadata() {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await client_->FindAccount(actor_.account));
  if (account.values_revision == values_revision_) co_return std::nullopt;
  ASSIGN_OR_CO_RETURN(auto records, co_await gateway::ListRecords<MailboxMetadata>(client_, actor_.account));
  values_revision_ = account.values_revision;
  co_return std::move(records);
}

async::Task<void> AccountWatch::Watch(store::AccountId account) {
  std::uint64_t digest = 0;
  std::vector<store::AccountId> open_accounts;
  while (watched_.at(account)) {
    const base::Result<std::uint64_t> now = co_await client_->WaitForAccountChange(account, digest);
    bool is_news = now != digest;
    digest = now.value_or(0);
    // A colleague's first grant to anyone changes none of the watched accounts.
    if (account == actor_.account) {
      std::vector<store::AccountId> open_now = gateway::OpenAccountsOf(*client_, mail::DomainOf(actor_.address));
      is_news = is_news || open_now != open_accounts;
      open_accounts = std::move(open_now);
    }
    if (is_news) {
      NoteChange();
      co_await reading_begun_.Wait();
    }
    // A store that answers at once, with an error or without news, must not be asked again at once.
    if (!now || !is_news) co_await async::Sleep(now ? kWatchPauseMin : kWatchPauseAfterFailure);
  }
  watched_.erase(account);
}

void AccountWatch::NoteChange() {
  if (is_reading_) {
    has_changed_meanwhile_ = true;
  } else if (!has_changed_ && !std::exchange(is_pausing_, true)) {
    tasks_.Spawn(TellAfterPause());
  }
}

async::Task<void> AccountWatch::TellAfterPause() {
  if (const auto left = quiet_until_ - steady_clock::now(); left > steady_clock::duration())
    co_await async::Sleep(left);
  is_pausing_ = false;
  has_changed_ = true;
  on_change_();
}

}  // namespace mailboxes
