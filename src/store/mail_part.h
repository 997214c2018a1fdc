// PartOf: what somebody wants of a mail.
#pragma once

#include <string>
#include <string_view>

#include "mail/header/header.h"
#include "mail/header/list_fields.h"
#include "store/mail_store.h"

namespace store {

// `prefix` stands before the mail (Message::prefix).
inline std::string PartOf(std::string_view prefix, std::string_view mail, MailPart part) {
  if (part != MailPart::kWhole) mail = mail.substr(0, mail::HeaderSize(mail));
  std::string text;
  text.reserve(prefix.size() + mail.size());
  text.append(prefix).append(mail);
  if (part == MailPart::kListFields) return mail::ListFieldsOf(text);
  return text;
}

}  // namespace store
