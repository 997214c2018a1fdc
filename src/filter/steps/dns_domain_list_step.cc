#include "filter/steps/dns_domain_list_step.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "async/side_by_side.h"
#include "filter/sender/dmarc/authors.h"
#include "filter/signals/redirect.h"
#include "filter/steps/listings.h"
#include "mail/address/address.h"
#include "mail/address/registrable_domain.h"

namespace filter {
namespace {

// Where a mail has a domain.
struct Use {
  bool is_sender = false;
  bool is_link = false;
  std::string attachment{};  // That has the link. Empty: the body has.
};
using Domains = std::map<std::string, Use>;

// The lookups of one mail.
struct Lookups {
  net::Resolver* resolver;
  Listings listings;
  Domains domains{};
};

// Empty for an IP address, and for what is no name below a public suffix.
std::string ListedNameOf(std::string_view host) {
  if (host.ends_with('.')) host.remove_suffix(1);
  const auto name = mail::CanonicalDomain(host, {.utf8 = true, .underscores = true});
  return name && !name->starts_with('[') ? std::string(mail::RegistrableDomain(*name)) : std::string();
}

void AddSenderDomains(const Mail& mail, Domains* domains) {
  std::vector<std::string> hosts = sender::FindAuthors(mail.header()).domains;
  if (const std::size_t at = mail.sender.rfind('@'); at != std::string::npos)
    hosts.push_back(mail.sender.substr(at + 1));
  for (const std::string& host : hosts) {
    if (const std::string domain = ListedNameOf(host); !domain.empty()) (*domains)[domain].is_sender = true;
  }
}

// Links go before images and hidden links, which cost a spammer nothing to add from any number of good domains.
void AddLinkDomains(const Mail& mail, bool is_attached, Domains* domains) {
  std::set<std::string_view> hosts;
  std::size_t count = 0;
  const auto add = [&count, domains](const learn::Url& url) {
    if (count == DnsDomainListStep::kLinkDomainsMax) return;
    const std::string domain = ListedNameOf(url.host);
    if (domain.empty() || std::exchange((*domains)[domain].is_link, true)) return;
    (*domains)[domain].attachment = url.attachment;
    count += 1;
  };
  for (const bool is_cheap : {false, true}) {
    for (const auto& url : mail.content().urls) {
      if ((url.is_image || url.is_hidden) != is_cheap || url.attachment.empty() == is_attached) continue;
      if (hosts.insert(url.host).second) add(url);
      if (const auto target = signals::ShownTarget(url)) add(*target);
      if (count == DnsDomainListStep::kLinkDomainsMax) return;
    }
  }
}

bool IsCheckedBy(const dnsbl::ListEntry& entry, const Use& use) {
  return (use.is_sender && entry.checks_senders) || (use.is_link && entry.checks_links);
}

async::Task<void> LookUpDomain(Lookups* lookups, dnsbl::DnsList* list, std::string domain, Use use) {
  const auto hits = co_await list->LookUp(lookups->resolver, domain);
  for (const auto& [entry, code] : hits) {
    if (!IsCheckedBy(*entry, use)) continue;
    const bool is_for_sender = use.is_sender && entry->checks_senders;
    const std::string place = is_for_sender || use.attachment.empty() ? "" : fmt::format(" of \"{}\"", use.attachment);
    lookups->listings.Add(entry, fmt::format("{} domain {}{} is in {} as {}", is_for_sender ? "sender" : "link", domain,
                                             place, list->public_name(), dnsbl::ToString(code)));
  }
}

// A list learns only the domains that one of its entries checks.
async::Task<void> LookUpDomains(Lookups* lookups, dnsbl::DnsList* list) {
  if (!co_await list->IsUsable(lookups->resolver)) co_return;
  std::vector<async::Task<void>> tasks;
  for (const auto& [domain, use] : lookups->domains) {
    const auto checks_it = [&use](const dnsbl::ListEntry& entry) { return IsCheckedBy(entry, use); };
    if (std::ranges::any_of(list->entries(), checks_it)) tasks.push_back(LookUpDomain(lookups, list, domain, use));
  }
  co_await async::SideBySide(std::move(tasks));
}

}  // namespace

async::Task<void> DnsDomainListStep::Look(const Mail* mail, net::Resolver* resolver, Findings* findings) const {
  Lookups lookups{.resolver = resolver, .listings = Listings("dns_domain_list", findings)};
  AddSenderDomains(*mail, &lookups.domains);
  // Each with a limit of its own, so that neither can push out the other.
  for (const bool is_attached : {false, true}) AddLinkDomains(*mail, is_attached, &lookups.domains);
  std::vector<async::Task<void>> tasks;
  for (const auto& list : lists_) tasks.push_back(LookUpDomains(&lookups, list.get()));
  co_await async::SideBySide(std::move(tasks));
}

}  // namespace filter
