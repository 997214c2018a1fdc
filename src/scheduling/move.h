// Move: the move of a meeting between the calendars of two accounts. docs/design/calendars.md, "Scheduling"
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "scheduling/roster.h"
#include "scheduling/sending.h"

namespace scheduling {

// Clients move a meeting by storing a copy and deleting the original, in either order. The first step is remembered in
// the account of the user who makes it. The second finds it there, and makes the copy's owner the organizer. The mail
// comes from the former organizer, because attendees accept a change from nobody else.
//
// An object makes one attempt at one step. Thread: the roster's. Borrows world and roster. Errors: those of
// CommitAndSend().
class Move {
 public:
  static constexpr std::chrono::minutes kStepsApartMax{10};

  // `owner` has the calendar of this step.
  Move(const World* world, Roster* roster, store::AccountId user, store::Account owner, std::string uid)
      : world_(world), roster_(roster), user_(user), owner_(std::move(owner)), uid_(std::move(uid)) {}

  // Remembers the step that `transaction` is about to make, in that transaction if it is of the user's account.
  async::Task<base::Result<>> Begin(collections::Transaction* transaction) const;

  // If the user has just stored a copy, this hands the meeting over to it, and returns the messages that the deletion
  // sends instead of its own. An attendee's deletion sends none. A repetition is harmless.
  using Messages = std::vector<vobject::itip::Outgoing>;
  async::Task<base::Result<std::optional<Messages>>> EndWithDeletion(const vobject::itip::Meeting* original) const;

  struct Arrival {
    vobject::Component calendar;  // This calendar is stored instead of the copy.
    store::AccountId origin;
    Sending sending;  // Announce() sends this mail once the calendar is stored.
  };
  // Returns nothing unless the user has just cancelled the meeting by deleting it in another account.
  async::Task<base::Result<std::optional<Arrival>>> EndWithCopy(const vobject::itip::Meeting* copy) const;
  async::Task<base::Result<>> Announce(Arrival arrival) const;

 private:
  // Returns the account of a recent first step, unless that is the owner.
  async::Task<base::Result<std::optional<store::Account>>> FindOtherEnd() const;

  const World* world_;
  Roster* roster_;
  store::AccountId user_;
  store::Account owner_;
  std::string uid_;
};

}  // namespace scheduling
