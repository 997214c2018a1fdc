// The commands that tell how far migrations are, and whether their mail fits.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/api/mail_viewer.h"
#include "admin/control/json_values.h"
#include "admin/migration/migrate_parts.h"
#include "admin/migration/migration_json.h"
#include "admin/operations/migration.h"
#include "cluster/map/user_map.h"
#include "migration/census.h"
#include "migration/folder_progress.h"
#include "migration/report.h"

namespace admin {
namespace {

namespace json = boost::json;
using accounts::Migration;
using base::Result;

json::object FitOfAccount(const MigrateParts& parts, const store::Account& account, const store::Usage& missing) {
  return QuotaFitJson(account.usage, missing, store::LimitsOf(account.own_quota, parts.mail()->quota_rule().limits));
}

Answer ListedMigration(const MigrateParts* parts, std::string address, Migration row) {
  json::object out = MigrationJson(address, row, parts->now());
  if (row.state != Migration::State::kChecked) co_return out;
  const Result<store::Account> account = co_await parts->mail()->FindAccount(std::move(address));
  if (accounts::IsNotFound(account)) co_return out;
  CO_RETURN_IF_ERROR(account);
  store::Usage missing = migration::TotalOf(row);
  missing -= {.bytes = row.bytes_fetched, .mails = row.mails_fetched};
  out["fits"] = FitOfAccount(*parts, *account, missing).at("fits");
  co_return out;
}

Answer ListMigrations(MigrateParts parts, op::MigrateStatus request) {
  const store::AccountQuery wanted{.domains = request.domains};
  json::object answer;
  json::array listed;
  for (store::ValueQuery query{.after = request.after, .limit = request.limit}; !answer.contains("next");) {
    ASSIGN_OR_CO_RETURN(const auto rows, co_await accounts::ListRows<Migration>(parts.mail(), query));
    for (const auto& [address, row] : rows) {
      if (!wanted.Matches(address) || listed.size() == request.limit) continue;
      ASSIGN_OR_CO_RETURN(json::object one, co_await ListedMigration(&parts, address, row));
      listed.push_back(std::move(one));
      if (listed.size() == request.limit) answer["next"] = address;
    }
    if (rows.size() < query.limit) break;
    query.after = rows.back().first;
  }
  answer["accounts"] = std::move(listed);
  co_return answer;
}

// Returns the accounts of the wanted domains that the caller's listing leaves out.
async::Task<Result<std::set<std::string, std::less<>>>> FindHiddenMigrations(const accounts::Site* site,
                                                                             const op::MigrateSummary* request) {
  std::set<std::string, std::less<>> hidden;
  ASSIGN_OR_CO_RETURN(const accounts::ActorRole caller,
                      co_await accounts::FindActorRole(site->mail, request->caller().actor));
  if (caller.role.level == op::kAdmin) co_return hidden;
  api::MailViewer viewer(site, request->caller().actor, caller.role);
  const store::AccountQuery wanted{.domains = request->domains};
  ASSIGN_OR_CO_RETURN(const auto rows, co_await accounts::ListAllRows<Migration>(site->mail));
  for (const auto& [address, row] : rows) {
    if (!wanted.Matches(address)) continue;
    ASSIGN_OR_CO_RETURN(const bool is_seen, co_await viewer.SeesAccount(address));
    if (!is_seen) hidden.insert(address);
  }
  co_return hidden;
}

Answer SummariseMigrations(MigrateParts parts, op::MigrateSummary request) {
  ASSIGN_OR_CO_RETURN(auto hidden, co_await FindHiddenMigrations(parts.accounts->site, &request));
  ASSIGN_OR_CO_RETURN(const migration::Census census,
                      co_await migration::TakeCensus(parts.accounts->site, std::move(request.domains),
                                                     !parts.settings().server.empty(), std::move(hidden)));
  json::object states;
  for (std::size_t state = 0; state < census.accounts_by_state.size(); ++state) {
    if (const std::uint64_t count = census.accounts_by_state.at(state); count > 0)
      states[Migration::kStateNames.at(state)] = count;
  }
  co_return json::object{{"site_login", parts.settings().has_site_login()},
                         {"states", std::move(states)},
                         {"stuck", census.stuck},
                         {"mails", census.copied.mails},
                         {"bytes", census.copied.bytes},
                         {"mails_total", census.total.mails},
                         {"bytes_total", census.total.bytes},
                         {"left_out", census.mails_left_out}};
}

// Trouble without a message that is left out means that the old server could not be asked for new mail. One that was
// finished before its first round may still have the folders of an earlier migration.
bool HasRoundEnded(const Migration& row) {
  using enum Migration::State;
  const bool is_at_rest = row.state == kChecked || row.state == kFollowing || row.state == kDone;
  return is_at_rest && row.last_round != base::WallTime() && (row.trouble.empty() || row.mails_left_out > 0);
}

// The row is read first, so the folders are at least as new as the round whose end it tells.
Answer ReportMigration(MigrateParts parts, op::MigrateReport request) {
  ASSIGN_OR_CO_RETURN(const store::Account named, co_await parts.accounts->users->FindNamedAccount(request.address));
  ASSIGN_OR_CO_RETURN(const auto row, co_await accounts::ReadRow<Migration>(parts.mail(), named.address));
  if (!row) co_return NotMovingIn(named.address);
  ASSIGN_OR_CO_RETURN(const auto folders, co_await migration::ReadReport(parts.mail(), named.id));
  const bool is_dry_run = row->state == Migration::State::kChecking || row->state == Migration::State::kChecked;
  json::object report = ReportJson(named.address, folders,
                                   {.is_dry_run = is_dry_run,
                                    .has_ended = HasRoundEnded(*row),
                                    .shows_subjects = request.viewer.level >= op::kDomainAdmin});
  ASSIGN_OR_CO_RETURN(const auto collections,
                      co_await gateway::ListRecords<migration::CollectionProgress>(parts.mail(), named.id));
  if (parts.settings().has_dav_server()) AddCollectionsToReport(collections, row->round, &report);
  const store::Usage missing{.bytes = CountIn(report, "missing_bytes"), .mails = CountIn(report, "missing_mails")};
  report["quota"] = FitOfAccount(parts, named, missing);
  report["migration"] = MigrationJson(named.address, *row, parts.now());
  co_return report;
}

Answer ListLeftOut(MigrateParts parts, op::MigrateLeftOut request) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts.accounts->users->FindNamedAccount(request.address));
  ASSIGN_OR_CO_RETURN(const auto folders,
                      co_await gateway::ListRecords<migration::FolderProgress>(parts.mail(), account.id));
  json::array rows;
  for (const auto& [key, folder] : folders) {
    if (folder.counted_left_out().empty()) continue;
    rows.push_back(json::object{{"folder", JsonText(folder.name)},
                                {"uids", fmt::format("{}", fmt::join(folder.counted_left_out(), ","))},
                                {"error", JsonText(folder.why_left_out)}});
  }
  co_return json::object{{"folders", std::move(rows)}};
}

Answer TellQuotaFit(MigrateParts parts, op::MigrateFit request) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts.accounts->users->FindNamedAccount(request.address));
  co_return FitOfAccount(parts, account, {.bytes = request.bytes, .mails = request.mails});
}

// In a cluster the fullest node decides. Each has all mail, or from four nodes on its share of the replicas.
Answer TellRoomForMail(const CommandTable* table, const EveryNode* every_node) {
  std::vector<std::uint64_t> rooms;
  const bool is_cluster = every_node->self() != 0;
  ASSIGN_OR_CO_RETURN(const json::object status, co_await table->Run(is_cluster ? "cluster.status" : "status", {}, {}));
  for (const json::value& node : is_cluster ? ListIn(status, "nodes") : json::array({json::value(status)})) {
    if (const json::value* const space = node.as_object().if_contains("space"))
      rooms.push_back(CountIn(space->as_object(), "room_bytes"));
  }
  if (rooms.empty()) co_return base::Error(base::Errc::kBusy, "no node has told its free space; try again");
  const std::uint64_t shares = std::max<std::uint64_t>(rooms.size(), cluster::map::Limits::kCopiesMax);
  co_return json::object{{"room_bytes", std::ranges::min(rooms) / cluster::map::Limits::kCopiesMax * shares}};
}

}  // namespace

void AddMigrateReports(const MigrateParts& parts, CommandTable* table) {
  table->Add<op::MigrateStatus>(ListMigrations, parts);
  table->Add<op::MigrateSummary>(SummariseMigrations, parts);
  table->Add<op::MigrateReport>(ReportMigration, parts);
  table->Add<op::MigrateLeftOut>(ListLeftOut, parts);
  table->Add<op::MigrateFit>(TellQuotaFit, parts);
  table->Add<op::MigrateRoom>(TellRoomForMail, table, parts.accounts->every_node);
}

}  // namespace admin
