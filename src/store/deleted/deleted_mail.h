// DeletedMail: the part of the store that keeps expunged messages and deleted mailboxes for undelete.
// docs/design/storage.md, "Undelete"
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "store/deleted/deleted_item.h"
#include "store/deleted/holds.h"
#include "store/mail_store.h"

namespace store {

// Emptying a full account by copies into the trash deletes twice its quota, so this leaves room to do that twice.
inline constexpr std::uint64_t kDeletedQuotasMax = 4;

struct ExcessiveAccount {
  AccountId id;
  std::string address;
  std::uint64_t deleted_bytes = 0;
};

// Deleted messages keep their bodies and count for no quota. They stay until Forget() or the removal of their account.
// Nothing is kept while a node of the cluster runs a program that cannot. The mail of an account under a hold is always
// kept, and Forget() passes it over.
//
// Thread: the store's shard. Owned by the store (MailStore::deleted). Durability and errors: as MailStore.
class DeletedMail {
 public:
  explicit DeletedMail(MailStore::Engine* engine) : engine_(engine) {}

  // Whether what is deleted from now on is kept.
  void SetKeeping(bool is_keeping);
  // Borrowed until the store stops.
  void SetHolds(const Holds* holds);

  // kNotFound: there is no such account.
  async::Task<base::Result<DeletedPage>> List(AccountId account, DeletedQuery query);
  // The fields that clients list mailboxes by (mail/header/list_fields.h), in the order of `numbers`. Empty for a
  // message that is gone or cannot be read.
  async::Task<base::Result<std::vector<std::string>>> ReadListFields(AccountId account,
                                                                     std::vector<std::uint32_t> numbers);
  // As MailStore::ReadMessage, from this node's replica. Errors: kNotFound.
  async::Task<base::Result<std::string>> ReadMessage(AccountId account, std::uint32_t number, std::uint64_t offset,
                                                     std::uint64_t size);
  // Moves deleted messages of the mailbox's account into it, with new UIDs and without \Deleted. The result pairs each
  // number that was still there with its UID. The item of a deleted mailbox is only removed: that mailbox is back. At
  // most kRestoredAtOnce. Errors: kNotFound, kOverQuota.
  static constexpr std::size_t kRestoredAtOnce = 1000;
  async::Task<base::Result<Copied>> Restore(MailboxId mailbox, std::vector<std::uint32_t> numbers);

  // Of this node's replica: the accounts that are not held, and those that are.
  async::Task<base::Result<DeletedSurvey>> Survey(replog::PartitionId partition);
  async::Task<base::Result<DeletedSurvey>> SurveyHeld(replog::PartitionId partition);
  // Returns the accounts of this node's replica whose deleted mail exceeds both `bytes_allowed` and kDeletedQuotasMax
  // times their quota. Held accounts are left out: no purge would help them, and a refusal would reveal the hold.
  async::Task<base::Result<std::vector<ExcessiveAccount>>> FindExcessive(replog::PartitionId partition,
                                                                         std::uint64_t bytes_allowed);
  // Until the next call, exactly these accounts are refused as recipients and take no uploads, as if they were full.
  void TreatAsFull(std::set<AccountId> accounts);
  // Removes for good what was deleted before that time, and stops once `bytes_max` are gone. Returns how much that was.
  // Errors: also those of Holds::AwaitCurrent().
  async::Task<base::Result<Usage>> Forget(replog::PartitionId partition, base::WallTime before,
                                          std::uint64_t bytes_max);
  // Expunges for a retention rule. Returns the UIDs that were there.
  async::Task<base::Result<std::vector<std::uint32_t>>> Expire(MailboxId mailbox, std::vector<std::uint32_t> uids);

 private:
  MailStore::Engine* engine_;
};

}  // namespace store
