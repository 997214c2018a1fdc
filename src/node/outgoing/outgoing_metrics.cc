#include "node/outgoing/outgoing_metrics.h"

#include <string>

#include <fmt/format.h>

// A counter that is left out here would count, and never be shown.
#pragma clang diagnostic push
#pragma clang diagnostic error "-Wmissing-designated-field-initializers"

namespace node {

deliver::DeliveryMetrics AddDeliveryMetrics(base::MetricsRegistry* registry, const base::Clock* clock,
                                            std::string_view to) {
  const auto count = [registry, to](std::string_view outcome) {
    return &registry->AddCounter("posthorn_deliveries", "Delivery attempts for queued recipients, by outcome.",
                                 fmt::format("to=\"{}\",outcome=\"{}\"", to, outcome));
  };
  return {.clock = clock,
          .delivered = count("delivered"),
          .deferred = count("deferred"),
          .rejected = count("rejected"),
          .delay_seconds = &registry->AddHistogram("posthorn_delivery_delay_seconds", "Time from queuing to delivery.",
                                                   {0.01, 0.1, 0.5, 1, 5, 30, 60, 300, 900, 3600, 14'400, 86'400},
                                                   fmt::format("to=\"{}\"", to))};
}

deliver::NoticeMetrics AddNoticeMetrics(base::MetricsRegistry* registry) {
  const auto count = [registry](std::string_view action) {
    return &registry->AddCounter("posthorn_notices", "Recipients reported to senders in bounces and other DSNs.",
                                 fmt::format("action=\"{}\"", action));
  };
  return {.failed = count("failed"),
          .delayed = count("delayed"),
          .delivered = count("delivered"),
          .failed_archive_copies =
              &registry->AddCounter("posthorn_archive_dropped_copies",
                                    "Archive copies whose delivery failed permanently. They are held in the queue.")};
}

deliver::CalloutMetrics AddCalloutMetrics(base::MetricsRegistry* registry) {
  const auto count = [registry](std::string_view result) {
    return &registry->AddCounter("posthorn_callouts", "Recipient verification callouts for relay domains, by result.",
                                 fmt::format("result=\"{}\"", result));
  };
  return {.taken = count("taken"),
          .refused = count("refused"),
          .no_answer = count("no_answer"),
          .remembered = count("remembered")};
}

net::ResolverMetrics AddResolverMetrics(base::MetricsRegistry* registry) {
  const auto count = [registry](std::string_view result) {
    return &registry->AddCounter("posthorn_dns_questions", "DNS queries, by result.",
                                 fmt::format("result=\"{}\"", result));
  };
  return {.answered = count("answered"),
          .failed = count("failed"),
          .seconds = &registry->AddHistogram("posthorn_dns_seconds", "DNS response time.",
                                             {0.001, 0.005, 0.02, 0.1, 0.5, 1, 2, 5})};
}

deliver::tls_policy::PoliciesMetrics AddTlsPolicyMetrics(base::MetricsRegistry* registry) {
  const auto connections = [registry](std::string_view policy, std::string_view result) {
    return &registry->AddCounter("posthorn_next_hop_tls_policies",
                                 "Outgoing connections that DANE or MTA-STS required to be verified, by result.",
                                 fmt::format("policy=\"{}\",result=\"{}\"", policy, result));
  };
  const auto fetches = [registry](std::string_view result) {
    return &registry->AddCounter("posthorn_mta_sts_fetches", "MTA-STS policy fetches, by result.",
                                 fmt::format("result=\"{}\"", result));
  };
  return {.dane_verified = connections("dane", "verified"),
          .dane_failed = connections("dane", "failed"),
          .sts_verified = connections("mta_sts", "verified"),
          .sts_failed = connections("mta_sts", "failed"),
          .sts_policies = {.fetched = fetches("fetched"), .failed = fetches("failed")}};
}

void AddConnectionMetrics(base::MetricsRegistry* registry, const deliver::RemoteCourier* courier,
                          const deliver::ConcurrencyLimit* workplaces) {
  constexpr std::string_view kHelp = "Outgoing connections used for a delivery, new or reused.";
  registry->AddCounterCallback(
      "posthorn_next_hop_connections", kHelp, [courier] { return static_cast<double>(courier->opened_count()); },
      "kind=\"opened\"");
  registry->AddCounterCallback(
      "posthorn_next_hop_connections", kHelp, [courier] { return static_cast<double>(courier->pool().reused_count()); },
      "kind=\"reused\"");
  registry->AddCallback("posthorn_next_hop_connections_idle", "Idle outgoing connections kept for reuse.",
                        [courier] { return static_cast<double>(courier->pool().idle_count()); });
  registry->AddCallback("posthorn_next_hop_deliveries_waiting",
                        "Deliveries waiting for an unresponsive server; they do not occupy a worker.",
                        [workplaces] { return static_cast<double>(workplaces->away()); });
}

}  // namespace node

#pragma clang diagnostic pop
