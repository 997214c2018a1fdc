#include "filter/steps/dns_steps.h"

#include <string>
#include <vector>

#include <fmt/format.h>

#include "async/side_by_side.h"
#include "filter/client_address.h"
#include "filter/steps/listings.h"
#include "filter/steps/reverse_dns.h"

namespace filter {
namespace {

async::Task<void> LookUpClient(dnsbl::DnsList* list, net::Resolver* resolver, std::string ip, Listings* listings) {
  if (!co_await list->IsUsable(resolver)) co_return;
  const auto hits = co_await list->LookUp(resolver, *ReversedAddress(ip));
  for (const auto& [entry, code] : hits)
    listings->Add(entry, fmt::format("{} is in {} as {}", ip, list->public_name(), dnsbl::ToString(code)));
}

}  // namespace

bool ReverseDnsStep::MayWait(const Mail& mail) const {
  return IsPublicAddress(mail.client_ip);
}

async::Task<void> ReverseDnsStep::Look(const Mail* mail, net::Resolver* resolver, Findings* findings) const {
  const std::string ip = mail->client_ip;
  if (!MayWait(*mail)) co_return;
  const ReverseDns found = co_await LookUpReverseDns(resolver, ip);
  if (found.state == ReverseDns::State::kNone) findings->Add("no_reverse_dns", 1.5, ip + " has no reverse DNS name");
  if (found.state == ReverseDns::State::kMismatch) {
    findings->Add("reverse_dns_differs", 0.5, fmt::format("{} is called {}, which is another address", ip, found.name));
  }
}

bool AddressListStep::MayWait(const Mail& mail) const {
  return IsPublicAddress(mail.client_ip);
}

async::Task<void> AddressListStep::Look(const Mail* mail, net::Resolver* resolver, Findings* findings) const {
  if (!MayWait(*mail)) co_return;
  Listings listings("dns_list", findings);
  std::vector<async::Task<void>> tasks;
  for (const auto& list : lists_) tasks.push_back(LookUpClient(list.get(), resolver, mail->client_ip, &listings));
  co_await async::SideBySide(std::move(tasks));
}

}  // namespace filter
