// HttpRequest and HttpAnswer: what of HTTP the pages see.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace admin {

struct HttpRequest {
  std::string method;
  std::string target;
  std::string host;  // The field Host as it came; empty with HTTP/1.0.
  bool is_from_loopback = false;
  std::string body{};
  // More fields as they came; empty: there was none.
  std::string cookie{};
  std::string origin{};
  std::string fetch_site{};  // Sec-Fetch-Site.
  std::string queue_key{};   // Posthorn-Key: admin/pages/queue_controls.h.
  std::string accept{};
};

struct HttpAnswer {
  unsigned status = 200;
  std::string content_type;
  std::string body;
  std::string fields{};  // More header fields, each with its line end.
};

HttpAnswer PlainTextAnswer(unsigned status, std::string_view text);
// For a browser, which may take nothing from elsewhere and run no inline script or style for it, and shows it in no
// other site's frame.
HttpAnswer BrowserPage(std::string content_type, std::string body);

// The value of one cookie in a field Cookie (RFC 6265 §4.2.1); empty: there is none.
std::string_view CookieIn(std::string_view field, std::string_view name);

// The weight, 0 to 1, that a field Accept gives to a media type by name (RFC 9110 §12.5.1); wildcards do not count.
double AcceptWeight(std::string_view field, std::string_view media_type);

// The path of a target alone: without "http://host" (RFC 9112 §3.2.2) and without a query.
std::string_view PathOf(std::string_view target);

// The parameters of a query as a form sends them (application/x-www-form-urlencoded), in their order, at most
// `count_max`; what follows is left out. Broken escapes stand for themselves.
std::vector<std::pair<std::string, std::string>> ParametersOf(std::string_view target, std::size_t count_max);

// A text as such a parameter's value: letters, digits and "-._~" as they are, everything else escaped.
std::string EscapeParameter(std::string_view text);

}  // namespace admin
