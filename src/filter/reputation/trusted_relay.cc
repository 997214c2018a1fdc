#include "filter/reputation/trusted_relay.h"

#include <algorithm>
#include <ranges>

#include "filter/impersonation/parties.h"
#include "filter/reputation/known_identity.h"
#include "filter/sender/authentication_results.h"
#include "filter/sender/dns_name.h"
#include "filter/signals/domain_lists.h"
#include "mail/ascii.h"
#include "mail/header/header.h"

namespace filter {

std::string ListAddressIn(std::string_view header) {
  constexpr std::string_view kStart = "<mailto:";
  std::string_view url = mail::Trim(mail::FindHeader(header, "List-Post").value_or(""));
  url.remove_prefix(std::min(url.find('<'), url.size()));
  if (!mail::StartsWithIgnoreCase(url, kStart)) return {};
  url.remove_prefix(kStart.size());
  return CanonicalAddress(url.substr(0, url.find_first_of("?>")));
}

bool CameThrough(const Mail& mail, std::string_view address) {
  if (address.empty()) return false;
  const std::string domain = OwnedDomainOf(mail::DomainOf(address));
  const Identity envelope = EnvelopeSenderOf(mail);
  if (envelope.is_proven && OwnedDomainOf(envelope.domain()) == domain) return true;
  const auto is_its_signature = [&domain](const sender::DkimResult& signature) {
    return signature.state == sender::DkimResult::State::kPass &&
           OwnedDomainOf(sender::CanonicalName(signature.domain)) == domain;
  };
  return mail.known.signatures && std::ranges::any_of(mail.known.signatures->dkim, is_its_signature);
}

std::string FindVouchingSealer(const Mail& mail, const signals::DomainLists& lists) {
  if (!mail.known.signatures || mail.known.signatures->arc.state != sender::ArcResult::State::kPass) return {};
  const Identity author = AuthorOf(mail);
  if (author.address.empty()) return {};
  for (const sender::ArcSet& set : mail.known.signatures->arc.sets | std::views::reverse) {
    std::string sealer = sender::CanonicalName(set.domain);
    // Any later handler may have replaced the text, and the seals would still hold (RFC 8617 §9).
    if (!lists.Has(signals::DomainLists::List::kSealer, sealer)) break;
    const auto results = sender::ParseResults(set.results);
    if (results && std::ranges::count(PassedDomains(*results, "dmarc", "from"), author.domain()) > 0) return sealer;
  }
  return {};
}

}  // namespace filter
