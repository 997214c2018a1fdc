// The check that the header of a submitted mail is valid (RFC 5322, RFC 6409 §8), and the repair of one that is not.
//
// Pure functions of hostile bytes. No text is lost and no address changes: a field that could only be repaired by a
// guess stays as it is.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace mail {

struct HeaderRepair {
  std::string_view date;        // Replaces a Date that cannot be read.
  std::string_view message_id;  // Replaces a Message-ID that holds no id. With its angle brackets.
  bool allows_utf8 = false;     // The mail came with SMTPUTF8 (RFC 6532).
};

// Returns the repaired fields, or nullopt if `fields` are to stay as they are. They end in CRLF, without the empty
// line, and have a Date and a Message-ID field but no DKIM signature. With an ARC or DomainKeys signature they stay.
//
// - Text that is not ASCII is encoded (RFC 2047, RFC 2231), and domains of addresses become A-labels.
// - A line of more than 998 bytes is folded between the items of a list, or encoded if it is text.
// - Fields that need a value and have none are removed.
// - Repeated To, Cc and Reply-To fields are joined. Other repetitions that RFC 5322 §3.6 forbids, and an unusable Date
//   or Message-ID, get "X-Original-" before their name. From is exempt, so that no author is hidden from a check.
std::optional<std::string> RepairHeader(std::string_view fields, const HeaderRepair& repair);

}  // namespace mail
