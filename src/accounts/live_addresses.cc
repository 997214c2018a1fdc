#include "accounts/live_addresses.h"

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "accounts/alias_patterns.h"
#include "accounts/aliases.h"
#include "accounts/domains.h"
#include "accounts/identity/binding.h"
#include "routing/lookup_keys.h"

namespace accounts {

std::optional<routing::LiveDomain> LiveAddresses::FindDomain(std::string_view domain) const {
  std::optional<Domain> row = FindRow<Domain>(*table_, domain);
  if (!row) return std::nullopt;
  // As a setting, the new name also applies to a domain of the configuration.
  return routing::LiveDomain{.is_served = row->is_served && !row->is_former_name,
                             .alias_of = std::move(row->alias_of),
                             .archive = std::move(row->archive)};
}

routing::SharedEntry LiveAddresses::FindManaged(std::string_view key) const {
  using Kind = routing::LiveEntry::Kind;
  if (!table_->MayHave(Alias::kName) && !table_->MayHave(MailingList::kName)) return nullptr;
  const std::string row_key = AliasKey(key);
  if (std::optional<Alias> alias = FindRow<Alias>(*table_, row_key)) {
    // A directory may have given a former address to somebody else, so it is asked first. It is also asked while a
    // newcomer waits for the address, whose mail must not go where the leaver's went.
    const bool asks_directory = directories_->Has(DomainOf(key)) &&
                                (alias->use == Alias::Use::kFormerAddress || table_->Find(IdentityDoubt::kName, key));
    const bool yields = alias->use == Alias::Use::kRenaming || asks_directory;
    const Kind kind = yields ? Kind::kFallback : Kind::kAlias;
    return std::make_shared<const routing::LiveEntry>(
        routing::LiveEntry{.kind = kind,
                           .key = std::string(key),
                           .targets = std::move(alias->targets),
                           .is_of_rename = alias->use != Alias::Use::kPlain});
  }
  std::optional<MailingList> list = FindRow<MailingList>(*table_, row_key);
  if (!list) return nullptr;
  list->senders.insert(list->senders.end(), list->owners.begin(), list->owners.end());
  return std::make_shared<const routing::LiveEntry>(
      routing::LiveEntry{.kind = Kind::kList,
                         .key = std::string(key),
                         .targets = std::move(list->targets),
                         .owner = BounceAddressOf(key, *list),
                         .is_for_members_only = list->is_for_members_only,
                         .senders = std::move(list->senders),
                         .is_moderated = list->moderation != MailingList::Moderation::kNobody,
                         .has_list_fields = list->has_list_fields});
}

routing::SharedEntry LiveAddresses::FindPattern(std::string_view account) const {
  const std::vector<std::string> patterns = FindMatchingPatterns(*table_, account);
  if (patterns.empty() || !WhyExemptFromPatterns(*table_, account).empty()) return nullptr;
  return FindManaged(patterns.front());
}

async::Task<base::Result<routing::SharedEntry>> LiveAddresses::AskDirectory(std::string key) const {
  if (routing::IsMembersKey(key)) return members_->Find(key.substr(routing::kMembersKeyPrefix.size()));
  if (key.starts_with(routing::kAliasCheckKeyPrefix))
    return directories_->CheckAlias(key.substr(routing::kAliasCheckKeyPrefix.size()));
  return directories_->Ask(std::move(key));
}

}  // namespace accounts
