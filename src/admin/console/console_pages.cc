#include "admin/console/console_pages.h"

#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "admin/console/console_files.h"
#include "base/bytes.h"
#include "base/crc32c.h"
#include "mail/gzip_part.h"

namespace admin {
namespace {

using net::http::Request;
using net::http::Response;

// Trusted Types make the browser refuse to turn any string into markup or a script.
constexpr std::string_view kConsolePolicy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; "
    "form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";

std::string MediaTypeOfFile(std::string_view name) {
  if (name.ends_with(".js")) return "text/javascript; charset=utf-8";
  if (name.ends_with(".css")) return "text/css; charset=utf-8";
  if (name.ends_with(".json")) return "application/json";
  return name.ends_with(".svg") ? "image/svg+xml" : "text/html; charset=utf-8";
}

class ServedFile {
 public:
  ServedFile(const ConsoleFile& file, std::function<bool()> is_on)
      : file_(file),
        is_on_(std::move(is_on)),
        packed_(mail::Gzip(file.content)),
        tag_(fmt::format("W/\"{:x}-{:x}\"", file.content.size(), base::Crc32c(base::AsBytes(file.content)))) {}

  Response operator()(const Request& request) const {
    if (!is_on_()) return net::http::TextResponse(404, "The console is switched off (console.enabled, api.enabled).\n");
    if (!request.is_tls) return net::http::TextResponse(403, "The console is served over HTTPS only.\n");
    // The browser asks again at each visit, so it has the new files after an upgrade.
    Response response{.headers = {{"Cache-Control", "no-cache"},
                                  {"ETag", tag_},
                                  {"Vary", "Accept-Encoding"},
                                  {"Content-Type", MediaTypeOfFile(file_.name)},
                                  {"Content-Security-Policy", std::string(kConsolePolicy)},
                                  {"Cross-Origin-Opener-Policy", "same-origin"},
                                  {"Referrer-Policy", "no-referrer"}}};
    if (request.headers.Get("If-None-Match") == tag_) {
      response.status = 304;
    } else if (request.headers.Get("Accept-Encoding").contains("gzip")) {
      response.headers.Add("Content-Encoding", "gzip");
      response.body = packed_;
    } else {
      response.body = file_.content;
    }
    return response;
  }

 private:
  ConsoleFile file_;
  std::function<bool()> is_on_;
  std::string packed_;
  std::string tag_;
};

}  // namespace

void AddConsolePages(const std::function<bool()>& is_on, net::http::Router* router) {
  for (const ConsoleFile& file : ConsoleFiles()) {
    router->Add({.method = "GET",
                 .pattern = fmt::format("{}{}", kConsolePath, file.name == "index.html" ? "" : file.name),
                 .handler = net::http::Immediate(ServedFile(file, is_on))});
  }
  router->Add({.method = "GET",
               .pattern = std::string(kConsolePath.substr(0, kConsolePath.size() - 1)),
               .handler = net::http::Immediate([](const Request&) {
                 return Response{.status = 302, .headers = {{"Location", std::string(kConsolePath)}}};
               })});
}

}  // namespace admin
