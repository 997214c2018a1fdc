#include "app/backup/account/current_account.h"

#include <algorithm>
#include <array>
#include <memory>
#include <vector>

#include "accounts/domain/domain_identity.h"
#include "accounts/lifecycle/removal.h"
#include "app/cli/pages.h"
#include "base/base64.h"
#include "base/text.h"
#include "store/names.h"
#include "store/site_table.h"

namespace app {

namespace json = boost::json;
using base::Errc;
using base::Result;

namespace {

std::uint32_t InboxValidityOf(const store::SalvagedAccount& saved) {
  const auto inbox = std::ranges::find(saved.mailboxes, store::kInbox, &store::Mailbox::name);
  return inbox == saved.mailboxes.end() ? 0 : inbox->uid_validity;
}

bool HasInboxHadMail(const store::SalvagedAccount& saved) {
  const auto inbox = std::ranges::find(saved.mailboxes, store::kInbox, &store::Mailbox::name);
  return inbox != saved.mailboxes.end() && inbox->uid_next > 1;
}

Result<CurrentAccount> AskFate(TransferNode* node, const backup::SavedAccount& saved) {
  constexpr std::array<std::string_view, 5> kStates{"unknown", "present", "removed", "purged", "erased"};
  ASSIGN_OR_RETURN(const json::object fate, node->Call("user.fate", IdentityArguments(saved, saved.address)));
  const auto* const state = std::ranges::find(kStates, TextOf(fate, "state"));
  if (state == kStates.end()) return CurrentAccount();
  ASSIGN_OR_RETURN(std::string digests, base::DecodeBase64(TextOf(fate, "access_digests")));
  return CurrentAccount{.state = static_cast<AccountFate>(state - kStates.begin()),
                        .id = accounts::AccountOfKey(TextOf(fate, "id")),
                        .address = TextOf(fate, "address"),
                        .was_locked = FlagOf(fate, "locked"),
                        .access_digests = std::move(digests)};
}

// The segment format names a volume and no site. In a cluster, each node has a volume of its own.
Result<bool> MayBeOfOwnSite(TransferNode* node, const BackupSource& source, const std::string& export_id) {
  const Result<bool> is_own = IsOwnSite(node, source.reader().SiteId());
  if (!is_own && is_own.error().code() != Errc::kInvalid) return is_own;
  if (is_own && (*is_own || !source.run().is_segments())) return is_own;
  if (export_id == source.ExportId()) return true;
  const Result<json::object> cluster = node->Call("cluster.status", {});
  return cluster || cluster.error().code() != Errc::kNotFound;
}

bool HasHadAddress(TransferNode* node, const CurrentAccount& current, const std::string& address) {
  if (current.address == address) return true;
  if (current.state != AccountFate::kPresent) return false;
  const Result<json::object> person = node->Call("user.show", {{"address", current.address}});
  return person && std::ranges::count(TextsOf(*person, "former_addresses"), address) > 0;
}

std::string DomainIdInBackup(const std::vector<store::AccountValue>& site_rows, std::string_view domain) {
  const auto table = std::make_unique<store::SiteTable>();
  for (const store::AccountValue& row : site_rows) table->Put(row.name, row.bytes);
  return accounts::DomainIdOf(*table, domain);
}

// Empty: the node has no domain with this id.
Result<std::string> FindDomainName(TransferNode* node, const std::string& id) {
  std::string after;
  do {
    const auto page = node->Call("domain.list", {{"after", after}});
    if (!page && page.error().code() == Errc::kInvalid) break;  // The coordinator's release lacks the command.
    RETURN_IF_ERROR(page);
    for (const json::object& domain : RowsOf(*page, "domains")) {
      // During a rename both names have the id.
      if (TextOf(domain, "id") == id && !domain.contains("renamed_to")) return TextOf(domain, "domain");
    }
    after = TextOf(*page, "next");
  } while (!after.empty());
  return std::string();
}

}  // namespace

// An INBOX cannot be deleted or renamed, and has the id of its account.
Relation RelationOf(const AccountListing& account, const store::SalvagedAccount& saved) {
  const AccountMailbox* const inbox = MailboxNamed(account, store::kInbox);
  if (inbox == nullptr || inbox->target.uid_validity != InboxValidityOf(saved)) return Relation::kOther;
  return IdOf(account) == saved.id ? Relation::kSame : Relation::kRestored;
}

const AccountMailbox* MailboxNamed(const AccountListing& account, std::string_view name) {
  const auto found = std::ranges::find_if(
      account.mailboxes, [name](const AccountMailbox& mailbox) { return mailbox.target.name == name; });
  return found == account.mailboxes.end() ? nullptr : &*found;
}

store::AccountId IdOf(const AccountListing& account) {
  const AccountMailbox* const inbox = MailboxNamed(account, store::kInbox);
  return store::AccountId(inbox == nullptr ? 0 : base::ParseNumber<std::uint64_t>(inbox->id).value_or(0));
}

Result<CurrentAccount> FindCurrentAccount(TransferNode* node, const BackupSource& source) {
  ASSIGN_OR_RETURN(CurrentAccount current, AskFate(node, source.account()));
  if (current.state == AccountFate::kUnknown) return current;
  AccountListing account;
  if (!current.has_tombstone()) {
    const bool is_removed = current.state == AccountFate::kRemoved;
    ASSIGN_OR_RETURN(account, ListAccount(node, is_removed ? accounts::RemovedAddressOf(current.id) : current.address));
    // After a restore or a rollback, an id of the abandoned history can be given again. And an import can give an empty
    // INBOX another UIDVALIDITY.
    if (current.id == source.account().id && RelationOf(account, source.account()) != Relation::kSame &&
        (HasInboxHadMail(source.account()) || !HasHadAddress(node, current, source.address())))
      return CurrentAccount();
  }
  // Another site has given the same ids to other people, and in the same second also the same UIDVALIDITY.
  ASSIGN_OR_RETURN(const bool is_own, MayBeOfOwnSite(node, source, account.export_id));
  return is_own ? current : CurrentAccount();
}

json::object IdentityArguments(store::AccountId id, std::uint32_t inbox_uid_validity, const std::string& address) {
  return {{"address", address}, {"saved_id", accounts::KeyOf(id)}, {"inbox_uid_validity", inbox_uid_validity}};
}

json::object IdentityArguments(const store::SalvagedAccount& saved, const std::string& address) {
  return IdentityArguments(saved.id, InboxValidityOf(saved), address);
}

Result<bool> IsOwnSite(TransferNode* node, const std::string& site) {
  ASSIGN_OR_RETURN(const json::object answer, node->Call("backup.site", {}));
  return TextOf(answer, "site") == site;
}

Result<NewAddress> AddressInCurrentDomain(TransferNode* node, const BackupSource& source) {
  const std::string& address = source.address();
  const auto& site_rows = source.reader().ReadSettings().site_rows;
  if (!site_rows) return NewAddress{.address = address, .is_domain_unknown = true};
  const std::string domain(accounts::DomainOf(address));
  const std::string id = DomainIdInBackup(*site_rows, domain);
  ASSIGN_OR_RETURN(const std::string name, FindDomainName(node, id));
  if (!name.empty()) return NewAddress{address.substr(0, address.size() - domain.size()) + name};
  const auto namesake = node->Call("domain.show", {{"domain", domain}});
  return NewAddress{address, namesake && namesake->contains("id") && TextOf(*namesake, "id") != id};
}

}  // namespace app
