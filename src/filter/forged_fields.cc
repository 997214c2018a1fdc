#include "filter/forged_fields.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <string>

#include "filter/sender/authentication_results.h"
#include "filter/sender/dkim/signature_tags.h"
#include "mail/ascii.h"
#include "mail/header/verdict_fields.h"

namespace filter {

std::set<std::string> FindSignedFields(std::string_view header) {
  std::set<std::string> names;
  for (const std::string_view field : {"DKIM-Signature", "ARC-Message-Signature"}) {
    for (const std::string_view signature : mail::FindHeaders(header, field)) {
      const auto tags = sender::TagList::Parse(signature);
      for (const std::string_view name : sender::SplitTagValue(tags ? tags->Find("h").value_or("") : "", ':')) {
        names.insert(mail::LowerAscii(name));
      }
    }
  }
  return names;
}

std::vector<mail::HeaderField> FindForgedFields(std::string_view header, const std::vector<std::string>& servers,
                                                SpamFields spam_fields) {
  std::vector<mail::HeaderField> forged;
  for (const std::string& server : servers) {
    std::ranges::copy(sender::FindForgedResults(header, server), std::back_inserter(forged));
  }
  // The signature need not be valid: the mail is stored before that is known, and our own fields stand above these.
  std::set<std::string> signed_names;
  if (spam_fields == SpamFields::kForgedUnlessSigned) signed_names = FindSignedFields(header);
  mail::HeaderReader reader(header);
  while (const auto field = reader.Next()) {
    if (!mail::IsVerdictField(field->name)) continue;
    const bool is_forged =
        mail::IsOwnVerdictField(field->name) ||
        (spam_fields != SpamFields::kHonest && !signed_names.contains(mail::LowerAscii(field->name)));
    if (is_forged) forged.push_back(*field);
  }
  std::ranges::sort(forged, {}, &mail::HeaderField::offset);
  forged.erase(std::ranges::unique(forged, {}, &mail::HeaderField::offset).begin(), forged.end());
  return forged;
}

}  // namespace filter
