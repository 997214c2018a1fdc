// What members-only lists say at RCPT. docs/design/lists.md, "Authors and moderation"
//
// A login, or the envelope sender of a program of ours, decides at once. For other mail the From field decides, after
// the text. Pure functions.
#pragma once

#include <optional>

#include "routing/address_book.h"
#include "smtp/intake/transaction.h"
#include "smtp/submission/submission_context.h"

namespace smtp {

// Returns the refusal if the lists of the expansion are already known not to take the mail.
std::optional<Refusal> CheckPoster(const SubmissionContext& context, const Transaction& transaction,
                                   const routing::Expansion& expansion);

// Returns what is left to ask after the text, if anything.
std::optional<ClosedLists> ClosedListsToAsk(const SubmissionContext& context, const Transaction& transaction,
                                            const routing::Expansion& expansion);

// A refusal after the text is for all recipients. So that the others still get the mail, this defers a recipient to
// another transaction (RFC 5321 §4.5.3.1.10) if it might not share the fate of those before it.
std::optional<Refusal> KeepClosedListsApart(const SubmissionContext& context, const Transaction& transaction,
                                            const routing::Expansion& expansion);

}  // namespace smtp
