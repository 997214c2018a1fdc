// EmailIndex: the part of the store that joins messages into Emails and threads, and serves an account's change log.
// docs/design/storage.md, "Emails and the change log"
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "store/emails/email_types.h"
#include "store/mail_store.h"

namespace store {

class EmailIndexer;

// Nothing is stored for an account until CatchUp() or Open() enables it. gateway::EmailLog combines these calls.
//
// Thread: the store's shard. Owned by the store (MailStore::emails). Durability and errors: as MailStore; kNotFound if
// there is no such account.
class EmailIndex {
 public:
  template <class T = void>
  using Answer = async::Task<base::Result<T>>;

  EmailIndex(async::Executor executor, MailStore* store, MailStore::Engine* engine);
  ~EmailIndex();

  // Nothing: CatchUp() comes first. After it (`has_caught_up`), mail that has arrived since is left for a later read.
  Answer<std::optional<LogPage>> Read(AccountId account, LogCursor cursor, LogDetail detail, bool has_caught_up);
  // At the leader. True: all that was committed before the call is in the log. False, after a second: it goes on.
  Answer<bool> CatchUp(AccountId account);
  // Returns the era.
  Answer<std::uint64_t> Open(AccountId account);
  // Has no effect if one of the account's last calls had the same `id`. Errors: kExists (the log is not at the expected
  // state), kInvalid (too many objects).
  Answer<> Advance(AccountId account, LogAdvance advance, std::uint64_t id);

  // At most kIdsAtOnce. A thread is missing until its message is indexed. Errors: those of SharedMail.
  static constexpr std::size_t kIdsAtOnce = 2000;
  Answer<std::vector<MessageIds>> FindIds(MailboxId mailbox, std::string user, std::vector<std::uint32_t> uids,
                                          bool wants_threads);

 private:
  MailStore* store_;
  MailStore::Engine* engine_;
  std::unique_ptr<EmailIndexer> indexer_;
};

}  // namespace store
