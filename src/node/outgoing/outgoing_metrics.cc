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
    return &registry->AddCounter("posthorn_deliveries", "Recipients of queued mail, by the outcome of each attempt.",
                                 fmt::format("to=\"{}\",outcome=\"{}\"", to, outcome));
  };
  return {.clock = clock,
          .delivered = count("delivered"),
          .deferred = count("deferred"),
          .rejected = count("rejected"),
          .delay_seconds = &registry->AddHistogram(
              "posthorn_delivery_delay_seconds", "From the queue to the recipient.",
              {0.01, 0.1, 0.5, 1, 5, 30, 60, 300, 900, 3600, 14'400, 86'400}, fmt::format("to=\"{}\"", to))};
}

deliver::NoticeMetrics AddNoticeMetrics(base::MetricsRegistry* registry) {
  const auto count = [registry](std::string_view action) {
    return &registry->AddCounter("posthorn_notices", "Recipients whose fate senders were told of.",
                                 fmt::format("action=\"{}\"", action));
  };
  return {.failed = count("failed"), .delayed = count("delayed"), .delivered = count("delivered")};
}

deliver::CalloutMetrics AddCalloutMetrics(base::MetricsRegistry* registry) {
  const auto count = [registry](std::string_view result) {
    return &registry->AddCounter("posthorn_callouts", "Recipients of relay domains, by what is known of them.",
                                 fmt::format("result=\"{}\"", result));
  };
  return {.taken = count("taken"),
          .refused = count("refused"),
          .no_answer = count("no_answer"),
          .remembered = count("remembered")};
}

net::ResolverMetrics AddResolverMetrics(base::MetricsRegistry* registry) {
  const auto count = [registry](std::string_view result) {
    return &registry->AddCounter("posthorn_dns_questions", "Questions to the DNS.",
                                 fmt::format("result=\"{}\"", result));
  };
  return {.answered = count("answered"),
          .failed = count("failed"),
          .seconds = &registry->AddHistogram("posthorn_dns_seconds", "Time to an answer of the DNS.",
                                             {0.001, 0.005, 0.02, 0.1, 0.5, 1, 2, 5})};
}

deliver::tls_policy::PoliciesMetrics AddTlsPolicyMetrics(base::MetricsRegistry* registry) {
  const auto connections = [registry](std::string_view policy, std::string_view result) {
    return &registry->AddCounter("posthorn_next_hop_tls_policies",
                                 "Connections to hosts that must prove who they are, since their domain says so.",
                                 fmt::format("policy=\"{}\",result=\"{}\"", policy, result));
  };
  const auto fetches = [registry](std::string_view result) {
    return &registry->AddCounter("posthorn_mta_sts_fetches",
                                 "Policies of other domains, as their web servers gave them.",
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
  constexpr std::string_view kHelp = "Connections that a mail went over, new ones and used again.";
  registry->AddCounterCallback(
      "posthorn_next_hop_connections", kHelp, [courier] { return static_cast<double>(courier->opened_count()); },
      "kind=\"opened\"");
  registry->AddCounterCallback(
      "posthorn_next_hop_connections", kHelp, [courier] { return static_cast<double>(courier->pool().reused_count()); },
      "kind=\"reused\"");
  registry->AddCallback("posthorn_next_hop_connections_idle", "Connections kept for the next mail.",
                        [courier] { return static_cast<double>(courier->pool().idle_count()); });
  registry->AddCallback("posthorn_next_hop_deliveries_waiting",
                        "Deliveries to servers that keep silent; they take no worker from others.",
                        [workplaces] { return static_cast<double>(workplaces->away()); });
}

}  // namespace node

#pragma clang diagnostic pop
