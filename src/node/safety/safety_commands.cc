#include "node/safety/safety_commands.h"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "accounts/login/login_state.h"
#include "accounts/role.h"
#include "admin/control/json_values.h"
#include "admin/operations/safety/report.h"
#include "backup/target/address.h"
#include "base/printable.h"
#include "console/day_rows.h"
#include "console/report_reader.h"
#include "console/second_factor.h"
#include "node/accounts/account_service.h"
#include "node/backup/backup_service.h"
#include "node/dns/dns_json.h"
#include "node/filter/dnsbl.h"
#include "node/node_parts.h"
#include "node/public/public_site.h"
#include "node/safety/safety_dns.h"
#include "node/safety/safety_machine.h"
#include "node/safety/safety_rules.h"

namespace node {
namespace {

namespace json = boost::json;
using async::Task;
using base::Result;

std::vector<std::string> AllDomainsOf(const NodeConfig& config) {
  std::vector<std::string> names = config.domains;
  for (DomainAlias& alias : DomainAliasesOf(config)) names.push_back(std::move(alias.name));
  names.insert(names.end(), config.relay_domains.begin(), config.relay_domains.end());
  std::ranges::sort(names);
  names.erase(std::ranges::unique(names).begin(), names.end());
  return names;
}

// Returns the domain with the records that it needs, which are not checked yet.
Task<Result<DomainFacts>> BeginDomainFacts(const Node::Parts* parts, const NodeConfig* config, std::string name) {
  const std::shared_ptr<const routing::AddressBook> book = parts->smtp_services.addresses;
  const bool is_own = book->IsOwnDomain(name);
  if (!is_own && !book->IsRelayDomain(name)) co_return base::Error(base::Errc::kNotFound, "there is no domain " + name);
  ASSIGN_OR_CO_RETURN(const json::object keys,
                      co_await parts->commands->table()->Run("dkim.list", {{"domain", name}}, {}));
  DomainFacts domain{.name = name, .lacks_dkim_key = !admin::ListIn(keys, "without_key").empty()};
  for (DnsRecord& record : MailRecordsOf(*config, name, !is_own)) domain.records.push_back({std::move(record)});
  for (DnsRecord& record : DkimRecordsOf(keys)) domain.records.push_back({std::move(record)});
  co_return domain;
}

Task<Result<>> AddDmarcReports(const accounts::Site* site, ReadNewReports read_reports,
                               std::vector<DomainFacts>* domains) {
  std::vector<std::string> at_none;
  for (const DomainFacts& domain : *domains) {
    if (domain.FindDmarcAtNone() != nullptr) at_none.push_back(domain.name);
  }
  if (!at_none.empty()) CO_RETURN_IF_ERROR(co_await read_reports(std::move(at_none)));
  for (DomainFacts& domain : *domains) {
    if (domain.FindDmarcAtNone() == nullptr) continue;
    ASSIGN_OR_CO_RETURN(domain.reports, co_await console::SumOfReports(site, domain.name, console::kDaysKept));
  }
  co_return Result<>();
}

// Nobody logs in to a locked account, and the provider of a single sign-on asks for the second factor itself.
Task<Result<bool>> LacksNeededFactor(const Node::Parts* parts, store::Account account) {
  ASSIGN_OR_CO_RETURN(const store::Credentials stored, co_await parts->mail->FindCredentials(account.address));
  const auto login = accounts::LoginState::Of(stored.password_hash);
  if (login.is_locked || (login.hash == accounts::kNoPassword && !parts->config.oidc_issuer.empty())) co_return false;
  ASSIGN_OR_CO_RETURN(const bool has_factor, co_await console::HasSecondFactor(parts->mail.get(), account.id));
  co_return !has_factor;
}

// Every role above `user` counts, as it does for the policy. Accounts that the viewer may not manage are left out.
Task<Result<std::vector<std::string>>> FindAdministratorsWithoutFactor(const Node::Parts* parts,
                                                                       const admin::op::SafetyShow* request) {
  const accounts::Site* const site = parts->accounts->site();
  ASSIGN_OR_CO_RETURN(const auto roles, co_await accounts::ListAllRows<accounts::Role>(site->mail));
  std::vector<std::string> addresses;
  for (const auto& row : roles) {
    const Result<store::Account> account = co_await site->mail->FindAccount(accounts::AccountOfKey(row.first));
    if (accounts::IsNotFound(account) || row.second.level == accounts::Level::kUser) continue;
    CO_RETURN_IF_ERROR(account);
    const std::vector<std::string>& domains = request->domains;
    if (!domains.empty() && std::ranges::count(domains, accounts::DomainOf(account->address)) == 0) continue;
    ASSIGN_OR_CO_RETURN(const bool is_visible, co_await accounts::MayManage(site, request->viewer, *account));
    ASSIGN_OR_CO_RETURN(const bool lacks_factor, co_await LacksNeededFactor(parts, *account));
    if (is_visible && lacks_factor) addresses.push_back(account->address);
  }
  std::ranges::sort(addresses);
  co_return addresses;
}

BackupFacts BackupFactsOf(const BackupRules& rules, const std::string& target,
                          const std::vector<MachineFacts>& machines) {
  if (target.empty()) return {};
  const bool is_mounted = std::ranges::any_of(machines, [&rules](const MachineFacts& machine) {
    return machine.mounts_backup_folder && machine.node == rules.folder_node.value_or(machine.node);
  });
  const bool is_missing = std::ranges::any_of(rules.Findings(), [](const BackupFinding& finding) {
    return finding.problem == BackupProblem::kNoBackup || finding.problem == BackupProblem::kRunOverdue;
  });
  const WorkOutcome* const drill = rules.record.LastFinished(WorkKind::kDrill, rules.target);
  const bool has_passed = drill != nullptr && drill->result == WorkResult::kOk;
  using enum BackupFacts::Place;
  return {.place = is_mounted || backup::IsRemoteTarget(target) ? kOtherMachine : kOwnMachine,
          .has_current_backup = !is_missing,
          .drill_age = has_passed ? rules.AgeOfLastSuccess(WorkKind::kDrill) : std::nullopt};
}

Task<Result<SafetyFacts>> GatherSafetyFacts(const Node::Parts* parts, ReadNewReports read_reports,
                                            admin::op::SafetyShow request) {
  ServerFacts server = co_await AskForMachineFacts(parts);
  NodeConfig config = parts->accounts->domains().AddTo(parts->config);
  // The proposed records must not depend on the node that makes the report.
  if (!server.machines.empty()) config.hostname = server.machines.front().hostname;
  SafetyFacts facts{.console_url = ConsoleUrlOf(config)};
  const std::vector<std::string> names = request.domains.empty() ? AllDomainsOf(config) : request.domains;
  for (const std::string& name : names) {
    ASSIGN_OR_CO_RETURN(DomainFacts domain, co_await BeginDomainFacts(parts, &config, name));
    facts.domains.push_back(std::move(domain));
  }
  ASSIGN_OR_CO_RETURN(const std::shared_ptr<net::Resolver> resolver, co_await parts->fresh_resolver());
  co_await CheckRecordsOfMachines(resolver.get(), &config, &server.machines);
  co_await CheckRecordsOfDomains(resolver.get(), &config, &server.machines, &facts.domains);
  CO_RETURN_IF_ERROR(co_await AddDmarcReports(parts->accounts->site(), std::move(read_reports), &facts.domains));
  ASSIGN_OR_CO_RETURN(facts.administrators_without_factor, co_await FindAdministratorsWithoutFactor(parts, &request));
  // The API gives each role below `admin` its domains here.
  if (!request.domains.empty()) co_return facts;
  const BackupRules backups = co_await parts->backups->CurrentRules();
  server.backups = BackupFactsOf(backups, config.backup_target, server.machines);
  server.is_filter_on = config.filter_enabled;
  server.lacks_dns_lists = NoteOnMissingDnsLists(*parts).has_value();
  facts.server = std::move(server);
  co_return facts;
}

json::array SafetyItemsJson(const std::vector<SafetyItem>& items) {
  const auto shown = [](const std::string& text) { return base::ReplaceUnprintable(text, "?"); };
  json::array rows;
  for (const SafetyItem& item : items) {
    json::object row{{"code", NameOfSafetyCode(item.code)},
                     {"subject", shown(item.subject)},
                     {"problem", shown(item.problem)},
                     {"step", shown(item.step)},
                     {"commands", admin::JsonTexts(item.commands)}};
    if (item.record) {
      row["record"] = json::object{{"name", item.record->name},
                                   {"type", net::ToString(item.record->type)},
                                   {"value", shown(item.record->value)}};
    }
    rows.push_back(std::move(row));
  }
  return rows;
}

admin::Answer ShowSafety(Node::Parts* parts, ReadNewReports read_reports, admin::op::SafetyShow request) {
  ASSIGN_OR_CO_RETURN(const SafetyFacts facts,
                      co_await GatherSafetyFacts(parts, std::move(read_reports), std::move(request)));
  const SafetyReport report = JudgeSafety(facts);
  co_return json::object{{"open", SafetyItemsJson(report.open)}, {"notes", SafetyItemsJson(report.notes)}};
}

}  // namespace

void AddSafetyCommands(Node::Parts* parts, ReadNewReports read_reports) {
  parts->commands->table()->Add<admin::op::SafetyShow>(ShowSafety, parts, std::move(read_reports));
  parts->commands->table()->Add<admin::op::NodeSafety>(ReportMachineFacts, parts);
}

}  // namespace node
