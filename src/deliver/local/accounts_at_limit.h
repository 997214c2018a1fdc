// AccountsAtLimit: the accounts whose mail waits because they have reached a limit, such as that on their folders.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "queue/mail_queue.h"

namespace deliver {

// An account counts for as long as the last mail that met its limit waits in the queue. Nothing is stored, so after a
// restart the next attempt notes the account again.
//
// Thread: the shard of the queue, which it borrows.
class AccountsAtLimit {
 public:
  struct Waiting {
    std::string account;
    queue::QueueId mail;
    std::uint32_t recipient = 0;  // Index into the envelope.
    std::string why;
  };

  static constexpr std::size_t kAccountsMax = 5;

  explicit AccountsAtLimit(const queue::MailQueue* queue) : queue_(queue) {}

  void Note(Waiting waiting);
  // Returns at most kAccountsMax, by address.
  std::vector<Waiting> List() const;

 private:
  bool StillWaits(const Waiting& waiting) const;

  const queue::MailQueue* queue_;
  std::map<std::string, Waiting> by_account_;
};

}  // namespace deliver
