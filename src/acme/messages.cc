#include "acme/messages.h"

#include <algorithm>
#include <cstring>
#include <ctime>
#include <utility>

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>
#include <fmt/format.h>

#include "base/printable.h"
#include "base/text.h"
#include "mail/address/address.h"
#include "mail/header/date.h"
#include "net/url.h"

namespace acme {
namespace {

using JsonValue = boost::json::value;

constexpr std::size_t kDetailBytesMax = 500;
constexpr std::size_t kTokenBytesMax = 200;
constexpr std::chrono::seconds kRetryAfterMax = std::chrono::days(7);

// Null if it is not JSON.
JsonValue ParseJson(std::string_view body) {
  boost::json::error_code not_json;
  return boost::json::parse(body, not_json);
}

const JsonValue& MemberOf(const JsonValue& object, std::string_view name) {
  static const JsonValue kNone;
  const JsonValue* const member = object.is_object() ? object.get_object().if_contains(name) : nullptr;
  return member == nullptr ? kNone : *member;
}

std::string StringOf(const JsonValue& value) {
  return value.is_string() ? std::string(value.get_string()) : "";
}

std::string StringIn(const JsonValue& object, std::string_view name) {
  return StringOf(MemberOf(object, name));
}

std::string PrintableIn(const JsonValue& object, std::string_view name) {
  return base::ReplaceUnprintable(StringIn(object, name).substr(0, kDetailBytesMax), " ");
}

// What `read` makes of each element of an array.
template <class Read>
auto ListIn(const JsonValue& object, std::string_view name, Read read) {
  std::vector<decltype(read(object))> list;
  if (const boost::json::array* const array = MemberOf(object, name).if_array()) {
    for (const JsonValue& element : *array) list.push_back(read(element));
  }
  return list;
}

std::string IdentifierOf(const JsonValue& object) {
  return PrintableIn(MemberOf(object, "identifier"), "value");
}

Problem ProblemOf(const JsonValue& object) {
  const std::string type = PrintableIn(object, "type");
  return {.type = type.substr(type.rfind(':') + 1),
          .detail = PrintableIn(object, "detail"),
          .names = ListIn(object, "subproblems", IdentifierOf)};
}

Authorization::Offer OfferOf(const JsonValue& object) {
  constexpr std::string_view kAlphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
  std::string token = StringIn(object, "token");
  if (token.size() > kTokenBytesMax || token.find_first_not_of(kAlphabet) != std::string::npos) token.clear();
  return {.type = StringIn(object, "type"),
          .url = StringIn(object, "url"),
          .token = std::move(token),
          .status = PrintableIn(object, "status"),
          .error = ProblemOf(MemberOf(object, "error"))};
}

std::vector<std::string> ProfilesIn(const JsonValue& meta) {
  std::vector<std::string> names;
  if (const boost::json::object* const profiles = MemberOf(meta, "profiles").if_object()) {
    for (const auto& profile : *profiles) names.push_back(base::ReplaceUnprintable(profile.key(), " "));
  }
  return names;
}

// RFC 3339 §5.6. Fractions of a second are dropped.
std::optional<base::WallTime> TimeIn(const JsonValue& object, std::string_view name) {
  const std::string text = StringIn(object, name);
  std::tm parts{};
  const char* rest = ::strptime(text.c_str(), "%Y-%m-%dT%H:%M:%S", &parts);
  if (rest != nullptr && *rest == '.') rest += 1 + std::strspn(rest + 1, "0123456789");
  if (rest != nullptr) rest = ::strptime(rest, "%z", &parts);
  if (rest != text.c_str() + text.size()) return std::nullopt;
  const std::chrono::seconds zone(parts.tm_gmtoff);
  return base::WallTime(std::chrono::seconds(::timegm(&parts)) - zone);
}

base::Error NotAcme(std::string_view what) {
  return {base::Errc::kInvalid, fmt::format("the response is not an ACME {}", what)};
}

}  // namespace

base::Result<Url> ParseUrl(std::string_view text) {
  const base::Result<net::Url> url = net::ParseUrl(text);
  const bool has_name = url && url->host.find_first_not_of("0123456789.") != std::string::npos &&
                        !url->host.contains(':') && mail::CanonicalDomain(url->host);
  if (!has_name || url->scheme != "https") {
    return base::Error(base::Errc::kInvalid,
                       fmt::format("\"{}\" is not an https URL with a host name",
                                   base::ReplaceUnprintable(text.substr(0, kDetailBytesMax), " ")));
  }
  Url endpoint{.host = url->host};
  if (url->port != 0) endpoint.port = url->port;
  if (!url->path.empty()) endpoint.target = url->path;
  return endpoint;
}

std::string Problem::ToString() const {
  const std::string text = detail.empty() ? "no reason was given" : detail;
  return type.empty() ? text : fmt::format("{} ({})", text, type);
}

Problem ParseProblem(std::string_view body) {
  return ProblemOf(ParseJson(body));
}

base::Result<Directory> ParseDirectory(std::string_view body) {
  const JsonValue object = ParseJson(body);
  Directory directory{.new_nonce = StringIn(object, "newNonce"),
                      .new_account = StringIn(object, "newAccount"),
                      .new_order = StringIn(object, "newOrder"),
                      .renewal_info = StringIn(object, "renewalInfo"),
                      .profiles = ProfilesIn(MemberOf(object, "meta"))};
  if (directory.new_nonce.empty() || directory.new_account.empty() || directory.new_order.empty()) {
    return NotAcme("directory; check acme.directory");
  }
  return directory;
}

base::Result<Order> ParseOrder(std::string_view body) {
  const JsonValue object = ParseJson(body);
  Order order{.status = PrintableIn(object, "status"),
              .authorizations = ListIn(object, "authorizations", StringOf),
              .finalize = StringIn(object, "finalize"),
              .certificate = StringIn(object, "certificate"),
              .error = ProblemOf(MemberOf(object, "error"))};
  if (order.status.empty()) return NotAcme("order");
  return order;
}

base::Result<Authorization> ParseAuthorization(std::string_view body) {
  const JsonValue object = ParseJson(body);
  Authorization authorization{.status = PrintableIn(object, "status"),
                              .name = IdentifierOf(object),
                              .is_wildcard = MemberOf(object, "wildcard") == JsonValue(true),
                              .challenges = ListIn(object, "challenges", OfferOf)};
  // RFC 8555 §7.1.4 forbids the prefix here, but some servers send it.
  if (authorization.name.starts_with("*.")) {
    authorization.name.erase(0, 2);
    authorization.is_wildcard = true;
  }
  if (authorization.status.empty() || authorization.name.empty()) return NotAcme("authorization");
  return authorization;
}

base::Result<RenewalWindow> ParseRenewalWindow(std::string_view body) {
  const JsonValue object = ParseJson(body);
  const std::optional<base::WallTime> start = TimeIn(MemberOf(object, "suggestedWindow"), "start");
  const std::optional<base::WallTime> end = TimeIn(MemberOf(object, "suggestedWindow"), "end");
  if (!start || !end || *end <= *start) return NotAcme("renewal window");
  return RenewalWindow{.start = *start, .end = *end, .explanation_url = PrintableIn(object, "explanationURL")};
}

std::vector<std::string> ParseContacts(std::string_view body) {
  return ListIn(ParseJson(body), "contact", StringOf);
}

std::optional<base::WallTime> ParseRetryAfter(std::string_view field, base::WallTime now) {
  if (const auto seconds = base::ParseNumber<std::uint32_t>(field)) {
    return now + std::min(std::chrono::seconds(*seconds), kRetryAfterMax);
  }
  const std::optional<mail::HeaderDate> date = mail::ParseDate(field);
  if (!date) return std::nullopt;
  return std::clamp<base::WallTime>(date->time, now, now + kRetryAfterMax);
}

}  // namespace acme
