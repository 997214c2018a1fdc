#include "admin/accounts/policy_commands.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/footers.h"
#include "accounts/login/created_tokens.h"
#include "accounts/login/enrolment.h"
#include "accounts/login/login_networks.h"
#include "accounts/login/login_state.h"
#include "accounts/role.h"
#include "admin/accounts/policy_text.h"
#include "admin/compliance/sent_copy_setting.h"
#include "admin/control/json_values.h"
#include "admin/operations/policies.h"
#include "console/second_factor.h"
#include "gateway/sharing.h"

namespace admin {
namespace {

namespace json = boost::json;
using accounts::Policy;
using accounts::PolicyChain;
using accounts::PolicyDefaults;
using accounts::PolicyLevel;
using accounts::PolicyRow;
using accounts::Setting;
using base::Errc;
using base::Error;
using base::Result;

constexpr std::uint32_t kAccountsPreviewedAtOnce = 1000;
// With more, the restore of an account would not fit into one request.
constexpr std::size_t kAllTextsBytesMax = 40u << 10;

// Whose policy a command is about.
struct PolicyHolder {
  PolicyLevel level = PolicyLevel::kSite;
  std::string domain{};  // Also of an account.
  std::optional<store::Account> account{};
};

// A row before and after a change.
struct PolicyEdit {
  PolicyHolder holder;
  PolicyRow before;
  PolicyRow after;

  bool Changes(Setting setting) const {
    const accounts::PolicyEntry* const old = before.Find(setting);
    const accounts::PolicyEntry* const next = after.Find(setting);
    return old == nullptr || next == nullptr ? old != next : *old != *next;
  }
};

async::Task<Result<PolicyHolder>> FindHolder(const AccountParts* /*parts*/, op::Request /*request*/) {
  co_return PolicyHolder();
}

template <class Op>
  requires requires(Op request) { request.domain; }
async::Task<Result<PolicyHolder>> FindHolder(const AccountParts* parts, Op request) {
  ASSIGN_OR_CO_RETURN(std::string domain, CanonicalDomainName(request.domain));
  if (!parts->site->addresses()->IsLocalDomain(domain))
    co_return Error(Errc::kNotFound, fmt::format("{} is no domain with accounts here", domain));
  co_return PolicyHolder{.level = PolicyLevel::kDomain, .domain = std::move(domain)};
}

template <class Op>
  requires requires(Op request) { request.address; }
async::Task<Result<PolicyHolder>> FindHolder(const AccountParts* parts, Op request) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  co_return PolicyHolder{PolicyLevel::kAccount, std::string(accounts::DomainOf(account.address)), account};
}

async::Task<Result<PolicyChain>> ReadChain(gateway::Client* mail, PolicyHolder holder, PolicyDefaults defaults) {
  CO_RETURN_IF_ERROR(co_await mail->AwaitSiteRevision());
  PolicyChain chain = PolicyChain::Of(mail->site_table(), holder.domain,
                                      holder.account ? std::optional(holder.account->id) : std::nullopt);
  chain.defaults = defaults;
  for (const Setting setting : accounts::kTextSettings) chain.LoadText(mail->site_table(), setting);
  CO_RETURN_IF_ERROR(co_await LoadSentCopyAddress(mail, &chain.account));
  co_return chain;
}

Error LooserThanAllowed(Setting setting, const PolicyChain& chain, PolicyLevel above) {
  const PolicyChain::Resolved inherited = chain.Resolve(setting, above);
  return {Errc::kInvalid,
          fmt::format("{} cannot be looser than {}, which the {} requires; the role admin can make an exception",
                      admin::NameOf(setting),
                      json::serialize(SettingJson(setting, inherited.loosest, inherited.loosest_text)),
                      inherited.loosest == chain.defaults.required[setting] ? "configuration" : "site")};
}

// The row of `level` with the request's changes.
Result<PolicyRow> EditedRow(const PolicyChain& chain, PolicyLevel level, const op::PolicyChange& request) {
  const auto above = static_cast<PolicyLevel>(std::to_underlying(level) - 1);
  PolicyRow row = chain.RowOf(level);
  for (const Setting setting : accounts::AllSettings()) {
    const std::string& text = request.values.at(std::to_underlying(setting));
    // Released clients may send the older settings empty, to leave them as they are.
    if (text.empty() && (setting < Setting::kReceiving || !request.given().Has(admin::NameOf(setting)))) continue;
    ASSIGN_OR_RETURN(std::optional<accounts::PolicyEntry> entry, ParseSetting(setting, text));
    // A policy that is sent back as it was shown keeps its exceptions.
    const accounts::PolicyEntry* const old = row.Find(setting);
    if (old != nullptr && entry && old->value == entry->value && old->text == entry->text && !request.exception)
      continue;
    std::erase_if(row.entries, [setting](const auto& other) { return other.setting == std::to_underlying(setting); });
    if (!entry) continue;
    entry->is_exception = chain.IsLooser(*entry, level, chain.Resolve(setting, above));
    if (entry->is_exception && !request.exception) return LooserThanAllowed(setting, chain, above);
    row.entries.push_back(*std::move(entry));
  }
  std::size_t bytes = 0;
  for (const accounts::PolicyEntry& entry : row.entries) bytes += entry.text.size();
  if (bytes > kAllTextsBytesMax)
    return Error(Errc::kInvalid,
                 fmt::format("the texts of one policy may have {} KiB together", kAllTextsBytesMax >> 10));
  std::ranges::sort(row.entries, {}, &accounts::PolicyEntry::setting);
  return row;
}

bool ConcernsLogins(const PolicyEdit& edit) {
  return std::ranges::any_of(
      std::array{Setting::kSecondFactor, Setting::kImap, Setting::kPop3, Setting::kSmtp, Setting::kSieve,
                 Setting::kJmap, Setting::kDav, Setting::kLoginNetworks, Setting::kEnrolmentDays},
      [&edit](Setting setting) { return edit.Changes(setting); });
}

// What the account's user would notice, as op::kAffected.
async::Task<Result<json::object>> EffectsOn(const accounts::Site* site, const PolicyEdit* edit,
                                            store::ListedAccount listed) {
  const store::SiteTable& table = site->mail->site_table();
  const store::Account& account = listed.account;
  const PolicyChain before = accounts::LoginPolicyOf(table, account);
  PolicyChain after = before;
  after.RowOf(edit->holder.level) = edit->after;
  const base::WallTime now = site->clock->WallNow();
  const auto old_duty = accounts::FactorDuty::Of(table, before.Effective(), account.id, now);
  const auto duty = accounts::FactorDuty::Of(table, after.Effective(), account.id, now);
  const bool loses_protocol = (before.Effective().AllowedServices() & ~after.Effective().AllowedServices()) != 0;
  const bool loses_network = accounts::LosesLoginNetwork(before, after);
  const bool has_new_duty = duty.is_required && (!old_duty.is_required || duty.deadline != old_duty.deadline);
  const bool may_notice = loses_protocol || loses_network || has_new_duty || duty.rule > old_duty.rule;
  json::object row{{"address", JsonText(account.address)}, {"effects", json::array()}};
  if (!may_notice || accounts::LoginState::Of(listed.password_hash).is_locked) co_return row;
  bool has_factor = false;
  if (account.values_revision != store::kNoRevision) {
    ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await gateway::ReadAccessList(site->mail, account.id));
    if (list.is_team) co_return row;
    ASSIGN_OR_CO_RETURN(has_factor, co_await console::HasSecondFactor(site->mail, account.id));
  }
  json::array effects;
  if (has_new_duty && !has_factor) {
    effects.emplace_back("must_enrol");
    if (const auto deadline = duty.EnrolBy(has_factor)) row["enrol_by"] = JsonTime(*deadline);
  }
  if (duty.RequiresAppPasswords(has_factor) && !accounts::NeedsAppPasswords(*site, account, has_factor))
    effects.emplace_back("needs_app_password");
  if (loses_protocol) effects.emplace_back("loses_protocol");
  if (loses_network) effects.emplace_back("loses_network");
  row["effects"] = std::move(effects);
  co_return row;
}

// Adds the affected ones among the next accounts to the answer, and "next" if more follow.
async::Task<Result<>> Preview(const accounts::Site* site, const PolicyEdit* edit, std::string after,
                              json::object* answer) {
  gateway::Client* const mail = site->mail;
  const PolicyHolder& holder = edit->holder;
  std::vector<store::ListedAccount> page;
  if (holder.account) {
    ASSIGN_OR_CO_RETURN(const store::Credentials credentials, co_await mail->FindCredentials(holder.account->address));
    page.push_back({*holder.account, credentials.password_hash});
  } else {
    store::AccountQuery query{.after = std::move(after), .limit = kAccountsPreviewedAtOnce};
    if (!holder.domain.empty()) query.domains = {holder.domain};
    ASSIGN_OR_CO_RETURN(page, co_await mail->SearchAccounts(std::move(query)));
  }
  json::array affected;
  for (const store::ListedAccount& listed : page) {
    ASSIGN_OR_CO_RETURN(json::object row, co_await EffectsOn(site, edit, listed));
    if (!ListIn(row, "effects").empty()) affected.push_back(std::move(row));
  }
  (*answer)["affected"] = std::move(affected);
  if (page.size() == kAccountsPreviewedAtOnce) (*answer)["next"] = JsonText(page.back().account.address);
  co_return Result<>();
}

// No other setting of a domain closes the console, where a higher role could undo it.
async::Task<Result<>> CheckHigherRolesStayIn(gateway::Client* mail, accounts::Role role, const PolicyChain* edited) {
  ASSIGN_OR_CO_RETURN(const auto others, co_await accounts::ListAllRows<accounts::Role>(mail));
  for (const auto& [key, other] : others) {
    const Result<store::Account> account = co_await mail->FindAccount(accounts::AccountOfKey(key));
    if (accounts::IsNotFound(account)) continue;
    CO_RETURN_IF_ERROR(account);
    const PolicyChain before = accounts::LoginPolicyOf(mail->site_table(), *account);
    if (before.domain_key != edited->domain_key || role.Covers(account->address, other)) continue;
    PolicyChain after = before;
    after.domain = edited->domain;
    if (!accounts::LosesLoginNetwork(before, after)) continue;
    co_return Error(Errc::kDenied,
                    "this would restrict an account with more rights than yours; ask an administrator to make the "
                    "change, or to give that account its own login_networks");
  }
  co_return Result<>();
}

// The command line is bound to no network, so it remains the way back. `edited` has the new row at `level`.
async::Task<Result<>> CheckNoLockout(gateway::Client* mail, Caller caller, const PolicyChain* edited,
                                     PolicyLevel level) {
  if (caller.actor.empty()) co_return Result<>();
  ASSIGN_OR_CO_RETURN(const accounts::ActorRole editor, co_await accounts::FindActorRole(mail, caller.actor));
  if (level == PolicyLevel::kDomain && editor.role.level < accounts::Level::kAdministrator)
    CO_RETURN_IF_ERROR(co_await CheckHigherRolesStayIn(mail, editor.role, edited));
  ASSIGN_OR_CO_RETURN(PolicyChain own, co_await accounts::FindLoginPolicy(mail, editor.account));
  const bool is_own_row = level == PolicyLevel::kAccount
                              ? own.account_key == edited->account_key
                              : level == PolicyLevel::kSite || own.domain_key == edited->domain_key;
  if (!is_own_row) co_return Result<>();
  own.RowOf(level) = edited->RowOf(level);
  if (accounts::AllowsLoginFrom(own, caller.client_ip)) co_return Result<>();
  co_return Error(Errc::kInvalid,
                  fmt::format("this would lock you out; add your address {} to login_networks", caller.client_ip));
}

json::array WarningsOfPolicy(const accounts::Site* site, const Policy& policy) {
  const bool needs_console = policy.second_factor() >= accounts::SecondFactorRule::kAdministrators ||
                             policy.IsOn(Setting::kTemporaryPasswords);
  if (!needs_console || !site->console_url().empty()) return {};
  return {
      "the console is not served, so users can neither add a second factor nor change a temporary password; set "
      "public.listen_tls"};
}

Answer ChangePolicy(const AccountParts* parts, PolicyHolder holder, PolicyDefaults defaults, op::PolicyChange request) {
  async::TaskLock::Held held;
  if (!request.dry_run) held = co_await parts->site->changes->Take();
  ASSIGN_OR_CO_RETURN(PolicyChain chain, co_await ReadChain(parts->mail(), holder, defaults));
  PolicyEdit edit{.holder = holder, .before = chain.RowOf(holder.level), .after = {}};
  ASSIGN_OR_CO_RETURN(edit.after, EditedRow(chain, holder.level, request));
  CO_RETURN_IF_ERROR(co_await ResolveSentCopy(parts, holder.account, &request.caller(), &edit.before, &edit.after));
  chain.RowOf(holder.level) = edit.after;
  if (edit.Changes(Setting::kLoginNetworks))
    CO_RETURN_IF_ERROR(co_await CheckNoLockout(parts->mail(), request.caller(), &chain, holder.level));
  json::object answer = PolicyJson(chain, holder.level);
  answer["affected"].emplace_array();
  answer["warnings"] = WarningsOfPolicy(parts->site, chain.Effective());
  answer["silent_nodes"] = 0;
  if (request.dry_run) {
    if (ConcernsLogins(edit)) CO_RETURN_IF_ERROR(co_await Preview(parts->site, &edit, request.after, &answer));
    co_return answer;
  }
  if (edit.after != edit.before)
    CO_RETURN_IF_ERROR(
        co_await accounts::Commit(parts->site, chain.ChangesToStore(parts->mail()->site_table(), holder.level)));
  held.reset();
  // Also if nothing has changed, so that a command that was interrupted after its commit can be repeated.
  const std::string address = holder.account ? holder.account->address : "";
  co_await ReportSentCopy(parts, address, &request.caller(), &edit.before, &edit.after);
  const auto silent = co_await parts->every_node->RunAndListFailed("node.recheck_sessions", {{"address", address}});
  answer["silent_nodes"] = silent.size();
  co_return answer;
}

template <class Op>
Answer ShowPolicy(const AccountParts* parts, ConfiguredPolicy configured, Op request) {
  ASSIGN_OR_CO_RETURN(const PolicyHolder holder, co_await FindHolder(parts, request));
  ASSIGN_OR_CO_RETURN(const PolicyChain chain, co_await ReadChain(parts->mail(), holder, configured()));
  co_return PolicyJson(chain, holder.level);
}

template <class Op>
Answer SetPolicy(const AccountParts* parts, ConfiguredPolicy configured, Op request) {
  ASSIGN_OR_CO_RETURN(PolicyHolder holder, co_await FindHolder(parts, request));
  co_return co_await ChangePolicy(parts, std::move(holder), configured(), request);
}

// The draft as it would be stored, so that the preview refuses what saving would refuse.
Result<std::string> ParseDraft(Setting setting, std::string_view typed) {
  if (typed.find_first_not_of(" \t\r\n") == std::string_view::npos) return std::string();
  ASSIGN_OR_RETURN(const std::optional<accounts::PolicyEntry> entry, ParseSetting(setting, typed));
  return entry ? entry->text : std::string();
}

Answer PreviewFooter(const AccountParts* parts, op::PolicyPreview request) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  const accounts::Author author{.email = account.address, .address = account.address};
  const auto settings = request.signature ? accounts::kSignatureSettings : accounts::kFooterSettings;
  mail::Footer draft;
  ASSIGN_OR_CO_RETURN(draft.text, ParseDraft(settings.text, request.text));
  ASSIGN_OR_CO_RETURN(draft.html, ParseDraft(settings.html, request.html));
  CO_RETURN_IF_ERROR(co_await parts->mail()->AwaitSiteRevision());
  auto filling = draft.empty() ? accounts::FindFooter(parts->mail(), settings, author)
                               : accounts::FillTemplate(parts->mail(), draft, author);
  ASSIGN_OR_CO_RETURN(const mail::Footer footer, co_await std::move(filling));
  co_return json::object{{"text", footer.text}, {"html", footer.html}};
}

}  // namespace

void AddPolicyCommands(const AccountParts* parts, const ConfiguredPolicy& configured, CommandTable* table) {
  table->Add<op::PolicyShow>(ShowPolicy<op::PolicyShow>, parts, configured);
  table->Add<op::PolicyShowDomain>(ShowPolicy<op::PolicyShowDomain>, parts, configured);
  table->Add<op::PolicyShowAccount>(ShowPolicy<op::PolicyShowAccount>, parts, configured);
  table->Add<op::PolicySet>(SetPolicy<op::PolicySet>, parts, configured);
  table->Add<op::PolicySetDomain>(SetPolicy<op::PolicySetDomain>, parts, configured);
  table->Add<op::PolicySetAccount>(SetPolicy<op::PolicySetAccount>, parts, configured);
  table->Add<op::PolicyPreview>(PreviewFooter, parts);
}

}  // namespace admin
