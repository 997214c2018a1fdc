// When an account is busy (RFC 4791 §7.10, RFC 6638 §5). The answers come from the indexes.
//
// It checks no rights. An instance that the calendar's owner has declined leaves its time free.
// Thread: any. Errors: those of Collections, and kLimit (the query has used up its steps).
#pragma once

#include <string>
#include <vector>

#include "scheduling/world.h"
#include "vobject/free_busy.h"

namespace scheduling {

// A meeting that `user` is about to move.
struct MovedMeeting {
  std::string uid{};  // Empty: there is none.
  store::AccountId user{};
};

// Covers those that are not transparent, each in its own time zone. The moved meeting does not count if its user
// organizes it or owns the calendar. Anybody else could otherwise find out who attends a meeting.
async::Task<base::Result<std::vector<vobject::BusyPeriod>>> FindBusyTime(const World* world,
                                                                         std::vector<collections::Collection> calendars,
                                                                         vobject::Query* query,
                                                                         MovedMeeting moved = {});

}  // namespace scheduling
