#include "jmap/push/websocket_session.h"

#include <algorithm>
#include <expected>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "async/first_to_end.h"
#include "async/task_lock.h"
#include "async/turn.h"
#include "jmap/proto/json_text.h"
#include "mail/ascii.h"
#include "net/http/websocket.h"

namespace jmap {
namespace {

using async::Task;
using base::Result;

constexpr std::string_view kWebSocketCapability = "urn:ietf:params:jmap:websocket";
constexpr std::string_view kWebSocketPath = "/jmap/ws";
// A longer message counts for maxConcurrentRequests while it arrives, like the body of an HTTP request.
constexpr std::uint64_t kUncountedMessageBytesMax = 64u << 10;
// Far more than one of ours has. It may be kept as long as the connection.
constexpr std::size_t kPushStateBytesMax = 1024;

Task<std::expected<json::value, Problem>> ParseInTurns(std::string text) {
  JsonParser parser;
  async::Turn turn;
  for (std::size_t at = 0; at < text.size(); at += kUncountedMessageBytesMax) {
    if (turn.IsOver()) co_await turn.Pass();
    auto fed = parser.Feed(std::string_view(text).substr(at, kUncountedMessageBytesMax));
    if (!fed) co_return std::unexpected(std::move(fed).error());
  }
  co_return parser.Finish();
}

// Answers one message after the other, so a client may send any number of requests without waiting.
//
// Thread: the connection's. Borrows the API, the login and the socket.
class WebSocketSession {
 public:
  WebSocketSession(const async::Executor& executor, const Api* api, const Login* login, net::http::WebSocket* socket)
      : api_(api), login_(login), socket_(socket), sending_(executor) {}

  Task<void> Run();

 private:
  struct Push {
    TypeFilter types;
    KnownStates known;
  };

  Task<void> AnswerUntilPushChanges();
  Task<Result<>> AnswerNext();
  Task<Result<>> Answer(json::value message, Api::Permit permit);
  Task<Result<>> ChangePush(json::object message, json::value id);
  Task<Result<>> Refuse(Problem problem, json::value id = nullptr);
  Task<void> PushChanges(StateWatch* watch);
  Task<Result<>> Send(json::value message);

  const Api* api_;
  const Login* login_;
  net::http::WebSocket* socket_;
  std::optional<Push> push_;
  std::optional<Push> next_push_;
  // Held while a message is written, and while `next_push_` waits. Cancelling a write would break the connection.
  async::TaskLock sending_;
  async::TaskLock::Held changing_push_;
};

Task<void> WebSocketSession::Run() {
  const async::Executor executor = co_await asio::this_coro::executor;
  do {
    changing_push_ = nullptr;
    push_ = std::exchange(next_push_, std::nullopt);
    StateWatch watch(executor, api_, login_->user);
    std::vector<Task<void>> tasks;
    tasks.push_back(AnswerUntilPushChanges());
    if (push_) tasks.push_back(PushChanges(&watch));
    co_await async::Finally(async::FirstToEnd(std::move(tasks)), watch.Stop());
  } while (changing_push_ != nullptr);
}

Task<void> WebSocketSession::AnswerUntilPushChanges() {
  while (changing_push_ == nullptr) {
    if (const Result<> answered = co_await AnswerNext(); !answered) co_return;
  }
}

// Errors here and below: the connection has ended.
Task<Result<>> WebSocketSession::AnswerNext() {
  const std::uint64_t bytes_max = api_->limits().request_bytes_max;
  std::string text;
  ASSIGN_OR_CO_RETURN(bool is_whole, co_await socket_->Read(&text, std::min(bytes_max, kUncountedMessageBytesMax)));
  std::expected<Api::Permit, Problem> permit;
  if (!is_whole) permit = api_->Begin(login_->user.account, Activity::kRequest);
  if (!is_whole && permit) {
    ASSIGN_OR_CO_RETURN(is_whole, co_await socket_->Read(&text, bytes_max));
  }
  if (!is_whole) {
    CO_RETURN_IF_ERROR(co_await socket_->Skip());
    co_return co_await Refuse(permit ? LimitProblem("maxSizeRequest") : std::move(permit).error());
  }
  if (co_await HasLoginEnded(login_)) co_return base::Error(base::Errc::kClosed, "the login has ended");
  std::expected<json::value, Problem> message = co_await ParseInTurns(std::move(text));
  if (!message) co_return co_await Refuse(std::move(message).error());
  co_return co_await Answer(*std::move(message), *std::move(permit));
}

// `permit` may be null.
Task<Result<>> WebSocketSession::Answer(json::value message, Api::Permit permit) {
  json::object* const object = message.if_object();
  if (object == nullptr) co_return co_await Refuse(RequestProblem("notRequest", "A message is a JSON object."));
  const auto member = [object](std::string_view name) { return object->contains(name) ? object->at(name) : nullptr; };
  const json::value type = member("@type");
  const json::value id = member("id");
  if (!id.is_null() && !id.is_string()) co_return co_await Refuse(RequestProblem("notRequest", "id is a string."));
  if (type == "WebSocketPushEnable" || type == "WebSocketPushDisable") {
    co_return co_await ChangePush(std::move(*object), id);
  }
  if (type != "Request") {
    co_return co_await Refuse(
        RequestProblem("notRequest", "@type is Request, WebSocketPushEnable or WebSocketPushDisable."), id);
  }
  std::expected<Api::Permit, Problem> counted = std::move(permit);
  if (*counted == nullptr) counted = api_->Begin(login_->user.account, Activity::kRequest);
  if (!counted) co_return co_await Refuse(std::move(counted).error(), id);
  std::expected<json::object, Problem> response = co_await api_->Run(login_, std::move(message));
  if (!response) co_return co_await Refuse(std::move(response).error(), id);
  (*response)["@type"] = "Response";
  if (!id.is_null()) (*response)["requestId"] = id;
  co_return co_await Send(*std::move(response));
}

Task<Result<>> WebSocketSession::ChangePush(json::object message, json::value id) {
  ObjectReader reader(&message);
  reader.String("id");
  std::optional<Push> next;
  if (reader.String("@type") == "WebSocketPushEnable") {
    next = Push{reader.Strings("dataTypes"), KnownStates(reader.String("pushState").value_or(""))};
    if (next->known.push_state().size() > kPushStateBytesMax) reader.Reject("pushState", "is too long");
    if (!IsValidFilter(next->types)) reader.Reject("dataTypes", "must be a short list of type names");
  }
  if (const Outcome<> read = reader.Finish(); !read) {
    co_return co_await Refuse(RequestProblem("notRequest", read.error().description()), std::move(id));
  }
  // This comes before the next request, so that the client hears of what that one changes.
  if (next && next->known.push_state().empty()) next->known.Learn(co_await ReadStates(api_, login_, &next->types));
  changing_push_ = co_await sending_.Take();
  next_push_ = std::move(next);
  co_return Result<>();
}

Task<Result<>> WebSocketSession::Refuse(Problem problem, json::value id) {
  json::object error = problem.ToJson();
  error["@type"] = "RequestError";
  error["requestId"] = std::move(id);
  co_return co_await Send(std::move(error));
}

Task<void> WebSocketSession::PushChanges(StateWatch* watch) {
  Push& push = push_.value();
  while (co_await watch->Wait()) {
    StateReading reading = co_await watch->Read(login_, &push.types);
    const UserStates changed = push.known.ChangesIn(reading);
    push.known.Learn(std::move(reading));
    if (changed.empty()) continue;
    if (co_await HasLoginEnded(login_)) co_return;
    json::object change = StateChangeOf(changed);
    change["pushState"] = push.known.push_state();
    if (const Result<> sent = co_await Send(std::move(change)); !sent) co_return;
  }
}

Task<Result<>> WebSocketSession::Send(json::value message) {
  const async::TaskLock::Held held = co_await sending_.Take();
  async::Turn turn;
  for (JsonWriter writer(&message); !writer.done();) {
    if (turn.IsOver()) co_await turn.Pass();
    if (login_->is_ended()) co_return base::Error(base::Errc::kClosed, "the login has ended");
    std::string piece = writer.Next();
    CO_RETURN_IF_ERROR(co_await socket_->Send(std::move(piece), writer.done()));
  }
  co_return Result<>();
}

// It has no effect if the connection has been closed for another reason.
Task<void> CloseWebSocket(const Api* api, const Login* login, net::http::WebSocket* socket) {
  const bool has_expired = login->expires && *login->expires <= api->services().clock->WallNow();
  if (has_expired || login->is_ended()) {
    co_await socket->Close(net::http::CloseCode::kPolicyViolation, "the login has ended");  // RFC 8887 §4.2.
  } else {
    co_await socket->Close(net::http::CloseCode::kGoingAway, {});
  }
}

Task<void> RunWebSocket(const Api* api, const DrainCount* drains, const Login* login, net::Connection* connection,
                        std::string unread) {
  const async::Executor executor = co_await asio::this_coro::executor;
  net::http::WebSocket socket(executor, connection, std::move(unread));
  WebSocketSession session(executor, api, login, &socket);
  std::vector<Task<void>> tasks;
  tasks.push_back(session.Run());
  tasks.push_back(socket.KeepAlive());
  tasks.push_back(AwaitExpiryOrDrain(api, login, drains));
  co_await async::Finally(async::FirstToEnd(std::move(tasks)), CloseWebSocket(api, login, &socket));
}

// Any page may open a WebSocket, and its browser adds the cookies and the password that it has for this server. CORS
// does not apply (RFC 6455 §10.2). No browser adds a bearer token.
bool MayBeForgedByPage(const Login& login, const net::http::Headers& headers) {
  if (headers.Count("Origin") == 0 || mail::StartsWithIgnoreCase(headers.Get("Authorization"), "Bearer ")) return false;
  return !mail::EqualsIgnoreCase(headers.Get("Origin"), login.origin);
}

Task<net::http::Response> ServeWebSocket(const Api* api, const DrainCount* drains, const Login* login,
                                         net::http::Request request) {
  if (MayBeForgedByPage(*login, request.headers)) {
    co_return ProblemResponse({.status = 403, .detail = "A page of another origin may not open this WebSocket."});
  }
  net::http::Response response = net::http::AnswerWebSocketHandshake(request, "jmap");
  if (response.status == 101) response.take_over = std::bind_front(RunWebSocket, api, drains, login);
  co_return response;
}

json::object DescribeWebSocket(const Context& context) {
  const std::string secure_or_not = context.login().origin.substr(std::string_view("http").size());
  return {{"url", "ws" + secure_or_not + std::string(kWebSocketPath)}, {"supportsPush", true}};
}

}  // namespace

void AddWebSocket(Api* api, const DrainCount* drains) {
  api->Add(Capability{.uri = kWebSocketCapability, .describe = DescribeWebSocket});
  api->Add(Endpoint{.method = "GET",
                    .pattern = kWebSocketPath,
                    .activity = Activity::kPush,
                    .serve = std::bind_front(ServeWebSocket, api, drains)});
}

}  // namespace jmap
