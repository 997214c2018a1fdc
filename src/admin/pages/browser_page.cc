#include "admin/pages/browser_page.h"

#include <utility>

namespace admin {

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

}  // namespace admin
