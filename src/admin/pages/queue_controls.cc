#include "admin/pages/queue_controls.h"

#include <utility>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <fmt/format.h>

#include "base/random.h"

namespace admin {

namespace http = net::http;
namespace json = boost::json;

namespace {

constexpr std::string_view kKeyField = "Posthorn-Key";

// The page itself sent it. Every browser says where a POST comes from (Origin), and no script can change that.
bool IsFromOurPage(const http::Request& request) {
  const std::string_view host = request.headers.Get("Host");
  const std::string_view site = request.headers.Get("Sec-Fetch-Site");
  const std::string origin = fmt::format("{}://{}", request.is_tls ? "https" : "http", host);
  return !host.empty() && request.headers.Get("Origin") == origin && (site.empty() || site == "same-origin");
}

// Why a request is refused whatever key it has.
std::optional<http::Response> RefusalOf(const http::Request& request) {
  if (!request.peer.is_loopback) {
    return http::TextResponse(
        403,
        "The queue can only be changed from the node's own machine; `posthorn queue page --help` shows "
        "how to connect from another.\n");
  }
  if (!IsFromOurPage(request)) return http::TextResponse(403, "Only the queue page itself may send this request.\n");
  return std::nullopt;
}

}  // namespace

// The name is the node's own: browsers give a cookie to all ports of a machine, and an operator may look at several
// nodes through tunnels.
QueueControls::QueueControls(const CommandTable* commands, QueueKeys* keys)
    : commands_(commands), keys_(keys), cookie_name_("posthorn_queue_" + base::RandomHex(4)) {}

async::Task<http::Response> QueueControls::Change(std::string_view verb, http::Request request) {
  if (auto refusal = RefusalOf(request)) co_return *std::move(refusal);
  const auto access = keys_->Find(CookieOf(request), request.headers.Get(kKeyField));
  if (!access.has_value()) {
    co_return http::TextResponse(403, "This needs a valid key; `posthorn queue page` prints a new one.\n");
  }
  json::error_code code;
  json::value body = json::parse(request.body, code);
  if (code || !body.is_object()) {
    co_return http::TextResponse(400, "The body must be a JSON object: the arguments of the command.\n");
  }
  body.get_object()["command"] = fmt::format("queue.{}", verb);
  Caller caller = access->owner;
  caller.is_queue_page = true;
  std::string result = co_await commands_->Answer(json::serialize(body), caller);
  co_return http::Response{.headers = {{"Content-Type", "application/json"}}, .body = std::move(result)};
}

http::Response QueueControls::TradeKey(const http::Request& request) {
  if (auto refusal = RefusalOf(request)) return *std::move(refusal);
  const auto cookie = keys_->Trade(request.headers.Get(kKeyField));
  if (!cookie.has_value()) {
    return http::TextResponse(
        403,
        "This key has expired or was already used: each key works in one browser only. `posthorn queue page` "
        "prints a new one.\n");
  }
  http::Response answer = http::TextResponse(200, "The key is valid.\n");
  answer.headers.Add("Set-Cookie",
                     fmt::format("{}={}; Path=/queue; Max-Age={}; HttpOnly; SameSite=Strict{}", cookie_name_, *cookie,
                                 std::chrono::seconds(keys_->lifetime()).count(), request.is_tls ? "; Secure" : ""));
  return answer;
}

std::optional<json::object> QueueControls::AccessOf(const http::Request& request) const {
  const auto access = keys_->Find(CookieOf(request));
  if (!access.has_value() || !request.peer.is_loopback) return std::nullopt;
  return json::object{{"user_id", access->owner.user_id}, {"seconds", access->left.count()}};
}

std::string_view QueueControls::CookieOf(const http::Request& request) const {
  return http::FindCookie(request.headers.Get("Cookie"), cookie_name_);
}

}  // namespace admin
