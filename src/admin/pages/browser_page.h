// Responses for a browser, which carry the content security policy of all our pages.
#pragma once

#include <string>
#include <string_view>

#include "net/http/router.h"

namespace admin {

// The browser may load nothing from elsewhere for it, runs no inline script or style, and shows it in no frame.
net::http::Response BrowserPage(std::string_view content_type, std::string body);

}  // namespace admin
