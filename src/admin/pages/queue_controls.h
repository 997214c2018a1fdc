// QueueControls: what the queue page can do, not only show: /queue/key, /queue/hold and the others, by POST.
// docs/design/mail-flow.md, "The queue page"
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include <boost/json/object.hpp>

#include "admin/control/command_table.h"
#include "admin/pages/http_message.h"
#include "admin/queue/queue_keys.h"
#include "async/asio.h"

namespace admin {

// A change is the command of the control socket with the same arguments, limits and lines in the log. It is accepted
// from a browser on this machine that has a key, and only from the queue page itself: any site that the operator looks
// at can make the browser send a request here.
//
// Thread: the node's shard. Borrows both, which outlive it; outlives the tasks that called Answer().
class QueueControls {
 public:
  QueueControls(const CommandTable* commands, QueueKeys* keys);

  // Whether a path is one of these.
  static bool Has(std::string_view path);
  // The request came under a name of ours (QueuePages).
  async::Task<HttpAnswer> Answer(HttpRequest request);
  // For the page: whose key the browser has, and how long it holds: {"user_id": 0, "seconds": 28800}. Nothing: none.
  std::optional<boost::json::object> AccessOf(const HttpRequest& request) const;

 private:
  HttpAnswer TradeKey(const HttpRequest& request);

  const CommandTable* commands_;
  QueueKeys* keys_;
  std::string cookie_name_;
};

}  // namespace admin
