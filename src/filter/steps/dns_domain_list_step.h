// DnsDomainListStep: looks up the domains of a mail's senders (RHSBL) and of its links (URIBL) in DNS lists.
#pragma once

#include <cstddef>
#include <string_view>
#include <utility>

#include "filter/dnsbl/list_set.h"
#include "filter/step.h"

namespace filter {

// Each registrable domain is looked up once in each list, all at the same time. An entry gives its points once a mail,
// however many domains it has.
class DnsDomainListStep final : public Step {
 public:
  // Beside those of the envelope sender and the authors, which are five at most.
  static constexpr std::size_t kLinkDomainsMax = 20;

  explicit DnsDomainListStep(dnsbl::Lists lists) : lists_(std::move(lists)) {}

  std::string_view name() const override { return "dns_list"; }
  Phase phase() const override { return Phase::kContent; }
  bool asks_dns() const override { return true; }
  async::Task<void> Look(const Mail* mail, net::Resolver* resolver, Findings* findings) const override;

 private:
  dnsbl::Lists lists_;
};

}  // namespace filter
