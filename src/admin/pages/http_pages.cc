#include "admin/pages/http_pages.h"

#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "admin/pages/cluster_pages.h"
#include "admin/pages/queue_pages.h"

namespace admin {

namespace http = net::http;

namespace {

constexpr std::string_view kOpenMetrics = "application/openmetrics-text; version=1.0.0; charset=utf-8";
constexpr std::string_view kPrometheusText = "text/plain; version=0.0.4; charset=utf-8";
constexpr std::string_view kIndex =
    "Posthorn\n\n"
    "/metrics  what the node counts, as OpenMetrics text (docs/reference/metrics.md)\n"
    "/healthz  200 while the process works\n"
    "/readyz   200 while mail is accepted and mailboxes are served, else 503 and why\n"
    "/readyz/read  the same for reading alone: 200 also while new mail is deferred\n";
constexpr std::string_view kIndexOfQueue =
    "/queue    the mail that is not yet delivered, and why, for a browser (docs/reference/cli.md, \"The queue\")\n";
constexpr std::string_view kIndexOfCluster = "/cluster  the nodes, their replicas and their load, for a browser\n";

http::Response MetricsResponse(const base::MetricsRegistry* metrics, const http::Request& request) {
  const std::string_view accept = request.headers.Get("Accept");
  const bool wants_text =
      http::AcceptWeight(accept, "text/plain") > http::AcceptWeight(accept, "application/openmetrics-text");
  return {
      .headers = {{"Content-Type", std::string(wants_text ? kPrometheusText : kOpenMetrics)}, {"Vary", "Accept"}},
      .body = metrics->Render(wants_text ? base::MetricsFormat::kPrometheusText : base::MetricsFormat::kOpenMetrics)};
}

http::Response ReadinessResponse(std::optional<std::string> why_not_ready) {
  if (!why_not_ready) return http::TextResponse(200, "ready\n");
  if (!why_not_ready->ends_with('\n')) why_not_ready->push_back('\n');
  return http::TextResponse(503, *std::move(why_not_ready));
}

}  // namespace

http::Router RoutesOf(const HttpPages& pages) {
  http::Router router("There is no such page; / lists all.\n");
  const std::string index = fmt::format("{}{}{}", kIndex, pages.queue != nullptr ? kIndexOfQueue : "",
                                        pages.cluster != nullptr ? kIndexOfCluster : "");
  router.Add({"GET", "/", http::Immediate([index](const http::Request&) { return http::TextResponse(200, index); })});

  const auto add_on_node_shard = [&](std::string path, std::function<http::Response(const http::Request&)> respond) {
    router.Add({"GET", std::move(path), http::OnShard(pages.node_shard, http::Immediate(std::move(respond)))});
  };
  add_on_node_shard("/metrics", std::bind_front(MetricsResponse, pages.metrics));
  // This one reads nothing there, but a node whose main thread hangs must not look healthy.
  add_on_node_shard("/healthz", [](const http::Request&) { return http::TextResponse(200, "ok\n"); });
  add_on_node_shard(
      "/readyz", [why = pages.why_not_ready](const http::Request&) { return ReadinessResponse(why(ReadyFor::kAll)); });
  add_on_node_shard("/readyz/read", [why = pages.why_not_ready](const http::Request&) {
    return ReadinessResponse(why(ReadyFor::kReading));
  });

  if (pages.queue != nullptr) pages.queue->AddTo(&router);
  if (pages.cluster != nullptr) pages.cluster->AddTo(&router);
  return router;
}

}  // namespace admin
