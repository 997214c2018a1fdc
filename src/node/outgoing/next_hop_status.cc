#include "node/outgoing/next_hop_status.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include <fmt/format.h>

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

void ApplyNextHopLimits(const deliver::NextHopTable& table, std::uint32_t queue_count, queue::MailQueue* queue) {
  queue->SetCaps(table.CapsOfOneIn(std::max(queue_count, 1u)));
}

void AddNextHopFindings(const deliver::NextHopTable& table, const queue::MailQueue& queue,
                        service::Findings* findings) {
  const std::size_t size_max = findings->size() + kNextHopWarningsMax;
  for (const std::string& server : table.Named()) {
    const std::optional<queue::DestinationStatus> hop = queue.Destination(server);
    std::string why = hop ? WhyMailWaitsFor(*hop) : "";
    if (!why.empty())
      findings->push_back({.code = service::FindingCode::kNextHopFailing, .subject = server, .detail = std::move(why)});
    if (findings->size() == size_max) break;
  }
}

}  // namespace node
