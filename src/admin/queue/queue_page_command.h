// QueuePageCommand: queue.page: the way from the control socket to the controls of the queue page.
#pragma once

#include <functional>
#include <utility>
#include <vector>

#include "admin/control/command_table.h"
#include "admin/queue/queue_keys.h"
#include "net/listen_socket.h"

namespace admin {

// Thread: the node's shard. Borrows the keys, which outlive it.
class QueuePageCommand {
 public:
  struct Address {
    net::ListenAddress socket;
    bool is_tls = false;
  };
  using Addresses = std::function<std::vector<Address>()>;

  // `addresses` are where the page is served. The first that is reachable over loopback is used.
  QueuePageCommand(QueueKeys* keys, Addresses addresses) : keys_(keys), addresses_(std::move(addresses)) {}

  void AddTo(CommandTable* table);

 private:
  async::Task<base::Result<boost::json::object>> MakeKey(Arguments arguments);

  QueueKeys* keys_;
  Addresses addresses_;
};

}  // namespace admin
