// The routes that serve the files of the web console and of the webmail.
#pragma once

#include <functional>
#include <string_view>

#include "net/http/router.h"

namespace admin {

inline constexpr std::string_view kConsolePath = "/console/";
inline constexpr std::string_view kWebmailPath = "/mail/";

// They answer on any thread, from memory. So does `is_on`.
void AddConsolePages(const std::function<bool()>& is_on, net::http::Router* router);
void AddWebmailPages(const std::function<bool()>& is_on, net::http::Router* router);

}  // namespace admin
