// Fields of a mail that begins here, as it has to leave (RFC 6409 §4.2, §8): every address with its domain, no line
// longer than SMTP allows. Programs write "From: root (Cron Daemon)", and large providers refuse such mail.
//
// Pure functions of hostile bytes. What is complete already is not touched by a byte.
#pragma once

#include <string>
#include <string_view>

#include "mail/header/header.h"

namespace mail {

struct Completion {
  std::string_view domain;    // Of names without one; empty: they stay as they are.
  std::string_view author{};  // Address that a display name without one gets, in From and Sender; empty: none.
};

// The body of an address field. A name keeps its comment or display name. One that may be part of a display name
// (mail/address/display_name.h) stays as it is.
std::string CompleteAddresses(std::string_view body, const Completion& completion);

// Appends the field: its display names quoted and its addresses completed where it is one of From, Sender, Reply-To,
// To, Cc and their Resent- kin, and long lines folded where they have a blank.
void AppendSubmitted(const HeaderField& field, const Completion& completion, std::string& out);

// The body of a From field names no author: "", "<>". Such a field counts as none.
bool NamesNobody(std::string_view from);

// The size of the separator line of an mbox file ("From you Mon Nov 23 ...") before the first field of `text`. 0: there
// is none, as in a text without a header that begins "From now on".
std::size_t SizeOfMboxLine(std::string_view text);

// A signature covers the header: then no field may change (RFC 6376 §5.4).
bool IsSigned(std::string_view header);
// Of a mail as we have stored it: no server had it before ours, and nobody has signed it.
bool BeginsHere(std::string_view header);

// How `sendmail` of this machine signs its trace field, which counts for no server's.
inline constexpr std::string_view kSendmailMark = "(Posthorn sendmail, ";

}  // namespace mail
