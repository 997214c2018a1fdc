// The two guided steps: somebody leaves, and an account was stolen. docs/design/access.md, "Guided steps"
#pragma once

#include "admin/operations/accounts.h"

// clang-format off
namespace admin::op {

inline constexpr Shape kStepReport{"StepReport", {{kBool, {"dry_run"}}, {List(kStepAction), {"actions"}},
    {kBool, {"failed"}, "An action has an error"}, {kTexts, {"warnings"}, "What is left for an administrator to do"}},
    &kAddress};
inline constexpr Shape kOffboarded{"Offboarded", {{Optional(kHandover), {"handover"}, "The batch of this call"},
    {Optional(kText), {"next"}, "Repeat the call with this as `after`, until it is absent"}}, &kStepReport};
inline constexpr Shape kSecured{"Secured", {{Optional(kText), {"password"}, "The new one, which is shown only here"}},
    &kStepReport};

struct GuidedStepRequest : OfAccount {
  bool dry_run = DryRun({"dry_run", "Only show what would be done", "--dry-run"});
};

struct UserOffboard : GuidedStepRequest {
  static constexpr Declaration kDeclaration{"user.offboard", kChanges,
      "Somebody leaves: end all access, and pass the mail on", &kOffboarded,
      {{"POST", "/accounts/{address}/offboard", kDomainAdmin}}, {.is_batch = true}};
  std::optional<ScopedAddress> hand_over_to = IfGiven(OptionalAddress({"hand_over_to",
      "Copy all mail into a folder of this colleague", "--hand-over-to ADDRESS"}, kGetsCopies));
  std::optional<ScopedAddress> share_with = IfGiven(OptionalAddress({"share_with",
      "Let this colleague read all folders", "--share-with ADDRESS"}, kGetsRights));
  std::optional<ScopedAddress> forward_to = IfGiven(OptionalAddress({"forward_to",
      "Forward new mail to this successor", "--forward-to ADDRESS"}, kReceivesMail));
  std::string reply = OptionalText(Secret({"reply", "Answer new mail with this text", "--reply TEXT"}), 8000);
  std::optional<ScopedAddress> meetings_to = IfGiven(OptionalAddress({"meetings_to",
      "Make this colleague the organizer of its meetings that have not ended", "--meetings-to ADDRESS"}, kSentAs));
  bool cancel_meetings = Flag({"cancel_meetings", "Cancel its meetings that have not ended", "--cancel-meetings"});
  bool remove = Flag({"remove", "Remove the account at the end", "--remove"});
  std::string after = OptionalText({"after", "The `next` of the previous call"}, 2 * kArgumentBytesMax);
};

struct UserSecure : GuidedStepRequest {
  static constexpr Declaration kDeclaration{"user.secure", kChanges,
      "An account was stolen: shut the thief out, and stop what the thief has set up", &kSecured,
      {{"POST", "/accounts/{address}/secure", kHelpDesk}}};
  std::uint32_t days = Count({"days", "Second factors and shared changes of so many days are suspect; by default 30",
      "--days NUMBER"}, 30, 36'500);
  bool lock = Flag({"lock", "Also lock the account", "--lock"});
  bool keep_sharing = Flag({"keep_sharing", "Leave the rights of others on its folders, and new members of its lists",
      "--keep-sharing"});
};

}  // namespace admin::op
