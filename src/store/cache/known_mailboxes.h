// KnownMailboxes: what every thread knows of mailboxes, without asking the store's shard.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <vector>

#include "store/cache/live_mailbox.h"
#include "store/cache/mailbox_memory.h"
#include "store/cache/mailbox_names.h"
#include "store/cache/recent_mails.h"
#include "store/log/apply_queue.h"
#include "store/mail_store.h"

namespace store {

// The calls are those of MailStore, for mailboxes that are in memory. They answer at once or not at all: then the shard
// has to be asked. An answer has all that anybody was told before, as theirs have.
//
// Thread: any. Borrows its parts, which the shard keeps up. What it reads of a mailbox nobody changes any more, and
// locks are held for a look-up: it answers also while the shard or the disk stands still.
class KnownMailboxes {
 public:
  struct Parts {
    const ApplyQueue* applies;
    const MailboxNames* names;
    const MailboxMemory* memory;
    const RecentMails* mails;
  };
  KnownMailboxes(const Parts& parts, std::uint32_t name_bytes_max) : parts_(parts), name_bytes_max_(name_bytes_max) {}

  std::optional<Mailbox> FindMailbox(AccountId account, std::string name) const;
  std::optional<MailboxListing> FindMailboxWithUids(AccountId account, std::string name) const;
  std::optional<Usage> DeletedUsage(MailboxId mailbox) const;

  std::optional<std::vector<MessageState>> ListStates(MailboxId mailbox, std::uint32_t first, std::uint32_t last,
                                                      std::uint32_t limit) const;
  std::optional<std::vector<std::uint32_t>> ListUids(MailboxId mailbox) const;
  std::optional<std::uint32_t> CountFrom(MailboxId mailbox, std::uint32_t first) const;
  // Only what has been read before, or appended.
  std::optional<std::vector<std::optional<std::string>>> ReadMany(MailboxId mailbox, std::vector<std::uint32_t> uids,
                                                                  MailPart part) const;
  std::optional<std::string> ReadMessage(MailboxId mailbox, std::uint32_t uid, std::uint64_t offset,
                                         std::uint64_t size) const;

  // Only that there are none.
  std::optional<Changes> ChangesSince(MailboxId mailbox, std::uint64_t modseq) const;
  // On the shard only. Unlike all other answers, this one lacks the entries that wait for their apply.
  std::optional<Changes> AppliedChangesSince(MailboxId mailbox, std::uint64_t modseq) const;

 private:
  struct Named {
    NamedMailbox named;
    std::shared_ptr<const LiveMailbox> mailbox;
  };
  // Null: the shard has to be asked.
  std::shared_ptr<const LiveMailbox> Find(MailboxId mailbox) const;
  // What `answer` says of the mailbox.
  template <class Answer>
  auto Of(MailboxId mailbox, Answer answer) const -> std::optional<std::invoke_result_t<Answer, const LiveMailbox&>> {
    const auto live = Find(mailbox);
    if (live == nullptr) return std::nullopt;
    return answer(*live);
  }
  std::optional<Named> Find(AccountId account, const std::string& name) const;

  Parts parts_;
  std::uint32_t name_bytes_max_;
};

}  // namespace store
