// OwnCalendars: all calendars of one account at one moment. Those that others share with it are not among them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "scheduling/memory.h"
#include "scheduling/world.h"
#include "vobject/itip/booking.h"

namespace scheduling {

inline constexpr std::string_view kRoomIsTaken = "the room is already booked at that time, or the series is too long";

struct Located {
  collections::IndexPtr calendar{};
  collections::ObjectPtr object{};  // Null: there is none.
};

// Thread: any. Errors: those of Collections.
class OwnCalendars {
 public:
  // `known` is an index that the caller has already checked something in. It may be null.
  static async::Task<base::Result<OwnCalendars>> Open(const World* world, store::AccountId account,
                                                      collections::IndexPtr known = nullptr);

  const std::vector<collections::IndexPtr>& indexes() const { return indexes_; }
  Located FindByUid(std::string_view uid) const;
  // Errors: kExists if it had to be created, so that the caller reads again.
  async::Task<base::Result<collections::IndexPtr>> FindDefault() const;

  // Returns the account as a room that is asked for the meeting with this UID.
  vobject::itip::Room AsRoom(std::string_view uid, vobject::itip::AddressTest is_own) const;
  // Makes the transaction fail if any of the calendars has changed, or if another guarded one has come first. That
  // may have written to a calendar that did not exist yet.
  void Guard(collections::Transaction* transaction) const;

 private:
  OwnCalendars(const World* world, store::AccountId account) : world_(world), account_(account) {}

  const World* world_;
  store::AccountId account_;
  std::vector<collections::IndexPtr> indexes_;
  Memory bookings_;
  collections::Collection main_;  // The default calendar, or else the first. A room is in its time zone.
};

// Returns a meeting without parts if there is no object. Errors: also kExists (the index is out of date), kCorrupt.
async::Task<base::Result<vobject::itip::Meeting>> ReadMeeting(const World* world, Located located);
// The object gets a new schedule tag. Errors: kInvalid (it is no valid object), kLimit.
base::Result<collections::NewObject> MakeObject(std::string name, const vobject::Component& calendar);

}  // namespace scheduling
