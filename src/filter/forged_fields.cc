#include "filter/forged_fields.h"

#include <algorithm>

#include "filter/sender/authentication_results.h"
#include "mail/ascii.h"
#include "mail/verdict_fields.h"

namespace filter {

std::vector<mail::HeaderField> FindForgedFields(std::string_view header, std::string_view server,
                                                SpamFields spam_fields) {
  std::vector<mail::HeaderField> forged = sender::FindForgedResults(header, server);
  mail::HeaderReader reader(header);
  while (const auto field = reader.Next()) {
    const bool is_forged = spam_fields == SpamFields::kForged
                               ? mail::IsVerdictField(field->name)
                               : mail::EqualsIgnoreCase(field->name, mail::kVerdictField);
    if (is_forged) forged.push_back(*field);
  }
  std::ranges::sort(forged, {}, &mail::HeaderField::offset);
  return forged;
}

}  // namespace filter
