#include "record_migrations/address_uses.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "accounts/actor_role.h"
#include "accounts/aliases.h"
#include "accounts/domain/rename.h"
#include "accounts/lifecycle/detached.h"
#include "accounts/lifecycle/removal.h"
#include "accounts/lifecycle/tombstone.h"
#include "accounts/login/api_tokens.h"
#include "accounts/policy.h"
#include "accounts/role.h"
#include "base/shell_word.h"
#include "base/text.h"
#include "mail/address/removed_address.h"
#include "record_migrations/audit_pages.h"
#include "record_migrations/migrations.h"

namespace record_migrations {
namespace {

using accounts::AccountPolicyRow;
using accounts::MailingList;
using accounts::Role;
using accounts::Tombstone;
using async::Task;
using base::Result;

// The key of a FinishedMigration that exists only if a setting was removed. Its time is that of their audit entries.
constexpr std::string_view kEndedSettingsKey = "address-uses-ended";
constexpr std::chrono::days kWarnsOfEndedFor{14};

struct AddressSetting {
  enum class Kind : std::uint8_t { kOwner, kRunBy, kSentCopy };

  Kind kind = Kind::kOwner;
  std::string holder;  // The list, or the account whose mail is copied.
  std::string address;
  // The account whose mail is copied, or the account whose undelete or restore would put it back into the list.
  store::AccountId account{};

  friend auto operator<=>(const AddressSetting&, const AddressSetting&) = default;
};

// How the audit log has each kind.
struct AuditedUse {
  AddressSetting::Kind kind;
  std::string_view set_by;  // An action.
  std::string_view member;  // The start of its value in the details.
  char end;
  std::string_view ended_by;  // The action that this migration writes, with the target "HOLDER ADDRESS".
};
// In the order of AddressSetting::Kind.
constexpr std::array kAuditedUses{
    AuditedUse{AddressSetting::Kind::kOwner, "list.add", R"("owner":")", '"', "upgrade.end_owner"},
    AuditedUse{AddressSetting::Kind::kRunBy, "list.add", R"("owners":[)", ']', "upgrade.end_run_by"},
    AuditedUse{AddressSetting::Kind::kSentCopy, "policy.sent_copy", R"("to":")", '"', "upgrade.end_sent_copy"}};

// An empty author stands for the command line.
using AuthorsOfUses = std::map<AddressSetting, std::set<std::string>>;

void AddOwners(const std::string& key, const MailingList& list, store::AccountId removed, AuthorsOfUses* uses) {
  const std::string holder = accounts::AddressOfAliasKey(key);
  if (!list.owner.empty()) uses->try_emplace({AddressSetting::Kind::kOwner, holder, list.owner, removed});
  for (const std::string& owner : list.owners)
    uses->try_emplace({AddressSetting::Kind::kRunBy, holder, owner, removed});
}

// Returns the address that a removed or purged account gets back, and an empty one if it cannot come back.
Task<Result<std::string>> FindOwnAddress(gateway::Client* mail, store::AccountId id) {
  const Result<store::Account> account = co_await mail->FindAccount(id);
  if (accounts::IsNotFound(account)) {
    const auto purged = accounts::FindRow<Tombstone>(mail->site_table(), accounts::KeyOf(id));
    co_return purged ? accounts::AddressAfterDomainRename(mail->site_table(), purged->address) : std::string();
  }
  CO_RETURN_IF_ERROR(account);
  const auto removal = accounts::FindRow<accounts::Removal>(mail->site_table(), accounts::KeyOf(id));
  if (removal) co_return accounts::AddressToReturnTo(mail->site_table(), *removal);
  co_return mail::IsRemovedAddress(account->address) ? std::string() : account->address;
}

using PoliciesByKey = std::vector<std::pair<std::string, AccountPolicyRow>>;

Result<> AddSettingsOfPurged(const std::string& key, const Tombstone& purged, AuthorsOfUses* uses,
                             PoliciesByKey* policies) {
  const std::string prefix = accounts::DetachedNameOf<MailingList>({});
  for (const auto& [name, bytes] : purged.rights) {
    if (!name.starts_with(prefix)) continue;
    ASSIGN_OR_RETURN(const auto taken, base::DecodeRecord<MailingList>(bytes));
    AddOwners(name.substr(prefix.size()), taken.record, accounts::AccountOfKey(key), uses);
  }
  for (const auto& [kind, bytes] : purged.settings) {
    if (kind != AccountPolicyRow::kName || purged.successor != store::AccountId()) continue;
    ASSIGN_OR_RETURN(auto policy, base::DecodeRecord<AccountPolicyRow>(bytes));
    policies->emplace_back(key, std::move(policy.record));
  }
  return {};
}

// The settings of removed and purged accounts are included, because an undelete or a restore brings them back.
Task<Result<AuthorsOfUses>> ListAddressSettings(const accounts::Site* site) {
  gateway::Client* const mail = site->mail;
  AuthorsOfUses uses;
  ASSIGN_OR_CO_RETURN(const auto lists, co_await accounts::ListAllRows<MailingList>(mail));
  for (const auto& [key, list] : lists) AddOwners(key, list, store::AccountId(), &uses);
  ASSIGN_OR_CO_RETURN(const auto removals, co_await accounts::ListAllRows<accounts::Removal>(mail));
  for (const auto& [id, removal] : removals) {
    const accounts::AccountChange removed{.account = {.id = accounts::AccountOfKey(id)}};
    const auto detached = co_await accounts::ListDetached<MailingList>(site, &removed);
    if (accounts::IsNotFound(detached)) continue;
    CO_RETURN_IF_ERROR(detached);
    for (const auto& [key, taken] : *detached) AddOwners(key, taken, removed.account.id, &uses);
  }
  ASSIGN_OR_CO_RETURN(PoliciesByKey policies, co_await accounts::ListAllRows<AccountPolicyRow>(mail));
  ASSIGN_OR_CO_RETURN(const auto tombstones, co_await accounts::ListAllRows<Tombstone>(mail));
  for (const auto& [key, purged] : tombstones) CO_RETURN_IF_ERROR(AddSettingsOfPurged(key, purged, &uses, &policies));
  for (const auto& [key, row] : policies) {
    const accounts::PolicyEntry* const copy = row.own.Find(accounts::Setting::kSentCopy);
    if (copy == nullptr || copy->value == 0) continue;
    const store::AccountId receiver_id = accounts::LatestIdOf(mail->site_table(), store::AccountId(copy->value));
    ASSIGN_OR_CO_RETURN(const std::string sender, co_await FindOwnAddress(mail, accounts::AccountOfKey(key)));
    ASSIGN_OR_CO_RETURN(const std::string receiver, co_await FindOwnAddress(mail, receiver_id));
    if (!sender.empty() && !receiver.empty())
      uses.try_emplace({AddressSetting::Kind::kSentCopy, sender, receiver, accounts::AccountOfKey(key)});
  }
  co_return uses;
}

std::string AddressAfterRenames(const store::SiteTable& table, std::string_view logged) {
  std::string address = CanonicalTarget(logged);
  if (address.empty()) return std::string(logged);
  return accounts::CurrentAddress(table, accounts::AddressAfterDomainRename(table, std::move(address)));
}

// The audit log has only addresses, which a removed account and its successor may have in common.
void NoteAuthorOf(AddressSetting made, const std::string& author, AuthorsOfUses* uses) {
  for (auto use = uses->lower_bound(made); use != uses->end(); ++use) {
    made.account = use->first.account;
    if (use->first != made) return;
    use->second.insert(author);
  }
}

// The details are searched and not parsed, because those of a long list are cut off.
void NoteAuthorOfUses(const store::SiteTable& table, const accounts::AuditEntry& entry, AuthorsOfUses* uses) {
  for (const AuditedUse& audited : kAuditedUses) {
    const std::size_t at = entry.details.find(audited.member);
    if (entry.action != audited.set_by || at == std::string::npos || !entry.error.empty()) continue;
    std::string_view rest = std::string_view(entry.details).substr(at + audited.member.size());
    for (std::string_view named = base::TakeUntil(&rest, audited.end); !named.empty();) {
      const AddressSetting made{audited.kind, AddressAfterRenames(table, entry.target),
                                AddressAfterRenames(table, base::TakeUntil(&named, '"'))};
      NoteAuthorOf(made, entry.source == "socket" ? "" : entry.actor, uses);
    }
  }
}

// Returns the role `user` for an author that is gone.
Task<Result<Role>> FindRoleOfAuthor(gateway::Client* mail, std::string author) {
  if (!author.empty() && !author.starts_with(accounts::kTokenActorPrefix))
    author = AddressAfterRenames(mail->site_table(), author);
  const Result<accounts::ActorRole> found = co_await accounts::FindActorRole(mail, std::move(author));
  if (accounts::IsNotFound(found) || (!found && found.error().code() == base::Errc::kDenied)) co_return Role();
  CO_RETURN_IF_ERROR(found);
  co_return found->role;
}

// Decides which settings were made by somebody who could not make them today.
class UseReview {
 public:
  explicit UseReview(const accounts::Site* site) : site_(site), mail_(site->mail) {}

  Task<Result<std::vector<AddressSetting>>> FindRefused() {
    std::vector<AddressSetting> refused;
    ASSIGN_OR_CO_RETURN(uses_, co_await ListAddressSettings(site_));
    if (uses_.empty()) co_return refused;
    CO_RETURN_IF_ERROR(co_await ReadAuthors());
    CO_RETURN_IF_ERROR(co_await ReadRoles());
    for (const auto& [use, authors] : uses_) {
      ASSIGN_OR_CO_RETURN(const bool is_refused, co_await IsRefused(use, authors));
      if (is_refused) refused.push_back(use);
    }
    co_return refused;
  }

 private:
  Task<Result<>> ReadAuthors() {
    for (std::string after;;) {
      ASSIGN_OR_CO_RETURN(const AuditPage page, co_await ReadAuditPage(site_, after));
      if (page.empty()) co_return Result<>();
      for (const auto& [key, entry] : page) {
        NoteAuthorOfUses(mail_->site_table(), entry, &uses_);
        has_delegated_ = has_delegated_ || entry.details.contains(R"("role":"domain-admin")");
      }
      after = page.back().first;
    }
  }

  Task<Result<>> ReadRoles() {
    ASSIGN_OR_CO_RETURN(const auto roles, co_await accounts::ListAllRows<Role>(mail_));
    for (const auto& [key, role] : roles) domain_roles_.push_back(role);
    ASSIGN_OR_CO_RETURN(const auto tokens,
                        co_await gateway::ListRecords<accounts::ApiToken>(mail_, store::kSiteTableAccount));
    for (const auto& [key, token] : tokens) domain_roles_.push_back(token.role);
    std::erase_if(domain_roles_, [](const Role& one) { return one.level != accounts::Level::kDomainAdministrator; });
    co_return Result<>();
  }

  // One author who may make the setting is enough, because anybody may send it back unchanged.
  Task<Result<bool>> IsRefused(AddressSetting use, std::set<std::string> authors) const {
    const std::string domain = site_->addresses()->TargetOf(accounts::DomainOf(use.holder));
    bool has_limited_author = false;
    for (const std::string& author : authors) {
      if (author == use.address && use.kind != AddressSetting::Kind::kSentCopy) co_return false;
      ASSIGN_OR_CO_RETURN(const Role role, co_await FindRoleOfAuthor(mail_, author));
      // An offboarding writes the remaining owners of any domain's list in the name of its caller.
      if (role.level < accounts::Level::kDomainAdministrator || !role.HasDomain(domain)) continue;
      ASSIGN_OR_CO_RETURN(const bool may_use, co_await MayUse(role, use.address));
      if (may_use) co_return false;
      has_limited_author = true;
    }
    if (has_limited_author) co_return true;
    const std::string used_domain = site_->addresses()->TargetOf(accounts::DomainOf(use.address));
    if (domain == used_domain) co_return false;
    // An author who has lost the role may have been a domain's administrator.
    if (!authors.empty() && has_delegated_) co_return true;
    co_return std::ranges::any_of(
        domain_roles_, [&](const Role& role) { return role.HasDomain(domain) && !role.HasDomain(used_domain); });
  }

  Task<Result<bool>> MayUse(Role role, std::string address) const {
    const Result<store::Account> account = co_await mail_->FindAccount(address);
    if (accounts::IsNotFound(account))
      co_return role.HasDomain(site_->addresses()->TargetOf(accounts::DomainOf(address)));
    CO_RETURN_IF_ERROR(account);
    co_return co_await accounts::MayManage(site_, std::move(role), *account);
  }

  const accounts::Site* site_;
  gateway::Client* mail_;
  AuthorsOfUses uses_;
  std::vector<Role> domain_roles_;
  bool has_delegated_ = false;  // The audit log tells of a domain's administrator.
};

void TakeOutOwner(const AddressSetting& use, MailingList* list) {
  if (use.kind == AddressSetting::Kind::kOwner) list->owner.clear();
  if (use.kind == AddressSetting::Kind::kRunBy) std::erase(list->owners, use.address);
}

void TakeOutSentCopy(accounts::PolicyRow* row) {
  std::erase_if(row->entries, [](const accounts::PolicyEntry& entry) {
    return entry.setting == std::to_underlying(accounts::Setting::kSentCopy);
  });
}

Result<> TakeOutOfTombstone(const AddressSetting& use, Tombstone* purged) {
  const std::string name = accounts::DetachedNameOf<MailingList>(accounts::AliasKey(use.holder));
  const auto right = std::ranges::find(purged->rights, name, &Tombstone::Records::value_type::first);
  if (use.kind != AddressSetting::Kind::kSentCopy && right != purged->rights.end()) {
    ASSIGN_OR_RETURN(auto taken, base::DecodeRecord<MailingList>(right->second));
    TakeOutOwner(use, &taken.record);
    right->second = base::EncodeRecord(taken.record, taken.unknown_fields);
    // An empty record would tell the restore that the list is gone.
    if (taken.record == MailingList()) purged->rights.erase(right);
  }
  for (auto& [kind, bytes] : purged->settings) {
    if (use.kind != AddressSetting::Kind::kSentCopy || kind != AccountPolicyRow::kName) continue;
    ASSIGN_OR_RETURN(auto policy, base::DecodeRecord<AccountPolicyRow>(bytes));
    TakeOutSentCopy(&policy.record.own);
    bytes = base::EncodeRecord(policy.record, policy.unknown_fields);
  }
  return {};
}

Task<Result<>> EndUseInTombstone(const accounts::Site* site, AddressSetting use) {
  const std::string key = accounts::KeyOf(use.account);
  ASSIGN_OR_CO_RETURN(std::optional<Tombstone> purged, co_await accounts::ReadRow<Tombstone>(site->mail, key));
  if (!purged) co_return Result<>();
  CO_RETURN_IF_ERROR(TakeOutOfTombstone(use, &*purged));
  co_return co_await accounts::Commit(site, {accounts::PutRow(key, *purged)});
}

Task<Result<>> EndUseInList(const accounts::Site* site, AddressSetting use) {
  const std::string key = accounts::AliasKey(use.holder);
  ASSIGN_OR_CO_RETURN(std::optional<MailingList> list, co_await accounts::ReadRow<MailingList>(site->mail, key));
  if (!list) co_return Result<>();
  TakeOutOwner(use, &*list);
  co_return co_await accounts::Commit(site, {accounts::PutRow(key, *list)});
}

Task<Result<>> EndDetachedUse(const accounts::Site* site, AddressSetting use) {
  const std::string key = accounts::AliasKey(use.holder);
  const accounts::AccountChange removed{.account = {.id = use.account}};
  ASSIGN_OR_CO_RETURN(auto detached, co_await accounts::ListDetached<MailingList>(site, &removed, key));
  if (detached.empty() || !detached.front().first.empty()) co_return Result<>();
  MailingList& taken = detached.front().second;
  TakeOutOwner(use, &taken);
  std::vector changes{accounts::PutDetached(key, taken)};
  // An empty record would tell the undelete that the list is gone.
  if (taken == MailingList()) changes.front().bytes.reset();
  CO_RETURN_IF_ERROR(co_await site->mail->ChangeValues(use.account, std::move(changes)));
  co_return Result<>();
}

Task<Result<>> EndUse(const accounts::Site* site, AddressSetting use) {
  if (use.account == store::AccountId()) co_return co_await EndUseInList(site, std::move(use));
  CO_RETURN_IF_ERROR(co_await EndUseInTombstone(site, use));
  const Result<store::Account> account = co_await site->mail->FindAccount(use.account);
  if (accounts::IsNotFound(account)) co_return Result<>();
  CO_RETURN_IF_ERROR(account);
  if (use.kind != AddressSetting::Kind::kSentCopy) co_return co_await EndDetachedUse(site, std::move(use));
  CO_RETURN_IF_ERROR(co_await site->mail->AwaitSiteRevision());
  const store::SiteTable& table = site->mail->site_table();
  accounts::PolicyChain chain = accounts::PolicyChain::Of(table, accounts::DomainOf(use.holder), use.account);
  for (const accounts::Setting setting : accounts::kTextSettings) chain.LoadText(table, setting);
  TakeOutSentCopy(&chain.account);
  co_return co_await accounts::Commit(site, chain.ChangesToStore(table, accounts::PolicyLevel::kAccount));
}

// Returns the command that makes the setting again. It is empty if the setting has a value again, or its list is gone.
Task<Result<std::string>> CommandToRestore(gateway::Client* mail, AddressSetting use) {
  const std::string holder = base::ShellWord(use.holder);
  const std::string address = base::ShellWord(use.address);
  if (use.kind == AddressSetting::Kind::kSentCopy) {
    ASSIGN_OR_CO_RETURN(const accounts::Policy policy, co_await accounts::FindPolicy(mail, use.holder));
    if (policy.IsOn(accounts::Setting::kSentCopy)) co_return std::string();
    co_return fmt::format("policy set --account {} --sent-copy {}", holder, address);
  }
  const auto list = accounts::FindRow<MailingList>(mail->site_table(), accounts::AliasKey(use.holder));
  if (!list) co_return std::string();
  if (use.kind == AddressSetting::Kind::kOwner)
    co_return list->owner.empty() ? fmt::format("list add {} --owner {}", holder, address) : std::string();
  if (std::ranges::count(list->owners, use.address) > 0) co_return std::string();
  std::string command = "list add " + holder;
  for (const std::string& owner : list->owners) command += " --run-by " + base::ShellWord(owner);
  co_return command + " --run-by " + address;
}

}  // namespace

// The audit entries come first, so that no setting goes unreported after a crash.
Task<Result<>> EndRefusedSettings(const accounts::Site* site) {
  const async::TaskLock::Held held = co_await site->changes->Take();
  UseReview review(site);
  ASSIGN_OR_CO_RETURN(const std::vector<AddressSetting> refused, co_await review.FindRefused());
  if (refused.empty()) co_return Result<>();
  const base::WallTime now = site->clock->WallNow();
  std::vector<store::ValueChange> entries;
  entries.reserve(refused.size());
  for (const AddressSetting& use : refused) {
    entries.push_back(
        accounts::AuditLog::RowOf({.time = now,
                                   .actor = "upgrade",
                                   .source = "socket",
                                   .action = std::string(kAuditedUses.at(std::to_underlying(use.kind)).ended_by),
                                   .target = use.holder + ' ' + use.address}));
  }
  CO_RETURN_IF_ERROR(co_await accounts::ChangeInBatches(site->mail, store::kAuditLogAccount, std::move(entries)));
  CO_RETURN_IF_ERROR(co_await accounts::Commit(site, {accounts::PutRow(kEndedSettingsKey, FinishedMigration{now})}));
  for (const AddressSetting& use : refused) CO_RETURN_IF_ERROR(co_await EndUse(site, use));
  co_return Result<>();
}

Task<Result<std::vector<std::string>>> WarningsOfEndedSettings(const accounts::Site* site) {
  std::vector<std::string> warnings;
  const auto ended = accounts::FindRow<FinishedMigration>(site->mail->site_table(), kEndedSettingsKey);
  if (!ended || site->clock->WallNow() > ended->time + kWarnsOfEndedFor) co_return warnings;
  const std::string after = accounts::AuditLog::KeyBefore(ended->time + std::chrono::microseconds(1));
  ASSIGN_OR_CO_RETURN(const AuditPage page, co_await ReadAuditPage(site, after));
  std::set<AddressSetting> uses;
  for (const auto& [key, entry] : page) {
    const auto* const audited = std::ranges::find(kAuditedUses, entry.action, &AuditedUse::ended_by);
    if (audited == kAuditedUses.end()) continue;
    std::string_view address = entry.target;
    const std::string_view holder = base::TakeUntil(&address, ' ');
    uses.insert({audited->kind, std::string(holder), std::string(address)});
  }
  for (const AddressSetting& use : uses) {
    ASSIGN_OR_CO_RETURN(const std::string command, co_await CommandToRestore(site->mail, use));
    if (command.empty()) continue;
    warnings.push_back(
        fmt::format("the upgrade has removed {} from the settings of {}, because a domain's administrator may not "
                    "name that address; if it was meant, run `posthorn {}`",
                    use.address, use.holder, command));
  }
  co_return warnings;
}

}  // namespace record_migrations
