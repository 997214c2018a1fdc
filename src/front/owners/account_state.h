// AccountState: what the leader of a partition keeps in memory for the users' sessions at one node. The other end of
// FarUsers.
#pragma once

#include <map>
#include <memory>
#include <utility>

#include "front/parts.h"
#include "front/talk.h"
#include "pop3/server/maildrop_locks.h"

namespace front {

// The maildrops that they have open are free when this ends.
//
// Thread: the engine's. Borrows the parts.
class AccountState {
 public:
  AccountState(std::shared_ptr<Talk> talk, const Parts* parts) : talk_(std::move(talk)), parts_(parts) {}

  // False: the word is none of theirs.
  bool Take(const Talk::Heard& heard);

 private:
  word::Turn Reserve(const auth::Attempt& attempt) const;
  word::Maildrop Lock(store::AccountId account);

  const std::shared_ptr<Talk> talk_;
  const Parts* const parts_;
  std::map<store::AccountId, pop3::MaildropLocks::Lock> held_;
};

}  // namespace front
