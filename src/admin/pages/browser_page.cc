#include "admin/pages/browser_page.h"

#include <utility>

namespace admin {
namespace {

net::http::Handler ServeAsset(std::string_view content_type, std::string_view content) {
  return net::http::Immediate(
      [content_type, content](const net::http::Request&) { return BrowserPage(content_type, std::string(content)); });
}

}  // namespace

net::http::Response BrowserPage(std::string_view content_type, std::string body) {
  net::http::Response page{.body = std::move(body)};
  page.headers.Add("Content-Type", content_type);
  page.headers.Add("Content-Security-Policy",
                   "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:; "
                   "form-action 'self'; base-uri 'none'; frame-ancestors 'none'");
  page.headers.Add("Cross-Origin-Resource-Policy", "same-origin");
  page.headers.Add("Referrer-Policy", "no-referrer");
  return page;
}

net::http::Handler ServeScript(std::string_view script) {
  return ServeAsset("text/javascript; charset=utf-8", script);
}

net::http::Handler ServeStyle(std::string_view style) {
  return ServeAsset("text/css; charset=utf-8", style);
}

}  // namespace admin
