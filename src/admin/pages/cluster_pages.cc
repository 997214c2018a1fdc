#include "admin/pages/cluster_pages.h"

#include <optional>

#include "admin/control/json_values.h"
#include "admin/pages/cluster_html.h"
#include "admin/pages/page_assets.h"
#include "base/scoped_count.h"

namespace admin {
namespace {

constexpr std::string_view kClusterPath = "/cluster";
constexpr std::string_view kClusterScriptPath = "/cluster/page.js";
constexpr std::string_view kClusterStylePath = "/cluster/page.css";
// Each is a question to the node that serves.
constexpr std::uint32_t kClusterAnswersMax = 8;

}  // namespace

bool ClusterPages::Has(std::string_view path) {
  return path == kClusterPath || path == kClusterScriptPath || path == kClusterStylePath;
}

async::Task<HttpAnswer> ClusterPages::Answer(HttpRequest request) {
  if (std::optional<HttpAnswer> refusal = queue_->Refusal(request)) co_return *std::move(refusal);
  const std::string_view path = PathOf(request.target);
  if (path == kClusterScriptPath)
    co_return BrowserPage("text/javascript; charset=utf-8", std::string(kClusterPageScript));
  if (path == kClusterStylePath) co_return BrowserPage("text/css; charset=utf-8", std::string(kClusterPageStyle));
  if (answers_ >= kClusterAnswersMax) {
    co_return PlainTextAnswer(503, "Too many requests for this page are in progress; try again in a moment.\n");
  }
  const base::ScopedCount counted(&answers_);
  const base::Result<boost::json::object> status = co_await commands_->Status(Arguments({}));
  co_return BrowserPage("text/html; charset=utf-8", ClusterHtml(status, hostname_, JsonTime(clock_->WallNow())));
}

}  // namespace admin
