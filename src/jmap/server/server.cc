#include "jmap/server/server.h"

#include <chrono>
#include <limits>
#include <memory>
#include <set>
#include <utility>

#include "budget/held_response.h"
#include "gateway/email_log.h"
#include "jmap/api/session.h"
#include "jmap/proto/json_text.h"

namespace jmap {
namespace {

namespace http = net::http;
using async::Task;

// RFC 8620 §2.2 has the first. Cypht asks for the second, and Thunderbird for iOS for the third.
constexpr std::string_view kSessionPaths[] = {"/.well-known/jmap", "/.well-known/jmap/", "/jmap/session"};

std::optional<Problem> CheckDeclaredSize(const Limits& limits, Activity activity, const http::Request& request) {
  const std::uint64_t size = request.body_stream->size_bytes().value_or(0);
  if (activity == Activity::kUpload)
    return size > limits.upload_bytes_max ? std::optional(LimitProblem("maxSizeUpload", 413)) : std::nullopt;
  return size > limits.request_bytes_max ? std::optional(LimitProblem("maxSizeRequest")) : std::nullopt;
}

Task<std::expected<json::value, Problem>> ReadJsonBody(const Login* login, budget::Lease* memory,
                                                       http::BodyStream* body, std::uint64_t bytes_max) {
  JsonParser parser;
  async::Turn turn;
  for (std::uint64_t size = 0;;) {
    if (turn.IsOver()) co_await turn.Pass();
    // A declared size is taken at once, so that a request is seldom refused halfway.
    base::Result<> held = memory->CheckInTime();
    if (held) held = co_await memory->Hold(MemoryOfRequest(body->size_bytes().value_or(size), parser.values()));
    if (!held) co_return std::unexpected(ProblemOf(*login, Failure(std::move(held).error())));
    const base::Result<std::string> piece = co_await body->Read();
    if (!piece) co_return std::unexpected(RequestProblem("notJSON", "The request is incomplete."));
    if (piece->empty()) co_return parser.Finish();
    size += piece->size();
    if (size > bytes_max) co_return std::unexpected(LimitProblem("maxSizeRequest"));
    if (auto fed = parser.Feed(*piece); !fed) co_return std::unexpected(std::move(fed).error());
  }
}

http::Response JmapIsOff() {
  return http::TextResponse(404, "There is no such page.\n");
}

}  // namespace

Server::Server(Api* api, LoginServices logins, base::Histogram* request_seconds)
    : api_(api), logins_(std::move(logins)), request_seconds_(request_seconds) {
  for (const std::string_view path : kSessionPaths)
    api->Add(Endpoint{"GET", path, Activity::kRequest, std::bind_front(&Server::ServeSession, this)});
  api->Add(Endpoint{"POST", kApiPath, Activity::kRequest, std::bind_front(&Server::ServeApi, this)});
}

void Server::AddTo(http::Router* router) {
  std::set<std::string_view> patterns;
  for (const Endpoint& endpoint : api_->endpoints()) {
    // The limits of size can change, and are reported in JMAP's own form.
    router->Add({.method = std::string(endpoint.method),
                 .pattern = std::string(endpoint.pattern),
                 .handler = std::bind_front(&Server::Serve, this, &endpoint),
                 .body_bytes_max = std::numeric_limits<std::int64_t>::max(),
                 .streams_body = true});
    if (!patterns.insert(endpoint.pattern).second) continue;
    router->Add({.method = "OPTIONS",
                 .pattern = std::string(endpoint.pattern),
                 .handler = http::Immediate([this](const http::Request&) { return ServePreflight(); })});
  }
}

void Server::Set(const ServerSettings& settings) {
  settings_.With([&settings](ServerSettings& now) { now = settings; });
  if (!settings.is_on) EndSessions(logins_);
}

ServerSettings Server::settings() {
  return settings_.With([](const ServerSettings& now) { return now; });
}

Task<http::Response> Server::Serve(const Endpoint* endpoint, http::Request request) {
  if (!settings().is_on) co_return JmapIsOff();
  const bool is_browser = request.headers.Count("Origin") + request.headers.Count("Sec-Fetch-Mode") > 0;
  const bool takes_gzip = request.headers.Get("Accept-Encoding").contains("gzip");
  const bool has_cookie = !CookieOf(logins_, request).empty();
  std::expected<http::Response, Problem> outcome = co_await Admit(endpoint, std::move(request));
  http::Response response = outcome ? *std::move(outcome) : ProblemResponse(outcome.error());
  if (response.status == 401) AddChallenges(logins_, is_browser, &response.headers);
  if (has_cookie) {
    PrepareForOwnPage(takes_gzip, &response);
    co_return response;
  }
  // Any page may be a client, but "*" lets none of them use credentials that the browser adds by itself.
  response.headers.Add("Access-Control-Allow-Origin", "*");
  if (is_browser) response.headers.Add("Access-Control-Expose-Headers", "*");
  co_return response;
}

Task<std::expected<http::Response, Problem>> Server::Admit(const Endpoint* endpoint, http::Request request) {
  const std::expected<Login*, Problem> checked =
      co_await LogInRequest(&logins_, &request, settings().plaintext_on_loopback);
  if (!checked) co_return std::unexpected(checked.error());
  const Login* const login = *checked;
  if (auto problem = CheckDeclaredSize(api_->limits(), endpoint->activity, request))
    co_return std::unexpected(*std::move(problem));
  std::expected<Api::Permit, Problem> permit = api_->Begin(login->user.account, endpoint->activity);
  if (!permit) co_return std::unexpected(std::move(permit).error());
  std::unique_ptr<budget::Lease> memory = api_->NewLease(*login);
  if (base::Result<> held = co_await memory->Hold(budget::Lease::kRequestBytes); !held)
    co_return std::unexpected(ProblemOf(*login, Failure(std::move(held).error())));
  http::Response response = co_await endpoint->serve(login, memory.get(), std::move(request));
  budget::HoldUntilSent(std::move(memory), *std::move(permit), &response);
  co_return std::move(response);
}

Task<http::Response> Server::ServeSession(const Login* login, budget::Lease* /*memory*/, http::Request /*request*/) {
  Context context(api_, login);
  Outcome<json::object> session = co_await ReadSession(&context);
  co_return session ? JsonResponse(200, *std::move(session)) : ProblemResponse(ProblemOf(*login, session.error()));
}

Task<http::Response> Server::ServeApi(const Login* login, budget::Lease* memory, http::Request request) {
  if (!http::HasMediaType(request.headers.Get("Content-Type"), "application/json"))
    co_return ProblemResponse(RequestProblem("notJSON", "The content type must be application/json."));
  auto body = co_await ReadJsonBody(login, memory, request.body_stream, api_->limits().request_bytes_max);
  if (!body) co_return ProblemResponse(body.error());
  const base::Clock& clock = *api_->services().clock;
  const base::SteadyTime began = clock.SteadyNow();
  auto response = co_await api_->Run(login, memory, *std::move(body));
  request_seconds_->Observe(std::chrono::duration<double>(clock.SteadyNow() - began).count());
  co_return response ? JsonResponse(200, *std::move(response), memory) : ProblemResponse(response.error());
}

http::Response Server::ServePreflight() {
  if (!settings().is_on) return JmapIsOff();
  return {.status = 204,
          .headers = {{"Access-Control-Allow-Origin", "*"},
                      {"Access-Control-Allow-Methods", "GET, POST"},
                      {"Access-Control-Allow-Headers", "Authorization, *"},
                      {"Access-Control-Max-Age", "86400"}}};
}

}  // namespace jmap
