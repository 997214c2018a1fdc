#include "node/health/health_checks.h"

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "accounts/alias_warnings.h"
#include "accounts/login/api_tokens.h"
#include "accounts/outbox.h"
#include "admin/accounts/forward_search.h"
#include "admin/accounts/forwarding.h"
#include "async/deadline.h"
#include "net/certificate_facts.h"
#include "node/accounts/account_service.h"
#include "node/backup/set_aside_volumes.h"
#include "node/cluster/cluster.h"
#include "node/config/settings.h"
#include "node/config/start_warnings.h"
#include "node/health/administrator_mail.h"
#include "node/health/archive_check.h"
#include "node/health/external_filters.h"
#include "node/health/hold_watch.h"
#include "node/health/node_findings.h"
#include "node/node_parts.h"

namespace node {
namespace {

using service::FindingCode;

constexpr std::chrono::milliseconds kStrandedWaitMax{300};
// A site table without a leader has a finding of its own, so the checks that read it give up early.
constexpr std::chrono::milliseconds kSiteRowsWaitMax{500};

async::Task<service::Findings> CheckMigrations(migration::Migrator* migrator) {
  service::Findings findings;
  if (std::string stuck = co_await migrator->FindStuck(); !stuck.empty())
    service::AddFinding(FindingCode::kMigrationStuck, std::move(stuck), &findings);
  co_return findings;
}

async::Task<service::Findings> CheckStrandedMail(const admin::Forwarding* forwarding, admin::StrandedMail* stranded) {
  // If the search for stranded mail times out, the next call resumes it.
  co_await async::RunAtMost(stranded->Update(forwarding), kStrandedWaitMax);
  service::Findings findings;
  service::AddFinding(FindingCode::kForwardingStranded, stranded->Warning(), &findings);
  co_return findings;
}

async::Task<service::Findings> CheckSiteTokens(const accounts::Site* site) {
  service::Findings findings;
  const auto tokens = co_await async::WithDeadline(
      gateway::ListRecords<accounts::ApiToken>(site->mail, store::kSiteTableAccount), kSiteRowsWaitMax);
  if (!tokens || !*tokens) co_return findings;
  const base::WallTime now = site->clock->WallNow();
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

async::Task<service::Findings> CheckScheduledMail(const accounts::Site* site) {
  service::Findings findings;
  if (!site->mail->site_table().MayHave(accounts::HeldMailRow::kName)) co_return findings;
  const auto held = co_await async::WithDeadline(accounts::ListAccountsWithHeldMail(site->mail), kSiteRowsWaitMax);
  if (!held || !*held || (*held)->empty()) co_return findings;
  service::AddFinding(
      FindingCode::kScheduledMailHeld,
      fmt::format("accounts whose scheduled mail is held: {}; see `posthorn scheduled list`", (*held)->size()),
      &findings);
  co_return findings;
}

async::Task<service::Findings> CheckNestedLists(const accounts::Site* site) {
  service::Findings findings;
  if (auto nested = co_await accounts::NotesOnNestedLists(site))
    service::AddFindings(FindingCode::kListsNested, *std::move(nested), &findings);
  co_return findings;
}

async::Task<service::Findings> CheckSetAsideVolumes(async::WorkerPool* worker, NodeConfig config) {
  service::Findings findings;
  auto copies = co_await worker->Run([&config] { return DescribeSetAsideVolumes(config); });
  if (copies) service::AddFinding(FindingCode::kRestoreLeftCopy, *std::move(copies), &findings);
  co_return findings;
}

// FindingsOfAdmission() reads the gate afterwards, and then sees an account that was just created.
async::Task<service::Findings> RefreshJoinGate(JoinGate* gate) {
  [[maybe_unused]] const bool is_closed = co_await gate->IsClosed();
  co_return service::Findings();
}

void AddSourcesAndChecks(Node::Parts* parts, admin::OwnFindings* own) {
  own->AddSource([parts] { return parts->services.Findings(); });
  own->AddSource([parts] { return FindingsOfVolume(*parts->volume); });
  own->AddSource([parts] { return FindingsOfIndexes(*parts->store, parts->log->chunks().Status()); });
  for (const auto source : {FindingsOfDelivery, FindingsOfFilter, FindingsOfAdmission, FindingsOfMember})
    own->AddSource([parts, source] { return source(*parts); });

  const accounts::Site* const site = parts->accounts->site();
  for (const auto check : {FindUnusableArchives, CheckSiteTokens, CheckScheduledMail, CheckNestedLists})
    own->AddCheck([site, check] { return check(site); });
  own->AddCheck([parts] { return FindSilentFilters(&parts->config, parts->world.clock); });
  // The copies of the check share the search, which remembers how far it has come.
  own->AddCheck([parts, stranded = std::make_shared<admin::StrandedMail>(site)] {
    return CheckStrandedMail(parts->account_forwarding.get(), stranded.get());
  });
  own->AddCheck([parts] { return CheckMigrations(parts->accounts->migrator()); });
  own->AddCheck([parts] { return CheckSetAsideVolumes(&parts->file_worker, parts->config); });
  own->AddCheck([parts] { return CheckConfiguration(parts); });
  own->AddCheck([parts] { return RefreshJoinGate(parts->join_gate.get()); });
}

}  // namespace

void MakeHealthChecks(Node::Parts* parts) {
  const auto mail = [parts](std::string subject, std::string text) {
    return MailAdministrators(parts->accounts->site(), PostmasterOf(parts->config), std::move(subject),
                              std::move(text));
  };
  const auto may_mail = [parts] {
    // An empty node must write nothing, or it could not join a cluster.
    return parts->IsCoordinator() && (!parts->join_gate->WasClosed() || parts->accounts->HasUsedLog());
  };
  parts->health = std::make_unique<FindingWatch>(FindingWatch::World{
      .executor = parts->executor(),
      .config = &parts->config,
      .site = parts->accounts->site(),
      .metrics = &parts->metrics,
      .assess = [parts](admin::ClusterHealth::Question question) { return parts->cluster_commands->Assess(question); },
      .mail = mail,
      .may_mail = may_mail});
  parts->services.Add(service::Phase::kHealth, parts->health.get());
  AddSourcesAndChecks(parts, parts->health->own());

  parts->metrics.AddCallback("posthorn_quarantine_growing",
                             "1 while the quarantine is large and its mail does not expire.",
                             [parts] { return parts->held_mail->WhyItGrows() ? 1.0 : 0.0; });
  AddHoldMetrics(&parts->metrics, [parts](queue::Hold hold) { return parts->queue->CountHeld(hold); });
}

}  // namespace node
