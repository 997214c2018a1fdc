#include "retention/folder_expiry.h"

#include <algorithm>
#include <optional>

#include <fmt/format.h>

#include "base/log.h"
#include "gateway/account_records.h"
#include "gateway/host.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/header/trace.h"
#include "store/deleted/deleted_mail.h"

namespace retention {
namespace {

constexpr std::chrono::hours kRoundEvery{6};
constexpr std::uint32_t kAccountsPerPage = 1000;
constexpr std::uint32_t kExpiredAtOnce = 250;

std::string SenderIn(std::string_view header) {
  const std::string field = mail::Unfold(mail::FindHeader(header, "Return-Path").value_or(""));
  std::string_view path = mail::Trim(field).substr(0, history::Headline::kFromBytesMax);
  if (path.starts_with('<') && path.ends_with('>')) path = path.substr(1, path.size() - 2);
  return std::string(path);
}

async::Task<base::Result<>> StoreAges(gateway::Client* mail, store::AccountId account, std::string key,
                                      std::optional<FolderAges> ages) {
  return gateway::UpdateRecord<FolderAges>(mail, account, std::move(key),
                                           [ages = std::move(ages)](std::optional<FolderAges>& record) {
                                             record = ages;
                                             return base::Result<>();
                                           });
}

void LogFailedRound(const base::Error& error) {
  base::LogWarning("retention_failed", {{"error", error.message()}, {"note", "the next round tries again"}});
}

}  // namespace

void FolderExpiry::SetRules(FolderRules rules) {
  rules_ = std::move(rules);
  rules_set_.Wake();
}

service::Job FolderExpiry::RoundJob() {
  return {.name = "retention rules",
          .first_after = kWaitAfterStart,
          .retry_min = std::chrono::seconds(5),
          .retry_max = kRoundEvery,
          .trigger = &rules_set_,
          .log_failure = LogFailedRound,
          .run = [this] { return RunRound(); }};
}

async::Task<base::Result<service::NextRun>> FolderExpiry::RunRound() {
  std::vector<replog::PartitionId> led = gateway::MailboxPartitions(*world_.log);
  std::erase_if(led, [this](replog::PartitionId partition) { return !world_.log->Leads(partition); });
  base::Result<> round;
  for (std::string after; !rules_.empty();) {
    ASSIGN_OR_CO_RETURN(const auto accounts, co_await world_.store->ListAccountsOf(led, after, kAccountsPerPage));
    if (accounts.empty()) break;
    for (const store::Account& account : accounts) {
      base::Result<> applied = co_await ApplyTo(account);
      // An account or a folder may be removed at any moment.
      if (!applied.has_value() && applied.error().code() != base::Errc::kNotFound && round.has_value())
        round = std::move(applied);
    }
    after = accounts.back().address;
  }
  CO_RETURN_IF_ERROR(round);
  co_return service::NextRun::After(kRoundEvery);
}

async::Task<base::Result<>> FolderExpiry::ApplyTo(store::Account account) {
  const std::string address = world_.address_of(account);
  if (address.empty()) co_return base::Result<>();
  ASSIGN_OR_CO_RETURN(const std::vector<store::Mailbox> folders, co_await world_.store->ListMailboxes(account.id));
  ASSIGN_OR_CO_RETURN(auto unused, co_await gateway::ListRecords<FolderAges>(world_.mail, account.id));
  for (const store::Mailbox& folder : folders) {
    const std::optional<FolderRule> rule = folder.messages == 0 ? std::nullopt : rules_.RuleFor(folder.name, folders);
    if (!rule.has_value()) continue;
    if (folder.use == store::SpecialUse::kJunk && world_.is_archive) {
      ASSIGN_OR_CO_RETURN(const bool is_archive, co_await world_.is_archive(account));
      if (is_archive) continue;
    }
    const std::string key = std::to_string(folder.uid_validity);
    const FolderAges before = unused[key];
    unused.erase(key);
    FolderAges ages = before;
    const std::uint32_t below = ages.Advance(*world_.clock, folder.uid_next, *rule);
    if (ages != before) CO_RETURN_IF_ERROR(co_await StoreAges(world_.mail, account.id, key, std::move(ages)));
    if (below > 1) CO_RETURN_IF_ERROR(co_await Expire({address, folder, *rule, below}));
  }
  for (const auto& [key, ages] : unused)
    CO_RETURN_IF_ERROR(co_await StoreAges(world_.mail, account.id, key, std::nullopt));
  co_return base::Result<>();
}

async::Task<base::Result<>> FolderExpiry::Expire(Due due) {
  const std::string reason = fmt::format("removed from {} by the retention rule for {}, after {} days", due.folder.name,
                                         due.rule.folder, due.rule.days.count());
  std::uint64_t removed = 0;
  for (std::uint32_t first = 1; first < due.below;) {
    ASSIGN_OR_CO_RETURN(const auto messages,
                        co_await world_.store->ListStates(due.folder.id, first, due.below - 1, kExpiredAtOnce));
    if (messages.empty()) break;
    std::vector<std::uint32_t> uids;
    for (const store::MessageState& message : messages) uids.push_back(message.uid);
    ASSIGN_OR_CO_RETURN(const auto headers,
                        co_await world_.store->ReadMany(due.folder.id, uids, store::MailPart::kHeader));
    ASSIGN_OR_CO_RETURN(const auto gone, co_await world_.store->deleted()->Expire(due.folder.id, uids));
    for (std::size_t i = 0; i < uids.size(); ++i) {
      if (!std::ranges::binary_search(gone, uids[i])) continue;
      const std::string header = headers[i].value_or("");
      world_.on_removed({.size_bytes = messages[i].size_bytes,
                         .mail_id = mail::MailIdOf(header),
                         .sender = SenderIn(header),
                         .recipients = {{due.account, {}}},
                         .headline = history::HeadlineOf(header),
                         .removal = reason});
    }
    removed += gone.size();
    first = uids.back() + 1;
  }
  if (removed > 0) {
    base::LogInfo(
        "retention_expunged",
        {{"account", due.account}, {"folder", due.folder.name}, {"mails", removed}, {"days", due.rule.days.count()}});
  }
  co_return base::Result<>();
}

}  // namespace retention
