#include "node/outgoing/next_hop_status.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "node/node_parts.h"
#include "node/outgoing/queue_runner.h"

namespace node {
namespace {

constexpr std::size_t kNextHopWarningsMax = 5;
constexpr std::chrono::minutes kLongRateBacklog{15};

// Empty: nothing needs the operator.
std::string WhyMailWaitsFor(const queue::DestinationStatus& hop) {
  if (!hop.last_failure.empty()) {
    return fmt::format("mail for {} is deferred ({} waiting): {}; after a fix, run `posthorn queue flush`",
                       hop.destination, hop.items, hop.last_failure);
  }
  if (hop.backlog < kLongRateBacklog) return {};
  return fmt::format("mail for {} needs {} minutes at the rate of messages_per_minute ({} waiting)", hop.destination,
                     std::chrono::ceil<std::chrono::minutes>(hop.backlog).count(), hop.items);
}

}  // namespace

void ApplyNextHopLimits(Node::Parts* parts) {
  const std::uint32_t queues = parts->queue_runner ? parts->queue_runner->queue_count() : 0;
  parts->queue->SetCaps(parts->next_hops.CapsOfOneIn(std::max(queues, 1u)));
}

admin::Findings NextHopFindings(const Node::Parts& parts) {
  admin::Findings findings;
  for (const std::string& server : parts.next_hops.Named()) {
    const std::optional<queue::DestinationStatus> hop = parts.queue->Destination(server);
    std::string why = hop ? WhyMailWaitsFor(*hop) : "";
    if (!why.empty())
      findings.push_back({.code = admin::FindingCode::kNextHopFailing, .subject = server, .detail = std::move(why)});
    if (findings.size() == kNextHopWarningsMax) break;
  }
  return findings;
}

}  // namespace node
