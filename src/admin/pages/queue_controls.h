// QueueControls: what the queue page can do, not only show: /queue/key, /queue/hold and the others, by POST.
// docs/design/mail-flow.md, "The queue page"
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include <boost/json/object.hpp>

#include "admin/control/command_table.h"
#include "admin/queue/queue_keys.h"
#include "async/asio.h"
#include "net/http/message.h"

namespace admin {

// A change is the command of the control socket with the same arguments, limits and lines in the log. It is accepted
// from a browser on this machine that has a key, and only from the queue page itself: any site that the operator looks
// at can make the browser send a request here.
//
// Thread: the node's shard. Borrows both, which outlive it; outlives the tasks that called Change().
class QueueControls {
 public:
  static constexpr std::array<std::string_view, 4> kVerbs{"hold", "release", "requeue", "remove"};

  QueueControls(const CommandTable* commands, QueueKeys* keys);

  // These two rely on QueuePages to have checked the Host field.
  // Exchanges the key in the Posthorn-Key field for a cookie. A change needs both.
  net::http::Response TradeKey(const net::http::Request& request);
  // Runs the command queue.VERB. `verb` is one of kVerbs.
  async::Task<net::http::Response> Change(std::string_view verb, net::http::Request request);
  // For the page: whose key the browser has, and how long it holds: {"user_id": 0, "seconds": 28800}. Nothing: none.
  std::optional<boost::json::object> AccessOf(const net::http::Request& request) const;

 private:
  std::string_view CookieOf(const net::http::Request& request) const;

  const CommandTable* commands_;
  QueueKeys* keys_;
  std::string cookie_name_;
};

}  // namespace admin
