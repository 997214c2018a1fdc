#include "jmap/webmail/webmail.h"

#include <chrono>
#include <cmath>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/log.h"
#include "jmap/api/standard_methods.h"
#include "jmap/email/email_bytes.h"
#include "jmap/email/email_content.h"
#include "jmap/webmail/choices.h"
#include "jmap/webmail/explanation.h"
#include "jmap/webmail/remote_content.h"
#include "mail/mime/gzip_part.h"
#include "net/http/target.h"

namespace jmap {
namespace {

using async::Task;

constexpr std::string_view kImagePath = "/jmap/image";
constexpr std::string_view kExplanationProperties[] = {"id", "verdict", "warnings", "verifiedDomain",
                                                       "unsubscribeHost"};
constexpr RemoteClient::Rules kImageRules{.interval = std::chrono::milliseconds(100),
                                          .burst = 500,
                                          .at_once_max = 128,
                                          .fair_share = 3,  // As many as the webmail fetches at a time.
                                          .body_bytes_max = 8u << 20,
                                          .redirects_max = 5};
// RFC 8058 §3.1 allows no redirect.
constexpr RemoteClient::Rules kUnsubscribeRules{
    .interval = std::chrono::seconds(5), .burst = 30, .at_once_max = 64, .fair_share = 1, .body_bytes_max = 1u << 20};

json::object DescribeWebmail(const Context& context) {
  const Login& login = context.login();
  return {{"imageUrl", fmt::format("{}{}?key={}&url={{url}}", login.origin, kImagePath, login.page_key)}};
}

Task<bool> IsWebmailOffered(const std::function<bool()>* is_on) {
  co_return (*is_on)();
}

// Errors: kNotFound, kBusy, and those of the store.
Task<base::Result<Explanation>> ExplainEmail(const mailboxes::AccountView* view, std::string id, Context* context) {
  const std::optional<store::EmailId> parsed = store::ParseEmailId(id);
  const std::optional<mailboxes::Email> email = parsed ? view->Find(*parsed) : std::nullopt;
  if (!email) co_return base::Error(base::Errc::kNotFound, "there is no such Email");
  CO_RETURN_IF_ERROR(co_await context->Reserve(MemoryOfReader(email->size_bytes())));
  EmailBytes bytes(view, *email);
  mailboxes::MessageReader reader = bytes.NewReader(&context->turn());
  ASSIGN_OR_CO_RETURN(const std::string_view header, co_await reader.Header());
  co_return ExplainHeader(header);
}

// An imported message may have any number there, but JSON has only finite ones.
double FinitePoints(double points) {
  return std::isfinite(points) ? points : 0;
}

json::object VerdictRecord(const mail::Verdict& verdict) {
  json::array reasons;
  for (const mail::Reason& one : verdict.reasons)
    reasons.push_back(json::object{{"name", one.name}, {"weight", FinitePoints(one.weight)}, {"detail", one.detail}});
  return {{"class", ToString(verdict.cls)}, {"score", FinitePoints(verdict.score)}, {"reasons", std::move(reasons)}};
}

json::object ExplanationRecord(const std::string& id, const Explanation& explanation) {
  json::array warnings;
  for (const mail::Warning& one : explanation.warnings)
    warnings.push_back(json::object{{"name", one.reason}, {"detail", one.detail}});
  json::object record{{"id", id}, {"warnings", std::move(warnings)}};
  for (const std::string_view name : kExplanationProperties) record.emplace(name, nullptr);
  if (explanation.verdict) record["verdict"] = VerdictRecord(*explanation.verdict);
  if (!explanation.verified_domain.empty()) record["verifiedDomain"] = explanation.verified_domain;
  if (explanation.one_click_url) record["unsubscribeHost"] = explanation.one_click_url->host;
  return record;
}

Task<Reply> GetExplanations(Call* call) {
  call->arguments.Require("ids");
  ASSIGN_OR_CO_RETURN(const GetRequest request, ReadGet(call, kExplanationProperties));
  ASSIGN_OR_CO_RETURN(const mailboxes::AccountView* const view, co_await call->View());
  async::Turn& turn = call->context->turn();
  json::array list;
  std::vector<std::string> not_found;
  std::uint64_t size = 0;
  for (const std::string& id : request.ids.value()) {
    if (turn.IsOver()) co_await turn.Pass();
    const base::Result<Explanation> explanation = co_await ExplainEmail(view, id, call->context);
    if (!explanation && explanation.error().code() == base::Errc::kNotFound) {
      not_found.push_back(id);
      continue;
    }
    CO_RETURN_IF_ERROR(explanation);
    list.push_back(SelectProperties(ExplanationRecord(id, *explanation), request));
    size += SerializedSize(list.back());
    if (size > call->context->response_bytes_left()) co_return Failure("requestTooLarge");
    CO_RETURN_IF_ERROR(co_await call->context->Reserve(size));
  }
  co_return GetResponse(*call, view->states().email, std::move(list), not_found);
}

}  // namespace

Webmail::Webmail(Api* api, const RemoteClient::World& world, std::function<bool()> is_on)
    : is_on_(std::move(is_on)), images_(world, kImageRules), lists_(world, kUnsubscribeRules) {
  api->Add(Capability{.uri = kWebmailCapability,
                      .describe = DescribeWebmail,
                      .is_offered = std::bind_front(IsWebmailOffered, &is_on_)});
  api->Add(Method{"Choices/update", kWebmailCapability, Method::Access::kNoAccount, UpdateChoices});
  api->Add(Method{"Explanation/get", kWebmailCapability, Method::Access::kReads, GetExplanations});
  api->Add(Method{"Email/unsubscribe", kWebmailCapability, Method::Access::kWrites,
                  std::bind_front(&Webmail::Unsubscribe, this)});
  api->Add(Endpoint{"GET", kImagePath, Activity::kDownload, std::bind_front(&Webmail::ServeImage, this)});
}

Task<Reply> Webmail::Unsubscribe(Call* call) {
  call->arguments.Require("emailId");
  std::string id = call->arguments.Id("emailId").value_or("");
  CO_RETURN_IF_ERROR(call->arguments.Finish());
  if (!is_on_()) co_return Failure("forbidden", "the webmail is switched off");
  ASSIGN_OR_CO_RETURN(const mailboxes::AccountView* const view, co_await call->View());
  const base::Result<Explanation> explanation = co_await ExplainEmail(view, std::move(id), call->context);
  if (!explanation && explanation.error().code() == base::Errc::kNotFound) co_return Failure("notFound");
  CO_RETURN_IF_ERROR(explanation);
  const std::optional<net::Url>& url = explanation->one_click_url;
  if (!url) co_return Failure("cannotUnsubscribe", "the message has no signed URL for one-click unsubscription");
  net::http::Request request{.method = "POST",
                             .headers = {{"Content-Type", "application/x-www-form-urlencoded"}},
                             .body = "List-Unsubscribe=One-Click"};
  const mailboxes::Actor& user = call->context->user();
  const auto response = co_await lists_.Send(user.account, call->context->memory(), *url, std::move(request));
  if (!response && response.error().code() == base::Errc::kLimit)
    co_return Failure("rateLimit", response.error().message());
  base::LogInfo("list_unsubscribe", {{"account", user.address},
                                     {"host", url->host},
                                     {"result", response ? std::string("ok") : response.error().message()}});
  if (!response) co_return Failure("unsubscribeFailed", url->host + " has not confirmed it");
  co_return json::object{{"accountId", call->account->id}, {"host", url->host}};
}

// The key keeps a message from loading its images by itself. No failure tells anything about the other server, such as
// whether its name has a private address.
Task<net::http::Response> Webmail::ServeImage(const Login* login, budget::Lease* memory, net::http::Request request) {
  if (!is_on_()) co_return ProblemResponse({.status = 404, .detail = "The webmail is switched off."});
  const net::http::Parameters parameters = net::http::ParseQuery(request.target, 2);
  std::map<std::string, std::string> query(parameters.begin(), parameters.end());
  if (query["key"] != login->page_key)
    co_return ProblemResponse({.status = 403, .detail = "The key is not that of this session."});
  std::optional<net::Url> url = ParseRemoteUrl(query["url"]);
  if (!url) co_return ProblemResponse({.detail = "The URL must be of http or https, with a host name and no port."});
  net::http::Request onward{.headers = {{"Accept", "image/webp,image/png,image/jpeg,image/gif,*/*;q=0.5"}}};
  auto fetched = co_await images_.Send(login->user.account, memory, *std::move(url), std::move(onward));
  if (!fetched && fetched.error().code() == base::Errc::kLimit)
    co_return ProblemResponse({.status = 429, .detail = fetched.error().message()});
  // An object store sends a file that was uploaded compressed as it is, whatever the request accepts.
  if (fetched && mail::IsGzip(fetched->body)) {
    if (base::Result<> held = co_await memory->Hold(memory->bytes() + 2 * kImageRules.body_bytes_max); !held)
      co_return ProblemResponse(ProblemOf(*login, Failure(std::move(held).error())));
    fetched->body = mail::Gunzip(fetched->body, kImageRules.body_bytes_max).value_or("");
    memory->ShrinkTo(budget::Lease::kRequestBytes + fetched->body.capacity());
  }
  const std::string type(fetched ? RasterImageType(fetched->body) : "");
  if (type.empty()) co_return ProblemResponse({.status = 502, .detail = "No image could be fetched from there."});
  co_return net::http::Response{.headers = {{"Content-Type", type},
                                            {"Content-Security-Policy", "sandbox; default-src 'none'"},
                                            {"Cache-Control", "private, max-age=86400"}},
                                .body = std::move(fetched->body)};
}

}  // namespace jmap
