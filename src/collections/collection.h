// What a calendar or an address book is: its key, its properties and the hidden mailbox that has its objects. Pure.
// docs/format/collections.md
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/fields.h"
#include "base/result.h"
#include "store/types.h"
#include "vobject/time/zone.h"

namespace collections {

inline constexpr std::size_t kCollectionsMax = 200;  // Of one account.
inline constexpr std::size_t kNameBytesMax = 255;    // Of a collection and of an object.
inline constexpr std::size_t kPropertiesBytesMax = 16u << 10;

// The name of the calendar and of the address book that every account gets at first use.
inline constexpr std::string_view kDefaultName = "default";

enum class Kind : std::uint8_t { kCalendar, kAddressBook };

// Names a collection within its account. It never changes.
struct Key {
  Kind kind = Kind::kCalendar;
  std::string name;  // The last segment of its URL, without percent-encoding.

  bool is_default() const { return name == kDefaultName; }
  friend bool operator==(const Key&, const Key&) = default;
};

// Of a collection or an object. Errors: kInvalid (it is empty, too long, "." or "..", or has a slash or a control
// character).
base::Result<> CheckName(std::string_view name);

std::string MailboxNameOf(const Key& key);
// Nothing: the mailbox is not that of a collection.
std::optional<Key> KeyOfMailbox(std::string_view mailbox_name);

// An account record.
struct Properties {
  static constexpr std::string_view kName = "collections/";
  static constexpr std::uint8_t kRecordVersion = 1;

  // A property that only clients interpret.
  struct Other {
    std::string name;  // "{namespace}local-name"
    std::string value;
    friend bool operator==(const Other&, const Other&) = default;
    friend auto Fields(base::Of<Other> auto& v) { return std::tie(v.name, v.value); }
  };

  // A text that is empty is not set.
  std::string display_name{};
  std::string description{};
  std::string color{};                    // As the client wrote it, usually "#RRGGBB" or "#RRGGBBAA".
  std::string time_zone{};                // A VCALENDAR with one VTIMEZONE (RFC 4791 §5.2.2).
  std::vector<std::string> components{};  // That a calendar takes, such as "VEVENT" (RFC 4791 §5.2.3). None: all.
  bool is_transparent = false;            // Its events do not make the owner busy (RFC 6638 §9.1).
  std::vector<Other> others{};

  friend bool operator==(const Properties&, const Properties&) = default;
  friend auto Fields(base::Of<Properties> auto& v) {
    return std::tie(v.display_name, v.description, v.color, v.time_zone, v.components, v.is_transparent, v.others);
  }
};

// The key of the collection's Properties among the records of its account.
std::string RecordKeyOf(const Key& key);

// As it was when it was listed.
struct Collection {
  store::AccountId account;
  Key key;
  store::Mailbox mailbox;  // Grants name a collection by the UIDVALIDITY of this.
  Properties properties;
  std::string account_time_zone{};  // Of a calendar: the Properties::time_zone of its account's default calendar.
  vobject::Zone site_zone{};
};

// Returns the zone of a calendar's dates and floating times: its own, or else its account's, or else the site's.
vobject::Zone ZoneOf(const Collection& calendar);

}  // namespace collections
