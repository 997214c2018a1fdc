#include "filter/steps/reverse_dns.h"

#include <algorithm>
#include <utility>

#include "filter/client_address.h"
#include "net/dns_rdata.h"

namespace filter {

async::Task<ReverseDns> LookUpReverseDns(net::Resolver* resolver, std::string ip) {
  using State = ReverseDns::State;
  constexpr std::size_t kPtrRecordsMax = 3;
  const bool is_v6 = ip.contains(':');
  const std::string reversed = *ReversedAddress(ip);
  const auto names = co_await resolver->LookUp(reversed + (is_v6 ? ".ip6.arpa" : ".in-addr.arpa"), net::DnsType::kPtr);
  if (!names) co_return ReverseDns{.state = State::kNoAnswer};
  if (names->kind != net::DnsAnswer::Kind::kRecords) co_return ReverseDns{.state = State::kNone};
  const net::DnsType type = is_v6 ? net::DnsType::kAaaa : net::DnsType::kA;
  ReverseDns found{.state = State::kMismatch};
  for (std::size_t i = 0; i < std::min(names->records.size(), kPtrRecordsMax); ++i) {
    const auto name = net::ParsePtr(names->records[i]);
    if (!name) continue;
    const auto addresses = co_await resolver->LookUp(*name, type);
    if (!addresses) co_return ReverseDns{.state = State::kNoAnswer};
    const auto is_the_client = [&](const std::string& rdata) {
      const auto address = net::ParseIp(type, rdata);
      return address && (*address == ip || ReversedAddress(*address) == reversed);
    };
    found.name = *name;
    if (std::ranges::any_of(addresses->records, is_the_client)) {
      found.state = State::kConfirmed;
      break;
    }
  }
  co_return found;
}

}  // namespace filter
