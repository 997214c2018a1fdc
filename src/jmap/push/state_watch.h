// StateWatch: the one source of a user's state changes, for all kinds of push. docs/design/jmap.md, "Push"
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "async/asio.h"
#include "async/notifier.h"
#include "jmap/api/api.h"
#include "jmap/push/state_change.h"
#include "mailboxes/account_watch.h"

namespace jmap {

// The states of those types in all accounts of the user. It loads no account's cache. All three outlive the task.
async::Task<StateReading> ReadStates(const Api* api, const Login* login, const TypeFilter* types);

// Tells when to read the states again. It keeps no backlog, so a slow client costs no memory and a failover loses
// nothing.
//
// Thread: that of the executor. Borrows the API. Stop() is awaited before destruction.
class StateWatch {
 public:
  using Time = std::chrono::steady_clock::time_point;

  StateWatch(const async::Executor& executor, const Api* api, const mailboxes::Actor& user);

  // True: it is time for Read(). False: `deadline` has come first.
  async::Task<bool> Wait(Time deadline = Time::max());
  // As ReadStates(). It also begins to watch the accounts that have been shared with the user since the last call.
  async::Task<StateReading> Read(const Login* login, const TypeFilter* types);
  // The next Wait() needs no change.
  void Repeat() { poll_at_ = {}; }

  async::Task<void> Stop() { return accounts_.Stop(); }

 private:
  void PlanPoll(const UserStates& states);

  const Api* api_;
  async::Notifier changed_;
  mailboxes::AccountWatch accounts_;
  Time paused_until_{};
  // Some states change without a change of an account: a delivery status, or an identity after a new alias.
  Time poll_at_{};
  std::chrono::seconds poll_interval_;
  std::optional<std::string> submission_states_;
};

// How often this node has been drained. A push connection never ends by itself, so it would stay at such a node.
using DrainCount = std::atomic<std::uint32_t>;

// Ends when the credentials expire or the node is drained. All three outlive the task.
async::Task<void> AwaitExpiryOrDrain(const Api* api, const Login* login, const DrainCount* drains);

}  // namespace jmap
