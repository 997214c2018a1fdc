// QueuePages: the queue in a browser: /queue, and what its scripts ask for. docs/reference/cli.md, "The queue".
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include <boost/json/object.hpp>

#include "admin/pages/queue_controls.h"
#include "admin/queue/queue_subject.h"
#include "admin/queue/queue_tally_cache.h"
#include "admin/queue/queue_view.h"
#include "async/asio.h"
#include "base/clock.h"
#include "gateway/queues.h"
#include "net/http/router.h"

namespace admin {

struct QueuePagesOptions {
  // Addresses of correspondents are nobody's business but the operator's, and there is no login.
  bool is_for_loopback_only = true;
  std::string hostname;           // Under which the pages may be asked for, beside "localhost" and IP addresses.
  std::uint32_t mails_max = 50;   // In a list.
  std::uint32_t groups_max = 50;  // In a count.
  std::uint32_t answers_max = 4;  // That are made at a time; past it 503.
  // What runs short and what to do, in a sentence; nothing while the node has time for all. Null: nobody knows.
  std::function<std::optional<std::string>()> load{};
};

// The page works without its scripts, which keep it up to date and change the queue. All that others chose (addresses,
// answers) goes through one escape function here, and through textContent there; the policy that is sent forbids any
// script but ours.
//
// A page asked for under a name that is not ours is refused: else a web site whose name an attacker lets lead to a
// loopback address could read it in the operator's browser (DNS rebinding).
//
// Thread: the node's shard, to which its handlers hop. It borrows queue, clock and controls, which outlive it, and it
// outlives the requests on its routes.
class QueuePages {
 public:
  QueuePages(async::Executor executor, gateway::Queues queues, const base::Clock* clock, QueueControls* controls,
             QueuePagesOptions options);

  // Adds the routes of the controls too.
  void AddTo(net::http::Router* router);
  // `handler` on the node's shard, and only for clients that may see the queue.
  net::http::Handler Guarded(net::http::Handler handler) const;

  // As in QueuePagesOptions.
  void SetForLoopbackOnly(bool is_for_loopback_only) { options_.is_for_loopback_only = is_for_loopback_only; }

 private:
  enum class Format : std::uint8_t { kHtml, kJson };

  async::Task<net::http::Response> CheckAndRun(net::http::Handler handler, net::http::Request request) const;
  async::Task<net::http::Response> Show(Format format, net::http::Request request);
  async::Task<boost::json::object> DataOf(QueueView view);
  async::Task<void> AddList(QueueView view, boost::json::object* data);
  bool IsOurName(std::string_view host) const;

  async::Executor executor_;
  gateway::Queues queues_;
  const base::Clock* clock_;
  QueueControls* controls_;
  QueuePagesOptions options_;
  QueueTallyCache tallies_;
  ListedSubjects subjects_;
  std::uint32_t answers_ = 0;
};

}  // namespace admin
