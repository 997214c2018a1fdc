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

// Returns null if the method has no entry.
const AuthenticationResults::Entry* FindEntry(const AuthenticationResults& results, std::string_view method) {
  const auto entry = std::ranges::find(results.entries, method, &AuthenticationResults::Entry::method);
  return entry == results.entries.end() ? nullptr : &*entry;
}

bool IsEnforced(const AuthenticationResults::Entry& dmarc) {
  const std::string_view policy = PropertyOf(dmarc, "dmarc");
  return policy == "quarantine" || policy == "reject";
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
      is_disowned = IsEnforced(entry);
    }
  }
  return spf == "fail" || (is_disowned && !spf.empty() && spf != "pass" && spf != "temperror");
}

AuthorProof ProveAuthor(std::string_view fields, std::string_view domain) {
  const auto results = ParseResults(mail::FindHeader(fields, "Authentication-Results").value_or(""));
  if (!results) return AuthorProof::kNotChecked;
  const auto has = [&](std::string_view result) {
    return std::ranges::any_of(results->entries, [&](const AuthenticationResults::Entry& entry) {
      return entry.result == result && HaveOneOwner(CheckedDomainOf(entry), domain);
    });
  };
  const AuthenticationResults::Entry* const dmarc = FindEntry(*results, "dmarc");
  const bool fails_dmarc = dmarc != nullptr && dmarc->result == "fail";
  if (has("pass") && !fails_dmarc) return AuthorProof::kVerified;
  if (FindEntry(*results, "spf") == nullptr) return AuthorProof::kNotChecked;
  return has("temperror") && !fails_dmarc ? AuthorProof::kUnknownForNow : AuthorProof::kUnverified;
}

bool FailsDmarcIfForwarded(std::string_view fields) {
  if (!fields.contains("dmarc=pass")) return false;  // Spares our own mail the parser.
  const auto results = ParseResults(mail::FindHeader(fields, "Authentication-Results").value_or(""));
  if (!results) return false;
  const AuthenticationResults::Entry* const dmarc = FindEntry(*results, "dmarc");
  if (dmarc == nullptr || dmarc->result != "pass" || !IsEnforced(*dmarc)) return false;
  return std::ranges::none_of(results->entries, [dmarc](const AuthenticationResults::Entry& entry) {
    return entry.method == "dkim" && entry.result == "pass" &&
           HaveOneOwner(PropertyOf(entry, "d"), PropertyOf(*dmarc, "from"));
  });
}

}  // namespace filter::sender
