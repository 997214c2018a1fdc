// The warnings and metrics about held recipients. They are read from the queue, so a restart changes nothing.
#pragma once

#include <cstdint>
#include <functional>

#include "base/metrics.h"
#include "queue/mail_queue.h"
#include "service/finding.h"

namespace node {

// Returns a finding for each reason whose recipients wait for an administrator. The quarantine and waiting posts have
// their own, since others decide about those.
service::Findings FindingsOfHolds(const queue::MailQueue& queue);

// `count` returns the recipients that are held for a reason.
void AddHoldMetrics(base::MetricsRegistry* registry, const std::function<std::uint64_t(queue::Hold)>& count);

}  // namespace node
