#include "node/health/health_checks.h"

#include <chrono>
#include <optional>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "accounts/alias_warnings.h"
#include "accounts/login/api_tokens.h"
#include "accounts/outbox.h"
#include "admin/accounts/forwarding.h"
#include "async/deadline.h"
#include "net/certificate_facts.h"
#include "node/accounts/account_service.h"
#include "node/backup/set_aside_volumes.h"
#include "node/backup/status_commands.h"
#include "node/cluster/cluster.h"
#include "node/config/start_warnings.h"
#include "node/health/archive_check.h"
#include "node/health/external_filters.h"
#include "node/health/hold_watch.h"
#include "node/health/node_findings.h"
#include "node/node_parts.h"

namespace node {
namespace {

using admin::FindingCode;

constexpr std::chrono::milliseconds kStrandedWaitMax{300};
// A site table without a leader has a finding of its own, so the checks that read it give up early.
constexpr std::chrono::milliseconds kSiteRowsWaitMax{500};

async::Task<admin::Findings> CheckMigrations(Node::Parts* parts) {
  admin::Findings findings;
  if (std::string stuck = co_await parts->accounts->migrator()->FindStuck(); !stuck.empty())
    admin::AddFinding(FindingCode::kMigrationStuck, std::move(stuck), &findings);
  co_return findings;
}

async::Task<admin::Findings> CheckStrandedMail(Node::Parts* parts, admin::StrandedMail* stranded) {
  // If the search for stranded mail times out, the next call resumes it.
  co_await async::RunAtMost(stranded->Update(parts->account_forwarding.get()), kStrandedWaitMax);
  admin::Findings findings;
  admin::AddFinding(FindingCode::kForwardingStranded, stranded->Warning(), &findings);
  co_return findings;
}

async::Task<admin::Findings> CheckSiteTokens(Node::Parts* parts) {
  admin::Findings findings;
  const auto tokens = co_await async::WithDeadline(
      gateway::ListRecords<accounts::ApiToken>(parts->mail.get(), store::kSiteTableAccount), kSiteRowsWaitMax);
  if (!tokens || !*tokens) co_return findings;
  const base::WallTime now = parts->world.clock->WallNow();
  for (const auto& [id, token] : **tokens) {
    if (!token.IsNearExpiry(now)) continue;
    findings.push_back(
        {.code = FindingCode::kTokenExpires,
         .subject = token.name,
         .detail =
             fmt::format("the API token \"{}\" {} on {}: give its program a new one from `posthorn "
                         "token add`, and revoke this one",
                         token.name, token.IsExpired(now) ? "expired" : "expires", net::CalendarDayOf(token.expires))});
  }
  co_return findings;
}

async::Task<admin::Findings> CheckScheduledMail(Node::Parts* parts) {
  admin::Findings findings;
  if (!parts->mail->site_table().MayHave(accounts::HeldMailRow::kName)) co_return findings;
  const auto held =
      co_await async::WithDeadline(accounts::ListAccountsWithHeldMail(parts->mail.get()), kSiteRowsWaitMax);
  if (!held || !*held || (*held)->empty()) co_return findings;
  admin::AddFinding(
      FindingCode::kScheduledMailHeld,
      fmt::format("accounts whose scheduled mail is held: {}; see `posthorn scheduled list`", (*held)->size()),
      &findings);
  co_return findings;
}

async::Task<admin::Findings> CheckNestedLists(Node::Parts* parts) {
  admin::Findings findings;
  if (auto nested = co_await accounts::NotesOnNestedLists(parts->accounts->site()))
    admin::AddFindings(FindingCode::kListsNested, *std::move(nested), &findings);
  co_return findings;
}

async::Task<admin::Findings> CheckSetAsideVolumes(Node::Parts* parts) {
  admin::Findings findings;
  auto copies = co_await parts->file_worker.Run([config = parts->config] { return DescribeSetAsideVolumes(config); });
  if (copies) admin::AddFinding(FindingCode::kRestoreLeftCopy, *std::move(copies), &findings);
  co_return findings;
}

// FindingsOfAdmission() reads the gate afterwards, and then sees an account that was just created.
async::Task<admin::Findings> RefreshJoinGate(Node::Parts* parts) {
  [[maybe_unused]] const bool is_closed = co_await parts->join_gate->IsClosed();
  co_return admin::Findings();
}

}  // namespace

HealthChecks::HealthChecks(Node::Parts* parts)
    : stranded_(parts->accounts->site()), own_(parts->executor(), parts->world.clock), watch_(parts) {
  own_.AddSource([parts] { return parts->accounts->Findings(); });
  for (const auto source : {FindingsOfVolume, FindingsOfIndexes, FindingsOfDelivery, FindingsOfFilter,
                            FindingsOfAdmission, FindingsOfSystem, FindingsOfMember, FindingsOfBackups})
    own_.AddSource([parts, source] { return source(*parts); });
  own_.AddCheck([parts] { return FindUnusableArchives(parts->accounts->site()); });
  own_.AddCheck([parts] { return FindSilentFilters(parts); });
  own_.AddCheck([parts, this] { return CheckStrandedMail(parts, &stranded_); });
  for (const auto check : {CheckMigrations, CheckSiteTokens, CheckScheduledMail, CheckNestedLists, CheckSetAsideVolumes,
                           CheckConfiguration, RefreshJoinGate})
    own_.AddCheck([parts, check] { return check(parts); });

  parts->metrics.AddCallback("posthorn_deferring_for_space",
                             "1 while this node defers mail because its volume, or those of its replicas, lack space.",
                             [parts] { return WhyMailIsDeferredForSpace(*parts) ? 1.0 : 0.0; });
  parts->metrics.AddCallback("posthorn_quarantine_growing",
                             "1 while the quarantine is large and its mail does not expire.",
                             [parts] { return WhyQuarantineGrows(*parts) ? 1.0 : 0.0; });
  AddHoldMetrics(&parts->metrics, [parts](queue::Hold hold) { return parts->queue->CountHeld(hold); });
}

async::Task<void> HealthChecks::Stop() {
  co_await watch_.Stop();
  co_await own_.Stop();
}

}  // namespace node
