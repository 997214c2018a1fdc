// A stored meeting follows its people when an address no longer leads to them, after a rename or a change of a list.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "scheduling/roster.h"

namespace scheduling {

using NewAddresses = std::map<std::string, std::string, std::less<>>;  // By the former address.

struct Parties {
  store::AccountId owner;                    // Of the calendar.
  std::optional<store::AccountId> author{};  // Of the mail that is being applied.
};

// Gives the people of a stored meeting their present addresses, and adds all to the roster.
// Thread: the roster's. Borrows all. Errors: those of Roster::Add() and of the client.
async::Task<base::Result<NewAddresses>> UpdateAddresses(const World* world, Roster* roster, Parties parties,
                                                        vobject::itip::Meeting* meeting);

// Names the account of each attendee whose address has had another owner, or is the alias that a rename has left.
// The roster has the addresses.
void NoteFormerAddresses(const World& world, const Roster& roster, vobject::Component* calendar);

// A member who has answered and then left the invited lists gets no more of their mail. This makes them a guest of the
// organizer's `stored` version and removes them from the `next`, so that they get a cancellation.
void RemoveFormerMembers(const Roster& roster, vobject::itip::Meeting* stored, vobject::Component* next);

// Says whether this ORGANIZER is from the organizer's own copy of a meeting whose invitations have been sent.
bool HasInvited(const vobject::Property& organizer);

void ReplaceAddresses(const NewAddresses& addresses, vobject::Component* calendar);

}  // namespace scheduling
