#include "filter/sender/sender_checks.h"

#include <algorithm>
#include <utility>

#include "filter/sender/authentication_results.h"
#include "mail/address/address.h"
#include "mail/address/address_domain.h"
#include "mail/address/registrable_domain.h"
#include "mail/ascii.h"
#include "mail/header/header.h"

namespace filter::sender {
namespace {

// Empty: the entry has no such property.
std::string PropertyOf(const AuthenticationResults::Entry& entry, std::string_view name) {
  const auto property = std::ranges::find(entry.properties, name, &AuthenticationResults::Property::name);
  return property == entry.properties.end() ? std::string() : property->value;
}

// Returns the value up to `last` that ToString() calls so, or else `last`.
template <class Enum>
Enum ValueNamed(std::string_view word, Enum last) {
  for (std::uint8_t number = 0; number < std::to_underlying(last); ++number) {
    if (ToString(static_cast<Enum>(number)) == word) return static_cast<Enum>(number);
  }
  return last;
}

bool HaveOneOwner(std::string_view domain, std::string_view other) {
  const std::string registered = mail::RegistrableDomain(domain);
  return !registered.empty() && registered == mail::RegistrableDomain(other);
}

bool HasDomainOfOwner(const std::vector<std::string>& domains, std::string_view domain) {
  return std::ranges::any_of(domains, [domain](const std::string& one) { return HaveOneOwner(one, domain); });
}

}  // namespace

void Add(const Spf& spf, std::string_view sender, SenderChecks* checks) {
  checks->spf = spf.state;
  if (!spf.is_of_helo) checks->spf_sender = sender;
}

void Add(std::span<const DkimResult> signatures, SenderChecks* checks) {
  for (const DkimResult& signature : signatures) {
    if (signature.state == DkimResult::State::kPass) checks->signers.push_back(signature.domain);
    if (signature.state == DkimResult::State::kTempError) checks->unanswered_signers.push_back(signature.domain);
  }
}

void Add(const Dmarc& dmarc, SenderChecks* checks) {
  checks->dmarc = dmarc.state;
  checks->dmarc_domain = dmarc.domain;
  checks->is_dmarc_enforced = dmarc.policy != Dmarc::Policy::kNone;
}

SenderChecks TranslateResults(std::string_view fields) {
  SenderChecks checks;
  const auto field = mail::FindHeader(fields, "Authentication-Results");
  if (!field) return checks;
  const auto results = ParseResults(*field);
  if (!results) return checks;
  for (const AuthenticationResults::Entry& entry : results->entries) {
    if (entry.method == "spf") {
      checks.spf = ValueNamed(entry.result, Spf::State::kPermError);
      checks.spf_sender = PropertyOf(entry, "mailfrom");
    } else if (entry.method == "dkim") {
      if (entry.result == "pass") checks.signers.push_back(PropertyOf(entry, "d"));
      if (entry.result == "temperror") checks.unanswered_signers.push_back(PropertyOf(entry, "d"));
    } else if (entry.method == "dmarc") {
      const std::string policy = PropertyOf(entry, "dmarc");
      checks.dmarc = ValueNamed(entry.result, Dmarc::State::kPermError);
      checks.dmarc_domain = PropertyOf(entry, "from");
      checks.is_dmarc_enforced = policy == "quarantine" || policy == "reject";
    }
  }
  return checks;
}

bool IsSenderForged(const SenderChecks& checks, std::string_view sender) {
  if (!checks.spf || checks.spf == Spf::State::kPass || checks.spf == Spf::State::kTempError) return false;
  // The owner of an alias may have replaced the sender that was checked.
  if (!mail::EqualsIgnoreCase(checks.spf_sender, sender)) return false;
  const auto address = mail::Address::Parse(sender, mail::kStoredAddress);
  if (!address || HasDomainOfOwner(checks.signers, address->domain)) return false;
  return checks.spf == Spf::State::kFail || (checks.dmarc == Dmarc::State::kFail && checks.is_dmarc_enforced &&
                                             HaveOneOwner(checks.dmarc_domain, address->domain));
}

AuthorProof ProveAuthor(const SenderChecks& checks, std::string_view domain) {
  const auto has = [&](Spf::State spf, const std::vector<std::string>& signers) {
    const bool has_spf = checks.spf == spf && HaveOneOwner(mail::DomainOf(checks.spf_sender), domain);
    return checks.dmarc != Dmarc::State::kFail && (has_spf || HasDomainOfOwner(signers, domain));
  };
  if (has(Spf::State::kPass, checks.signers)) return AuthorProof::kVerified;
  if (!checks.spf) return AuthorProof::kNotChecked;
  return has(Spf::State::kTempError, checks.unanswered_signers) ? AuthorProof::kUnknownForNow
                                                                : AuthorProof::kUnverified;
}

bool FailsDmarcIfForwarded(const SenderChecks& checks) {
  return checks.dmarc == Dmarc::State::kPass && checks.is_dmarc_enforced &&
         !HasDomainOfOwner(checks.signers, checks.dmarc_domain);
}

}  // namespace filter::sender
