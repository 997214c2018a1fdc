// What a queued mail means for the archives among its recipients.
#pragma once

#include <cstdint>
#include <vector>

#include "accounts/site.h"
#include "mail/envelope/envelope.h"
#include "routing/address_book.h"
#include "smtp/submission/envelope_record.h"

namespace deliver {

// Returns the indexes of the recipients that have an archive's role, or the address of an archive of the mail's
// domains, ascending. Whichever way a mail reaches an archive, it must have our record of the envelope above the
// sender's fields.
std::vector<std::uint32_t> ArchivesAmong(const routing::AddressBook& book, const mail::Envelope& envelope);

// Gives the archives in an envelope of mail::Form::kOld their roles, by today's settings.
void FindArchivesOfOldMail(const accounts::Site* site, mail::Envelope* envelope);

// `archives` are the indexes of its archives, and `is_ours` is as MailSigner::IsOurs().
smtp::RecordedEnvelope EnvelopeToRecord(const mail::Envelope& envelope, std::vector<std::uint32_t> archives,
                                        bool is_ours);

// Whether the filter has found the sender on a blocklist. That is its users' choice, and says nothing for an archive.
bool IsFromBlockedSender(const mail::Envelope& envelope);

}  // namespace deliver
