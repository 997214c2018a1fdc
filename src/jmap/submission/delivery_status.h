// What a sender may know of the fate of each recipient. Pure. docs/reference/jmap.md, "Delivery status"
#pragma once

#include <string>
#include <vector>

#include "accounts/outbox.h"
#include "jmap/proto/failure.h"
#include "queue/mail_queue.h"
#include "routing/address_book.h"

namespace jmap {

// A recipient of a queued mail.
struct QueuedFate {
  enum class Kind : std::uint8_t { kWaits, kDelivered, kFailed };

  std::string address;
  Kind kind = Kind::kWaits;
  queue::Attempt last{};  // As its sender may see it.
};

void AppendFates(const queue::QueuedMail& mail, std::vector<QueuedFate>* fates);
// From the result of trace.find, those that have ended in the queued mail with this id.
void AppendFates(const json::object& trace, queue::QueueId id, std::vector<QueuedFate>* fates);

// Notes where the address has led. Only a mailbox here, or the address itself, is followed.
void NoteDestinations(const mail::Address& named, const std::vector<routing::Destination>& destinations,
                      accounts::SubmittedRecipient* recipient);
// Of a mail that is queued. False: one that is followed is not among `fates`.
bool ApplyFates(const std::vector<QueuedFate>& fates, accounts::SubmittedMail* mail);
// Those that still count as queued become unknown.
void StopFollowing(accounts::SubmittedMail* mail);

// The properties of an EmailSubmission.
json::object DeliveryStatusOf(const accounts::SubmittedMail& mail);
std::string_view UndoStatusOf(const accounts::SubmittedMail& mail);

}  // namespace jmap
