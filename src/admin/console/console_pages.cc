#include "admin/console/console_pages.h"

#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "admin/console/console_files.h"
#include "base/bytes.h"
#include "base/crc32c.h"
#include "budget/held_response.h"

namespace admin {
namespace {

using net::http::Request;
using net::http::Response;

// Trusted Types make the browser refuse to turn any string into markup or a script.
constexpr std::string_view kConsolePolicy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; "
    "form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";

// The editor needs the styles of the mail that it quotes. They can load nothing from elsewhere.
constexpr std::string_view kWebmailPolicy =
    "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data: blob:; "
    "connect-src 'self' data: blob:; frame-src 'self'; worker-src 'self'; manifest-src 'self'; base-uri 'none'; "
    "form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; "
    "trusted-types dompurify worker 'allow-duplicates'";

// The empty page into which the webmail puts a message.
constexpr std::string_view kMessageFrameFile = "frame.html";
constexpr std::string_view kMessageFramePolicy =
    "default-src 'none'; style-src 'unsafe-inline'; img-src 'self' data: blob:; font-src data:; base-uri 'none'; "
    "form-action 'none'; frame-ancestors 'self'; "
    "sandbox allow-same-origin allow-popups allow-popups-to-escape-sandbox allow-modals";

// The page that draws a PDF file. It runs scripts, so it has no origin, and can load nothing.
constexpr std::string_view kPdfFrameFile = "pdf.html";
constexpr std::string_view kPdfFramePolicy =
    "default-src 'none'; script-src 'unsafe-inline' 'wasm-unsafe-eval'; worker-src blob:; style-src 'unsafe-inline'; "
    "img-src data: blob:; font-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'self'; "
    "sandbox allow-scripts";

struct WebApplication {
  std::string_view path;
  std::string_view name;
  std::string_view keys;  // Those that switch it off.
  std::string_view policy;
  std::function<bool()> is_on;
};

std::string MediaTypeOfFile(std::string_view name) {
  if (name.ends_with(".js")) return "text/javascript; charset=utf-8";
  if (name.ends_with(".css")) return "text/css; charset=utf-8";
  if (name.ends_with(".json")) return "application/json";
  if (name.ends_with(".png")) return "image/png";
  if (name.ends_with(".txt")) return "text/plain; charset=utf-8";
  return name.ends_with(".svg") ? "image/svg+xml" : "text/html; charset=utf-8";
}

std::string CachingOfFile(std::string_view name) {
  if (name.starts_with("assets/")) return "max-age=31536000, immutable";  // The name has a hash of the content.
  if (name == kMessageFrameFile) return "max-age=86400";                  // No message may have to wait for it.
  return "no-cache";  // The browser asks again at each visit, so it has the new files after an upgrade.
}

class ServedFile {
 public:
  ServedFile(const ConsoleFile& file, WebApplication application)
      : file_(file),
        application_(std::move(application)),
        tag_(fmt::format("W/\"{:x}-{:x}\"", file.content.size(), base::Crc32c(base::AsBytes(file.content)))) {}

  Response operator()(const Request& request) const {
    const std::string_view name = application_.name;
    if (!application_.is_on())
      return net::http::TextResponse(404, fmt::format("The {} is switched off ({}).\n", name, application_.keys));
    if (!request.is_tls) return net::http::TextResponse(403, fmt::format("The {} is served over HTTPS only.\n", name));
    const bool is_frame = file_.name == kMessageFrameFile || file_.name == kPdfFrameFile;
    const std::string_view frame_policy = file_.name == kPdfFrameFile ? kPdfFramePolicy : kMessageFramePolicy;
    Response response{
        .headers = {{"Cache-Control", CachingOfFile(file_.name)},
                    {"ETag", tag_},
                    {"Vary", "Accept-Encoding"},
                    {"Content-Type", MediaTypeOfFile(file_.name)},
                    {"Content-Security-Policy", std::string(is_frame ? frame_policy : application_.policy)},
                    {"Referrer-Policy", "no-referrer"},
                    {"X-DNS-Prefetch-Control", "off"}}};
    if (!is_frame) response.headers.Add("Cross-Origin-Opener-Policy", "same-origin");
    if (request.headers.Get("If-None-Match") == tag_) {
      response.status = 304;
    } else if (!file_.with_brotli.empty() && request.headers.Get("Accept-Encoding").contains("br")) {
      response.headers.Add("Content-Encoding", "br");
      response.body_stream = budget::BodyInPieces(file_.with_brotli);
    } else if (request.headers.Get("Accept-Encoding").contains("gzip")) {
      response.headers.Add("Content-Encoding", "gzip");
      response.body_stream = budget::BodyInPieces(file_.with_gzip);
    } else {
      response.body_stream = budget::BodyInPieces(file_.content);
    }
    return response;
  }

 private:
  ConsoleFile file_;
  WebApplication application_;
  std::string tag_;
};

void AddApplication(const WebApplication& application, std::span<const ConsoleFile> files, net::http::Router* router) {
  const std::string_view path = application.path;
  for (const ConsoleFile& file : files) {
    router->Add({.method = "GET",
                 .pattern = fmt::format("{}{}", path, file.name == "index.html" ? "" : file.name),
                 .handler = net::http::Immediate(ServedFile(file, application))});
  }
  router->Add({.method = "GET",
               .pattern = std::string(path.substr(0, path.size() - 1)),
               .handler = net::http::Immediate([path](const Request&) {
                 return Response{.status = 302, .headers = {{"Location", std::string(path)}}};
               })});
}

}  // namespace

void AddConsolePages(const std::function<bool()>& is_on, net::http::Router* router) {
  AddApplication({kConsolePath, "console", "console.enabled, api.enabled", kConsolePolicy, is_on}, ConsoleFiles(),
                 router);
}

void AddWebmailPages(const std::function<bool()>& is_on, net::http::Router* router) {
  constexpr std::string_view kKeys = "webmail.enabled, jmap.enabled, console.enabled, api.enabled";
  AddApplication({kWebmailPath, "webmail", kKeys, kWebmailPolicy, is_on}, WebmailFiles(), router);
}

}  // namespace admin
