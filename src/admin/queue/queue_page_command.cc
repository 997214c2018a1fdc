// The way from the control socket to the controls of the queue page.
#include <chrono>
#include <optional>
#include <string>

#include <fmt/format.h>

#include "admin/commands.h"
#include "admin/operations/queue.h"

namespace admin {

using base::Errc;
using base::Error;

namespace {

// The page for a browser on this machine, the only one that may change the queue. Nothing: it does not get there.
std::optional<std::string> PageAt(PageAddress address) {
  std::string& ip = address.socket.ip;
  if (ip == "0.0.0.0") ip = "127.0.0.1";
  if (ip == "::") ip = "::1";
  if (ip != "::1" && !ip.starts_with("127.")) return std::nullopt;
  return fmt::format("{}://{}/queue", address.is_tls ? "https" : "http", net::ToText(address.socket));
}

// Behind '#' the key stays in the browser: no proxy and no log on the way sees it.
async::Task<base::Result<boost::json::object>> MakePageKey(const NodeParts* parts, op::QueuePage request) {
  for (const PageAddress& address : parts->http_addresses()) {
    const std::optional<std::string> page = PageAt(address);
    if (!page.has_value()) continue;
    co_return boost::json::object{{"url", fmt::format("{}#key={}", *page, parts->queue_keys->Make(request.caller()))},
                                  {"seconds", std::chrono::seconds(parts->queue_keys->lifetime()).count()}};
  }
  co_return Error(Errc::kInvalid,
                  "no browser on the node's own machine can reach the queue page; add \"127.0.0.1:2080\" to "
                  "http.listen in the configuration and restart the node");
}

}  // namespace

void AddQueuePageCommand(const NodeParts* parts, CommandTable* table) {
  table->Add<op::QueuePage>(MakePageKey, parts);
}

}  // namespace admin
