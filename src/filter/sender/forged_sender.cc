#include "filter/sender/forged_sender.h"

#include <algorithm>
#include <string>
#include <vector>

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

// The domain that an entry of SPF or DKIM is about. Empty for other entries.
std::string_view CheckedDomainOf(const AuthenticationResults::Entry& entry) {
  if (entry.method == "dkim") return PropertyOf(entry, "d");
  return entry.method == "spf" ? mail::DomainOf(PropertyOf(entry, "mailfrom")) : std::string_view();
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
           return entry.result == "pass" && HaveOneOwner(CheckedDomainOf(entry), domain);
         });
}

PosterProof ProvePoster(std::string_view fields, std::string_view sender, std::string_view author) {
  using Entry = AuthenticationResults::Entry;
  const auto results = ParseResults(mail::FindHeader(fields, "Authentication-Results").value_or(""));
  if (!results) return PosterProof::kNotChecked;
  const std::vector<Entry>& entries = results->entries;
  const auto spf = std::ranges::find(entries, "spf", &Entry::method);
  if (spf == entries.end()) return PosterProof::kNotChecked;
  const auto fails_dmarc = [](const Entry& entry) { return entry.method == "dmarc" && entry.result == "fail"; };
  if (author.empty() || std::ranges::any_of(entries, fails_dmarc)) return PosterProof::kUnverified;
  const auto is_proven_if = [&](std::string_view late_result) {
    const auto passes = [late_result](const Entry& entry) {
      return entry.result == "pass" || entry.result == late_result;
    };
    const auto vouches = [&](const Entry& entry) {
      return passes(entry) && HaveOneOwner(CheckedDomainOf(entry), mail::DomainOf(author));
    };
    // No signature covers the envelope, so anybody at a member's provider could put the member's address there.
    return (author == sender || passes(*spf)) && std::ranges::any_of(entries, vouches);
  };
  if (is_proven_if("pass")) return PosterProof::kVerified;
  return is_proven_if("temperror") ? PosterProof::kUnknownForNow : PosterProof::kUnverified;
}

}  // namespace filter::sender
