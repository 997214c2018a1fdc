#include "node/accounts/tenure_watch.h"

#include <algorithm>
#include <string>
#include <utility>

#include "accounts/aliases.h"
#include "accounts/lifecycle/tenure_upkeep.h"
#include "accounts/role.h"
#include "accounts/tenure.h"
#include "admin/queue/queue_walk.h"
#include "async/deadline.h"
#include "base/checked_clock.h"
#include "node/accounts/account_service.h"
#include "node/node_parts.h"

namespace node {
namespace {

using async::Task;
using base::Result;

constexpr std::chrono::hours kTenuresExpireEvery{24};

// A tenure is needed for as long as anything that it explains is kept.
Task<Result<>> ExpireUnneededTenures(Node::Parts* parts, const accounts::Site* site) {
  if (!site->mail->site_table().MayHave(accounts::Tenures::kName)) co_return Result<>();
  base::WallTime::duration kept =
      std::chrono::days(std::max(parts->config.audit_keep_days, parts->config.history_keep_days));
  admin::QueueWalk walk(site->mail->queues(), {});
  for (bool is_end = false; !is_end;) {
    const auto mails = co_await walk.Next(UINT32_MAX);
    is_end = mails.empty();
    for (const queue::QueuedMail& mail : mails) kept = std::max(kept, base::AgeOf(*site->clock, mail.queued_at));
  }
  if (walk.missing() > 0) co_return Result<>();
  // The history expires in runs, and so somewhat late.
  co_return co_await accounts::ExpireTenures(site, kept + std::chrono::days(30));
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

}  // namespace

std::chrono::milliseconds LeadOfPeerClocks(const Node::Parts* parts) {
  std::chrono::milliseconds lead{0};
  const cluster::member::Member* const member = parts->cluster->member();
  if (member == nullptr) return lead;
  for (const auto& [id, described] : member->map().map().nodes) lead = std::max(lead, -member->FactsOf(id).clock_ahead);
  return lead;
}

// What fails is tried again in the next round.
Task<void> WatchTenures(Node::Parts* parts, const accounts::Site* site) {
  std::string marked;
  base::SteadyTime expired_at = site->clock->SteadyNow();
  for (std::chrono::seconds wait{0};; wait = std::chrono::seconds(1)) {
    co_await async::Sleep(wait);
    if (!parts->accounts->IsCoordinator()) continue;
    for (const std::string& archive : site->addresses()->ArchivesOf({})) {
      if (archive != marked && co_await MarkConfiguredArchive(site, archive)) marked = archive;
    }
    if (site->clock->SteadyNow() - expired_at < kTenuresExpireEvery) continue;
    expired_at = site->clock->SteadyNow();
    base::Ignore(co_await ExpireUnneededTenures(parts, site));
  }
}

}  // namespace node
