#include "filter/impersonation/parties.h"

#include <algorithm>
#include <utility>

#include "filter/impersonation/person_name.h"
#include "mail/address/address.h"
#include "mail/address/address_domain.h"
#include "mail/address/address_list.h"
#include "mail/address/display_name.h"
#include "mail/address/registrable_domain.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/text/text.h"

namespace filter {
namespace {

std::string KeyOfMailbox(std::string_view mailbox) {
  return IsRoleMailbox(mailbox) ? std::string() : KeyOfName(mailbox.substr(0, mailbox.find('+')));
}

std::string DecodedDisplayName(std::string name) {
  return mail::IsAscii(name) && !name.contains("=?") ? std::move(name) : mail::DecodeHeaderText(name);
}

}  // namespace

std::string Party::NameKey() const {
  std::string key = KeyOfName(name);
  return key.empty() ? KeyOfMailbox(mailbox()) : key;
}

std::vector<std::string> Party::NameKeys() const {
  std::vector<std::string> keys = KeysInName(name);
  // Mail clients show the address only where there is no name.
  if (std::string key = name.empty() ? KeyOfMailbox(mailbox()) : ""; !key.empty()) keys.push_back(std::move(key));
  return keys;
}

std::vector<Party> PartiesIn(std::string_view header, std::string_view field, std::size_t count_max) {
  constexpr std::size_t kOtherElementsMax = 8;  // Groups, and names without an address.
  std::vector<Party> parties;
  for (const std::string_view body : mail::FindHeaders(header, field)) {
    const std::string quoted = mail::QuoteDisplayNames(body, mail::AddressRole::kAuthor);
    for (mail::ListedAddress& listed : mail::ParseAddressList(quoted, count_max + kOtherElementsMax)) {
      if (parties.size() == count_max) return parties;
      if (!listed.mailbox || !listed.host || listed.host == mail::kMissingHost) continue;
      const mail::Address typed{.local = *std::move(listed.mailbox), .domain = *std::move(listed.host)};
      const auto address = mail::Address::Parse(typed.ToString(), mail::kStoredAddress);
      if (address) parties.push_back(MakeParty(DecodedDisplayName(listed.name.value_or("")), address->CanonicalKey()));
    }
  }
  return parties;
}

Party MakeParty(std::string name, std::string address) {
  DomainName domain(OwnedDomainOf(mail::DomainOf(address)));
  return {.name = std::move(name), .address = std::move(address), .domain = std::move(domain)};
}

std::string OwnedDomainOf(std::string_view host) {
  std::string domain = mail::RegistrableDomain(host);
  return domain.empty() ? std::string(host) : domain;
}

bool IsReply(std::string_view header) {
  return mail::FindHeader(header, "In-Reply-To") || mail::FindHeader(header, "References");
}

}  // namespace filter
