#include "admin/pages/queue_controls.h"

#include <algorithm>
#include <array>
#include <utility>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <fmt/format.h>

#include "base/random.h"

namespace admin {

namespace json = boost::json;

namespace {

constexpr std::string_view kFolder = "/queue/";
constexpr std::string_view kKey = "key";
constexpr std::array<std::string_view, 4> kVerbs{"hold", "release", "requeue", "remove"};

// The last part of a path of ours.
std::string_view NameIn(std::string_view path) {
  return path.starts_with(kFolder) ? path.substr(kFolder.size()) : "";
}

// The page itself sent it. Every browser says where a POST comes from (Origin), and no script can change that.
bool IsFromOurPage(const HttpRequest& request) {
  return !request.host.empty() && request.origin == "http://" + request.host &&
         (request.fetch_site.empty() || request.fetch_site == "same-origin");
}

// Why a request is refused whatever key it has.
std::optional<HttpAnswer> RefusalOf(const HttpRequest& request) {
  if (!request.is_from_loopback) {
    return PlainTextAnswer(403,
                           "The queue can only be changed from the node's own machine; `posthorn queue page --help` "
                           "shows how to connect from another.\n");
  }
  if (!IsFromOurPage(request)) return PlainTextAnswer(403, "Only the queue page itself may send this request.\n");
  return std::nullopt;
}

}  // namespace

// The name is the node's own: browsers give a cookie to all ports of a machine, and an operator may look at several
// nodes through tunnels.
QueueControls::QueueControls(const CommandTable* commands, QueueKeys* keys)
    : commands_(commands), keys_(keys), cookie_name_("posthorn_queue_" + base::RandomHex(4)) {}

bool QueueControls::Has(std::string_view path) {
  const std::string_view name = NameIn(path);
  return name == kKey || std::ranges::find(kVerbs, name) != kVerbs.end();
}

async::Task<HttpAnswer> QueueControls::Answer(HttpRequest request) {
  if (auto refusal = RefusalOf(request)) co_return *std::move(refusal);
  const std::string_view name = NameIn(PathOf(request.target));
  if (name == kKey) co_return TradeKey(request);
  const auto access = keys_->Find(CookieIn(request.cookie, cookie_name_), request.queue_key);
  if (!access.has_value()) {
    co_return PlainTextAnswer(403, "This needs a valid key; `posthorn queue page` prints a new one.\n");
  }
  json::error_code code;
  json::value body = json::parse(request.body, code);
  if (code || !body.is_object()) {
    co_return PlainTextAnswer(400, "The body must be a JSON object: the arguments of the command.\n");
  }
  body.get_object()["command"] = fmt::format("queue.{}", name);
  Caller caller = access->owner;
  caller.is_queue_page = true;
  co_return HttpAnswer{.content_type = "application/json",
                       .body = co_await commands_->Answer(json::serialize(body), caller)};
}

HttpAnswer QueueControls::TradeKey(const HttpRequest& request) {
  const auto cookie = keys_->Trade(request.queue_key);
  if (!cookie.has_value()) {
    return PlainTextAnswer(403,
                           "This key has expired or was already used: each key works in one browser only. `posthorn "
                           "queue page` prints a new one.\n");
  }
  HttpAnswer answer = PlainTextAnswer(200, "The key is valid.\n");
  answer.fields = fmt::format("Set-Cookie: {}={}; Path=/queue; Max-Age={}; HttpOnly; SameSite=Strict\r\n", cookie_name_,
                              *cookie, std::chrono::seconds(keys_->lifetime()).count());
  return answer;
}

std::optional<json::object> QueueControls::AccessOf(const HttpRequest& request) const {
  const auto access = keys_->Find(CookieIn(request.cookie, cookie_name_));
  if (!access.has_value() || !request.is_from_loopback) return std::nullopt;
  return json::object{{"user_id", access->owner.user_id}, {"seconds", access->left.count()}};
}

}  // namespace admin
