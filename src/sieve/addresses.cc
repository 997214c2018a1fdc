#include "sieve/addresses.h"

#include <utility>

#include <fmt/format.h>

#include "base/hex.h"
#include "base/text.h"
#include "mail/ascii.h"
#include "sieve/lexer.h"
#include "sieve/limits.h"

namespace sieve {
namespace {

constexpr mail::AddressSyntax kScriptAddress{.utf8 = true, .underscores = true};

base::Result<> AddMailtoAddresses(std::string_view list, std::vector<mail::Address>* addresses) {
  while (!list.empty()) {
    ASSIGN_OR_RETURN(Mailbox mailbox, ParseMailbox(base::UnescapeHex(base::TakeUntil(&list, ','), '%')));
    addresses->push_back(std::move(mailbox.address));
  }
  return {};
}

}  // namespace

base::Result<Mailbox> ParseMailbox(std::string_view text) {
  text = mail::Trim(text);
  const std::size_t open = text.ends_with('>') ? text.rfind('<') : std::string_view::npos;
  const bool has_brackets = open != std::string_view::npos;
  auto address =
      mail::Address::Parse(has_brackets ? text.substr(open + 1, text.size() - open - 2) : text, kScriptAddress);
  const std::vector<mail::ListedAddress> listed = mail::ParseAddressList(text, 2);
  if (!address || listed.size() != 1) return base::Error(base::Errc::kInvalid, Quoted(text) + " is not a mail address");
  return Mailbox{.name = listed.front().name.value_or(""), .address = *std::move(address)};
}

bool IsComplete(const mail::ListedAddress& listed) {
  return listed.mailbox && listed.host && *listed.mailbox != mail::kMissingMailbox &&
         *listed.host != mail::kMissingHost;
}

std::optional<mail::Address> AddressOf(const mail::ListedAddress& listed) {
  if (!IsComplete(listed)) return std::nullopt;
  auto domain = mail::CanonicalDomain(*listed.host, kScriptAddress);
  if (!domain) return std::nullopt;
  return mail::Address{.local = *listed.mailbox, .domain = *std::move(domain)};
}

base::Result<Mailto> ParseMailto(std::string_view uri) {
  if (!mail::StartsWithIgnoreCase(uri, "mailto:")) {
    return base::Error(base::Errc::kInvalid, "the only notification method is mailto:, not " + Quoted(uri));
  }
  base::TakeUntil(&uri, ':');
  Mailto mailto;
  RETURN_IF_ERROR(AddMailtoAddresses(base::TakeUntil(&uri, '?'), &mailto.to));
  while (!uri.empty()) {
    std::string_view value = base::TakeUntil(&uri, '&');
    const std::string name = mail::LowerAscii(base::TakeUntil(&value, '='));
    if (name == "to" || name == "cc")
      RETURN_IF_ERROR(AddMailtoAddresses(value, name == "to" ? &mailto.to : &mailto.cc));
    if (name == "subject") mailto.subject = base::UnescapeHex(value, '%');
    if (name == "body") mailto.body = base::UnescapeHex(value, '%');
  }
  const std::size_t count = mailto.to.size() + mailto.cc.size();
  if (count > 0 && count <= kNotifiedAddressesMax) return mailto;
  return base::Error(base::Errc::kInvalid,
                     fmt::format("a notification needs 1 to {} addresses", kNotifiedAddressesMax));
}

}  // namespace sieve
