// RemoteClient: requests to the URLs that mail names. docs/design/webmail.md, "Requests to other servers"
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>

#include "async/asio.h"
#include "async/worker_pool.h"
#include "base/bounded_table.h"
#include "base/guarded.h"
#include "base/pace.h"
#include "budget/request_budget.h"
#include "jmap/api/system_authorities.h"
#include "net/http/message.h"
#include "net/resolver.h"
#include "net/url.h"
#include "store/types.h"

namespace jmap {

// It connects only to addresses that pass net::IsSafeDestination(), also after a redirect. It sends nothing about the
// user.
//
// Thread: any. Borrows what the world names.
class RemoteClient {
 public:
  struct World {
    const base::Clock* clock = nullptr;
    net::Resolver* resolver = nullptr;
    async::WorkerPool* file_worker = nullptr;
  };
  struct Rules {
    std::chrono::milliseconds interval{};  // For each user, after a burst.
    std::uint32_t burst = 0;
    std::uint32_t at_once_max = 0;  // For all users.
    // For each user, while half of that is in use. A few users with slow servers must not take all.
    std::uint32_t fair_share = 0;
    std::uint64_t body_bytes_max = 0;
    std::uint32_t redirects_max = 0;
  };
  RemoteClient(const World& world, const Rules& rules)
      : world_(world), rules_(rules), authorities_(world.clock, world.file_worker) {}

  // `url` is from ParseRemoteUrl(), and replaces the request's target. The response has a status of 2xx.
  // The lease grows by the body.
  // Errors: kLimit (the user's rate, too many at once, or no memory); all others are about the other server.
  async::Task<base::Result<net::http::Response>> Send(store::AccountId user, budget::Lease* memory, net::Url url,
                                                      net::http::Request request);

 private:
  struct Users {
    base::BoundedTable<std::optional<base::Pace>> paces{100'000};
    std::multiset<store::AccountId> running;
  };

  // The request counts as running while the result exists. Null: it is over a limit.
  std::shared_ptr<void> TakeTurn(store::AccountId user);
  async::Task<base::Result<net::http::Response>> Follow(budget::Lease* memory, net::Url url,
                                                        net::http::Request request);
  async::Task<base::Result<net::http::Response>> SendOnce(budget::Lease* memory, net::Url url,
                                                          net::http::Request request);

  const World world_;
  const Rules rules_;
  SystemAuthorities authorities_;
  base::Guarded<Users> users_;
};

}  // namespace jmap
