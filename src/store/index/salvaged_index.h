// SalvagedIndex: what a partition's snapshot and entries say of accounts and mailboxes, for tools that save mail from a
// volume without its node. The rows and the applies are the store's own; what makes no sense is left out.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "replog/types.h"
#include "store/account_admin.h"
#include "store/account_value.h"
#include "store/deleted/deleted_item.h"
#include "store/log/gap_replay.h"
#include "store/site_value.h"
#include "store/types.h"

namespace store {

// A message of a mailbox, with all that is known of its place.
struct SalvagedMessage {
  replog::PartitionId partition;
  std::uint32_t mailbox = 0;
  std::uint32_t uid = 0;
  bool uid_is_certain = true;  // False: it came behind a gap in the log.
  std::string address;         // Of the account; empty: not known.
  std::string mailbox_name;    // Empty: not known.
  std::uint32_t uid_validity = 0;
  Flags flags;
  base::WallTime internal_date;
  std::uint64_t size_bytes = 0;  // The prefix and the body.
  std::string prefix;
  std::string uidl;          // As Message::uidl.
  std::uint64_t body = 0;    // 0: the message has only a prefix.
  replog::BodyRef body_ref;  // Empty: the index does not know where it lies.
};

// An account as the logs have left it.
struct SalvagedAccount {
  AccountId id;
  Credentials credentials;
  OwnQuota own_quota;
  std::vector<Mailbox> mailboxes;  // By name, with the names that are only subscribed to or only parents.
};

// What became of a mail that was in a mailbox, or should have come into one.
enum class BodyFate : std::uint8_t {
  kGivenUp,         // Its last reference went.
  kPerhapsGivenUp,  // The same behind a gap in the log: a lost entry may have copied it.
  kUndelivered,     // Behind a gap: some recipient's mailbox is not known. Others may have it.
};
struct BodyNews {
  replog::PartitionId partition;
  replog::BodyId body;
  BodyFate fate = BodyFate::kGivenUp;
};

// Owns an index in a folder of its own, made anew. Thread: one; every call may block on the disk.
// Memory: `memory_bytes` of RocksDB's, the rest lies in the folder.
class SalvagedIndex {
 public:
  // Whatever the folder holds is dropped. Errors: kIo.
  static base::Result<std::unique_ptr<SalvagedIndex>> Open(const std::string& folder, std::uint64_t memory_bytes);
  ~SalvagedIndex();

  // A snapshot, in the order of its pieces; what the partition had before is dropped. Rows that cannot be read are left
  // out. Errors: kUnsupported (another version), kCorrupt (the rest of the piece cannot be read), kIo, kNoSpace.
  base::Result<> BeginSnapshot(replog::PartitionId partition);
  base::Result<> LoadPiece(std::string_view piece);
  base::Result<> EndSnapshot();

  // Applies an entry. Errors: kUnsupported (a type of a newer version: left out), kNotFound (it names an account that
  // no entry has made, so one before it is lost: left out), kIo, kNoSpace, kCorrupt (what came since the last Flush()
  // may be lost, too). What the entry itself decided is no error.
  base::Result<> Apply(const replog::EntryView& entry);
  // Entries that come next are behind others that are lost, until the next snapshot: see GapReplay. After a Flush().
  void BeginGap(replog::PartitionId partition) { gaps_.try_emplace(partition); }
  // Of entries behind a gap.
  std::uint64_t EntriesLeftOut(replog::PartitionId partition) const;
  // The last entry that the index shows. An entry up to there changes nothing.
  replog::Index AppliedUpTo(replog::PartitionId partition);
  // Makes all so far visible to Next(), and tells what became of bodies since the last call.
  base::Result<std::vector<BodyNews>> Flush();

  std::uint64_t rows_left_out() const { return rows_left_out_; }

  // By its canonical address; without mailboxes if one of their rows is lost. Errors: kNotFound.
  base::Result<SalvagedAccount> FindAccount(const std::string& address) const;
  // Also the removed ones.
  base::Result<std::vector<ListedAccount>> Accounts() const;
  // Empty: the account's row is lost.
  std::string AddressOf(AccountId account) const;

  // The accounts that have or had values.
  base::Result<std::vector<AccountId>> AccountsWithValues() const;
  // As far as the entries tell that are left: a lost one may have changed or removed any of them.
  base::Result<std::vector<AccountValue>> ValuesOf(AccountId account) const;

  // The partition that keeps the site values.
  static replog::PartitionId SitePartition();
  // What was kept for the whole site. Errors of the second: kNotFound, kCorrupt (a piece is lost).
  base::Result<std::vector<SiteValue>> SiteValues() const;
  base::Result<std::string> ReadSiteValue(const std::string& name) const;

  // All messages, mailbox by mailbox, in the order of their UIDs; nothing at the end. Rewind() begins anew.
  void Rewind();
  base::Result<std::optional<SalvagedMessage>> Next();
  // What Next() leaves out: the bodies of the messages that are kept for undelete, and those of blobs.
  using BodyVisitor = std::function<void(replog::PartitionId, const replog::BodyRef&)>;
  base::Result<> VisitDeletedBodies(const BodyVisitor& visit) const;
  base::Result<> VisitBlobBodies(const BodyVisitor& visit) const;
  // Each item that is kept for undelete, account by account.
  base::Result<> VisitDeletedItems(const std::function<void(AccountId, const DeletedItem&)>& visit) const;
  // Returns such an item with its bytes. A copy for a legal hold has the mailbox name kHoldCopyFolder.
  std::optional<SalvagedMessage> FindDeleted(AccountId account, std::uint32_t number) const;
  // The highest MODSEQ of any mailbox.
  base::Result<std::uint64_t> HighestModseq() const;

 private:
  struct Parts;
  explicit SalvagedIndex(std::unique_ptr<Parts> parts);
  // Whether the row looks like what the store writes.
  bool IsSound(std::string_view key, std::string_view value);
  bool IsSoundOfMailbox(std::string_view key, std::string_view value);
  base::Result<std::optional<SalvagedMessage>> ReadMessage(std::string_view key, std::string_view value);
  void EnterMailbox(std::string_view key);
  void ResetAfterFailure();
  // It names an account of a number that was not given yet.
  bool NamesNobody(const replog::EntryView& entry);

  std::unique_ptr<Parts> parts_;
  std::map<replog::PartitionId, GapReplay> gaps_;
  std::uint64_t rows_left_out_ = 0;
  std::uint64_t keywords_mailbox_ = 0;  // While a snapshot is loaded: the mailbox whose keywords were last seen.
  std::size_t keywords_count_ = 0;
};

}  // namespace store
