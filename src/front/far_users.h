// FarUsers: what the sessions of users at a front ask of the node that serves, so that all nodes are one server to
// them. docs/design/cluster.md, "Mail clients at fronts"
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>

#include "async/asio.h"
#include "auth/authenticator.h"
#include "base/result.h"
#include "front/talk.h"
#include "pop3/server/maildrop_locks.h"
#include "store/types.h"

namespace front {

// Thread: the engine's. A lock may end on any.
class FarUsers {
 public:
  explicit FarUsers(async::Executor executor) : executor_(std::move(executor)) {}

  // Null: nobody answers.
  void SetTalk(std::shared_ptr<Talk> talk) { talk_ = std::move(talk); }

  // As in auth::OtherNodes and imap::Services.
  async::Task<std::optional<base::Result<std::chrono::milliseconds>>> Reserve(auth::Attempt attempt);
  async::Task<std::uint32_t> FirstRecent(store::MailboxId mailbox, std::optional<std::uint32_t> claimed_below);
  // As pop3::MaildropLocks::TryLock. The lock ends with the talk at the latest. Errors: kBusy.
  async::Task<base::Result<std::optional<pop3::MaildropLocks::Lock>>> TryLock(store::AccountId account);

 private:
  const async::Executor executor_;
  std::shared_ptr<Talk> talk_;
};

}  // namespace front
