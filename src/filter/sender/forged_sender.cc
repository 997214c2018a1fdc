#include "filter/sender/forged_sender.h"

#include <algorithm>
#include <string>

#include "filter/sender/authentication_results.h"
#include "mail/address/address.h"
#include "mail/address/address_domain.h"
#include "mail/address/registrable_domain.h"
#include "mail/ascii.h"
#include "mail/header/header.h"

namespace filter::sender {
namespace {

// Empty: the entry has no such property.
std::string_view PropertyOf(const AuthenticationResults::Entry& entry, std::string_view name) {
  const auto property = std::ranges::find(entry.properties, name, &AuthenticationResults::Property::name);
  return property == entry.properties.end() ? std::string_view() : property->value;
}

bool HaveOneOwner(std::string_view domain, std::string_view other) {
  const std::string registered = mail::RegistrableDomain(domain);
  return !registered.empty() && registered == mail::RegistrableDomain(other);
}

}  // namespace

bool IsSenderForged(std::string_view fields, std::string_view sender) {
  if (!fields.contains("=fail")) return false;  // Spares most mail the parser.
  const auto results = ParseResults(mail::FindHeader(fields, "Authentication-Results").value_or(""));
  const auto address = mail::Address::Parse(sender, mail::kStoredAddress);
  if (!results || !address) return false;
  std::string_view spf;
  bool is_disowned = false;
  for (const AuthenticationResults::Entry& entry : results->entries) {
    // The owner of an alias may have replaced the sender that was checked.
    if (entry.method == "spf" && mail::EqualsIgnoreCase(PropertyOf(entry, "mailfrom"), sender)) spf = entry.result;
    if (entry.method == "dkim" && entry.result == "pass" && HaveOneOwner(PropertyOf(entry, "d"), address->domain)) {
      return false;
    }
    if (entry.method == "dmarc" && entry.result == "fail" && HaveOneOwner(PropertyOf(entry, "from"), address->domain)) {
      const std::string_view policy = PropertyOf(entry, "dmarc");
      is_disowned = policy == "quarantine" || policy == "reject";
    }
  }
  return spf == "fail" || (is_disowned && !spf.empty() && spf != "pass" && spf != "temperror");
}

bool IsDomainVerified(std::string_view fields, std::string_view domain) {
  const auto results = ParseResults(mail::FindHeader(fields, "Authentication-Results").value_or(""));
  return results && std::ranges::any_of(results->entries, [domain](const AuthenticationResults::Entry& entry) {
           if (entry.result != "pass") return false;
           if (entry.method == "dkim") return HaveOneOwner(PropertyOf(entry, "d"), domain);
           return entry.method == "spf" && HaveOneOwner(mail::DomainOf(PropertyOf(entry, "mailfrom")), domain);
         });
}

}  // namespace filter::sender
