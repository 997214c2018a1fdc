#include "admin/accounts/parts.h"

#include <string>

#include <fmt/format.h>

#include "base/printable.h"
#include "mail/address.h"
#include "mail/ascii.h"
#include "mail/typed_text.h"

namespace admin {

base::Result<std::string> CanonicalAddress(const std::string& typed) {
  const auto address = mail::Address::Parse(mail::TypedAddress(typed), {.utf8 = true});
  if (address && !address->domain.empty()) return address->CanonicalKey();
  return base::Error(base::Errc::kInvalid, fmt::format("\"{}\" is not an address; write it as name@domain", typed));
}

base::Result<std::string> CanonicalDomainName(const std::string& typed) {
  std::string text = mail::TypedAddress(typed);
  if (text.starts_with('@')) text.erase(0, 1);
  if (text.ends_with('.')) text.pop_back();
  base::Result<std::string> domain = mail::CanonicalDomain(text, {.utf8 = true});
  if (domain && !domain->starts_with('[')) return domain;
  return base::Error(base::Errc::kInvalid, fmt::format("\"{}\" is not a domain; write it as example.org", typed));
}

base::Result<std::string> CanonicalAddressOrDomain(const std::string& typed) {
  std::string text = mail::TypedAddress(typed);
  if (text.starts_with("*@")) text.erase(0, 1);
  if (!text.starts_with('@')) return CanonicalAddress(typed);
  ASSIGN_OR_RETURN(const std::string domain, CanonicalDomainName(text));
  return "@" + domain;
}

base::Result<std::string> SecretName(const std::string& text) {
  const std::string_view name = mail::Trim(text);
  if (name.empty() || base::ReplaceUnprintable(name, "") != name)
    return base::Error(base::Errc::kInvalid, "the name must be printable text");
  // Browsers remove such a segment from a URL.
  if (name == "." || name == "..") return base::Error(base::Errc::kInvalid, "the name must be more than dots");
  return std::string(name);
}

std::string SearchText(const std::string& typed) {
  return mail::LowerAscii(mail::Trim(typed));
}

}  // namespace admin
