// The limits of next hops in this node's queue, and what `status` says about mail that waits for one.
#pragma once

#include <cstdint>

#include "deliver/remote/next_hop_table.h"
#include "queue/mail_queue.h"
#include "service/finding.h"

namespace node {

// Gives the queue this node's share of the limits. Call it when the routes or the number of queues have changed.
void ApplyNextHopLimits(const deliver::NextHopTable& table, std::uint32_t queue_count, queue::MailQueue* queue);

// For the next hops of the configuration whose last attempt has failed, or whose rate limit delays mail for long.
void AddNextHopFindings(const deliver::NextHopTable& table, const queue::MailQueue& queue, service::Findings* findings);

}  // namespace node
