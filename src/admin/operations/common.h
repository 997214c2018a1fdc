// Arguments and results that operations of several areas share.
#pragma once

#include <cstdint>
#include <string>

#include "admin/operations/operation.h"

// clang-format off
namespace admin::op {

inline constexpr std::size_t kSecretNameBytesMax = 64;
inline constexpr std::uint64_t kUnixSecondsMax = 1ull << 40;

inline constexpr Label kAfter{"after", "The `next` of the previous page"};
inline constexpr Label kAccountLabel{"address", "The account: name@domain", "ADDRESS"};
inline constexpr Label kDomainsOption{"domains", "Only those of this domain", "--domain DOMAIN"};

struct OfAccount : Request {
  ScopedAddress address = Address(kAccountLabel, kAccount);
};

struct Page : Request {
  std::string after = OptionalText(kAfter);
  std::uint32_t limit = Count("limit", 100, 1000);
};

inline constexpr Type kRoleName = OneOf("user|helpdesk|domain-admin|admin");
inline constexpr Type kMailClass = OneOf("known|normal|unjudged|bulk|suspect|held");
inline constexpr Type kHealth = OneOf("ok|warning|critical");
inline constexpr Shape::Members kNext{Optional(kText), {"next"}, "Pass it as `after`; absent on the last page"};
inline constexpr Shape::Members kMissing{Optional(kInteger), {"missing"},
    "Queue partitions that did not answer, and whose mail is left out"};

inline constexpr Shape::Members kIsOffboarded{Optional(kBool), {"offboarded"}, "It is locked, because its user has left"};
inline constexpr Shape::Members kSkippedLeavers{Optional(kTexts), {"offboarded"}, "The leavers that were skipped"};

inline constexpr Shape kEmpty{"Empty", {}};
inline constexpr Shape kAddress{"Address", {{kText, {"address"}}}};
inline constexpr Shape kName{"Name", {{kText, {"name"}}}};
inline constexpr Shape kEnded{"Ended", {{kInteger, {"sessions_ended"}},
    {kInteger, {"silent_nodes"}, "Other nodes that did not answer"}}, &kAddress};
inline constexpr Shape kForwardTarget{"ForwardTarget", {{kText, {"to"}},
    {OneOf("console|script|alias|file|directory|bcc|reply_to"), {"source"}},
    {kText, {"name"}, "Of the rule or the script"},
    {kBool, {"outside"}, "The mail leaves the site, also through an alias"}, {kBool, {"by_administrator"}},
    {OneOf("active|locked|forbidden|reassigned"), {"state"}, "Unless it is active, the mail is kept instead"}}};
inline constexpr Shape::Members kForwardingIfKnown{Optional(List(kForwardTarget)), {"forwarding"}};
inline constexpr Shape kStepAction{"StepAction", {
    {OneOf("lock|password|sessions|console_logins|app_passwords|tokens|created_tokens|role|queue|second_factors|"
           "recovery_codes|recovery_address|rules|forwarding|lists|aliases|rights_held|rights_given|send_as|share|"
           "forward|reply|handover|remove|invitations|scheduled|identities|senders|convert|feeds|"
           "calendars_given|calendars_held|meetings|cancel_meetings|list_members"), {"action"}},
    {kTexts, {"items"}, "The names of what it concerns"}, {Optional(kInteger), {"count"}},
    {Optional(kText), {"error"}, "It has failed; repeat the step"}}};
inline constexpr Shape kContent{"Content", {{kText, {"base64"}, "At most 256 KiB of the message; empty at its end"}}};
inline constexpr Shape kImportError{"ImportError", {{kInteger, {"index"}}, {kText, {"error"}}}};
inline constexpr Shape kImported{"Imported", {{kInteger, {"created", "existing"}}, {List(kImportError), {"errors"}}}};
inline constexpr Shape kReason{"Reason", {{kText, {"name"}}, {kNumber, {"weight"}}, {Optional(kText), {"detail"}}}};
inline constexpr Shape kVerdict{"Verdict", {{kNumber, {"score"}}, {kMailClass, {"class"}},
    {List(kReason), {"reasons"}}}};

}  // namespace admin::op
