#include "filter/known_identity.h"

#include <algorithm>
#include <optional>

#include "filter/sender/dns_name.h"
#include "mail/address.h"
#include "mail/address_list.h"
#include "mail/header.h"

namespace filter {
namespace {

using sender::DkimResult;
using sender::Dmarc;
using sender::Spf;

// Whether who speaks for `domain` speaks for the other one: itself or one below it. Not the other way round: below some
// domains everybody can have his own.
bool SpeaksFor(std::string_view domain, std::string_view other) {
  if (domain == other) return true;
  return domain.contains('.') && other.size() > domain.size() && other.ends_with(domain) &&
         other[other.size() - domain.size() - 1] == '.';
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
Identity AuthorOf(const Mail& mail) {
  const auto fields = mail::FindHeaders(mail.header(), "From");
  if (fields.size() != 1) return {};
  const auto addresses = mail::ParseAddressList(fields.front(), 2);
  if (addresses.size() != 1 || !addresses.front().mailbox || !addresses.front().host) return {};
  const mail::Address typed{.local = *addresses.front().mailbox, .domain = *addresses.front().host};
  Identity author{.address = CanonicalAddress(typed.ToString())};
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

}  // namespace filter
