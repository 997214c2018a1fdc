// A stored meeting follows its people when an address that they had before a rename no longer leads to them.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "scheduling/roster.h"

namespace scheduling {

using NewAddresses = std::map<std::string, std::string, std::less<>>;  // By the former address.

// Gives the people of a meeting in the calendar of `owner` their present addresses, and adds all to the roster.
// Thread: the roster's. Borrows all. Errors: those of Roster::Add() and of the client.
async::Task<base::Result<NewAddresses>> UpdateAddresses(const World* world, Roster* roster, store::AccountId owner,
                                                        vobject::itip::Meeting* meeting);

// Says whether this ORGANIZER is from the organizer's own copy of a meeting whose invitations have been sent.
bool HasInvited(const vobject::Property& organizer);

void ReplaceAddresses(const NewAddresses& addresses, vobject::Component* calendar);

}  // namespace scheduling
