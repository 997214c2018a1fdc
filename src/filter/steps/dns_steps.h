// What the DNS says of the client's address: its name, and the lists that it stands in.
#pragma once

#include <string_view>
#include <utility>

#include "filter/dnsbl/list_set.h"
#include "filter/step.h"

namespace filter {

// A server that sends mail has a name whose address is its own (RFC 1912 §2.1).
class ReverseDnsStep final : public Step {
 public:
  std::string_view name() const override { return "reverse_dns"; }
  Phase phase() const override { return Phase::kEnvelope; }
  bool asks_dns() const override { return true; }
  bool MayWait(const Mail& mail) const override;
  async::Task<void> Look(const Mail* mail, net::Resolver* resolver, Findings* findings) const override;
};

// Looks the client's address up in lists of spammers, or, with points below 0, of good senders, all at once.
class AddressListStep final : public Step {
 public:
  explicit AddressListStep(dnsbl::Lists lists) : lists_(std::move(lists)) {}

  std::string_view name() const override { return "dns_list"; }
  Phase phase() const override { return Phase::kEnvelope; }
  bool asks_dns() const override { return true; }
  bool MayWait(const Mail& mail) const override;
  async::Task<void> Look(const Mail* mail, net::Resolver* resolver, Findings* findings) const override;

 private:
  dnsbl::Lists lists_;
};

}  // namespace filter
