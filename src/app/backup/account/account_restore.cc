#include "app/backup/account/account_restore.h"

#include <algorithm>
#include <set>

#include <boost/json/array.hpp>
#include <fmt/format.h>

#include "accounts/account_state.h"
#include "accounts/aliases.h"
#include "accounts/identity/binding.h"
#include "accounts/lifecycle/detached.h"
#include "accounts/lifecycle/tombstone.h"
#include "accounts/login/login_state.h"
#include "accounts/outbox.h"
#include "admin/control/json_values.h"
#include "admin/operations/restores.h"
#include "app/backup/account/collection_restore.h"
#include "app/backup/account/damage_repair.h"
#include "app/backup/account/lost_state.h"
#include "app/cli/pages.h"
#include "app/cli/text.h"
#include "base/base64.h"
#include "base/text.h"
#include "collections/saved_addresses.h"
#include "console/second_factor.h"
#include "filter/known/sender_lists.h"
#include "mail/shared_names.h"
#include "migration/folder_progress.h"
#include "sieve/account/script_layout.h"
#include "store/account_record.h"
#include "store/names.h"
#include "store/sharing/access_list.h"
#include "store/special_use.h"
#include "transfer/special_folders.h"

namespace app {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;

namespace {

bool HasSubfolders(const AccountListing& account, std::string_view name) {
  return std::ranges::any_of(
      account.mailboxes, [name](const AccountMailbox& mailbox) { return store::IsBelow(mailbox.target.name, name); });
}

std::string DefaultNameOf(store::SpecialUse use) {
  const std::vector<store::SpecialName> names = store::ChooseSpecialNames({});
  return std::ranges::find(names, use, &store::SpecialName::first)->second;
}

// The access list also says whether the account is a team. Its grants come from the tombstone.
Result<std::string> BytesToRestore(const store::AccountValue& value) {
  if (value.name == store::kActiveScript) return sieve::ActiveScriptToRestore(value);
  if (value.name != store::kAccessListName) return value.bytes;
  ASSIGN_OR_RETURN(const auto list, store::DecodeValue<store::AccessList>(value));
  return base::EncodeRecord(store::AccessList{.is_team = list.record.is_team});
}

bool IsRestoredValue(std::string_view name) {
  using enum accounts::Outcome;
  const accounts::StateRow* const state = accounts::FindStateOfRecord(name);
  // The properties of a collection come back with it, and the saved addresses follow from the cards that do.
  if (name.starts_with(collections::Properties::kName) || name == collections::SavedAddresses::kName) return false;
  if (state == nullptr) return !name.starts_with(accounts::kDetachedPrefix);
  return name == store::kAccessListName || state->restore.outcome == kRestored ||
         (state->restore.outcome == kUnlessRevoked && !state->restore.has_handler);
}

// For accounts::FolderMapping. Empty: a folder could not be matched, and so might lack its restrictions.
json::array MapFoldersByName(const store::SalvagedAccount& saved, const AccountListing& account,
                             const std::map<std::uint32_t, std::uint32_t>& collections) {
  json::array folders;
  for (const store::Mailbox& mailbox : saved.mailboxes) {
    if (!mailbox.exists || store::NumberOf(mailbox.id) == 0) continue;
    const AccountMailbox* const now = MailboxNamed(account, mailbox.name);
    if (now == nullptr || mailbox.uid_validity == 0 || folders.size() == admin::op::kRestoredFoldersMax) return {};
    folders.emplace_back(fmt::format("{} {}", mailbox.uid_validity, now->target.uid_validity));
  }
  // A grant on a collection restricts nothing, so one without a match is only lost.
  for (const auto& [then, now] : collections) {
    if (then != 0 && folders.size() < admin::op::kRestoredFoldersMax)
      folders.emplace_back(fmt::format("{} {}", then, now));
  }
  return folders;
}

}  // namespace

bool RestoreReport::HasChanges() const {
  return account_created || account_undeleted || quota_restored || !mailboxes_created.empty() ||
         mail.imported + mail.flags_changed + subscriptions + senders + values + repaired + collections.collections +
                 collections.objects + collections.replaced >
             0;
}

json::object ToJson(const RestoreReport& report) {
  json::object out = ToJson(report.mail);
  out["account_created"] = report.account_created;
  out["account_undeleted"] = report.account_undeleted;
  out["mailboxes_created"] = admin::JsonTexts(report.mailboxes_created);
  out["subscriptions"] = report.subscriptions;
  out["quota_restored"] = report.quota_restored;
  out["senders"] = report.senders;
  out["values"] = report.values;
  out["repaired"] = report.repaired;
  out["collections_created"] = report.collections.collections;
  out["objects"] = report.collections.objects;
  out["objects_replaced"] = report.collections.replaced;
  return out;
}

Result<RestoreReport> AccountRestore::Run() {
  Result<RestoreReport> report = Restore();
  if (!is_locked_for_restore_) return report;
  if (report) {
    RETURN_IF_ERROR(node_->Call("user.unlock", {{"address", address()}}));
  } else {
    tell_(
        Printable(fmt::format("{0} stays locked: repeat the restore, then run `posthorn user unlock {0}`", address())));
  }
  return report;
}

Result<RestoreReport> AccountRestore::RunForShard() {
  ASSIGN_OR_RETURN(const AccountListing before, ListAccount(node_, address()));
  RETURN_IF_ERROR(RepairMail(before));
  RETURN_IF_ERROR(RestoreMail(before, RelationOf(before, saved())));
  return report_;
}

Result<RestoreReport> AccountRestore::Restore() {
  if (plan_.current.state == AccountFate::kErased && !plan_.confirms_erased) {
    return Error(
        Errc::kDenied,
        source_->address() +
            " was erased after this backup, so its mail may have to stay deleted; to restore it all the same, add --confirm-erased");
  }
  RestoredAccess access = RestoredAccess::OfNewAccount(saved(), plan_.current);
  const bool exists = plan_.current.state == AccountFate::kPresent;
  ASSIGN_OR_RETURN(const bool has_other_password, exists ? false : CreateGuardedAccount(access));
  ASSIGN_OR_RETURN(const AccountListing before, ListAccount(node_, address()));
  ASSIGN_OR_RETURN(pop3::UidlFormat uidl_format, pop3::UidlFormat::Parse(before.uidl_format));
  source_->set_uidl_format(std::move(uidl_format));
  const Relation relation = report_.account_created ? Relation::kOther : RelationOf(before, saved());
  // An account that an earlier restore has created may have a new UIDVALIDITY, but it has the backup's password.
  // A tombstone would have led to it.
  const bool is_newcomer = has_other_password || (plan_.current.has_tombstone() && !report_.account_created);
  if (relation == Relation::kOther && is_newcomer) RETURN_IF_ERROR(CheckMerge());
  if (relation != Relation::kSame && !is_newcomer) RETURN_IF_ERROR(RestoreBinding(access));
  // Before the mail: a value may restrict who can log in and read it, and a repeat after an interruption adds nothing
  // that may have been revoked.
  const bool restores_values = report_.account_created || (source_->selects_all() && relation != Relation::kSame);
  if (restores_values) {
    if (!report_.account_created) {
      ASSIGN_OR_RETURN(access, RestoredAccess::OfExistingAccount(node_, address(), saved(), plan_.current));
    }
    RETURN_IF_ERROR(RestoreValues(access));
    RETURN_IF_ERROR(Tolerate("the sender allowlist and blocklist", RestoreSenders(access)));
    for (const std::string& sentence : access.Describe(node_, address())) tell_(Printable(sentence));
  }
  RETURN_IF_ERROR(RestoreContents(before, relation));
  if (source_->selects_all()) RETURN_IF_ERROR(Tolerate("the calendars and address books", RestoreCollections()));
  if (restores_values) RETURN_IF_ERROR(RestoreDueWork(access));
  ASSIGN_OR_RETURN(const AccountListing after, ListAccount(node_, address()));
  CountChanges(before, after);
  RETURN_IF_ERROR(Tolerate("the record of migrated mail", RestoreMigrationProgress(after)));
  ASSIGN_OR_RETURN(const json::object rights, Finish(after));
  for (const std::string& warning : TextsOf(rights, "warnings")) tell_(Printable(warning));
  if (report_.account_created || (source_->selects_all() && relation == Relation::kOther && !exists)) {
    for (const std::string& sentence : DescribeLostState(&source_->reader(), rights)) tell_(Printable(sentence));
  }
  return report_;
}

// A repeated restore gives an existing account no second factor, so an interruption must not leave it open without one.
// And a group may open folders to it that only the rights in its tombstone hide.
Result<bool> AccountRestore::CreateGuardedAccount(const RestoredAccess& access) {
  const auto factor = std::ranges::find(access.values(), console::SecondFactor::kName, &store::AccountValue::name);
  store::Credentials credentials = access.credentials();
  accounts::LoginState login = accounts::LoginState::Of(credentials.password_hash);
  const bool has_factor = factor != access.values().end();
  if (login.is_locked || (!has_factor && !plan_.current.has_tombstone())) return CreateAccount(credentials);
  login.is_locked = true;
  credentials.password_hash = login.ToStored();
  ASSIGN_OR_RETURN(const bool has_other_password, CreateAccount(credentials));
  is_locked_for_restore_ = report_.account_created;
  if (!report_.account_created || !has_factor) return has_other_password;
  if (const Result<> stored = RestoreValue(*factor); !stored)
    return Error(stored.error()).In("restore the second factor of " + address());
  return has_other_password;
}

Result<bool> AccountRestore::CreateAccount(const store::Credentials& credentials) {
  json::object arguments{{"address", address()}};
  if (plan_.current.has_tombstone()) {
    arguments = IdentityArguments(saved(), address());
    arguments["confirm_erased"] = plan_.confirms_erased;
  }
  arguments["password_hash"] = credentials.password_hash;
  arguments["scram_keys"] = credentials.scram_keys;
  const auto& rows = source_->reader().ReadSettings().site_rows;
  if (!rows) RETURN_IF_ERROR(Tolerate("the app password rule and the account's policy", Error(rows.error())));
  for (const store::AccountValue& row : rows.value_or(std::vector<store::AccountValue>())) {
    const std::string_view kind = KindOfRowOf(row, saved().id);
    if (!accounts::IsRestoredSetting(kind)) continue;
    arguments.emplace("rows", json::array())
        .first->value()
        .as_array()
        .emplace_back(fmt::format("{} {}", kind, base::EncodeBase64(row.bytes)));
  }
  ASSIGN_OR_RETURN(const json::object answer, node_->Call("user.restore", arguments));
  report_.account_created = FlagOf(answer, "made");
  if (FlagOf(answer, "bypassed")) {
    tell_(Printable(fmt::format(
        "{0} gets no new mail: an alias or mail.postmaster sends that elsewhere; see `posthorn config resolve {0}`",
        address())));
  }
  return FlagOf(answer, "other_password");
}

Result<> AccountRestore::CheckMerge() {
  const std::string fact = address() + " is not the account of the backup, but a later one with the same address";
  if (!plan_.may_merge) return Error(Errc::kExists, fact + "; if it is the same person's, add --force");
  tell_(Printable(fact + "; it gets the earlier one's mail and rules"));
  return {};
}

// Until the account is bound, a lookup binds it to whoever has its address in the directory now.
Result<> AccountRestore::RestoreBinding(const RestoredAccess& access) {
  using accounts::Binding;
  const auto value = std::ranges::find(access.values(), Binding::kName, &store::AccountValue::name);
  if (value == access.values().end()) return {};
  ASSIGN_OR_RETURN(const auto wanted, store::DecodeValue<Binding>(*value));
  RETURN_IF_ERROR(RestoreValue(*value));
  ASSIGN_OR_RETURN(const json::object stored,
                   node_->Call("user.values.get", {{"address", address()}, {"name", value->name}}));
  ASSIGN_OR_RETURN(const std::string bytes, base::DecodeBase64(TextOf(stored, "base64")));
  ASSIGN_OR_RETURN(const auto present, base::DecodeRecord<Binding>(bytes));
  const directory::UserId& id = wanted.record.id;
  if (id.value.empty() || present.record.id.source != id.source || present.record.id == id) return {};
  // This command's --force was not given for that.
  if (plan_.may_merge && !report_.account_created) return {};
  return Error(
      Errc::kExists,
      address() +
          " belongs to another user of the directory than in the backup; if that is the same person, repeat this with --force");
}

Result<> AccountRestore::RestoreValues(const RestoredAccess& access) {
  for (const store::AccountValue& value : access.values()) {
    if (!IsRestoredValue(value.name) || value.name.starts_with(store::kDuePrefix)) continue;
    if (value.name.starts_with(accounts::SubmittedMail::kName))
      RETURN_IF_ERROR(Tolerate("the scheduled mail " + value.name, RestoreScheduledMail(value)));
    RETURN_IF_ERROR(Tolerate("the value " + value.name, RestoreValue(value)));
  }
  for (const std::string& name : saved().values.withheld) {
    RETURN_IF_ERROR(
        Tolerate("the value " + name,
                 Error(Errc::kCorrupt,
                       "the backup's log is damaged, and a lost entry may have revoked this secret; set it again")));
  }
  return {};
}

// It may begin at once, so it comes after the mail: a snooze would not find its Email, and a notice would take a UID.
Result<> AccountRestore::RestoreDueWork(const RestoredAccess& access) {
  for (const store::AccountValue& value : access.values()) {
    if (IsRestoredValue(value.name) && value.name.starts_with(store::kDuePrefix))
      RETURN_IF_ERROR(Tolerate("the value " + value.name, RestoreValue(value)));
  }
  return {};
}

Result<> AccountRestore::RestoreScheduledMail(const store::AccountValue& value) {
  ASSIGN_OR_RETURN(const auto decoded, store::DecodeValue<accounts::SubmittedMail>(value));
  if (decoded.record.is_final()) return {};
  const accounts::OutboxEntry entry{.id = value.name.substr(accounts::SubmittedMail::kName.size())};
  ASSIGN_OR_RETURN(const std::string bytes, source_->reader().ReadOutgoing(entry.number()));
  RETURN_IF_ERROR(node_->CallWithBody("scheduled.restore", {{"address", address()}, {"id", entry.id}}, {bytes}));
  tell_(fmt::format("the scheduled mail {} is held; see `posthorn scheduled list`", entry.id));
  return {};
}

Result<> AccountRestore::RestoreValue(const store::AccountValue& value) {
  ASSIGN_OR_RETURN(const std::string bytes, BytesToRestore(value));
  const json::object arguments{{"address", address()}, {"name", value.name}, {"if_revision", store::kNoRevision}};
  const Result<json::object> set = node_->CallWithBody("user.values.set", arguments, {bytes});
  if (set) report_.values += 1;
  return set || set.error().code() == Errc::kExists ? Result<>() : Result<>(Error(set.error()));
}

// A migration skips what these records call copied, so they come back only when all mail of the backup is here.
Result<> AccountRestore::RestoreMigrationProgress(const AccountListing& account) {
  using migration::FolderProgress;
  if (!source_->selects_all() || report_.mail.failed > 0) return {};
  for (store::AccountValue value : saved().values.values) {
    if (!value.name.starts_with(FolderProgress::kName)) continue;
    ASSIGN_OR_RETURN(auto decoded, store::DecodeValue<FolderProgress>(value));
    FolderProgress& progress = decoded.record;
    // An older release has not noted whose folder it was, and may have skipped messages.
    if (progress.login.empty()) continue;
    const auto then = std::ranges::find(saved().mailboxes, progress.mailbox, &store::Mailbox::id);
    const bool had_mailbox = then != saved().mailboxes.end() && then->exists;
    const AccountMailbox* const now = had_mailbox ? MailboxNamed(account, then->name) : nullptr;
    progress.ReplaceMailbox(
        store::MailboxId(now == nullptr ? 0 : base::ParseNumber<std::uint64_t>(now->id).value_or(0)));
    value.bytes = base::EncodeRecord(progress);
    RETURN_IF_ERROR(RestoreValue(value));
  }
  return {};
}

Result<> AccountRestore::RestoreContents(const AccountListing& before, Relation relation) {
  for (const store::Mailbox& mailbox : saved().mailboxes) {
    // No name gives a mailbox the use for snoozed mail. RestoreJmapProperties() does.
    const bool has_default_name = mailbox.use != store::SpecialUse::kNone && mailbox.use != store::SpecialUse::kSnoozed;
    if (!has_default_name || !source_->IsSelected(mailbox.name)) continue;
    RETURN_IF_ERROR(Tolerate("the special use of " + mailbox.name, RestoreSpecialUse(mailbox, relation)));
  }
  if (!report_.account_created) RETURN_IF_ERROR(RepairMail(before));
  RETURN_IF_ERROR(RestoreMail(before, relation));
  RETURN_IF_ERROR(RestoreJmapProperties(before, relation));
  RETURN_IF_ERROR(Tolerate("the subscriptions", RestoreSubscriptions()));
  if (!report_.account_created && !source_->selects_all()) return {};
  // After the mail: a quota warning that arrived meanwhile would take the UID of a restored mail.
  return Tolerate("the quota", RestoreQuota(relation));
}

Result<> AccountRestore::RestoreCollections() {
  CollectionRestore restore(node_, address(), &source_->reader(), tell_);
  Result<> outcome = restore.Run(plan_.replaces_objects);
  report_.collections = restore.counts();
  report_.mail.failed += restore.counts().damaged;
  restored_collections_ = restore.uid_validities();
  return outcome;
}

// The rights come last: grants need the folders, and mail to an alias would take the UID of a restored mail.
Result<json::object> AccountRestore::Finish(const AccountListing& account) {
  json::object arguments = IdentityArguments(saved(), address());
  // Another site has given the same id to somebody else.
  if (plan_.current.state == AccountFate::kUnknown) arguments["saved_id"] = accounts::KeyOf({});
  arguments["run"] = source_->run().name;
  arguments["selection"] = admin::JsonText(source_->DescribeSelection());
  arguments["mails"] = report_.mail.imported + report_.repaired;
  if (source_->selects_all()) arguments["folders"] = MapFoldersByName(saved(), account, restored_collections_);
  return node_->Call("user.finish_restore", arguments);
}

// The store gives a use to a mailbox that is created under the default name, and the use follows a rename. So a user's
// "Gesendet" comes back as it came about: as a "Sent" that is renamed.
Result<> AccountRestore::RestoreSpecialUse(const store::Mailbox& saved, Relation relation) {
  ASSIGN_OR_RETURN(const AccountListing account, ListAccount(node_, address()));
  if (MailboxNamed(account, saved.name) != nullptr || HasSubfolders(account, saved.name)) return {};
  const auto holder = std::ranges::find(account.mailboxes, transfer::NameOfUse(saved.use), &AccountMailbox::use);
  const bool has_holder = holder != account.mailboxes.end();
  // Only the untouched default of a new account makes way. Any other mailbox is the user's later choice.
  if (has_holder && (relation != Relation::kOther || holder->target.uid_next != 1)) return {};
  const std::string from = has_holder ? holder->target.name : DefaultNameOf(saved.use);
  if (from == saved.name) return {};
  if (HasSubfolders(account, from) || (!has_holder && MailboxNamed(account, from) != nullptr)) {
    return Error(Errc::kExists, fmt::format("the mailbox {} is in the way", from));
  }
  if (!has_holder) RETURN_IF_ERROR(node_->Call("mailbox.prepare", {{"address", address()}, {"mailbox", from}}));
  RETURN_IF_ERROR(node_->Call("mailbox.rename", {{"address", address()}, {"mailbox", from}, {"to", saved.name}}));
  return has_holder ? Subscribe(from, false) : Result<>();
}

Result<> AccountRestore::RepairMail(const AccountListing& account) {
  DamageRepair repair(node_, source_, tell_);
  RETURN_IF_ERROR(Tolerate("damaged mail", repair.Run(account)));
  report_.repaired = repair.repaired();
  report_.mail.failed += repair.failed();
  return {};
}

Result<> AccountRestore::RestoreMail(const AccountListing& account, Relation relation) {
  ImportOptions options{.address = address(), .brings_deleted = true, .is_backup = true};
  options.is_own_backup = relation != Relation::kOther;
  options.skips_lost_uids = relation != Relation::kSame;
  ASSIGN_OR_RETURN(const json::object withdrawn,
                   node_->Call("withdraw.mail_ids", {{"account", accounts::KeyOf(IdOf(account))}}));
  for (std::string& mail_id : TextsOf(withdrawn, "mail_ids")) options.withdrawn.insert(std::move(mail_id));
  if (!source_->selects_all()) {
    for (const BackupSource::Selected& selected : source_->selected()) options.mailboxes.push_back(selected.mailbox);
  }
  const std::uint64_t failed_before = report_.mail.failed;
  ASSIGN_OR_RETURN(report_.mail, ImportRun(node_, source_, std::move(options), progress_, tell_).Run());
  report_.mail.failed += failed_before;
  return {};
}

// A mailbox that was in use before the restore keeps what its user has chosen since the backup.
Result<> AccountRestore::RestoreJmapProperties(const AccountListing& before, Relation relation) {
  ASSIGN_OR_RETURN(const AccountListing account, ListAccount(node_, address()));
  const bool lacks_snoozed = std::ranges::count(account.mailboxes, transfer::NameOfUse(store::SpecialUse::kSnoozed),
                                                &AccountMailbox::use) == 0;
  for (const store::Mailbox& mailbox : saved().mailboxes) {
    if (!source_->IsSelected(mailbox.name) || MailboxNamed(account, mailbox.name) == nullptr) continue;
    const AccountMailbox* const earlier = MailboxNamed(before, mailbox.name);
    if (earlier != nullptr && (relation != Relation::kOther || earlier->target.uid_next != 1)) continue;
    const auto order = saved().sort_orders.find(mailbox.name);
    const std::uint32_t sort_order = order == saved().sort_orders.end() ? 0 : order->second;
    const bool is_for_snoozed = lacks_snoozed && mailbox.use == store::SpecialUse::kSnoozed;
    if (sort_order == 0 && !is_for_snoozed) continue;
    const Result<json::object> set = node_->Call("mailbox.restore_properties", {{"address", address()},
                                                                                {"mailbox", mailbox.name},
                                                                                {"sort_order", sort_order},
                                                                                {"for_snoozed", is_for_snoozed}});
    if (!set) RETURN_IF_ERROR(Tolerate("the sort order and role of " + mailbox.name, Error(set.error())));
  }
  return {};
}

// The import has subscribed the selected mailboxes. That leaves their parents, names that are no mailboxes, and the
// defaults of a new account that its user had unsubscribed.
Result<> AccountRestore::RestoreSubscriptions() {
  ASSIGN_OR_RETURN(const AccountListing account, ListAccount(node_, address()));
  std::set<std::string_view> parents;
  for (const BackupSource::Selected& selected : source_->selected()) {
    for (const std::string_view parent : store::ParentNames(selected.mailbox)) parents.insert(parent);
  }
  for (const store::Mailbox& mailbox : saved().mailboxes) {
    if (mailbox.subscribed == account.subscriptions.contains(mailbox.name)) continue;
    // These come back with the rights, and their owners' addresses may have changed.
    if (!mailbox.exists &&
        (mailbox.name.starts_with(mail::kOtherUsersPrefix) || mailbox.name.starts_with(mail::kTeamsPrefix)))
      continue;
    const bool is_parent = parents.contains(mailbox.name) && MailboxNamed(account, mailbox.name) != nullptr;
    const bool is_bare_name = !mailbox.exists && source_->selects_all();
    if (mailbox.subscribed ? is_parent || is_bare_name : report_.account_created) {
      RETURN_IF_ERROR(Subscribe(mailbox.name, mailbox.subscribed));
    }
  }
  return {};
}

Result<> AccountRestore::Subscribe(const std::string& mailbox, bool is_subscribed) {
  RETURN_IF_ERROR(
      node_->Call("mailbox.subscribe", {{"address", address()}, {"mailbox", mailbox}, {"subscribed", is_subscribed}}));
  return {};
}

Result<> AccountRestore::RestoreQuota(Relation relation) {
  const store::OwnQuota& quota = saved().own_quota;
  if (quota == store::OwnQuota()) return {};
  ASSIGN_OR_RETURN(const json::object now, node_->Call("user.quota", {{"address", address()}}));
  json::object missing;
  std::string differing;
  for (const auto& [unit, limit] : {std::pair("bytes", quota.bytes), std::pair("mails", quota.mails)}) {
    const std::string name = fmt::format("{}_max", unit);
    const bool has_own = FlagOf(now, "own_" + name);
    if (!limit.has_value() || (has_own && NumberOf(now, name) == *limit)) continue;
    const std::string text = *limit == 0 ? "none" : std::to_string(*limit);
    if (has_own || relation == Relation::kSame) {
      differing += fmt::format(" --{} {}", unit, text);
    } else {
      missing[name] = text;
    }
  }
  if (!differing.empty()) {
    tell_(Printable(fmt::format("the account keeps its present quota; `posthorn user quota {}{}` sets the backup's",
                                address(), differing)));
  }
  if (missing.empty()) return {};
  missing["address"] = address();
  RETURN_IF_ERROR(node_->Call("user.quota", missing));
  report_.quota_restored = true;
  return {};
}

Result<> AccountRestore::RestoreSenders(const RestoredAccess& access) {
  using filter::known::SenderLists;
  if (!source_->reader().ReadSettings().has_older_senders) {
    tell_(
        "this node's backup lacks allowlist and blocklist entries that an earlier release has made, because other "
        "nodes store them; those that the cluster has now stay in force");
  }
  ASSIGN_OR_RETURN(const std::vector<SenderLists::Entry> entries, source_->reader().ReadSettings().listed_senders);
  if (entries.empty()) return {};
  ASSIGN_OR_RETURN(const bool has_lost_owner, HasLostOwner(node_, address(), saved()));
  if (has_lost_owner) {
    tell_("the allowlist and blocklist are not restored, because the account was offboarded or made a team since");
    return {};
  }
  ASSIGN_OR_RETURN(const json::object now, node_->Call("senders.list", {{"user", address()}}));
  std::set<std::string> listed;
  for (const json::object& row : RowsOf(now, "senders")) listed.insert(TextOf(row, "sender"));
  const bool doubts_allowlist = access.MayHaveBeenSecured();
  std::vector<std::string> left_out;
  for (const SenderLists::Entry& entry : entries) {
    if (!listed.insert(entry.sender).second) continue;
    if (doubts_allowlist && entry.opinion == filter::known::Opinion::kGood) {
      left_out.push_back(entry.sender);
      continue;
    }
    RETURN_IF_ERROR(node_->Call("senders.put",
                                {{"sender", entry.sender}, {"opinion", ToString(entry.opinion)}, {"user", address()}}));
    report_.senders += 1;
  }
  if (!left_out.empty()) {
    tell_(Printable(fmt::format("the allowlist ({}) is not restored, because the account may have been secured since",
                                accounts::NameSome(left_out))));
  }
  return {};
}

Result<> AccountRestore::Tolerate(std::string_view what, Result<> outcome) {
  if (outcome || transfer::IsOfConnection(outcome.error())) return outcome;
  report_.mail.failed += 1;
  tell_(Printable(fmt::format("{} could not be restored: {}", what, outcome.error().message())));
  return {};
}

void AccountRestore::CountChanges(const AccountListing& before, const AccountListing& after) {
  std::set<std::string_view> known;
  for (const AccountMailbox& mailbox : before.mailboxes) known.insert(mailbox.target.name);
  for (const AccountMailbox& mailbox : after.mailboxes) {
    if (!known.contains(mailbox.target.name)) report_.mailboxes_created.push_back(mailbox.target.name);
  }
  for (const std::string& name : after.subscriptions)
    report_.subscriptions += before.subscriptions.contains(name) ? 0 : 1;
}

}  // namespace app
