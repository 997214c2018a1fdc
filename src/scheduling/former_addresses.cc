#include "scheduling/former_addresses.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "accounts/lifecycle/tombstone.h"
#include "accounts/tenure.h"
#include "mail/address/address_domain.h"
#include "mail/address/removed_address.h"

namespace scheduling {
namespace {

namespace itip = vobject::itip;
using async::Task;
using base::Result;

// An attendee's copy names the account.
store::AccountId AccountOfOrganizer(const vobject::Property& organizer, store::AccountId owner) {
  if (organizer.FindParameter(itip::kReceivedParameter) != nullptr)
    return accounts::AccountOfKey(organizer.ParameterValue(itip::kAccountParameter));
  return HasInvited(organizer) ? owner : store::AccountId();
}

// Returns the account that the meeting means by an address which no longer leads to it, or 0.
store::AccountId FindFormerOwner(const World& world, const Roster& roster, store::AccountId owner,
                                 const itip::Meeting& meeting, const std::string& address) {
  const store::SiteTable& table = world.mail()->site_table();
  const auto ended = accounts::FindRow<accounts::Tenures>(table, address).value_or(accounts::Tenures()).ended;
  const bool is_invalid = roster.ContextOf({}).is_invalid(address);
  if (ended.empty() && !is_invalid) return {};
  const auto account_of = [&table](const accounts::Tenure& one) { return accounts::LatestIdOf(table, one.account); };
  if (address == itip::AddressOf(meeting.organizer())) {
    const store::AccountId id = accounts::LatestIdOf(table, AccountOfOrganizer(*meeting.organizer(), owner));
    const bool has_lost_it =
        (is_invalid || std::ranges::count(ended, id, account_of) > 0) && roster.IdOfOwner(address) != id;
    return has_lost_it ? id : store::AccountId();
  }
  // No attendee's account is stored, so the address must have had one owner, and must now lead to nobody here.
  const bool is_gone = is_invalid || !world.addresses()->IsOwnDomain(mail::DomainOf(address));
  return is_gone && ended.size() == 1 ? account_of(ended.front()) : store::AccountId();
}

}  // namespace

Task<Result<NewAddresses>> UpdateAddresses(const World* world, Roster* roster, store::AccountId owner,
                                           itip::Meeting* meeting) {
  const std::vector<std::string> stored = meeting->ListAddresses();
  CO_RETURN_IF_ERROR(co_await roster->Add(stored));
  NewAddresses found;
  for (const std::string& address : stored) {
    const store::AccountId id = FindFormerOwner(*world, *roster, owner, *meeting, address);
    if (id == store::AccountId()) continue;
    const Result<store::Account> account = co_await world->mail()->FindAccount(id);
    if (accounts::IsNotFound(account)) continue;
    CO_RETURN_IF_ERROR(account);
    if (!mail::IsRemovedAddress(account->address)) found.emplace(address, account->address);
  }
  if (found.empty()) co_return found;
  vobject::Component calendar = itip::Join(meeting->frame(), meeting->parts());
  ReplaceAddresses(found, &calendar);
  *meeting = itip::Meeting(std::move(calendar));
  CO_RETURN_IF_ERROR(co_await roster->Add(meeting->ListAddresses()));
  co_return found;
}

// The organizer's own copy has caused messages, and none of them to the organizer.
bool HasInvited(const vobject::Property& organizer) {
  return organizer.FindParameter(itip::kSentParameter) != nullptr &&
         organizer.FindParameter(itip::kReceivedParameter) == nullptr &&
         organizer.FindParameter("SCHEDULE-STATUS") == nullptr;
}

void ReplaceAddresses(const NewAddresses& addresses, vobject::Component* calendar) {
  if (addresses.empty()) return;
  for (vobject::Component& part : calendar->components) {
    for (vobject::Property& user : part.properties) {
      const auto found = itip::IsUser(user) ? addresses.find(itip::AddressOf(&user)) : addresses.end();
      if (found != addresses.end()) user.value = "mailto:" + found->second;
    }
  }
}

}  // namespace scheduling
