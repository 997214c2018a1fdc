#include "filter/reputation/known_identity.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "filter/saved_mail.h"
#include "filter/sender/dns_name.h"
#include "mail/address/address.h"
#include "mail/address/address_domain.h"
#include "mail/address/address_list.h"
#include "mail/header/header.h"

namespace filter {
namespace {

using sender::DkimResult;
using sender::Dmarc;
using sender::Spf;

// Whether who speaks for `domain` speaks for the other one: itself or one below it. Not the other way round: below some
// domains everybody can have his own.
bool SpeaksFor(std::string_view domain, std::string_view other) {
  if (domain == other) return true;
  return domain.contains('.') && sender::IsWithin(other, domain);
}

// Most domains without a DMARC record have SPF or sign all the same.
bool IsProven(std::string_view domain, const Findings& known) {
  if (domain.empty()) return false;
  if (known.dmarc && known.dmarc->domain == domain) {
    if (known.dmarc->state == Dmarc::State::kPass) return true;
    if (known.dmarc->state == Dmarc::State::kFail) return false;  // The domain may want more than what follows.
  }
  if (known.spf && known.spf->state == Spf::State::kPass && !known.spf->is_of_helo &&
      SpeaksFor(known.spf->domain, domain)) {
    return true;
  }
  return known.signatures && std::ranges::any_of(known.signatures->dkim, [domain](const DkimResult& signature) {
           return signature.state == DkimResult::State::kPass &&
                  SpeaksFor(sender::CanonicalName(signature.domain), domain);
         });
}

}  // namespace

std::string CanonicalAddress(std::string_view address) {
  const auto parsed = mail::Address::Parse(address, mail::kStoredAddress);
  return parsed ? parsed->CanonicalKey() : std::string();
}

// Mail programs don't agree which of several they show.
std::string AuthorIn(std::string_view header) {
  const auto fields = mail::FindHeaders(header, "From");
  if (fields.size() != 1) return {};
  const auto addresses = mail::ParseAddressList(fields.front(), 2);
  if (addresses.size() != 1 || !addresses.front().mailbox || !addresses.front().host) return {};
  const mail::Address typed{.local = *addresses.front().mailbox, .domain = *addresses.front().host};
  return CanonicalAddress(typed.ToString());
}

std::array<std::string, 2> SenderAddressesOf(std::string_view header, std::string_view sender) {
  return {AuthorIn(header), CanonicalAddress(sender)};
}

Identity AuthorOf(const Mail& mail) {
  Identity author{.address = AuthorIn(mail.header())};
  author.is_proven = IsProven(author.domain(), mail.known);
  return author;
}

Identity EnvelopeSenderOf(const Mail& mail) {
  Identity sender{.address = CanonicalAddress(mail.sender)};
  const std::optional<Spf>& spf = mail.known.spf;
  // No signature covers the envelope: who has a signed mail of the domain may send it on with any sender.
  const bool lets_send = spf && spf->state == Spf::State::kPass && !spf->is_of_helo && spf->domain == sender.domain();
  sender.is_proven = !sender.address.empty() && lets_send;
  return sender;
}

bool IsUnchecked(std::string_view domain, const Findings& known) {
  const bool has_failed = known.dmarc && known.dmarc->domain == domain && known.dmarc->state == Dmarc::State::kFail;
  if (domain.empty() || has_failed || IsProven(domain, known)) return false;
  const auto lacks_answer = [domain]<class Check>(const Check& check) {
    return check.state == Check::State::kTempError && SpeaksFor(sender::CanonicalName(check.domain), domain);
  };
  return (known.spf && !known.spf->is_of_helo && lacks_answer(*known.spf)) ||
         (known.signatures && std::ranges::any_of(known.signatures->dkim, lacks_answer));
}

Identities SendersBy(const sender::SenderChecks& checks, std::string_view header) {
  Identity envelope{.address = checks.spf == Spf::State::kPass ? CanonicalAddress(checks.spf_sender) : std::string()};
  envelope.is_proven = !envelope.address.empty();
  Identity author{.address = AuthorIn(header)};
  const auto speaks_for_author = [&author](std::string_view domain) {
    return SpeaksFor(sender::CanonicalName(domain), author.domain());
  };
  const bool has_passed =
      (checks.dmarc == Dmarc::State::kPass && sender::CanonicalName(checks.dmarc_domain) == author.domain()) ||
      (checks.spf == Spf::State::kPass && speaks_for_author(mail::DomainOf(checks.spf_sender))) ||
      std::ranges::any_of(checks.signers, speaks_for_author);
  author.is_proven = !author.address.empty() && has_passed && checks.dmarc != Dmarc::State::kFail;
  return {author, envelope};
}

// Our fields may have the name of any node of a cluster, so they are known by their place: no client writes before our
// Received.
Identities SendersOfKept(std::string_view message) {
  const std::string_view text = ReadSavedMail(message).text;
  const std::string_view ours = message.substr(0, message.size() - text.size());
  if (!mail::FindHeader(ours, "Authentication-Results")) return {};
  return SendersBy(sender::TranslateResults(ours), text.substr(0, mail::HeaderSize(text)));
}

std::string ProvenDomainOfKept(std::string_view message) {
  const Identities senders = SendersOfKept(message);
  const auto* const proven = std::ranges::find_if(senders, &Identity::is_proven);
  return proven == senders.end() ? std::string() : std::string(proven->domain());
}

std::vector<std::string> PassedDomains(const sender::AuthenticationResults& results, std::string_view method,
                                       std::string_view name) {
  std::vector<std::string> domains;
  for (const auto& entry : results.entries) {
    if (entry.method != method || entry.result != "pass") continue;
    for (const auto& property : entry.properties) {
      if (property.name == name) domains.push_back(sender::CanonicalName(mail::DomainOf(property.value)));
    }
  }
  return domains;
}

}  // namespace filter
