#include "admin/queue/queue_page_command.h"

#include <chrono>
#include <optional>
#include <string>

#include <fmt/format.h>

namespace admin {

using base::Errc;
using base::Error;

namespace {

// The page for a browser on this machine, the only one that may change the queue. Nothing: it does not get there.
std::optional<std::string> PageAt(QueuePageCommand::Address address) {
  std::string& ip = address.socket.ip;
  if (ip == "0.0.0.0") ip = "127.0.0.1";
  if (ip == "::") ip = "::1";
  if (ip != "::1" && !ip.starts_with("127.")) return std::nullopt;
  return fmt::format("{}://{}/queue", address.is_tls ? "https" : "http", net::ToText(address.socket));
}

}  // namespace

void QueuePageCommand::AddTo(CommandTable* table) {
  table->Add("queue.page", {.effect = Effect::kChanges,
                            .arguments = {},
                            .handler = std::bind_front(&QueuePageCommand::MakeKey, this),
                            .body_handler = {},
                            .target = {}});
}

// Behind '#' the key stays in the browser: no proxy and no log on the way sees it.
async::Task<base::Result<boost::json::object>> QueuePageCommand::MakeKey(Arguments arguments) {
  for (const Address& address : addresses_()) {
    const std::optional<std::string> page = PageAt(address);
    if (!page.has_value()) continue;
    co_return boost::json::object{{"url", fmt::format("{}#key={}", *page, keys_->Make(arguments.caller()))},
                                  {"seconds", std::chrono::seconds(keys_->lifetime()).count()}};
  }
  co_return Error(Errc::kInvalid,
                  "no browser on the node's own machine can reach the queue page; add \"127.0.0.1:2080\" to "
                  "http.listen in the configuration and restart the node");
}

}  // namespace admin
