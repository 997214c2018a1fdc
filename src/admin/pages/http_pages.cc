#include "admin/pages/http_pages.h"

#include <string_view>
#include <utility>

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
  router.Add(
      {"GET", "/", http::Immediate([](const http::Request&) { return http::TextResponse(200, std::string(kIndex)); })});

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
  return router;
}

}  // namespace admin
