#include "lists/post_header.h"

#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/hex.h"
#include "base/printable.h"
#include "base/utf8.h"
#include "lists/unsubscribe_link.h"
#include "mail/address/address_list.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/mime/composer.h"
#include "mail/text/text.h"

namespace lists {
namespace {

// Other list servers keep it, whereas they replace List-Id.
constexpr std::string_view kLoopField = "X-Loop";
constexpr std::size_t kShownNameBytesMax = 80;

std::string FieldsWithout(std::string_view header, bool (*is_left_out)(std::string_view name)) {
  std::string kept;
  mail::HeaderReader reader(header);
  while (const auto field = reader.Next()) {
    if (!is_left_out(field->name)) kept += field->raw;
  }
  return kept;
}

// A receipt from each member would tell the author who they are.
bool IsReplacedByList(std::string_view name) {
  return mail::StartsWithIgnoreCase(name, "List-") || mail::EqualsIgnoreCase(name, "Precedence") ||
         mail::EqualsIgnoreCase(name, "Disposition-Notification-To");
}

// The signatures cover the From field, so they would fail.
bool IsReplacedWithAuthor(std::string_view name) {
  return mail::EqualsIgnoreCase(name, "From") || mail::EqualsIgnoreCase(name, "Sender") ||
         mail::EqualsIgnoreCase(name, "DKIM-Signature") || mail::StartsWithIgnoreCase(name, "ARC-");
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

// Without an at sign, because filters take an address in a display name for a sign of phishing.
std::string ShownName(std::string_view text) {
  std::string name = base::ReplaceUnprintable(base::CutText(text, kShownNameBytesMax), " ");
  if (const std::size_t at = name.find('@'); at != std::string::npos) name.replace(at, 1, " at ");
  std::erase(name, '@');
  return name;
}

}  // namespace

std::optional<Author> AuthorOf(std::string_view header) {
  const std::vector<std::string_view> fields = mail::FindHeaders(header, "From");
  if (fields.size() != 1) return std::nullopt;
  const std::vector<mail::ListedAddress> listed = mail::ParseAddressList(fields.front(), 2);
  if (listed.size() != 1) return std::nullopt;
  const mail::ListedAddress& one = listed.front();
  if (!one.mailbox || !one.host || *one.host == mail::kMissingHost) return std::nullopt;
  auto address = mail::Address::Parse(mail::Address{*one.mailbox, *one.host}.ToString(), mail::kStoredAddress);
  if (!address) return std::nullopt;
  return Author{mail::DecodeHeaderText(one.name.value_or("")), *std::move(address)};
}

bool HasPassed(std::string_view header, const List& list) {
  return std::ranges::any_of(mail::FindHeaders(header, kLoopField), [&list](std::string_view address) {
    return mail::EqualsIgnoreCase(mail::Unfold(address), list.address);
  });
}

std::string WithListFields(std::string_view header, const List& list) {
  return FieldsWithout(header, IsReplacedByList) +
         fmt::format(
             "List-Id: {0}\r\nList-Post: <{1}>\r\nList-Owner: <{2}>\r\nList-Help: <{2}>\r\n"
             "Precedence: list\r\n{3}: {4}\r\n",
             IdOf(list), MailtoOf(list.address), MailtoOf(accounts::BounceAddressOf(list.address, list.row)),
             kLoopField, list.address);
}

std::string WithListAsAuthor(std::string_view header, const List& list) {
  std::string name = ShownName(list.row.name.empty() ? LocalPartOf(list.address) : list.row.name);
  std::string fields = FieldsWithout(header, IsReplacedWithAuthor);
  if (const std::optional<Author> author = AuthorOf(header)) {
    const std::string address = author->address.ToString();
    name = fmt::format("{} via {}", ShownName(author->name.empty() ? address : author->name), name);
    const std::string mailbox = mail::FormatAddress({author->name, address});
    fields += fmt::format("X-Original-From: {}\r\n", mailbox);
    if (!mail::FindHeader(header, "Reply-To")) fields += fmt::format("Reply-To: {}\r\n", mailbox);
  }
  return fields + fmt::format("From: {}\r\n", mail::FormatAddress({name, list.address}));
}

// RFC 8058 §3.1. The URL is never folded, because not all receivers take white space out of it.
std::string UnsubscribeFields(const List& list, std::string_view member, std::string_view url_start) {
  if (url_start.empty()) {
    return fmt::format("List-Unsubscribe: <{}?subject=unsubscribe>\r\n",
                       MailtoOf(accounts::BounceAddressOf(list.address, list.row)));
  }
  return fmt::format("List-Unsubscribe: <{}{}>\r\nList-Unsubscribe-Post: List-Unsubscribe=One-Click\r\n", url_start,
                     MakeUnsubscribeToken(list, member));
}

}  // namespace lists
