// UsersAtFront: what the node that serves keeps for the users' sessions at one front. The other end of FarUsers.
#pragma once

#include <map>
#include <memory>
#include <utility>

#include "front/parts.h"
#include "front/talk.h"
#include "imap/server/recent_tracker.h"
#include "pop3/server/maildrop_locks.h"

namespace front {

// The maildrops that they have open are free when this ends.
//
// Thread: the engine's. Borrows all but the talk.
class UsersAtFront {
 public:
  UsersAtFront(std::shared_ptr<Talk> talk, const Parts* parts, imap::RecentTracker* recent, pop3::MaildropLocks* locks)
      : talk_(std::move(talk)), parts_(parts), recent_(recent), locks_(locks) {}

  // False: the word is none of theirs.
  bool Take(const Talk::Heard& heard);

 private:
  word::Turn Reserve(const auth::Attempt& attempt) const;
  word::Maildrop Lock(store::AccountId account);

  const std::shared_ptr<Talk> talk_;
  const Parts* const parts_;
  imap::RecentTracker* const recent_;
  pop3::MaildropLocks* const locks_;
  std::map<store::AccountId, pop3::MaildropLocks::Lock> held_;
};

}  // namespace front
