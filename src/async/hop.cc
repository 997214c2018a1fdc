#include "async/hop.h"

#include <exception>
#include <memory>

namespace async::hop {
namespace {

// How a cancellation follows the task to its thread. Boost 1.81's co_spawn would post a bare pointer to a signal that
// may be gone by then: here the signal is touched on that thread alone, and lives as long as anybody may touch it.
struct Follower {
  asio::cancellation_signal signal;
  bool has_ended = false;

  static void Connect(const std::shared_ptr<Follower>& follower, asio::cancellation_slot caller, Executor there) {
    if (!caller.is_connected()) return;
    caller.assign([follower, there](asio::cancellation_type type) {
      asio::post(there, [follower, type] {
        if (!follower->has_ended) follower->signal.emit(type);
      });
    });
  }
};

}  // namespace

Task<void> Carry(Executor there, Task<void> task, bool may_be_cancelled) {
  return asio::async_initiate<const asio::use_awaitable_t<Executor>, void(std::exception_ptr)>(
      [there, task = std::move(task), may_be_cancelled](auto&& handler) mutable {
        const auto follower = may_be_cancelled ? std::make_shared<Follower>() : nullptr;
        if (follower) Follower::Connect(follower, asio::get_associated_cancellation_slot(handler), there);
        const Executor here = asio::get_associated_executor(handler);
        auto end = [follower, here, work = asio::make_work_guard(here),
                    handler = std::forward<decltype(handler)>(handler)](const std::exception_ptr& thrown) mutable {
          if (follower) follower->has_ended = true;
          // The hold on the caller's loop goes with the answer: that loop may be gone as soon as it has it.
          asio::post(here, [thrown, work = std::move(work), handler = std::move(handler)]() mutable {
            std::move(handler)(thrown);
          });
        };
        const asio::cancellation_slot slot = follower ? follower->signal.slot() : asio::cancellation_slot();
        asio::co_spawn(there, std::move(task), asio::bind_cancellation_slot(slot, std::move(end)));
      },
      use_task);
}

}  // namespace async::hop
