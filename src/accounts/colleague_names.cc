#include "accounts/colleague_names.h"

#include <array>
#include <chrono>
#include <cstddef>
#include <utility>

#include <fmt/format.h>

#include "accounts/account_events.h"
#include "accounts/profile.h"
#include "async/deadline.h"
#include "async/hop.h"
#include "base/bytes.h"
#include "filter/impersonation/person_name.h"
#include "mail/address/removed_address.h"
#include "mail/digest.h"

namespace accounts {
namespace {

using async::Task;
using base::Result;

// Each changes five rows at most, and all of them are one batch.
constexpr std::uint32_t kNamesPerBatch = store::kBatchChangesMax / 10;
constexpr std::size_t kNotedNamesMax = 10'000;
constexpr std::chrono::days kSentNameKeptFor{1};  // So a program that sends under ever new names causes few writes.

std::uint64_t DigestOfNameKey(std::string_view name_key) {
  return name_key.empty() ? 0 : base::LoadLe<std::uint64_t>(mail::DigestOf(name_key).data());
}

std::string KeyOfNameCount(std::string_view domain, std::uint64_t digest) {
  return fmt::format("{}/{:016x}", domain, digest);
}

}  // namespace

bool HasColleagueNamed(const store::SiteTable& table, std::string_view domain, std::string_view name_key,
                       std::uint64_t names_max) {
  if (!table.MayHave(NameCount::kName)) return false;
  return table.Find(NameCount::kName, KeyOfNameCount(domain, DigestOfNameKey(name_key))) &&
         FindRow<NameCount>(table, domain).value_or(NameCount()).accounts <= names_max;
}

// Changes of rows that take effect together, and only if nobody else has changed one of them.
class ColleagueNames::Batch {
 public:
  explicit Batch(gateway::Client* mail) : mail_(mail) {}

  Task<Result<>> Replace(store::AccountId id, std::optional<AccountName> name) {
    ASSIGN_OR_CO_RETURN(store::ValueChange* const row, co_await Read(std::string(AccountName::kName) + KeyOf(id)));
    if (row->bytes) {
      ASSIGN_OR_CO_RETURN(auto before, base::DecodeRecord<AccountName>(*row->bytes));
      CO_RETURN_IF_ERROR(co_await Count(std::move(before.record), false));
    }
    row->bytes = name ? std::optional(base::EncodeRecord(*name)) : std::nullopt;
    co_return name ? co_await Count(*std::move(name), true) : Result<>();
  }

  // Errors: kExists (somebody has).
  Task<Result<>> Commit() {
    std::vector<store::ValueChange> changes;
    changes.reserve(rows_.size());
    for (auto& [name, row] : rows_) changes.push_back(std::move(row));
    if (!changes.empty())
      CO_RETURN_IF_ERROR(co_await mail_->ChangeValues(store::kSiteTableAccount, std::move(changes)));
    co_return Result<>();
  }

 private:
  Task<Result<>> Count(AccountName name, bool adds) {
    const std::array keys{name.domain, KeyOfNameCount(name.domain, name.digest)};
    for (const std::string& key : keys) {
      ASSIGN_OR_CO_RETURN(store::ValueChange* const row, co_await Read(std::string(NameCount::kName) + key));
      const auto before = base::DecodeRecord<NameCount>(row->bytes.value_or(""));
      const std::uint64_t count = before ? before->record.accounts : 0;
      const bool is_last = !adds && count <= 1;
      row->bytes = is_last ? std::nullopt : std::optional(base::EncodeRecord(NameCount{adds ? count + 1 : count - 1}));
    }
    co_return Result<>();
  }

  Task<Result<store::ValueChange*>> Read(std::string name) {
    if (!rows_.contains(name)) {
      ASSIGN_OR_CO_RETURN(const auto value, co_await mail_->GetValue(store::kSiteTableAccount, name));
      rows_[name] = {.name = name,
                     .bytes = value ? std::optional(value->bytes) : std::nullopt,
                     .expected_revision = value ? value->revision : store::kNoRevision};
    }
    co_return &rows_[name];
  }

  gateway::Client* mail_;
  std::map<std::string, store::ValueChange> rows_;
};

void ColleagueNames::AddHandlers() {
  for (const Event event : {Event::kRename, Event::kUndelete}) {
    site_->events->On("colleague name", event,
                      [this](const AccountChange* change) { return Write({{change->account.id, change->account}}); });
  }
  for (const Event event : {Event::kRemoval, Event::kPurge})
    site_->events->On("colleague name", event,
                      [this](const AccountChange* change) { return Write({{change->account.id}}); });
}

void ColleagueNames::NoteChange(const std::string& address) {
  if (changed_.size() >= kNotedNamesMax) {
    sweep_.Wake();
    return;
  }
  changed_.insert(address);
  noted_.NotifyAll();
}

void ColleagueNames::SeeSentName(store::AccountId id, std::string_view name_key) {
  const std::uint64_t digest = DigestOfNameKey(name_key);
  if (digest == 0) return;
  if (const auto row = FindRow<AccountName>(site_->mail->site_table(), KeyOf(id))) {
    const bool may_replace =
        row->sent_at && std::chrono::abs(site_->clock->WallNow() - *row->sent_at) > kSentNameKeptFor;
    if (!may_replace || row->digest == digest) return;
  }
  async::PostTo(site_->mail->home(), [this, id, digest] {
    if (sent_.size() < kNotedNamesMax) sent_.emplace(id, digest);
    noted_.NotifyAll();
  });
}

// After a failure a sweep finds the changes again, and the next mail of an account brings its name again.
Task<void> ColleagueNames::FollowChanges() {
  for (;;) {
    if (changed_.empty() && sent_.empty()) co_await noted_.Wait();
    if (!co_await WriteNoted()) sweep_.Wake();
    // The names of an import gather into batches meanwhile.
    if (changed_.size() + sent_.size() < kNamesPerBatch) co_await async::Sleep(std::chrono::milliseconds(50));
  }
}

Task<Result<>> ColleagueNames::WriteNoted() {
  std::vector<Update> updates;
  while (!changed_.empty() && updates.size() < kNamesPerBatch) {
    Result<store::Account> account = co_await site_->mail->FindAccount(changed_.extract(changed_.begin()).value());
    if (IsNotFound(account)) continue;
    CO_RETURN_IF_ERROR(account);
    updates.push_back({account->id, *account});
  }
  while (!sent_.empty() && updates.size() < kNamesPerBatch) {
    const auto sent = sent_.extract(sent_.begin());
    ASSIGN_OR_CO_RETURN(Update update, co_await UpdateOf(sent.key()));
    update.sent_digest = sent.mapped();
    updates.push_back(std::move(update));
  }
  co_return co_await Write(std::move(updates));
}

service::Job ColleagueNames::SweepJob() {
  return {.name = "names of colleagues",
          .where = service::Where::kCoordinator,
          .first_after = std::chrono::seconds(1),
          .retry_min = std::chrono::seconds(30),
          .trigger = &sweep_,
          .run = [this] { return Sweep(); }};
}

Task<Result<service::NextRun>> ColleagueNames::Sweep() {
  constexpr int kPausePerWork = 9;  // So it takes a tenth of the time at most.
  std::set<store::AccountId> existing;
  for (std::string after;;) {
    const auto began = std::chrono::steady_clock::now();
    ASSIGN_OR_CO_RETURN(const std::vector<store::ListedAccount> page,
                        co_await site_->mail->SearchAccounts({.after = after, .limit = store::kBatchChangesMax}));
    std::vector<Update> updates;
    for (const store::ListedAccount& listed : page) {
      existing.insert(listed.account.id);
      updates.push_back({listed.account.id, listed.account});
      if (updates.size() == kNamesPerBatch) CO_RETURN_IF_ERROR(co_await Write(std::exchange(updates, {})));
    }
    CO_RETURN_IF_ERROR(co_await Write(std::move(updates)));
    if (page.size() < store::kBatchChangesMax) break;
    after = page.back().account.address;
    co_await async::Sleep(kPausePerWork * (std::chrono::steady_clock::now() - began));
  }
  CO_RETURN_IF_ERROR(co_await SweepRowsBut(std::move(existing)));
  co_return service::NextRun::After(std::chrono::days(1));
}

Task<Result<>> ColleagueNames::SweepRowsBut(std::set<store::AccountId> existing) {
  ASSIGN_OR_CO_RETURN(const auto rows, co_await ListAllRows<AccountName>(site_->mail));
  for (const auto& [key, name] : rows) {
    if (existing.contains(AccountOfKey(key))) continue;
    ASSIGN_OR_CO_RETURN(Update update, co_await UpdateOf(AccountOfKey(key)));
    CO_RETURN_IF_ERROR(co_await Write(std::vector(1, update)));
  }
  co_return Result<>();
}

Task<Result<ColleagueNames::Update>> ColleagueNames::UpdateOf(store::AccountId id) {
  Result<store::Account> account = co_await site_->mail->FindAccount(id);
  if (IsNotFound(account)) co_return Update{id};
  CO_RETURN_IF_ERROR(account);
  co_return Update{id, *std::move(account)};
}

Task<Result<std::optional<AccountName>>> ColleagueNames::NameAfter(Update update, std::optional<AccountName> before) {
  if (!update.account || mail::IsRemovedAddress(update.account->address)) co_return std::nullopt;
  const Result<Profile> profile = co_await ReadProfile(site_->mail, *update.account);
  if (IsNotFound(profile)) co_return std::nullopt;
  CO_RETURN_IF_ERROR(profile);
  AccountName name{.domain = std::string(DomainOf(update.account->address))};
  if (const std::string full_name = FullNameOf(*profile); !full_name.empty()) {
    name.digest = DigestOfNameKey(filter::KeyOfName(full_name));
  } else if (update.sent_digest != 0) {
    name.digest = update.sent_digest;
    name.sent_at = site_->clock->WallNow();
  } else if (before && before->sent_at) {
    name.digest = before->digest;
    name.sent_at = before->sent_at;
  }
  co_return name.digest == 0 ? std::nullopt : std::optional(std::move(name));
}

Task<Result<>> ColleagueNames::Write(std::vector<Update> updates) {
  for (int attempt = 1;; ++attempt) {
    Batch batch(site_->mail);
    for (const Update& update : updates) {
      const auto before = FindRow<AccountName>(site_->mail->site_table(), KeyOf(update.id));
      ASSIGN_OR_CO_RETURN(std::optional<AccountName> name, co_await NameAfter(update, before));
      if (name != before) CO_RETURN_IF_ERROR(co_await batch.Replace(update.id, std::move(name)));
    }
    Result<> written = co_await batch.Commit();
    const bool is_raced = !written && written.error().code() == base::Errc::kExists;
    if (!is_raced || attempt == gateway::kRecordUpdateAttemptsMax) co_return written;
  }
}

}  // namespace accounts
