#include "admin/pages/queue_pages.h"

#include <algorithm>
#include <optional>
#include <utility>

#include <arpa/inet.h>
#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>

#include "admin/commands/status_command.h"
#include "admin/control/json_values.h"
#include "admin/pages/browser_page.h"
#include "admin/pages/page_assets.h"
#include "admin/pages/queue_html.h"
#include "admin/queue/queue_commands.h"
#include "admin/queue/queue_json.h"
#include "admin/queue/queue_list.h"
#include "base/scoped_count.h"

namespace admin {

namespace http = net::http;
namespace json = boost::json;
using async::Task;

namespace {

// Host without its port: "[::1]:80" is "[::1]".
std::string_view WithoutPort(std::string_view host) {
  const std::size_t colon = host.rfind(':');
  const std::size_t bracket = host.rfind(']');
  if (colon == std::string_view::npos || (bracket != std::string_view::npos && colon < bracket)) return host;
  return host.substr(0, colon);
}

bool IsIpAddress(std::string_view text) {
  unsigned char bytes[16];
  const bool is_bracketed = text.size() > 2 && text.starts_with('[') && text.ends_with(']');
  const std::string address(is_bracketed ? text.substr(1, text.size() - 2) : text);
  return ::inet_pton(is_bracketed ? AF_INET6 : AF_INET, address.c_str(), bytes) == 1;
}

// Of a recipient or of a group.
std::string_view ShownAnswer(const json::object& row) {
  return row.at(row.contains("pause_reason") ? "pause_reason" : "last_answer").as_string();
}

// The list does not repeat an answer that the table above it shows for the recipient's destination.
void MarkAnswersOfTally(const json::object& tally, json::object* mail) {
  for (json::value& value : mail->at("first_recipients").as_array()) {
    json::object& recipient = value.as_object();
    const auto shows_it = [&recipient](const json::value& group) {
      const std::string_view above = ShownAnswer(group.as_object());
      // The reason of a pause is the recipients' answer without its status code.
      return group.at("key") == recipient.at("destination") && !above.empty() &&
             ShownAnswer(recipient).ends_with(above);
    };
    if (std::ranges::any_of(tally.at("groups").as_array(), shows_it)) recipient["is_answer_in_tally"] = true;
  }
}

}  // namespace

QueuePages::QueuePages(async::Executor executor, gateway::Queues queues, const base::Clock* clock,
                       QueueControls* controls, QueuePagesOptions options)
    : executor_(executor),
      queues_(queues),
      clock_(clock),
      controls_(controls),
      options_(std::move(options)),
      tallies_(std::move(executor), queues, clock),
      subjects_(queues) {}

void QueuePages::AddTo(http::Router* router) {
  router->Add({"GET", "/queue", Guarded(std::bind_front(&QueuePages::Show, this, Format::kHtml))});
  router->Add({"GET", "/queue/data", Guarded(std::bind_front(&QueuePages::Show, this, Format::kJson))});
  router->Add({"GET", "/queue/page.js", Guarded(ServeScript(kQueuePageScript))});
  router->Add({"GET", "/queue/controls.js", Guarded(ServeScript(kQueueControlsScript))});
  router->Add({"GET", "/queue/page.css", Guarded(ServeStyle(kQueuePageStyle))});
  router->Add({"POST", "/queue/key", Guarded(http::Immediate(std::bind_front(&QueueControls::TradeKey, controls_)))});
  for (const std::string_view verb : QueueControls::kVerbs) {
    router->Add(
        {"POST", "/queue/" + std::string(verb), Guarded(std::bind_front(&QueueControls::Change, controls_, verb))});
  }
}

http::Handler QueuePages::Guarded(http::Handler handler) const {
  return http::OnShard(executor_, std::bind_front(&QueuePages::CheckAndRun, this, std::move(handler)));
}

Task<http::Response> QueuePages::CheckAndRun(http::Handler handler, http::Request request) const {
  if (options_.is_for_loopback_only && !request.peer.is_loopback) {
    co_return http::TextResponse(403,
                                 "This page is shown on the node's own machine only, unless http.queue_clients in the "
                                 "configuration is \"all\".\n");
  }
  if (!IsOurName(request.headers.Get("Host"))) {
    co_return http::TextResponse(421, "Request this page by the node's own host name or address.\n");
  }
  co_return co_await handler(std::move(request));
}

Task<http::Response> QueuePages::Show(Format format, http::Request request) {
  const auto view = QueueView::Parse(request.target);
  if (!view) co_return http::TextResponse(400, view.error().message() + "\n");
  if (answers_ >= options_.answers_max) {
    co_return http::TextResponse(503, "Too many requests for this page are in progress; try again in a moment.\n");
  }
  const base::ScopedCount counted(&answers_);
  json::object data = co_await DataOf(*view);
  if (auto access = controls_->AccessOf(request)) {
    data["access"] = *std::move(access);
    if (data.contains("mail")) co_await AddSubject(queues_, *view->mail, &data.at("mail").as_object());
    if (data.contains("mails")) co_await subjects_.AddTo(&data.at("mails").as_array());
  }
  if (format == Format::kHtml) co_return BrowserPage("text/html; charset=utf-8", QueueHtml(data, *view));
  co_return BrowserPage("application/json", json::serialize(data));
}

Task<json::object> QueuePages::DataOf(QueueView view) {
  json::object data;
  data["hostname"] = JsonText(options_.hostname);
  data["now"] = JsonTime(clock_->WallNow());
  gateway::Queues::Missing missing;
  data["status"] = ToJson(co_await queues_.Status(&missing));
  if (const auto load = options_.load ? options_.load() : std::nullopt) data["load"] = JsonText(*load);
  if (!missing.empty())
    data["load"] = "Part of the queue is unavailable, and its mail is not shown; see the cluster page.";
  if (view.mail.has_value()) {
    const auto mail = (co_await queues_.Show(*view.mail)).value_or(std::nullopt);
    data["id"] = JsonText(view.mail->ToString());
    if (mail.has_value()) data["mail"] = QueuedMailDetails(*mail, clock_->WallNow());
    co_return data;
  }
  const auto tally = co_await tallies_.Get(view.by);
  data["tally"] = ToJson(*tally, options_.groups_max);
  const auto age = clock_->WallNow() - tally->taken_at();
  data["tally_age_seconds"] = std::chrono::duration_cast<std::chrono::seconds>(age).count();
  co_await AddList(std::move(view), &data);
  co_return data;
}

Task<void> QueuePages::AddList(QueueView view, json::object* data) {
  const base::WallTime now = clock_->WallNow();
  ListRequest request{.selection = view.selection,
                      .cursor = view.after,
                      .now = now,
                      .mails_max = options_.mails_max,
                      .window_mails = kExaminedMax};
  const ListPage page = co_await ReadListPage(queues_, std::move(request));
  json::array rows;
  for (const queue::QueuedMail& mail : page.mails) {
    json::object row = QueuedMailSummary(mail, view.selection, now);
    MarkAnswersOfTally(data->at("tally").as_object(), &row);
    rows.push_back(std::move(row));
  }
  (*data)["mails"] = std::move(rows);
  (*data)["examined"] = page.examined;
  (*data)["is_filtered"] = !view.selection.IsEverything();
  // What the controls send to change all that is shown.
  (*data)["criteria"] = view.selection.IsEverything() ? json::object{{"all", true}} : view.selection.ToArguments();
  if (page.next) (*data)["next"] = JsonText(page.next->ToString());
}

bool QueuePages::IsOurName(std::string_view host) const {
  const std::string_view name = WithoutPort(host);
  // HTTP/1.0 has no such field, and browsers do not speak it.
  return host.empty() || IsIpAddress(name) || MatchesPattern("localhost", name) ||
         MatchesPattern(options_.hostname, name);
}

}  // namespace admin
