#include "scheduling/former_addresses.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <set>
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

std::vector<accounts::Tenure> EndedTenuresOf(const World& world, std::string_view address) {
  return accounts::FindRow<accounts::Tenures>(world.mail()->site_table(), address).value_or(accounts::Tenures()).ended;
}

// Returns the former owner whom the meeting means by an attendee's address: the one that its line names, or else the
// one who had the address at the time of the last message. Returns 0 if it means the present owner.
store::AccountId FindFormerAttendee(const World& world, const itip::Meeting& meeting, const std::string& address,
                                    const std::vector<accounts::Tenure>& ended) {
  const vobject::Property* const line = meeting.FindAttendee([&](std::string_view one) { return one == address; });
  const store::AccountId named =
      accounts::AccountOfKey(line == nullptr ? "" : line->ParameterValue(itip::kAccountParameter));
  const store::SiteTable& table = world.mail()->site_table();
  const auto is_named = [&](const accounts::Tenure& one) {
    return accounts::LatestIdOf(table, one.account) == accounts::LatestIdOf(table, named);
  };
  if (named != store::AccountId()) return std::ranges::any_of(ended, is_named) ? named : store::AccountId();
  vobject::Time stamp = itip::StampOf(meeting.organizer(), itip::kReceivedParameter);
  if (stamp == vobject::kDistantPast) stamp = itip::StampOf(meeting.organizer(), itip::kSentParameter);
  if (stamp == vobject::kDistantPast) return {};
  // A stamp is rounded down to seconds, so only an end in a later second is known to follow it.
  const auto tenure = std::ranges::find_if(ended, [stamp](const accounts::Tenure& one) {
    return std::chrono::floor<std::chrono::seconds>(one.until) > stamp;
  });
  return tenure == ended.end() ? store::AccountId() : tenure->account;
}

// Returns the account that the meeting means by an address which no longer leads to it, or 0.
store::AccountId FindFormerOwner(const World& world, const Roster& roster, const Parties& parties,
                                 const itip::Meeting& meeting, const std::string& address) {
  const store::SiteTable& table = world.mail()->site_table();
  const std::vector<accounts::Tenure> ended = EndedTenuresOf(world, address);
  const bool is_invalid = roster.ContextOf({}).is_invalid(address);
  if (ended.empty() && !is_invalid) return {};
  const auto account_of = [&table](const accounts::Tenure& one) { return accounts::LatestIdOf(table, one.account); };
  store::AccountId id;
  if (address == itip::AddressOf(meeting.organizer())) {
    id = accounts::LatestIdOf(table, AccountOfOrganizer(*meeting.organizer(), parties.owner));
    // A removed alias leaves no tenure. A client can write any id, and must not learn a stranger's address by that.
    const bool is_party = id == parties.owner || id == parties.author;
    if (std::ranges::count(ended, id, account_of) == 0 && !(is_invalid && is_party)) return {};
  } else if (!ended.empty()) {
    id = accounts::LatestIdOf(table, FindFormerAttendee(world, meeting, address, ended));
    const bool is_gone = is_invalid || !world.addresses()->IsOwnDomain(mail::DomainOf(address));
    if (id == store::AccountId() && is_gone && ended.size() == 1) id = account_of(ended.front());
  }
  return roster.IdOfOwner(address) != id ? id : store::AccountId();
}

}  // namespace

Task<Result<NewAddresses>> UpdateAddresses(const World* world, Roster* roster, Parties parties,
                                           itip::Meeting* meeting) {
  const std::vector<std::string> stored = meeting->ListAddresses();
  CO_RETURN_IF_ERROR(co_await roster->Add(stored));
  NewAddresses found;
  for (const std::string& address : stored) {
    const store::AccountId id = FindFormerOwner(*world, *roster, parties, *meeting, address);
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

void NoteFormerAddresses(const World& world, const Roster& roster, vobject::Component* calendar) {
  for (vobject::Component& part : calendar->components) {
    for (vobject::Property* const attendee : part.FindAll("ATTENDEE")) {
      const std::string address = itip::AddressOf(attendee);
      const std::optional<store::AccountId> id = roster.IdOfOwner(address);
      if (id && !EndedTenuresOf(world, address).empty())
        attendee->SetParameter(itip::kAccountParameter, accounts::KeyOf(*id));
    }
  }
}

void RemoveFormerMembers(const Roster& roster, itip::Meeting* stored, vobject::Component* next) {
  std::set<std::string> invited;
  for (const auto& [key, part] : stored->parts()) {
    for (const auto& [address, attendee] : itip::AttendeesOf(part)) {
      if (itip::IsScheduledByServer(*attendee)) invited.insert(address);
    }
  }
  std::set<std::string> stayers;
  const auto has_left = [&](const vobject::Property& attendee) {
    const std::string list = itip::AddressOfUri(attendee.ParameterValue("MEMBER"));
    if (itip::IsScheduledByServer(attendee) || !roster.Knows(list)) return false;
    const std::string account(roster.OwnerOf(itip::AddressOf(&attendee)));
    if (account.empty() || stayers.contains(account)) return false;
    const itip::AddressTest reaches = roster.Reaches(account);
    if (!reaches(list) && std::ranges::none_of(invited, reaches)) return true;
    stayers.insert(account);
    return false;
  };
  std::set<std::string> leavers;
  itip::Parts parts = stored->parts();
  for (auto& [key, part] : parts) {
    for (vobject::Property* const attendee : part.FindAll("ATTENDEE")) {
      if (!leavers.contains(itip::AddressOf(attendee)) && !has_left(*attendee)) continue;
      attendee->RemoveParameter("SCHEDULE-AGENT");
      leavers.insert(itip::AddressOf(attendee));
    }
  }
  if (leavers.empty()) return;
  *stored = itip::Meeting(itip::Join(stored->frame(), std::move(parts)));
  for (vobject::Component& part : next->components) {
    std::erase_if(part.properties, [&leavers](const vobject::Property& one) {
      return one.name == "ATTENDEE" && leavers.contains(itip::AddressOf(&one));
    });
  }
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
