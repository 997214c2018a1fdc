// The recipients of a queued mail that are archives, which the envelope does not mark, or get a sent copy.
#pragma once

#include <cstdint>
#include <vector>

#include "mail/envelope/envelope.h"
#include "routing/address_book.h"
#include "smtp/submission/envelope_record.h"

namespace deliver {

// Their indexes, ascending: the site's archive, those of the domains that the mail is from or to, and sent copies.
std::vector<std::uint32_t> ArchiveCopiesIn(const routing::AddressBook& book, const mail::Envelope& envelope);

// `archives` are the indexes of its archives, and `is_ours` is as MailSigner::IsOurs().
smtp::RecordedEnvelope EnvelopeToRecord(const mail::Envelope& envelope, std::vector<std::uint32_t> archives,
                                        bool is_ours);

// Whether the filter has found the sender on a blocklist. That is its users' choice, and says nothing for an archive.
bool IsFromBlockedSender(const mail::Envelope& envelope);

}  // namespace deliver
