// The properties of an Email that a client sets: mailboxIds, keywords, receivedAt and snoozed (RFC 8621 §4.1.1).
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "jmap/api/context.h"
#include "mailboxes/emails/snoozes.h"

namespace jmap {

inline constexpr std::string_view kSnoozeCapability = "urn:posthorn:jmap:snooze";

// The value of "snoozed": null, or a SnoozeDetails object.
json::value SnoozedValue(const mailboxes::SnoozeDetails* details);

// Where a new Email goes.
struct Placement {
  std::vector<store::MailboxId> folders;  // Each once.
  std::optional<store::Flags> flags;
  std::optional<base::WallTime> received_at;
  std::optional<mailboxes::SnoozeDetails> snooze;
};
// Leaves its mistakes in the reader, for FinishRecord(). Errors: tooManyMailboxes, tooManyKeywords.
Outcome<Placement> ReadPlacement(const Context& context, const mailboxes::AccountView& view, ObjectReader* record);

struct EmailPatch {
  mailboxes::EmailEdit edit;
  // Nothing: it stays as it is.
  std::optional<std::optional<mailboxes::SnoozeDetails>> snooze{};
  // The patches of all other properties, which must change nothing.
  json::object others{};
};
// `snooze` is the Email's, or null. Errors: invalidPatch, invalidProperties, tooManyMailboxes, tooManyKeywords.
Outcome<EmailPatch> ReadEmailPatch(const Context& context, const mailboxes::AccountView& view,
                                   const mailboxes::Email& email, const mailboxes::SnoozeDetails* snooze,
                                   const json::object& patch_object);

// The property that a key of a PatchObject belongs to.
inline std::string_view PropertyOfPatch(std::string_view key) {
  return key.substr(0, key.find('/'));
}

// The SetError for an error of mailboxes::EditEmails() or of a Destination.
Failure FailureOfEdit(const base::Error& error);
Failure TooManySnoozes();

}  // namespace jmap
