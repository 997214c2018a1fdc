#include "mail/address/author.h"

#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/printable.h"
#include "base/utf8.h"
#include "mail/address/address_list.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/mime/composer.h"
#include "mail/text/text.h"

namespace mail {
namespace {

constexpr std::size_t kViaNameBytesMax = 80;

// The signatures cover the From field, so they would fail.
bool IsReplacedWithAuthor(std::string_view name) {
  return EqualsIgnoreCase(name, "From") || EqualsIgnoreCase(name, "Sender") ||
         EqualsIgnoreCase(name, "DKIM-Signature") || StartsWithIgnoreCase(name, "ARC-");
}

// The name has no at sign, because filters take an address in a display name for a sign of phishing.
std::string NameBesideVia(std::string_view text) {
  std::string name = base::ReplaceUnprintable(base::CutText(text, kViaNameBytesMax), " ");
  if (const std::size_t at = name.find('@'); at != std::string::npos) name.replace(at, 1, " at ");
  std::erase(name, '@');
  return name;
}

}  // namespace

std::optional<Author> AuthorOf(std::string_view header) {
  const std::vector<std::string_view> fields = FindHeaders(header, "From");
  if (fields.size() != 1) return std::nullopt;
  const std::vector<ListedAddress> listed = ParseAddressList(fields.front(), 2);
  if (listed.size() != 1) return std::nullopt;
  const ListedAddress& one = listed.front();
  if (!one.mailbox || !one.host || *one.host == kMissingHost) return std::nullopt;
  auto address = Address::Parse(Address{*one.mailbox, *one.host}.ToString(), kStoredAddress);
  if (!address) return std::nullopt;
  return Author{DecodeHeaderText(one.name.value_or("")), *std::move(address)};
}

std::string WithForwarderAsAuthor(std::string_view header, std::string_view name, const std::string& address) {
  std::string shown = NameBesideVia(name.empty() ? std::string_view(address).substr(0, address.rfind('@')) : name);
  std::string fields;
  HeaderReader reader(header);
  while (const auto field = reader.Next()) {
    if (!IsReplacedWithAuthor(field->name)) fields += field->raw;
  }
  if (const std::optional<Author> author = AuthorOf(header)) {
    const std::string original = author->address.ToString();
    shown = fmt::format("{} via {}", NameBesideVia(author->name.empty() ? original : author->name), shown);
    const std::string mailbox = FormatAddress({author->name, original});
    fields += fmt::format("X-Original-From: {}\r\n", mailbox);
    if (!FindHeader(header, "Reply-To")) fields += fmt::format("Reply-To: {}\r\n", mailbox);
  }
  return fields + fmt::format("From: {}\r\n", FormatAddress({shown, address}));
}

}  // namespace mail
