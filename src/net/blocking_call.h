// Calls of blocking client libraries (LDAP, SQL, and ClientSocket) from a shard, with a deadline.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include "async/notifier.h"
#include "async/worker_pool.h"
#include "base/result.h"
#include "net/socket_breaker.h"

namespace net {

// Runs `call` on a worker, and gives it a breaker to watch its socket with. The caller never waits longer than
// `timeout`, and may be cancelled: the socket is broken then, and a call that has not begun is left out. So `call` must
// own all that it uses, or borrow it from the pool's owner.
//
// Thread: a shard that outlives the pool. Errors: kBusy (the pool's queue is full), kTimeout, and those of the call.
template <class T>
async::Task<base::Result<T>> CallBlocking(async::WorkerPool* pool, std::chrono::milliseconds timeout,
                                          std::function<base::Result<T>(SocketBreaker*)> call) {
  // Owners: the caller and the job. The job hands its share back, so that the notifier ends on its own thread.
  struct Shared {
    explicit Shared(async::Executor executor) : ended(std::move(executor)) {}
    SocketBreaker breaker;
    async::Notifier ended;
    std::optional<base::Result<T>> result;
  };
  const async::Executor executor = co_await asio::this_coro::executor;
  const auto shared = std::make_shared<Shared>(executor);
  const std::unique_ptr<SocketBreaker, void (*)(SocketBreaker*)> breaks_at_exit(
      &shared->breaker, [](SocketBreaker* breaker) { breaker->Break(); });
  const bool is_queued = pool->TryPost([executor, state = shared, call = std::move(call)]() mutable {
    std::optional<base::Result<T>> result;
    if (!state->breaker.is_broken()) result.emplace(call(&state->breaker));
    state->breaker.Release();
    asio::post(executor, [state = std::move(state), result = std::move(result)]() mutable {
      if (result) state->result.emplace(*std::move(result));
      state->ended.NotifyAll();
    });
  });
  if (!is_queued) co_return base::Error(base::Errc::kBusy, "too many requests are waiting for it");
  co_await shared->ended.WaitFor(timeout);
  if (!shared->result) co_return base::Error(base::Errc::kTimeout, "it has not answered in time");
  co_return *std::move(shared->result);
}

}  // namespace net
