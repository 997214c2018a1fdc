#include "scheduling/roster.h"

#include <algorithm>
#include <functional>
#include <utility>

#include <fmt/format.h>

#include "accounts/site.h"
#include "routing/existing_accounts.h"
#include "routing/lookup.h"

namespace scheduling {
namespace {

using async::Task;
using base::Result;

Task<Result<std::optional<store::AccountId>>> FindIdOfAccount(gateway::Client* mail, std::string address) {
  if (const std::optional<store::AccountId> known = mail->FindKnownAccount(address)) co_return known;
  const Result<store::Recipient> account = co_await mail->FindRecipient(std::move(address));
  if (accounts::IsNotFound(account)) co_return std::nullopt;
  CO_RETURN_IF_ERROR(account);
  co_return account->id;
}

Task<Result<bool>> AccountExists(gateway::Client* mail, std::string address) {
  ASSIGN_OR_CO_RETURN(const auto id, co_await FindIdOfAccount(mail, std::move(address)));
  co_return id.has_value();
}

}  // namespace

Task<Result<>> Roster::Add(std::vector<std::string> addresses) {
  if (addresses.size() > kAddressesMax)
    co_return base::Error(base::Errc::kLimit, fmt::format("a meeting may name at most {} people", kAddressesMax));
  for (std::string& address : addresses) {
    if (entries_.contains(address)) continue;
    ASSIGN_OR_CO_RETURN(Entry entry, co_await LookUp(address));
    entries_.emplace(std::move(address), std::move(entry));
  }
  co_return Result<>();
}

Task<Result<Roster::Entry>> Roster::LookUp(std::string address) const {
  gateway::Client* const mail = world_->mail();
  const std::shared_ptr<const routing::AddressBook> book = world_->addresses();
  const Result<mail::Address> parsed = mail::Address::Parse(address, mail::kStoredAddress);
  if (!parsed || !book->IsOwnDomain(parsed->domain)) co_return Entry();
  // An account's address stays its own when its mail is forwarded.
  Entry entry{.owner = book->AccountOf(*parsed), .is_known = true};
  ASSIGN_OR_CO_RETURN(entry.owner_id, co_await FindIdOfAccount(mail, entry.owner));
  if (entry.owner_id) co_return entry;
  ASSIGN_OR_CO_RETURN(routing::Expansion expansion, co_await routing::LookUp(book, *parsed));
  ASSIGN_OR_CO_RETURN(expansion, co_await routing::ReplaceMissingAccounts(book, std::move(expansion),
                                                                          std::bind_front(AccountExists, mail)));
  entry = {.is_known = !expansion.is_misconfigured(),
           .is_invalid = expansion.destinations.empty() && !expansion.is_misconfigured()};
  for (const routing::Destination& destination : expansion.destinations) {
    if (destination.is_local()) entry.members.insert(destination.account);
  }
  for (const routing::Destination& subscriber : expansion.subscribers) {
    if (subscriber.is_local()) entry.members.insert(subscriber.account);
  }
  if (expansion.has_list || expansion.destinations.size() != 1 || entry.members.empty()) co_return entry;
  entry.owner = *entry.members.begin();
  ASSIGN_OR_CO_RETURN(entry.owner_id, co_await FindIdOfAccount(mail, entry.owner));
  co_return entry;
}

const Roster::Entry& Roster::EntryOf(std::string_view address) const {
  const auto found = entries_.find(address);
  return found == entries_.end() ? outsider_ : found->second;
}

vobject::itip::AddressTest Roster::IsOf(std::string account) const {
  return [this, account = std::move(account)](std::string_view one) {
    return !account.empty() && OwnerOf(one) == account;
  };
}

vobject::itip::AddressTest Roster::Reaches(std::string account) const {
  vobject::itip::AddressTest is_own = IsOf(account);
  return [this, is_own = std::move(is_own), account = std::move(account)](std::string_view one) {
    return is_own(one) || EntryOf(one).members.contains(account);
  };
}

vobject::itip::ChangeContext Roster::ContextOf(std::string account) const {
  return {.now = world_->Now(), .is_own = IsOf(std::move(account)), .is_invalid = [this](std::string_view one) {
            return EntryOf(one).is_invalid;
          }};
}

}  // namespace scheduling
