// The operations on mail that users have submitted over JMAP, and that is not in the queue yet.
#pragma once

#include "admin/operations/common.h"

// clang-format off
namespace admin::op {

inline constexpr std::size_t kScheduledIdBytesMax = 16;
inline constexpr Shape kScheduledMail{"ScheduledMail", {{kText, {"id"}, "As in `posthorn trace`"},
    {kText, {"account", "sender", "subject", "created", "send_at"}}, {OneOf("scheduled|sending|held"), {"state"}},
    {Optional(OneOf("locked|removed|sender|restored|refused|administrator")), {"hold"}},
    {kText, {"reason"}, "Why it is held or late"}, {kTexts, {"first_recipients"}}, {kInteger, {"recipients", "bytes"}}}};
inline constexpr Shape kScheduledMails{"ScheduledMails", {{List(kScheduledMail), {"mails"}}, kNext}};
inline constexpr Shape kScheduledChange{"ScheduledChange", {{kText, {"id", "account"}}}};
inline constexpr Shape kScheduledHold{"ScheduledHold", {{kInteger, {"held"}}}, &kAddress};

struct OfScheduledMail : Request {
  std::string id = Text({"id", "As `posthorn scheduled list` shows it", "ID"}, kScheduledIdBytesMax);
  ScopedAddress address = OptionalAddress({"address", "Its account, unless the mail is held", "[ADDRESS]"}, kAccount);
};

struct ScheduledList : Request {
  static constexpr Declaration kDeclaration{"scheduled.list", kReads,
      "List the scheduled mail that is held, or all that of one account", &kScheduledMails,
      {{"GET", "/scheduled", kAdmin}}};
  ScopedAddress address = OptionalAddress({"address", "All unsent mail of this account", "[ADDRESS]"}, kAccount);
  std::string after = OptionalText(kAfter);
  std::uint32_t limit = Count({"limit", "A page ends with the account that reaches it"}, 100, 1000);
};

struct ScheduledHold : OfAccount {
  static constexpr Declaration kDeclaration{"scheduled.hold", kChanges, "Hold all scheduled mail of an account",
      &kScheduledHold, {{"POST", "/accounts/{address}/scheduled/hold", kAdmin}}};
  bool dry_run = DryRun();
};

struct ScheduledRelease : OfScheduledMail {
  static constexpr Declaration kDeclaration{"scheduled.release", kChanges,
      "Let a held mail go at its time, or now if that has passed", &kScheduledChange,
      {{"POST", "/scheduled/{id}/release", kAdmin}}, {"{id}"}};
};

struct ScheduledCancel : OfScheduledMail {
  static constexpr Declaration kDeclaration{"scheduled.cancel", kChanges, "Cancel a scheduled mail for good",
      &kScheduledChange, {{"POST", "/scheduled/{id}/cancel", kAdmin}}, {"{id}"}};
};

struct ScheduledRestore : OfAccount {
  static constexpr Declaration kDeclaration{"scheduled.restore", kChanges,
      "Put back the content of a scheduled mail from a backup", &kEmpty, {}, {"{address} {id}"}};
  std::string id = Text("id", kScheduledIdBytesMax);
  std::uint64_t body_bytes = Body("The message");
};

}  // namespace admin::op
