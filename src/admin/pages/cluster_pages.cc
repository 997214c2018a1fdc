#include "admin/pages/cluster_pages.h"

#include "admin/control/json_values.h"
#include "admin/pages/browser_page.h"
#include "admin/pages/cluster_html.h"
#include "admin/pages/page_assets.h"
#include "base/scoped_count.h"

namespace admin {
namespace {

// Each is a question to the node that serves.
constexpr std::uint32_t kClusterAnswersMax = 8;

}  // namespace

void ClusterPages::AddTo(net::http::Router* router) {
  router->Add({"GET", "/cluster", queue_->Guarded([this](const net::http::Request&) { return Show(); })});
  router->Add({"GET", "/cluster/page.js", queue_->Guarded(ServeScript(kClusterPageScript))});
  router->Add({"GET", "/cluster/page.css", queue_->Guarded(ServeStyle(kClusterPageStyle))});
}

async::Task<net::http::Response> ClusterPages::Show() {
  if (answers_ >= kClusterAnswersMax) {
    co_return net::http::TextResponse(503, "Too many requests for this page are in progress; try again in a moment.\n");
  }
  const base::ScopedCount counted(&answers_);
  const base::Result<boost::json::object> status = co_await commands_->Status();
  co_return BrowserPage("text/html; charset=utf-8", ClusterHtml(status, hostname_, JsonTime(clock_->WallNow())));
}

}  // namespace admin
