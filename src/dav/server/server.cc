#include "dav/server/server.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/log.h"
#include "budget/refusal.h"
#include "dav/proto/conditions.h"
#include "dav/proto/limits.h"
#include "dav/server/files.h"
#include "dav/server/free_busy.h"
#include "dav/server/invitation.h"
#include "dav/server/object_methods.h"
#include "dav/server/property_methods.h"
#include "dav/server/reports.h"
#include "dav/server/resources.h"
#include "mail/mime/calendar_part.h"
#include "net/http/target.h"

namespace dav {
namespace {

namespace http = net::http;
using async::Task;

// Apple's clients offer a feature only if it is named here, and Thunderbird then leaves invitations to the server.
constexpr std::string_view kDavFeatures =
    "1, 3, access-control, calendar-access, calendar-auto-schedule, addressbook, extended-mkcol, "
    "calendarserver-principal-property-search, calendarserver-principal-search";

Task<Reply> AnswerOptions(Call* call);

struct Method {
  std::string_view name;  // A row for GET also serves HEAD.
  ResourceTypes types;
  Task<Reply> (*serve)(Call*);
  std::size_t body_bytes_max = kRequestBytesMax;
  std::string_view parameter{};  // If it is not empty, the query must begin with a parameter of that name.
};

// The first row that fits a request serves it.
constexpr Method kMethods[] = {
    {"OPTIONS", kExisting | kNewCollection | kNewObject, AnswerOptions},
    {"PROPFIND", kExisting, Propfind},
    {"PROPPATCH", kExisting, Proppatch},
    {"REPORT", kExisting, RunReport},
    {"GET", kAnyObject, GetObject},
    {"PUT", kAnyObject | kNewObject, PutObject},
    {"DELETE", kAnyObject, DeleteObject},
    {"COPY", kAnyObject, TransferObject},
    {"MOVE", kAnyObject, TransferObject},
    {"MKCALENDAR", kNewCollection, MakeCollection},
    {"MKCOL", kNewCollection, MakeCollection},
    {"DELETE", kStoredCollection, DeleteCollection},
    {"POST", kCalendar, PostInvitation, mail::kCalendarMessageBytesMax, "invitation"},
    {"POST", kOutbox, PostToOutbox},
    {"POST", kStoredCollection, PostFile, kImportFileBytesMax},
    {"GET", kStoredCollection, GetFile},
};

std::string AllowedMethodsOf(const Resource& target) {
  std::vector<std::string_view> names;
  for (const Method& method : kMethods) {
    if (!target.Is(method.types) || std::ranges::count(names, method.name) > 0) continue;
    names.push_back(method.name);
    if (method.name == "GET") names.emplace_back("HEAD");
  }
  return fmt::to_string(fmt::join(names, ", "));
}

Task<Reply> AnswerOptions(Call* call) {
  co_return http::Response{.headers = {{"Allow", AllowedMethodsOf(call->target)}}};
}

const Method* FindMethod(const Call& call) {
  const std::string_view name = call.request.method == "HEAD" ? std::string_view("GET") : call.request.method;
  const http::Parameters query = http::ParseQuery(call.request.target, 1);
  const auto* const found = std::ranges::find_if(kMethods, [&](const Method& method) {
    const bool has_parameter = method.parameter.empty() || (!query.empty() && query[0].first == method.parameter);
    return method.name == name && call.target.Is(method.types) && has_parameter;
  });
  return found == std::end(kMethods) ? nullptr : found;
}

// A parsed body takes memory for each element, line and value, and the parsers accept only so many of them.
std::uint64_t MemoryOfBody(std::string_view body) {
  constexpr std::uint64_t kItemsMax = 200'000;
  constexpr std::uint64_t kItemBytes = 256;
  std::uint64_t items = 0;
  for (const char mark : {'<', '\n', ';', ','}) items += std::ranges::count(body, mark);
  return 3 * body.size() + kItemBytes * std::min(items, kItemsMax);
}

// After a 413, DAVx5 would upload the same object in each sync, and never get further. After a 409 it drops the change.
Failure TooLarge(const http::Request& request, std::size_t bytes_max) {
  std::string message = fmt::format("The body may have at most {} bytes.", bytes_max);
  if (request.method != "PUT") return {413, std::move(message)};
  const bool is_card = ParsePath(http::PathOf(request.target)).value_or(Path()).area == Area::kAddressBooks;
  Failure failure = FailureOf({vobject::Flaw::kTooLarge, std::move(message)}, is_card);
  failure.status = 409;
  return failure;
}

// This comes before the target is looked up, so that a slow client cannot keep a right that has been revoked.
Task<Outcome<>> ReadBody(Call* call) {
  http::BodyStream* const stream = std::exchange(call->request.body_stream, nullptr);
  std::size_t bytes_max = kRequestBytesMax;
  for (const Method& method : kMethods) {
    if (method.name == call->request.method) bytes_max = std::max(bytes_max, method.body_bytes_max);
  }
  std::string& body = call->request.body;
  for (;;) {
    // A declared size is held at once, so that a request is seldom refused halfway.
    const std::uint64_t size = stream->size_bytes().value_or(body.size());
    if (size > bytes_max) co_return TooLarge(call->request, bytes_max);
    CO_RETURN_IF_ERROR(call->memory->CheckInTime());
    CO_RETURN_IF_ERROR(co_await call->Hold(2 * size));
    const base::Result<std::string> piece = co_await stream->Read();
    if (!piece) co_return Failure{400, "The request is incomplete."};
    if (piece->empty()) break;
    body += *piece;
    if (call->turn.IsOver()) co_await call->turn.Pass();
  }
  call->request_memory_bytes += MemoryOfBody(body);
  CO_RETURN_IF_ERROR(co_await call->Hold(0));
  co_return Outcome<>();
}

// The target was looked up first, so a commit against its index fails unless these conditions were about that state.
Task<Outcome<>> CheckIfField(const Call* call) {
  ASSIGN_OR_CO_RETURN(const std::vector<IfList> lists, ParseIfField(call->request.headers.Get("If")));
  for (const IfList& list : lists) {
    Outcome<Resource> found = call->target;
    if (!list.url.empty()) found = co_await Resolve(call, std::string(list.url));
    if (!found && found.error().cause) co_return found.error();
    const Resource resource = found.value_or(Resource());  // One that does not exist has no state (RFC 4918 §10.4.4).
    if (list.Holds(resource.object != nullptr ? resource.object->etag : "",
                   resource.Is(kHasObjects) ? collections::SyncTokenOf(resource.index->mailbox()) : "")) {
      co_return Outcome<>();
    }
  }
  co_return Failure{412, "The condition in the field If does not hold."};
}

Task<Reply> Dispatch(Call* call) {
  const std::string& name = call->request.method;
  const bool creates = name == "PUT" || name == "MKCOL" || name == "MKCALENDAR";
  Outcome<Resource> target = co_await Resolve(call, call->request.target);
  if (!target && creates && target.error().status == 404) {
    co_return Failure{409, "The parent collection does not exist."};  // RFC 4918 §9.3.1 and §9.7.1.
  }
  ASSIGN_OR_CO_RETURN(call->target, std::move(target));
  const Method* const method = FindMethod(*call);
  if (method == nullptr && call->target.Is(kExisting))
    co_return Failure{405, "This resource does not allow that method."};
  if (method == nullptr) co_return creates ? Failure{403, "That cannot be created here."} : NoSuchResource();
  if (call->request.headers.Count("If") > 0) CO_RETURN_IF_ERROR(co_await CheckIfField(call));
  if (call->request.body.size() > method->body_bytes_max) co_return TooLarge(call->request, method->body_bytes_max);
  co_return co_await method->serve(call);
}

Task<Reply> Answer(Call* call) {
  CO_RETURN_IF_ERROR(co_await ReadBody(call));
  for (int attempts = 1;; ++attempts) {
    Reply reply = co_await Dispatch(call);
    const bool has_met_writer = !reply && reply.error().cause == base::Errc::kExists;
    if (!has_met_writer || attempts == collections::kCommitAttemptsMax) co_return std::move(reply);
  }
}

void LogTemporaryFailure(const Call& call, const Failure& failure) {
  if (failure.message == budget::kRefusalText) return;
  base::LogWarning("dav_failed", {{"account", call.user().address},
                                  {"client", call.request.peer.ip},
                                  {"method", call.request.method},
                                  {"error", failure.message},
                                  {"do", failure.cause == base::Errc::kCorrupt
                                             ? "run `posthorn mffs scrub`"
                                             : "the client will try again; if it lasts, see `posthorn status`"}});
}

// The error itself may name files, nodes and commands, so only the log has it.
std::string TextForUsers(base::Errc cause) {
  if (cause == base::Errc::kNoSpace) return "The server's storage is full; try again later.";
  if (cause == base::Errc::kCorrupt) return "The stored data is damaged; ask your administrator to repair it.";
  return "The server is busy, or is being upgraded or repaired; try again later.";
}

http::Response ResponseOf(const Call& call, const Failure& failure) {
  http::Response response = failure.condition.empty() ? http::TextResponse(failure.status, failure.message + '\n')
                                                      : XmlResponse(failure.status, ErrorDocumentOf(failure));
  if (failure.status == 405) response.headers.Add("Allow", AllowedMethodsOf(call.target));
  if (failure.status == 503) response.headers.Add("Retry-After", "5");
  return response;
}

}  // namespace

Task<http::Response> Serve(const Services* services, mailboxes::Actor user, budget::Lease* memory,
                           http::Request request) {
  Call call{services, {services->world->collections, std::move(user)}, memory, std::move(request)};
  Reply reply = co_await Answer(&call);
  if (const std::optional<base::Errc> cause = reply ? std::nullopt : reply.error().cause) {
    LogTemporaryFailure(call, reply.error());
    reply.error().message = TextForUsers(*cause);
  }
  http::Response response = reply ? *std::move(reply) : ResponseOf(call, reply.error());
  response.headers.Add("DAV", kDavFeatures);
  co_return response;
}

}  // namespace dav
