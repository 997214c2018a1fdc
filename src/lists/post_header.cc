#include "lists/post_header.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/hex.h"
#include "lists/unsubscribe_link.h"
#include "mail/address/address_domain.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/mime/composer.h"

namespace lists {
namespace {

// Other list servers keep it, whereas they replace List-Id.
constexpr std::string_view kLoopField = "X-Loop";

// A receipt from each member would tell the author who they are.
bool IsReplacedByList(std::string_view name) {
  return mail::StartsWithIgnoreCase(name, "List-") || mail::EqualsIgnoreCase(name, "Precedence") ||
         mail::EqualsIgnoreCase(name, "Disposition-Notification-To");
}

std::string_view LocalPartOf(std::string_view address) {
  return address.substr(0, address.rfind('@'));
}

// RFC 6068 §2.
std::string MailtoOf(std::string_view address) {
  return fmt::format("mailto:{}@{}", base::PercentEncode(LocalPartOf(address)), mail::DomainOf(address));
}

// RFC 2919 §2. The percent sign may be in an atom.
std::string IdOf(const List& list) {
  const std::string id =
      fmt::format("<{}.{}>", base::PercentEncode(LocalPartOf(list.address)), mail::DomainOf(list.address));
  return list.row.name.empty() ? id : fmt::format("{}\r\n {}", mail::FormatPhrase(list.row.name), id);
}

}  // namespace

bool HasPassed(std::string_view header, const List& list) {
  return std::ranges::any_of(mail::FindHeaders(header, kLoopField), [&list](std::string_view address) {
    return mail::EqualsIgnoreCase(mail::Unfold(address), list.address);
  });
}

std::string HeaderForMembers(std::string_view header, const List& list) {
  std::string fields;
  mail::HeaderReader reader(header);
  while (const auto field = reader.Next()) {
    if (!list.row.has_list_fields || !IsReplacedByList(field->name)) fields += field->raw;
  }
  if (list.row.has_list_fields) {
    fields +=
        fmt::format("List-Id: {0}\r\nList-Post: <{1}>\r\nList-Owner: <{2}>\r\nList-Help: <{2}>\r\nPrecedence: list\r\n",
                    IdOf(list), MailtoOf(list.address), MailtoOf(accounts::BounceAddressOf(list.address, list.row)));
  }
  return fields + fmt::format("{}: {}\r\n", kLoopField, list.address);
}

// RFC 8058 §3.1. The URL is never folded, because not all receivers take white space out of it.
std::string UnsubscribeFields(const List& list, std::string_view member, std::string_view url_start) {
  if (!list.row.has_list_fields) return {};
  if (url_start.empty()) {
    return fmt::format("List-Unsubscribe: <{}?subject=unsubscribe>\r\n",
                       MailtoOf(accounts::BounceAddressOf(list.address, list.row)));
  }
  return fmt::format("List-Unsubscribe: <{}{}>\r\nList-Unsubscribe-Post: List-Unsubscribe=One-Click\r\n", url_start,
                     MakeUnsubscribeToken(list, member));
}

}  // namespace lists
