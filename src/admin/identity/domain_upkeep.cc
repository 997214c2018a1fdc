#include "admin/identity/domain_upkeep.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "accounts/domain/domain_identity.h"
#include "accounts/domain/removal.h"
#include "accounts/domain/rename.h"
#include "accounts/domains.h"
#include "accounts/identity/move.h"
#include "admin/control/json_values.h"
#include "base/log.h"
#include "console/day_rows.h"
#include "console/reports.h"
#include "console/statistics.h"

namespace admin {
namespace {

namespace json = boost::json;
using async::Task;
using base::Errc;
using base::Error;
using base::Result;

// By then a node of a cluster has the site's shared configuration.
constexpr std::chrono::seconds kConfigurationComparedAfter{60};
constexpr std::chrono::seconds kRenameRetriedEvery{3};

json::object PreviewJson(const std::string& from, const std::string& to, const accounts::DomainRenamePlan& plan) {
  return {{"domain", from},          {"to", to},
          {"state", "planned"},      {"accounts", plan.accounts},
          {"aliases", plan.aliases}, {"accounts_left", plan.accounts},
          {"lists", plan.lists},     {"roles", plan.roles},
          {"tokens", plan.tokens},   {"obstacles", JsonTexts(plan.obstacles)}};
}

// A domain with accounts has not been removed but mistyped, and `status` says so. One under a hold waits for its end.
Task<Result<>> EndIfUnused(const AccountParts* parts, std::string name) {
  const async::TaskLock::Held held = co_await parts->site->changes->Take();
  if (parts->site->addresses()->IsOwnDomain(name) ||
      accounts::NamesOfDomain(parts->mail()->site_table(), name).size() > 1)
    co_return Result<>();
  ASSIGN_OR_CO_RETURN(const std::string use, co_await accounts::FindUseOfDomain(parts->site, name));
  if (!use.empty()) co_return Result<>();
  const Result<accounts::ScopeChanges> ended = co_await accounts::EndDomain(parts->site, name);
  if (!ended) co_return ended.error().code() == Errc::kDenied ? Result<>() : Error(ended.error());
  base::LogInfo("domain_ended", {{"domain", name}, {"roles", ended->roles}, {"tokens", ended->tokens}});
  co_return co_await ForgetDomainStatistics(parts, std::move(name));
}

// The row lets a later start notice that the domain has left the configuration.
Task<Result<>> RecordConfigured(const AccountParts* parts) {
  const async::TaskLock::Held held = co_await parts->site->changes->Take();
  const store::SiteTable& table = parts->mail()->site_table();
  std::vector<store::ValueChange> changes;
  for (const std::string& name : *parts->configured_domains) {
    accounts::DomainIdentity identity = accounts::IdentityOfDomain(table, name);
    if (std::exchange(identity.is_vacant, false) || !table.Find(accounts::DomainIdentity::kName, name))
      changes.push_back(accounts::PutRow(name, identity));
  }
  co_return co_await accounts::Commit(parts->site, std::move(changes));
}

}  // namespace

DomainUpkeep::DomainUpkeep(World world)
    : world_(std::move(world)), site_(world_.parts->site), configured_(*world_.parts->configured_domains) {}

void DomainUpkeep::AddTo(CommandTable* table) {
  table_ = table;
  table->Add<op::DomainRename>(&DomainUpkeep::Rename, this);
  table->Add<op::DomainRenameShow>(&DomainUpkeep::ShowRename, this);
}

service::Job DomainUpkeep::RenamesJob() {
  return {.name = "renames",
          .where = service::Where::kCoordinator,
          .first_after = kRenameRetriedEvery,
          .retry_max = kRenameRetriedEvery,
          .trigger = &begun_,
          .watches = [this] { return site_->mail->site_table().revision(); },
          .on_deposed = [this] { troubles_.clear(); },
          .run = [this] { return ContinueRenames(); }};
}

service::Job DomainUpkeep::ConfigurationJob() {
  return {.name = "domains that have left the configuration",
          .where = service::Where::kCoordinator,
          .first_after = kConfigurationComparedAfter,
          .trigger = &reloaded_,
          .run = [this] { return FollowConfiguration(); }};
}

void DomainUpkeep::SetConfigured(const std::vector<std::string>& domains) {
  if (domains == configured_) return;
  dropped_.insert(configured_.begin(), configured_.end());
  configured_ = domains;
  is_comparison_due_ = true;
  reloaded_.Wake();
}

std::vector<std::string> DomainUpkeep::Warnings() const {
  std::vector<std::string> warnings;
  for (const auto& [from, trouble] : troubles_) {
    if (site_->mail->site_table().Find(accounts::DomainRename::kName, from))
      warnings.push_back(fmt::format("the rename of {} is not complete: {}", from, trouble));
  }
  return warnings;
}

// The same request again only reports the progress.
Answer DomainUpkeep::Rename(op::DomainRename request) {
  const auto from_leaders = site_->mail->ReadFromLeaders();
  ASSIGN_OR_CO_RETURN(const std::string from, CanonicalDomainName(request.domain));
  ASSIGN_OR_CO_RETURN(const std::string to, NewDomainName(request.to));
  if (from == to) co_return Error(Errc::kInvalid, "the two names are the same");
  async::TaskLock::Held held = co_await site_->changes->Take();
  Result<json::object> earlier = co_await Progress(from);
  if (!accounts::IsNotFound(earlier) && (!earlier || StringIn(*earlier, "to") == to)) co_return earlier;
  ASSIGN_OR_CO_RETURN(accounts::DomainRenamePlan plan, co_await accounts::PlanDomainRename(site_, from, to));
  if (request.dry_run) co_return co_await AddRemainingSteps(PreviewJson(from, to, plan));
  if (!plan.obstacles.empty()) co_return Error(Errc::kExists, plan.obstacles.front());
  if (site_->addresses()->TargetOf(to) != from) CO_RETURN_IF_ERROR(co_await ForgetDomainStatistics(world_.parts, to));
  CO_RETURN_IF_ERROR(co_await accounts::BeginDomainRename(site_, from, {.to = to, .accounts = plan.accounts}));
  held.reset();
  begun_.Wake();
  co_return co_await Progress(from);
}

Answer DomainUpkeep::ShowRename(op::DomainRenameShow request) {
  ASSIGN_OR_CO_RETURN(std::string from, CanonicalDomainName(request.domain));
  co_return co_await Progress(std::move(from));
}

Answer DomainUpkeep::Progress(std::string from) {
  ASSIGN_OR_CO_RETURN(const auto rename, co_await accounts::ReadRow<accounts::DomainRename>(site_->mail, from));
  ASSIGN_OR_CO_RETURN(const auto domain, co_await accounts::ReadRow<accounts::Domain>(site_->mail, from));
  if (!rename && !(domain && domain->is_former_name)) co_return Error(Errc::kNotFound, from + " has not been renamed");
  const std::string to = rename ? rename->to : domain->alias_of;
  ASSIGN_OR_CO_RETURN(const std::uint64_t count,
                      co_await accounts::CountAccounts(site_->mail, rename ? from : to, UINT64_MAX));
  json::array obstacles;
  if (rename && troubles_.contains(from)) obstacles.push_back(JsonText(troubles_[from]));
  json::object answer{{"domain", from},
                      {"to", to},
                      {"state", rename ? "running" : "done"},
                      {"accounts", rename ? std::max(rename->accounts, count) : count},
                      {"accounts_left", rename ? count : 0},
                      {"obstacles", std::move(obstacles)}};
  // The last commit is visible here before every node goes by it.
  if (!rename && continued_ == from) answer["state"] = "running";
  co_return co_await AddRemainingSteps(std::move(answer));
}

Answer DomainUpkeep::AddRemainingSteps(json::object answer) {
  ASSIGN_OR_CO_RETURN(const json::object keys, co_await table_->Run("dkim.list", {{"domain", answer.at("to")}}, {}));
  answer["has_key"] = !ListIn(keys, "keys").empty();
  answer["configuration_keys"] = JsonTexts(world_.keys_naming(StringIn(answer, "domain")));
  co_return answer;
}

// A rename that has stalled is no error of the job, because it has a finding of its own.
Task<Result<service::NextRun>> DomainUpkeep::ContinueRenames() {
  const store::SiteTable& table = site_->mail->site_table();
  const bool has_moves = table.MayHave(accounts::AccountMove::kName);
  if (!has_moves && !table.MayHave(accounts::DomainRename::kName)) co_return service::NextRun::WhenWoken();
  if (!world_.may_write()) co_return service::NextRun::After(kRenameRetriedEvery);
  Result<> moved;
  if (has_moves) {
    const auto from_leaders = site_->mail->ReadFromLeaders();
    const async::TaskLock::Held held = co_await site_->changes->Take();
    moved = co_await accounts::ResumeMoves(site_);
  }
  ASSIGN_OR_CO_RETURN(const auto renames, co_await accounts::ListAllRows<accounts::DomainRename>(site_->mail));
  for (const auto& [from, rename] : renames) {
    continued_ = from;
    const Result<> done = co_await accounts::ContinueDomainRename(site_, from);
    continued_.clear();
    if (done) {
      troubles_.erase(from);
    } else if (std::exchange(troubles_[from], done.error().message()) != done.error().message()) {
      base::LogWarning("domain_rename_stalled", {{"domain", from}, {"error", done.error().message()}});
    }
  }
  CO_RETURN_IF_ERROR(moved);
  co_return service::NextRun::After(kRenameRetriedEvery);
}

Task<Result<service::NextRun>> DomainUpkeep::FollowConfiguration() {
  // A new term is no reason to compare: the node may not have the newest shared configuration yet.
  if (!is_comparison_due_) co_return service::NextRun::WhenWoken();
  // The job does not watch `may_write`, because a join would then wake it before the shared configuration has come.
  if (!world_.may_write()) co_return service::NextRun::After(std::chrono::seconds(1));
  std::set<std::string> dropped = std::exchange(dropped_, {});
  is_comparison_due_ = false;
  const Result<> ended = co_await EndUnconfigured(dropped);
  if (!ended) {
    dropped_.merge(dropped);
    is_comparison_due_ = true;
  }
  CO_RETURN_IF_ERROR(ended);
  co_return service::NextRun::WhenWoken();
}

// `names` are candidates beside those that have a row, or that a role or a token names.
Task<Result<>> DomainUpkeep::EndUnconfigured(std::set<std::string> names) {
  CO_RETURN_IF_ERROR(co_await site_->mail->AwaitSiteRevision());
  ASSIGN_OR_CO_RETURN(const auto rows, co_await accounts::ListAllRows<accounts::DomainIdentity>(site_->mail));
  for (const auto& [name, identity] : rows) {
    if (!identity.is_vacant) names.insert(name);
  }
  ASSIGN_OR_CO_RETURN(std::set<std::string> in_scopes, co_await accounts::ListDomainsInScopes(site_->mail));
  names.merge(in_scopes);
  for (const std::string& name : names) CO_RETURN_IF_ERROR(co_await EndIfUnused(world_.parts, name));
  co_return co_await RecordConfigured(world_.parts);
}

Task<Result<>> ForgetDomainStatistics(const AccountParts* parts, std::string domain) {
  co_await parts->every_node->Run("node.flush_statistics", {{"domains", JsonTexts({domain})}});
  const std::uint32_t today = console::DayOf(parts->site->clock->WallNow());
  std::vector<store::ValueChange> removals;
  // A report of today may end at midnight, which is tomorrow.
  for (std::uint32_t day = today - console::kDaysKept; day <= today + 1; ++day) {
    removals.push_back(accounts::RemoveRow<console::DayStatistics>(console::KeyOfDay(day, domain)));
    removals.push_back(accounts::RemoveRow<console::DayReports>(console::KeyOfDay(day, domain)));
  }
  CO_RETURN_IF_ERROR(co_await parts->mail()->ChangeValues(console::kDayRowsAccount, std::move(removals)));
  co_return Result<>();
}

}  // namespace admin
