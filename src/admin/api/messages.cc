#include "admin/api/messages.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "admin/control/json_values.h"
#include "base/text.h"
#include "mail/ascii.h"
#include "mail/text/charset.h"
#include "mail/text/typed_text.h"
#include "net/http/target.h"

namespace admin::api {
namespace {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;

constexpr std::size_t kQueryParametersMax = 200;

unsigned StatusOf(Errc code) {
  switch (code) {
    case Errc::kInvalid:
      return 400;
    case Errc::kDenied:
    case Errc::kOverQuota:
      return 403;
    case Errc::kNotFound:
      return 404;
    case Errc::kExists:
      return 409;
    case Errc::kLimit:
      return 422;
    case Errc::kUnsupported:
      return 501;
    case Errc::kNoSpace:
      return 507;
    default:
      return 503;
  }
}

// RFC 9457 §4.2.1: without a type of its own, the title is the phrase of the status.
std::string_view TitleOf(unsigned status) {
  constexpr std::pair<unsigned, std::string_view> kTitles[] = {
      {400, "Bad Request"},       {401, "Unauthorized"},          {403, "Forbidden"},
      {404, "Not Found"},         {405, "Method Not Allowed"},    {409, "Conflict"},
      {413, "Content Too Large"}, {422, "Unprocessable Content"}, {429, "Too Many Requests"},
      {501, "Not Implemented"},   {507, "Insufficient Storage"}};
  const auto* const found = std::ranges::find(kTitles, status, &std::pair<unsigned, std::string_view>::first);
  return found == std::end(kTitles) ? "Service Unavailable" : found->second;
}

// What is not of its type stays a string, and the command says what is wrong with it.
json::value TypedValue(op::Type::Kind kind, const std::string& text) {
  const auto number = base::ParseNumber<std::int64_t>(text);
  if (kind == op::Type::Kind::kInteger && number) return *number;
  if (kind == op::Type::Kind::kBoolean && (text == "true" || text == "false")) return text == "true";
  return json::string(text);
}

Result<> AddParameter(const op::Argument* declared, const std::string& name, const std::string& text,
                      json::object* arguments) {
  if (!mail::IsValidUtf8(name) || !mail::IsValidUtf8(text)) return Error(Errc::kInvalid, "the URL is not UTF-8");
  const op::Type type = declared == nullptr ? op::kText : declared->type;
  if (type.list_depth > 0 && !arguments->contains(name)) (*arguments)[name].emplace_array();
  if (type.list_depth > 0 && arguments->at(name).is_array()) {
    arguments->at(name).get_array().push_back(TypedValue(type.kind, text));
  } else if (!arguments->emplace(name, TypedValue(type.kind, text)).second) {
    return Error(Errc::kInvalid, fmt::format("the argument \"{}\" is given twice", name));
  }
  return {};
}

// Lets a client change what GET has returned and send it back. In a partial body a read-only member stays an error,
// because there the client means to change it.
void RemoveReadOnlyMembers(const net::http::Request& request, const op::Operation& operation, const op::Shape& shape,
                           json::object* body) {
  if (!(shape.row != nullptr ? *shape.row : shape).FindMissing(*body).empty()) return;
  json::object kept;
  for (const auto& member : *body) {
    const op::Argument* const declared = operation.Find(member.key());
    const auto in_path = request.path_parameters.find(std::string(member.key()));
    const bool repeats_path = declared != nullptr && in_path != request.path_parameters.end() &&
                              TypedValue(declared->type.kind, in_path->second) == member.value();
    if (declared == nullptr ? shape.Find(member.key()) == nullptr : !repeats_path) kept.insert(member);
  }
  *body = std::move(kept);
}

}  // namespace

Problem Problem::Of(const Error& error) {
  return {.status = StatusOf(error.code()), .code = std::string(ToString(error.code())), .detail = error.message()};
}

Problem Problem::OfLogin(const Error& error) {
  Problem problem = Of(error);
  if (error.code() == Errc::kDenied) problem.status = 401;
  return problem;
}

net::http::Response JsonResponse(unsigned status, std::string_view media_type, const json::object& body) {
  net::http::Response response{
      .status = status, .headers = {{"Content-Type", std::string(media_type)}}, .body = json::serialize(body) + "\n"};
  if (status == 401) response.headers.Add("WWW-Authenticate", "Bearer");
  if (status == 429 || status == 503) response.headers.Add("Retry-After", "1");
  return response;
}

net::http::Response ProblemResponse(const Problem& problem) {
  return JsonResponse(problem.status, "application/problem+json",
                      {{"type", "about:blank"},
                       {"title", TitleOf(problem.status)},
                       {"status", problem.status},
                       {"detail", JsonText(problem.detail)},
                       {"code", problem.code}});
}

net::http::Response ResponseOf(const Result<json::object>& answer) {
  return answer ? JsonResponse(200, "application/json", *answer) : ProblemResponse(Problem::Of(answer.error()));
}

net::http::Response EmptyResponseOf(const Result<>& done) {
  return done ? ResponseOf(json::object()) : ProblemResponse(Problem::Of(done.error()));
}

Result<json::object> ParseBody(std::string_view body) {
  // PowerShell sends UTF-16, or a byte order mark.
  const std::string text = mail::LabelledTextOfFile(std::string(body));
  if (mail::Trim(text).empty()) return json::object();
  json::parse_options syntax;
  syntax.max_depth = 8;
  json::error_code failed;
  json::value value = json::parse(text, failed, {}, syntax);
  if (failed) return Error(Errc::kInvalid, "the body is not JSON in UTF-8: " + failed.message());
  if (!value.is_object()) return Error(Errc::kInvalid, "the body must be one JSON object");
  return std::move(value.get_object());
}

Result<json::object> ArgumentsOf(const net::http::Request& request, const op::Operation& operation,
                                 const op::Route& route) {
  ASSIGN_OR_RETURN(json::object arguments, ParseBody(request.body));
  if (route.accepts != nullptr) RemoveReadOnlyMembers(request, operation, *route.accepts, &arguments);
  const net::http::Parameters query = net::http::ParseQuery(request.target, kQueryParametersMax + 1);
  if (query.size() > kQueryParametersMax)
    return Error(Errc::kInvalid, fmt::format("a query has at most {} parameters", kQueryParametersMax));
  for (const auto& [name, text] : query) {
    const op::Argument* const declared = operation.Find(name);
    // A URL ends up in the logs of proxies.
    if (name == kCurrentPassword || (declared != nullptr && declared->is_password))
      return Error(Errc::kInvalid, "a password belongs in the body");
    RETURN_IF_ERROR(AddParameter(declared, name, text, &arguments));
  }
  for (const auto& [name, text] : request.path_parameters)
    RETURN_IF_ERROR(AddParameter(operation.Find(name), name, text, &arguments));
  return arguments;
}

}  // namespace admin::api
