// Bringing back events, cards and whole collections. docs/reference/calendars.md, "Leavers, holds and restores"
#pragma once

#include "admin/operations/mail.h"

// clang-format off
namespace admin::op {

inline constexpr std::uint32_t kDeletedObjectsPerPageMax = 1000;
inline constexpr Shape kDeletedObject{"DeletedObject", {{kInteger, {"id"}}, {kText, {"deleted", "collection"}},
    {kText, {"title"}, "The summary of an event, the name on a card, or the display name of a collection"},
    {Optional(kText), {"uid"}, "Absent if the whole collection was deleted"},
    {OneOf("deleted|replaced"), {"state"}, "It is replaced if the account has another version of it"}}};
inline constexpr Shape kDeletedObjects{"DeletedObjects", {{List(kDeletedObject), {"items"}}, kNext}};
inline constexpr Shape kRecoveredObjects{"RecoveredObjects", {{kInteger, {"collections", "objects"}, "That are back"},
    {kInteger, {"were_there"}, "Objects that were left out, because the account has their name or UID, or the room is taken"},
    {kInteger, {"damaged"}}, {kInteger, {"replaced"}, "Objects that `replace` has given an earlier version"},
    {kInteger, {"not_replaced"}, "Meetings that their organizer has changed since, or that scheduling refuses"}}};
inline constexpr Shape kUndeletedObjects{"UndeletedObjects", {
    {Optional(kText), {"next"}, "Repeat the call with this as `after`, until it is absent"}}, &kRecoveredObjects};
inline constexpr Shape kRestoredObjects{"RestoredObjects", {{kInteger, {"uid_validity"}, "Of the collection"}},
    &kRecoveredObjects};

struct OfDeletedObjects : OfAccount {
  std::uint64_t since = Number({"since", "Unix time"}, kUnixSecondsMax);
  std::string after = OptionalText(kAfter);
};

struct CalendarDeleted : OfDeletedObjects {
  static constexpr Declaration kDeclaration{"calendar.deleted", kReads,
      "List an account's deleted and replaced events and cards, and its deleted collections, the latest first", &kDeletedObjects};
  std::uint32_t limit = Count("limit", kDeletedObjectsPerPageMax, kDeletedObjectsPerPageMax);
};

struct CalendarUndelete : OfDeletedObjects {
  static constexpr Declaration kDeclaration{"calendar.undelete", kChanges,
      "Bring back deleted events, cards, calendars and address books", &kUndeletedObjects, {}, {.is_batch = true}};
  boost::json::value ids = Value({"ids", "As `posthorn calendar deleted` shows them", "[ID]"}, List(kInteger));
  bool replace = Flag({"replace", "Give each event or card the oldest of its chosen versions. Guests get an update", "--replace"});
};

struct CalendarRestore : OfAccount {
  static constexpr Declaration kDeclaration{"calendar.restore", kChanges,
      "Store those objects of a backup that the account lacks", &kRestoredObjects, {}, {.is_batch = true}};
  std::uint64_t body_bytes = Body("Some objects of one collection, as `posthorn restore` encodes them");
  bool replace = Flag({"replace", "Also replace those that the account has in another version"});
};

}  // namespace admin::op
