#include "history/headline.h"

#include <optional>

#include "base/utf8.h"
#include "mail/address/address_list.h"
#include "mail/ascii.h"
#include "mail/header/header.h"

namespace history {
namespace {

std::string FromAddressIn(std::string_view body) {
  constexpr std::size_t kFieldBytesMax = 4096;
  // A group's name, or a display name with commas, may come first.
  for (const mail::ListedAddress& listed : mail::ParseAddressList(body.substr(0, kFieldBytesMax), 8)) {
    if (!listed.host || *listed.host == mail::kMissingHost) continue;
    std::string address = *listed.mailbox + "@" + *listed.host;
    if (address.size() <= Headline::kFromBytesMax) return address;
  }
  return {};
}

// A long one is cut between words, so that no encoded word or character is left in half.
std::string SubjectIn(std::string_view body) {
  if (body.size() > Headline::kSubjectBytesMax) {
    const std::size_t space = body.find_last_of(" \t", Headline::kSubjectBytesMax);
    const bool is_near = space != std::string_view::npos && space > Headline::kSubjectBytesMax / 2;
    body = base::CutText(body, is_near ? space : Headline::kSubjectBytesMax);
  }
  return mail::Unfold(body);
}

}  // namespace

Headline HeadlineOf(std::string_view header) {
  Headline headline;
  mail::HeaderReader reader(header);
  while (headline.from.empty() || headline.subject.empty()) {
    const std::optional<mail::HeaderField> field = reader.Next();
    if (!field) break;
    if (headline.from.empty() && mail::EqualsIgnoreCase(field->name, "From"))
      headline.from = FromAddressIn(field->body);
    if (headline.subject.empty() && mail::EqualsIgnoreCase(field->name, "Subject"))
      headline.subject = SubjectIn(field->body);
  }
  return headline;
}

}  // namespace history
