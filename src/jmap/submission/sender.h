// Sender: takes the next step of a submitted mail when that is due. docs/design/jmap.md, "Sending"
#pragma once

#include <string>

#include "accounts/outbox.h"
#include "gateway/due_work.h"
#include "jmap/submission/sending_world.h"

namespace jmap {

// It keeps no state: each step follows from the stored record, and can be repeated at any node.
//
// Thread: the engine's. Borrows the world. Errors: temporary ones, after which the step is taken again.
class Sender {
 public:
  explicit Sender(const SendingWorld* world) : world_(world) {}

  void AddTo(gateway::DueWork* work) const;

  async::Task<base::Result<>> Step(store::AccountId account, std::string id) const;
  // Of a mail that is not due.
  async::Task<base::Result<>> Review(store::AccountId account, std::string id) const;

 private:
  async::Task<base::Result<>> Forget(store::AccountId account, std::string id) const;
  async::Task<base::Result<>> Announce(const accounts::Outbox* outbox, accounts::OutboxEntry entry) const;
  async::Task<base::Result<>> Conclude(const accounts::Outbox* outbox, accounts::OutboxEntry entry) const;
  async::Task<base::Result<>> Follow(accounts::OutboxEntry* entry) const;

  const SendingWorld* world_;
};

}  // namespace jmap
