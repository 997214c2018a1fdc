#include "net/resolver_in_order.h"

#include <utility>

#include <fmt/format.h>

#include "base/check.h"

namespace net {

using base::Errc;
using base::Error;
using base::Result;

ResolverInOrder::ResolverInOrder(std::vector<Server> servers, const base::Clock* clock) : clock_(clock) {
  CHECK(!servers.empty());
  for (Server& server : servers) places_.emplace_back().server = std::move(server);
}

async::Task<Result<DnsAnswer>> ResolverInOrder::LookUp(std::string name, DnsType type) {
  std::optional<Result<DnsAnswer>> answer = co_await AskThose(Whom::kAllButPassedOver, name, type);
  // Nobody is left: then all are asked, or none would ever be again.
  if (!answer.has_value()) answer = co_await AskThose(Whom::kAll, std::move(name), type);
  co_return *std::move(answer);
}

async::Task<std::optional<Result<DnsAnswer>>> ResolverInOrder::AskThose(Whom whom, std::string name, DnsType type) {
  std::optional<Result<DnsAnswer>> answer;
  std::string failed;  // The first that did.
  for (Place& place : places_) {
    const bool is_asked = whom == Whom::kAll || !IsPassedOver(&place);
    if (is_asked) answer = co_await Ask(&place, name, type);
    if (!is_asked || !answer->has_value()) {
      if (failed.empty()) failed = place.server.name;
      continue;
    }
    if ((*answer)->kind == DnsAnswer::Kind::kNoName && !failed.empty()) {
      answer.emplace(std::unexpected(
          Error(Errc::kIo, fmt::format("the DNS server {} has no record of {}, and {}, which is asked before it, fails",
                                       place.server.name, name, failed))));
    }
    break;
  }
  co_return answer;
}

// Whoever finds that the time is over is the one that tries.
bool ResolverInOrder::IsPassedOver(Place* place) const {
  base::SteadyTime until = place->passed_over_until;
  if (until == base::SteadyTime()) return false;
  const base::SteadyTime now = clock_->SteadyNow();
  return now < until || !place->passed_over_until.compare_exchange_strong(until, now + kPassedOverFor);
}

async::Task<Result<DnsAnswer>> ResolverInOrder::Ask(Place* place, std::string name, DnsType type) {
  const std::uint64_t answers_before = place->answers;
  Result<DnsAnswer> answer = co_await place->server.resolver->LookUp(std::move(name), type);
  if (answer.has_value()) {
    place->answers += 1;
    place->passed_over_until = base::SteadyTime();
  } else if (answer.error().code() == Errc::kTimeout && place->answers == answers_before) {
    place->passed_over_until = clock_->SteadyNow() + kPassedOverFor;
  }
  co_return answer;
}

}  // namespace net
