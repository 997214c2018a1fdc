// MaildropLocks: one POP3 session an account at a time (RFC 1939 §4).
#pragma once

#include <functional>
#include <optional>
#include <unordered_set>
#include <utility>

#include "base/guarded.h"
#include "store/types.h"

namespace pop3 {

// Shared by all POP3 listeners. IMAP sessions and deliveries are not kept out: a session shows the maildrop as it was
// at login.
//
// Thread: any. Outlives its locks.
class MaildropLocks {
 public:
  // Held until it dies.
  class Lock {
   public:
    explicit Lock(std::function<void()> release) : release_(std::move(release)) {}
    Lock(Lock&& other) noexcept : release_(std::exchange(other.release_, nullptr)) {}
    Lock& operator=(Lock&&) = delete;
    ~Lock() {
      if (release_) release_();
    }

   private:
    std::function<void()> release_;
  };

  // None when another session holds it.
  std::optional<Lock> TryLock(store::AccountId account) {
    const bool is_free = held_.With([account](Accounts& held) { return held.insert(account).second; });
    if (!is_free) return std::nullopt;
    return Lock([this, account] { held_.With([account](Accounts& held) { held.erase(account); }); });
  }

 private:
  using Accounts = std::unordered_set<store::AccountId>;
  base::Guarded<Accounts> held_;
};

}  // namespace pop3
