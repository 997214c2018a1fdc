// For tests: a meeting that has just been sent to its guests.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include <gtest/gtest.h>

#include "vobject/itip/itip_testing.h"

namespace vobject::itip {

inline std::string MessageText(std::string_view method, std::string_view components) {
  return WithDomain(WrapInCalendar(fmt::format("METHOD:{}|{}", method, components)));
}

inline void MoveToAfternoon(Component* part) {
  for (const auto& [name, hour] : {std::pair("DTSTART", "14"), std::pair("DTEND", "15")})
    part->Find(name)->value.replace(9, 2, hour);
}

// Ann has invited Bob and Cat to a weekly meeting.
class Invitations : public testing::Test {
 protected:
  Invitations() {
    ann_.Put(PartText(kWeekly, "ann bob cat"));
    invitation_ = ann_.sent().front();
    bob_.Hear(ann_);
    cat_.Hear(ann_);
  }

  void AnswerAndTell(Person* guest, std::string_view answer, InstanceKey key = kSeries) {
    guest->Answer(answer, key);
    ann_.Hear(*guest);
  }
  // Gives both guests Ann's last messages.
  void TellGuests() {
    bob_.Hear(ann_);
    cat_.Hear(ann_);
  }
  // Returns the guest's answer if Ann's copy has the same, and otherwise both.
  std::string Agreed(const Person& guest, InstanceKey key = kSeries) const {
    const std::string own = guest.AnswerOf(guest.name(), key);
    const std::string seen = ann_.AnswerOf(guest.name(), key);
    return own == seen ? own : fmt::format("{}, but Ann sees {}", own, seen);
  }

  const InstanceKey second_ = InstantAt("20270308T090000Z");
  Person ann_{"ann"};
  Person bob_{"bob"};
  Person cat_{"cat"};
  Person dan_{"dan"};
  Outgoing invitation_;
};

}  // namespace vobject::itip
