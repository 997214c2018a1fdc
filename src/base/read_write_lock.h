// ReadWriteLock: for what many threads read side by side, for microseconds each, and one at a time changes.
#pragma once

#include <pthread.h>

namespace base {

// Who waits to change goes before those who come to read later: with std::shared_mutex readers that overlap would keep
// it waiting for ever. So no thread takes it twice.
//
// Thread: any. Nobody waits for a coroutine or a device while holding it.
class ReadWriteLock {
 public:
  ReadWriteLock() = default;
  ReadWriteLock(const ReadWriteLock&) = delete;
  ReadWriteLock& operator=(const ReadWriteLock&) = delete;

  // The lock is held as long as this lives.
  class [[nodiscard]] Hold {
   public:
    ~Hold() { pthread_rwlock_unlock(lock_); }
    Hold(const Hold&) = delete;
    Hold& operator=(const Hold&) = delete;

   private:
    friend class ReadWriteLock;
    explicit Hold(pthread_rwlock_t* lock) : lock_(lock) {}
    pthread_rwlock_t* lock_;
  };

  Hold ToRead() const {
    pthread_rwlock_rdlock(&lock_);
    return Hold(&lock_);
  }
  Hold ToChange() {
    pthread_rwlock_wrlock(&lock_);
    return Hold(&lock_);
  }

 private:
  mutable pthread_rwlock_t lock_ = PTHREAD_RWLOCK_WRITER_NONRECURSIVE_INITIALIZER_NP;
};

}  // namespace base
