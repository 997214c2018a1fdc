// EmailLog: the change log of one account, from any node. docs/design/storage.md, "Emails and the change log"
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "gateway/client.h"
#include "store/emails/email_types.h"

namespace gateway {

// A value. Thread: any. Borrows the client. It must outlive its calls. Only FindIds() checks rights.
//
// Errors of all calls, beside those of the client: kNotFound (no such account), kBusy (the account is still
// being indexed, which goes on: try again).
class EmailLog {
 public:
  EmailLog(Client* client, store::AccountId account) : client_(client), account_(account) {}

  // The next page. The last one includes every change that was acknowledged before the call: new mail is indexed first,
  // and the first call enables the account. If nothing has changed it costs three point reads.
  // Client::WaitForAccountChange tells when to read again.
  async::Task<base::Result<store::LogPage>> Read(store::LogCursor cursor, store::LogDetail detail) const;

  // Enables the account, but does not wait for its mail to be indexed. A full restore starts a new era, and an account
  // that a restore creates has one of its own.
  async::Task<base::Result<std::uint64_t>> Era() const;

  // Takes effect once, also across a failover. Errors: also kExists (the log is not at the expected state: read again
  // and compare).
  async::Task<base::Result<>> Advance(store::LogAdvance advance) const;

  // Of those of `uids`, which ascend, that the mailbox has. `user` is as in AccountAccess, and needs the right to read.
  // Without `wants_threads` nothing is indexed or enabled, and threads may be missing. Errors: also kDenied.
  async::Task<base::Result<std::vector<store::MessageIds>>> FindIds(store::MailboxId mailbox, std::string user,
                                                                    std::vector<std::uint32_t> uids,
                                                                    bool wants_threads) const;

 private:
  // Errors: also kBusy, once `end` has passed.
  async::Task<base::Result<>> CatchUp(std::chrono::steady_clock::time_point end) const;

  Client* client_;
  store::AccountId account_;
};

}  // namespace gateway
