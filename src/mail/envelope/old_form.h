// Translates between an envelope and Form::kOld, which says origins and roles by marks in other fields. No other
// code knows these marks. docs/format/envelope.md, "Versions 1 to 5"
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "mail/envelope/envelope.h"

namespace mail {

// What the mark of a role adds to a stored recipient at most, beside the address of a shard.
inline constexpr std::size_t kRoleMarkBytesMax = 17;

// Stands in the place of the protocol for mail of a rule. The history has it for redirects too.
inline constexpr std::string_view kRuleMark = "sieve";

// Returns the envelope with marks, and with no roles but those of lists.
Envelope WithMarks(Envelope envelope);

// Replaces the marks with what they mean. Only the copies for spread archives have a mark, so other archives stay
// addressees (see queue::MailQueue::SetArchiveFinder). The owner gets no id.
void ReadMarks(Envelope* envelope);

// The history and the traces of older nodes have the marks of sent copies in the place of ORCPT too.
std::string_view MarkedOriginal(Role role, std::string_view original);
// Returns the role that `original` marks, and then clears it. Otherwise returns Role::kAddressee.
Role TakeMarkedRole(std::string* original);

}  // namespace mail
