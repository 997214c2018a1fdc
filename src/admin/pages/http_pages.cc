#include "admin/pages/http_pages.h"

#include <fmt/format.h>

#include "admin/pages/cluster_pages.h"
#include "admin/pages/queue_pages.h"

namespace admin {
namespace {

constexpr std::string_view kOpenMetrics = "application/openmetrics-text; version=1.0.0; charset=utf-8";
constexpr std::string_view kPrometheusText = "text/plain; version=0.0.4; charset=utf-8";
constexpr std::string_view kIndex =
    "Posthorn\n\n"
    "/metrics  what the node counts, as OpenMetrics text (docs/reference/metrics.md)\n"
    "/healthz  200 while the process works\n"
    "/readyz   200 while mail is accepted and mailboxes are served, else 503 and why\n";
constexpr std::string_view kIndexOfQueue =
    "/queue    the mail that is not yet delivered, and why, for a browser (docs/reference/cli.md, \"The queue\")\n";
constexpr std::string_view kIndexOfCluster = "/cluster  the nodes, their replicas and their load, for a browser\n";

HttpAnswer MetricsAnswer(const base::MetricsRegistry& metrics, std::string_view accept) {
  const bool wants_text = AcceptWeight(accept, "text/plain") > AcceptWeight(accept, "application/openmetrics-text");
  return {.status = 200,
          .content_type = std::string(wants_text ? kPrometheusText : kOpenMetrics),
          .body = metrics.Render(wants_text ? base::MetricsFormat::kPrometheusText : base::MetricsFormat::kOpenMetrics),
          .fields = "Vary: Accept\r\n"};
}

}  // namespace

async::Task<HttpAnswer> HttpPages::Answer(HttpRequest request) const {
  const std::string_view path = PathOf(request.target);
  const std::string_view methods = MethodsOf(path);
  if (methods.empty()) co_return PlainTextAnswer(404, "There is no such page; / lists all.\n");
  const bool is_read = request.method == "GET" || request.method == "HEAD";
  const bool is_allowed = methods == "POST" ? request.method == "POST" : is_read;
  if (!is_allowed) {
    HttpAnswer answer = PlainTextAnswer(405, "Method not allowed.\n");
    answer.fields = fmt::format("Allow: {}\r\n", methods);
    co_return answer;
  }
  if (path == "/") {
    co_return PlainTextAnswer(200, fmt::format("{}{}{}", kIndex, queue_ != nullptr ? kIndexOfQueue : "",
                                               cluster_ != nullptr ? kIndexOfCluster : ""));
  }
  if (path == "/metrics") co_return MetricsAnswer(*metrics_, request.accept);
  if (path == "/healthz") co_return PlainTextAnswer(200, "ok\n");
  if (path == "/readyz") co_return Ready();
  if (ClusterPages::Has(path)) co_return co_await cluster_->Answer(std::move(request));
  co_return co_await queue_->Answer(std::move(request));
}

std::string_view HttpPages::MethodsOf(std::string_view path) const {
  if (path == "/" || path == "/metrics" || path == "/healthz" || path == "/readyz") return "GET, HEAD";
  if (cluster_ != nullptr && ClusterPages::Has(path)) return "GET, HEAD";
  return queue_ != nullptr ? QueuePages::MethodsOf(path) : "";
}

HttpAnswer HttpPages::Ready() const {
  std::optional<std::string> reason = why_not_ready_();
  if (!reason) return PlainTextAnswer(200, "ready\n");
  if (!reason->ends_with('\n')) reason->push_back('\n');
  return PlainTextAnswer(503, *reason);
}

}  // namespace admin
