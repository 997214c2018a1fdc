// SystemAuthorities: the certificate authorities of the system, for requests to URLs that users or mail have chosen.
#pragma once

#include "async/asio.h"
#include "async/worker_pool.h"
#include "base/clock.h"
#include "base/guarded.h"
#include "base/result.h"
#include "net/tls_context.h"

namespace jmap {

// Reading them is slow, so it is done by a worker, and at most every ten minutes. Thread: any. Borrows both.
class SystemAuthorities {
 public:
  SystemAuthorities(const base::Clock* clock, async::WorkerPool* file_worker)
      : clock_(clock), file_worker_(file_worker) {}

  async::Task<base::Result<net::TlsAuthorities>> Current();

 private:
  struct Loaded {
    net::TlsAuthorities authorities{};
    base::SteadyTime expire{};
  };

  // Null: there are none.
  net::TlsAuthorities Fresh();
  base::Result<net::TlsAuthorities> Load();

  const base::Clock* clock_;
  async::WorkerPool* file_worker_;
  base::Guarded<Loaded> loaded_;
};

}  // namespace jmap
