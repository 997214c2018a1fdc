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

// The lookups of one mail in one list.
struct Lookups {
  dnsbl::DnsList* list;
  net::Resolver* resolver;
  Findings* findings;
  std::set<const dnsbl::ListEntry*> counted{};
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

// Adds its reasons at once, so that they count even if other lookups time out.
async::Task<void> LookUpDomain(Lookups* lookups, std::string domain, Use use) {
  const auto hits = co_await lookups->list->LookUp(lookups->resolver, domain);
  for (const auto& [entry, code] : hits) {
    const bool is_for_sender = use.is_sender && entry->checks_senders;
    const bool is_for_link = use.is_link && entry->checks_links;
    if ((!is_for_sender && !is_for_link) || !lookups->counted.insert(entry).second) continue;
    const std::string place = is_for_sender || use.attachment.empty() ? "" : fmt::format(" of \"{}\"", use.attachment);
    lookups->findings->Add("dns_domain_list", entry->points,
                           fmt::format("{} domain {}{} is in {} as {}", is_for_sender ? "sender" : "link", domain,
                                       place, lookups->list->public_name(), dnsbl::ToString(code)));
  }
}

}  // namespace

async::Task<void> DnsDomainListStep::Look(const Mail* mail, net::Resolver* resolver, Findings* findings) const {
  if (!co_await list_->IsUsable(resolver)) co_return;
  Domains domains;
  if (std::ranges::any_of(list_->entries(), &dnsbl::ListEntry::checks_senders)) AddSenderDomains(*mail, &domains);
  if (std::ranges::any_of(list_->entries(), &dnsbl::ListEntry::checks_links)) {
    // Each with a limit of its own, so that neither can push out the other.
    for (const bool is_attached : {false, true}) AddLinkDomains(*mail, is_attached, &domains);
  }
  Lookups lookups{.list = list_.get(), .resolver = resolver, .findings = findings};
  std::vector<async::Task<void>> tasks;
  for (const auto& [domain, use] : domains) tasks.push_back(LookUpDomain(&lookups, domain, use));
  co_await async::SideBySide(std::move(tasks));
}

}  // namespace filter
