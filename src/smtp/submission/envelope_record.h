// The header fields in which the copy for an archive, or of sent mail, records the envelope with its Bcc recipients.
// docs/reference/accounts.md, "Archiving"
//
// They stand above all that the sender has written, so the first field of each name is ours. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "mail/envelope/envelope.h"
#include "routing/address_book.h"
#include "smtp/submission/submission_context.h"

namespace smtp {

inline constexpr std::string_view kEnvelopeToField = "X-Envelope-To";

struct RecordedEnvelope {
  std::string sender{};
  std::string account{};        // Has logged in, or owns the script that sends the mail. May be empty.
  bool is_sender_ours = false;  // A user, a script or a trusted client has given `sender`, and chosen the recipients.
  std::vector<mail::Recipient> recipients{};
  std::vector<std::uint32_t> archives{};  // The indexes of the recipients that are archives, ascending.
};

RecordedEnvelope EnvelopeToRecord(const SubmissionContext& context, const Transaction& transaction);

// The fields for a copy that is kept for the sender, with the addresses that it has named.
std::string RecordForSender(const routing::AddressBook& book, const RecordedEnvelope& envelope);

// The fields for each recipient that leads to an archive or to the receiver of a sent copy. Each reader learns only:
// - for the sender's side, the addresses that the sender has named;
// - for a domain that it archives, the recipients and the named aliases in that domain.
EnvelopeRecords RecordForCopies(const routing::AddressBook& book, const RecordedEnvelope& envelope);

}  // namespace smtp
