#include "node/accounts/tenure_watch.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "accounts/aliases.h"
#include "accounts/lifecycle/tenure_upkeep.h"
#include "accounts/role.h"
#include "accounts/tenure.h"
#include "admin/queue/queue_walk.h"
#include "base/checked_clock.h"

namespace node {
namespace {

using async::Task;
using base::Result;

constexpr std::chrono::hours kTenuresExpireEvery{24};

// A tenure is needed for as long as anything that it explains is kept.
Task<Result<service::NextRun>> ExpireUnneededTenures(const accounts::Site* site, const NodeConfig* config) {
  if (!site->mail->site_table().MayHave(accounts::Tenures::kName))
    co_return service::NextRun::After(kTenuresExpireEvery);
  base::WallTime::duration kept = std::chrono::days(std::max(config->audit_keep_days, config->history_keep_days));
  admin::QueueWalk walk(site->mail->queues(), {});
  for (bool is_end = false; !is_end;) {
    const auto mails = co_await walk.Next(UINT32_MAX);
    is_end = mails.empty();
    for (const queue::QueuedMail& mail : mails) kept = std::max(kept, base::AgeOf(*site->clock, mail.queued_at));
  }
  if (walk.missing() > 0)
    co_return base::Error(base::Errc::kBusy, "a queue of the cluster has no leader; see `posthorn cluster status`");
  // The history expires in runs, and so somewhat late.
  CO_RETURN_IF_ERROR(co_await accounts::ExpireTenures(site, kept + std::chrono::days(30)));
  co_return service::NextRun::After(kTenuresExpireEvery);
}

// The account keeps the mail and the history of all domains when the configuration names another archive.
Task<Result<>> MarkConfiguredArchive(const accounts::Site* site, std::string archive) {
  const Result<store::Account> account =
      co_await site->mail->FindAccount(accounts::CurrentAddress(site->mail->site_table(), std::move(archive)));
  CO_RETURN_IF_ERROR(account);
  co_return co_await gateway::UpdateRecord<accounts::ArchiveMark>(site->mail, account->id, {},
                                                                  [](std::optional<accounts::ArchiveMark>& mark) {
                                                                    mark.emplace();
                                                                    return Result<>();
                                                                  });
}

// Returns an empty string if the configuration names none.
std::string ConfiguredArchiveOf(const accounts::Site* site) {
  const std::vector<std::string> archives = site->addresses()->ArchivesOf({});
  return archives.empty() ? std::string() : archives.front();
}

Task<Result<service::NextRun>> MarkArchiveOnceItExists(const accounts::Site* site) {
  std::string archive = ConfiguredArchiveOf(site);
  if (archive.empty()) co_return service::NextRun::WhenWoken();
  const Result<> marked = co_await MarkConfiguredArchive(site, std::move(archive));
  // Nothing announces a new account, and a missing archive has a finding of its own.
  if (accounts::IsNotFound(marked)) co_return service::NextRun::After(std::chrono::seconds(1));
  CO_RETURN_IF_ERROR(marked);
  co_return service::NextRun::WhenWoken();
}

}  // namespace

std::chrono::milliseconds LeadOfPeerClocks(const cluster::member::Member* member) {
  std::chrono::milliseconds lead{0};
  if (member == nullptr) return lead;
  for (const auto& [id, described] : member->map().map().nodes) lead = std::max(lead, -member->FactsOf(id).clock_ahead);
  return lead;
}

service::Job TenureExpiryJob(const accounts::Site* site, const NodeConfig* config) {
  return {.name = "expiry of tenures",
          .where = service::Where::kCoordinator,
          .first_after = kTenuresExpireEvery,
          .retry_min = std::chrono::minutes(10),
          .retry_max = kTenuresExpireEvery,
          .run = [site, config] { return ExpireUnneededTenures(site, config); }};
}

service::Job ArchiveMarkJob(const accounts::Site* site) {
  return {.name = "mark of the archive",
          .where = service::Where::kCoordinator,
          .retry_max = std::chrono::seconds(5),
          .watches = [site] { return std::hash<std::string>()(ConfiguredArchiveOf(site)); },
          .run = [site] { return MarkArchiveOnceItExists(site); }};
}

}  // namespace node
