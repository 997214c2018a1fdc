// EmailChanges: the Emails and threads of one account, during the apply of one entry.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "store/emails/email_rows.h"
#include "store/emails/log_changes.h"
#include "store/index/message_rows.h"

namespace store {

// An Email gets one number for all that an entry does to it, so a move is never a deletion and a creation. The
// functions of index/message_rows.h call this; no apply changes a message row without them.
//
// Thread: the apply worker. Owned by the changeset (Changeset::Emails), which the entry has flushed. Rows that
// contradict each other, as in a rescue, are passed over.
class EmailChanges {
 public:
  EmailChanges(Changeset* changes, AccountId account, LogRow row)
      : changes_(changes), log_(changes, account, std::move(row)) {}

  LogChanges& log() { return log_; }

  // Makes the message a copy of its Email. Without one it starts one, in the thread that the keys lead to.
  void Index(const OpenMailbox& mailbox, std::uint32_t uid, const MessageRow& message,
             const std::vector<std::uint64_t>& thread_keys);
  // For the newest message of a mailbox, if it has an Email already. False: the mailbox has something to be indexed.
  bool Join(const OpenMailbox& mailbox, std::uint32_t uid, const MessageRow& message);
  // These two do nothing for a message that is not indexed yet.
  void SetFlags(std::uint32_t mailbox, std::uint32_t uid, const MessageRow& message);
  void Remove(std::uint32_t mailbox, std::uint32_t uid, const MessageRow& message);

  // Removes the Email's copies in mailboxes that were deleted.
  void RemoveOrphans(const EmailId& id);
  void Touch(const EmailId& id);
  // Removes a tombstone for good. The entry has not changed it.
  void Forget(std::uint64_t number, const EmailRow& email);

  // Gives the Emails that have changed so far their numbers.
  void NumberEmails();
  void Write();

 private:
  struct Loaded {
    ChangeRow row{};
    bool exists = false;
    std::uint64_t number = 0;              // 0: it is not in the log yet.
    std::set<std::uint32_t> changed_in{};  // Mailboxes.
  };

  Loaded* Load(const EmailId& id);
  // Null: the message is no copy of any.
  Loaded* FindHolder(const EmailId& id, std::uint32_t mailbox, std::uint32_t uid);
  void AddCopy(Loaded* loaded, FolderRow* folder, std::uint32_t uid, const MessageRow& message);
  void RemoveCopy(Loaded* loaded, std::uint32_t mailbox, std::uint32_t uid);
  void NoteChange(Loaded* loaded, std::uint32_t mailbox);
  void UpdateStay(EmailRow* email, std::uint32_t mailbox, std::uint64_t number);
  void DropOldStays(EmailRow* email);
  void NoteForgotten(const Stay& stay);

  ThreadRow& ChangeThread(std::uint64_t key);
  bool IsFull(ThreadId thread);
  ThreadId ChooseThread(const EmailRow& email);
  void EnterThread(EmailRow* email);

  Changeset* changes_;
  LogChanges log_;
  std::map<EmailId, Loaded> emails_;
  std::vector<Loaded*> changed_;  // In the order of their first changes.
  std::map<std::uint64_t, ThreadRow> threads_;
};

}  // namespace store
