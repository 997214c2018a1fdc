// Verdicts that hold for only some recipients of a message. They wait among the envelope's fields in the queue, and no
// copy of the message has them in that form. Pure. docs/format/envelope.md, "Personal verdicts"
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "mail/envelope/verdict.h"

namespace mail {

inline constexpr std::string_view kPersonalField = "X-Posthorn-Personal";

// With its CRLF. The accounts are canonical, and `spam_from` is as for MakeVerdictFields().
std::string MakePersonalField(std::string_view mail_id, std::span<const std::string> accounts, const Verdict& verdict,
                              double spam_from);

bool HasPersonalVerdicts(std::string_view fields);

// Without the personal verdicts of other accounts. Those of a very large list would not fit into one log entry.
std::string KeepPersonalVerdictsOf(std::string_view fields, std::string_view mail_id,
                                   std::span<const std::string> accounts);

// What one account gets.
struct PersonalFields {
  std::string fields;    // With its own verdict, if it has one, in the place of the common one, and no other.
  bool is_junk = false;  // By its own verdict, while the common one is not spam.

  friend auto operator<=>(const PersonalFields&, const PersonalFields&) = default;
};
PersonalFields FieldsForAccount(std::string_view fields, std::string_view mail_id, std::string_view account);

}  // namespace mail
