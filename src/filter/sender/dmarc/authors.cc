#include "filter/sender/dmarc/authors.h"

#include <algorithm>

#include "filter/sender/dns_name.h"
#include "mail/address/address.h"
#include "mail/address/address_list.h"
#include "mail/header/header.h"

namespace filter::sender {
namespace {

constexpr std::size_t kFieldsMax = 10;
constexpr std::size_t kAddressesMax = 1000;  // Of one field.

// In A-labels; empty when the DNS cannot know the domain.
std::string CanonicalAuthorDomain(std::string_view host);

}  // namespace

Authors FindAuthors(std::string_view header) {
  Authors authors;
  for (const std::string_view body : mail::FindHeaders(header, "From")) {
    if (++authors.fields > kFieldsMax) {
      authors.is_cut = true;
      break;
    }
    const auto addresses = mail::ParseAddressList(body, kAddressesMax);
    if (addresses.size() >= kAddressesMax) authors.is_cut = true;
    for (const mail::ListedAddress& address : addresses) {
      if (!address.host.has_value()) continue;
      std::string domain = CanonicalAuthorDomain(*address.host);
      if (domain.empty() || std::ranges::find(authors.domains, domain) != authors.domains.end()) continue;
      if (authors.domains.size() == kAuthorDomainsMax) {
        authors.is_cut = true;
        return authors;
      }
      authors.domains.push_back(std::move(domain));
    }
  }
  return authors;
}

namespace {

std::string CanonicalAuthorDomain(std::string_view host) {
  if (host == mail::kMissingHost || host.starts_with('[')) return "";
  if (host.ends_with('.')) host.remove_suffix(1);
  const auto domain = mail::CanonicalDomain(host, {.utf8 = true, .underscores = true});
  if (domain.has_value()) return *domain;
  // No host name, and yet a mail program shows it and the DNS may know it.
  return IsDnsName(host) ? CanonicalName(host) : "";
}

}  // namespace
}  // namespace filter::sender
