// What an account remembers of invitations besides its calendars: the meetings that are gone from them, and the outside
// organizers whose invitations its user has taken.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/fields.h"
#include "base/record.h"
#include "gateway/client.h"
#include "vobject/itip/meeting.h"

namespace scheduling {

// An account record. docs/format/account-values.md
struct RememberedInvitations {
  static constexpr std::string_view kName = "calendar/invitations/";
  static constexpr std::uint8_t kRecordVersion = 1;
  // Each kind is spread over 16 records, so that a change rewrites only a few kilobytes.
  static constexpr std::size_t kEntriesMax = 128;

  struct Entry {
    std::uint64_t digest = 0;
    std::uint64_t sequence = 0;
    base::WallTime stamp{};

    friend bool operator==(const Entry&, const Entry&) = default;
    friend auto Fields(base::Of<Entry> auto& v) { return std::tie(v.digest, v.sequence, v.stamp); }
  };
  std::vector<Entry> entries{};  // The oldest first.

  friend bool operator==(const RememberedInvitations&, const RememberedInvitations&) = default;
  friend auto Fields(base::Of<RememberedInvitations> auto& v) { return std::tie(v.entries); }
};

// What is remembered of one meeting or organizer, as it was when it was read. Thread: any. Errors: those of the client.
class Memory {
 public:
  // The organizer is part of the key, so that nobody can block the meetings of another.
  static async::Task<base::Result<Memory>> OfMeeting(gateway::Client* mail, store::AccountId account, std::string uid,
                                                     std::string organizer);
  static async::Task<base::Result<Memory>> OfOrganizer(gateway::Client* mail, store::AccountId account,
                                                       std::string address);
  // In the place of a floor, the memory of a move has the number of an account and a time (Move::Begin).
  static async::Task<base::Result<Memory>> OfMove(gateway::Client* mail, store::AccountId account, std::string uid);
  // This one has a floor if the meeting was private when the account, as a guest, deleted it.
  static async::Task<base::Result<Memory>> OfPrivacy(gateway::Client* mail, store::AccountId account, std::string uid);
  // This one only serves to put the account's bookings in an order (OwnCalendars::Guard).
  static async::Task<base::Result<Memory>> OfBookings(gateway::Client* mail, store::AccountId account);

  // See vobject::itip::Plan::floor. Of an organizer it only matters whether there is one.
  std::optional<vobject::itip::Version> floor() const;
  // The change fails with kExists if the record has changed since it was read.
  store::ValueChange Remember(const vobject::itip::Version& floor = {}) const;

 private:
  static async::Task<base::Result<Memory>> Read(gateway::Client* mail, store::AccountId account, std::string kind,
                                                std::string text);

  std::uint64_t digest_ = 0;
  std::string name_;
  std::uint64_t revision_ = store::kNoRevision;
  base::DecodedRecord<RememberedInvitations> stored_;
};

}  // namespace scheduling
