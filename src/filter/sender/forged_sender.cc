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

PosterProof ProvePoster(const SenderChecks& checks, std::string_view sender, std::string_view author) {
  if (!checks.spf) return PosterProof::kNotChecked;
  if (author.empty() || (checks.dmarc && checks.dmarc->state == Dmarc::State::kFail)) return PosterProof::kUnverified;
  const Spf& spf = *checks.spf;
  const auto is_proven = [&](bool do_missing_answers_pass) {
    const auto passes = [do_missing_answers_pass]<class Check>(const Check& check) {
      return check.state == Check::State::kPass || (do_missing_answers_pass && check.state == Check::State::kTempError);
    };
    const auto vouches = [&](const auto& check) {
      return passes(check) && HaveOneOwner(check.domain, mail::DomainOf(author));
    };
    // No signature covers the envelope, so anybody at a member's provider could put the member's address there.
    if (author != sender && !passes(spf)) return false;
    return (!spf.is_of_helo && vouches(spf)) || std::ranges::any_of(checks.dkim, vouches);
  };
  if (is_proven(false)) return PosterProof::kVerified;
  return is_proven(true) ? PosterProof::kUnknownForNow : PosterProof::kUnverified;
}

}  // namespace filter::sender
