// MailStore: accounts and mailboxes, a state machine over the mailbox partitions of the log. Its index lies in RocksDB
// and can be rebuilt from the log at any time: delete the folder, restart, everything is back.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "base/clock.h"
#include "base/result.h"
#include "mail/envelope/class.h"
#include "mail/envelope/delivery_id.h"
#include "replog/log.h"
#include "replog/open_answer.h"
#include "store/account_value.h"
#include "store/cache/uid_blocks.h"
#include "store/site_value.h"
#include "store/text_index.h"
#include "store/types.h"

namespace store {

class AccountAdmin;
class Blobs;
class DeletedMail;
class EmailIndex;
class KnownMailboxes;
class SharedMail;
class SiteTable;
struct CollectionChange;
enum class CredentialsChange : std::uint8_t;

struct SiftedMail {
  bool is_ruled_out = false;
  std::optional<std::string> text{};  // Of another one, as MailStore::ReadMany gives it.
};

struct MailStoreOptions {
  std::string index_folder;                           // RocksDB; made when missing.
  std::uint64_t index_memory_bytes = 64u << 20;       // Memtables and block cache together.
  std::uint64_t mailbox_memory_bytes = 128u << 20;    // Mailboxes that clients have opened (mailbox_memory.h).
  std::uint32_t account_cache_max = 100'000;          // Addresses known on the shard without asking RocksDB.
  std::uint32_t jobs_max = 10'000;                    // Reads waiting for RocksDB; past it kBusy.
  std::uint64_t apply_backlog_bytes_max = 64u << 20;  // Committed but not yet in the index; past it Propose waits.
  std::uint32_t mailboxes_per_account_max = 10'000;
  std::uint32_t mailbox_name_bytes_max = 1024;
  std::uint32_t direct_ids_kept_hours = 48;  // Delivery ids of the form kDirect are remembered this long.
  bool special_mailboxes = true;             // New accounts get Drafts, Sent, Junk, Trash and Archive.
  bool keeps_deleted = false;                // At first; DeletedMail::SetKeeping changes it.
  QuotaRule quota{};                         // At first; SetQuotaRule changes it.
  std::uint64_t replaced_modseq = 0;         // Clients have seen it on a volume that a restore has replaced.
  // Durably notes a MODSEQ for a later `replaced_modseq`, before a raise of ids uses it. May be null, and may block.
  std::function<base::Result<>(std::uint64_t)> note_modseq{};
};

// One copy of a mail for one mailbox.
struct DeliveryTarget {
  std::string address;           // Canonical; its account must exist in the partition.
  mail::DeliveryId delivery_id;  // Of mail from the queue.
  std::string prefix;            // See Message::prefix.
};

// Mail of a queue partition whose deliveries are done for good, so that their ids need not be kept: everything below
// `below` but what is in `except`.
struct Settled {
  replog::PartitionId queue_partition;
  replog::Index below;
  std::vector<replog::Index> except;  // Ascending, each below `below`; at most Watermark::kExceptMax.
};

// Where a mail came from that is delivered without the queue: for the history.
struct DeliveryOrigin {
  std::string mail_id;
  std::string client_ip;
  std::string helo;
  std::string auth_account;
  std::string protocol;
  std::vector<std::string> aliases{};  // See mail::Envelope::aliases.
  std::string mark{};                  // See replog::OpenAnswer; empty: nobody waits for an answer.
};

struct Delivery {
  mail::Class cls = mail::Class::kNormal;
  base::WallTime internal_date;
  std::vector<DeliveryTarget> targets;  // All in one partition.
  replog::Body body;
  mffs::Need need = mffs::Need::kNew;  // kAccepted: from the queue.
  std::vector<Settled> settled;        // From the queue's leader, with mail that comes from the queue.
};

// A delivery to one account whose Sieve script has chosen the mailboxes.
struct Filing {
  struct Copy {
    // Of the account. 0: the INBOX, or Junk for suspect mail. If it is gone, the INBOX takes its place.
    MailboxId mailbox{};
    Flags flags{};
  };
  Delivery delivery;  // With exactly one target.
  // At most 64. A mailbox gets one copy only. None: the mail is discarded, and can be undeleted.
  std::vector<Copy> copies;
  std::uint64_t script_revision = 0;  // Recipient::script_revision when the script was read.
};

struct Delivered {
  replog::Index entry;
  std::vector<std::size_t> refused;  // Positions of the targets that had no room.
};

enum class FlagsChange : std::uint8_t { kReplace, kAdd, kRemove };

struct Appended {
  std::uint32_t uid_validity = 0;
  std::uint32_t uid = 0;
};

// A message of another mail system.
struct ImportedMessage {
  std::uint32_t uid = 0;  // The UID there, to be kept; 0: the next one.
  Flags flags;
  base::WallTime internal_date;
  Origin origin{};
  std::string uidl;  // See Message::uidl.
};

struct Imported {
  std::uint32_t uid = 0;
  bool was_there = false;  // By an earlier import, under this UID; it may have been expunged since.
};

// What has become of a message that an import may have brought.
struct KnownOrigin {
  std::uint32_t uid = 0;  // That it got; 0: it was never imported.
  bool is_here = false;   // Neither expunged nor moved since.
  friend bool operator==(const KnownOrigin&, const KnownOrigin&) = default;
};

// The flags that a message has where it was imported from.
struct SourceFlags {
  Origin origin{};
  Flags flags;
};

// What became of messages whose flags are others at their source.
struct FlagsImported {
  std::uint32_t changed = 0;
  std::uint32_t kept = 0;     // Somebody has changed their flags here: they stay as they are.
  std::uint32_t refused = 0;  // The mailbox has as many keywords as it may have.
};

// What became of a change of flags that holds only for messages nobody has changed meanwhile.
struct FlagsStored {
  std::vector<Message> changed;         // With their new flags and MODSEQs, by UID.
  std::vector<std::uint32_t> modified;  // Changed by others, and left so; by UID.
};

struct Copied {
  std::uint32_t uid_validity = 0;
  std::vector<std::pair<std::uint32_t, std::uint32_t>> uids;  // Source, destination; those that still existed.
};

// What of many messages is read at once.
enum class MailPart : std::uint8_t {
  kListFields,  // The fields that clients list mailboxes by (mail/header/list_fields.h): kept in memory.
  kHeader,
  kWhole,
};

// A mailbox and its messages at one moment.
struct MailboxListing {
  Mailbox mailbox;
  UidList uids;
  std::optional<std::uint32_t> first_unseen{};  // UID; told when the mailbox is in memory and there is one.
};

// What changed in a mailbox since a MODSEQ.
struct Changes {
  std::uint64_t highest_modseq = 0;
  std::uint32_t uid_next = 0;
  std::vector<Message> changed;         // New or with changed flags, by UID: UIDs, MODSEQs and flags alone.
  std::vector<std::uint32_t> expunged;  // By UID.
  // After so many changes that what was expunged is not known any more: all UIDs that there are, in place of
  // `expunged`.
  std::optional<std::vector<std::uint32_t>> left{};
  bool mailbox_gone = false;
};

// Thread: the log's shard; sessions on others come through a client (src/gateway). What answers without waiting
// (accounts and room that are known, partitions, streams, writers of bodies) may be asked from any. RocksDB is touched
// only by its own worker threads; applies and reads of a partition keep their order, so a read sees every entry
// committed before it started. Durability: a call that changes something returns after the entry is committed (and
// applied, except Deliver). Errors of every call: kBusy (too much at once), kIo, kReadOnly, kNoSpace, kCorrupt;
// kNotFound and kExists where named.
class MailStore final : public replog::StateMachine {
 public:
  class Engine;  // For the store's own parts only (engine/engine.h).

  // `log` and `clock` are borrowed and outlive this. Opens or makes the index. Errors: kIo, kCorrupt (say: delete the
  // folder).
  static base::Result<std::unique_ptr<MailStore>> Open(async::Executor executor, replog::Log* log,
                                                       const base::Clock* clock, MailStoreOptions options);
  ~MailStore() override;
  // Before those who call this are stopped: changes that wait for space on the index's disk fail from now on.
  void BeginStop();
  // Ends background work (purging deleted mailboxes). Before destruction, and before Log::Stop().
  async::Task<void> Stop();

  // The parts of the store for undelete, for the mailboxes of other users, for administrators, and for JMAP. They live
  // as long as the store.
  DeletedMail* deleted() { return deleted_.get(); }
  SharedMail* shared() { return shared_.get(); }
  AccountAdmin* admin() { return admin_.get(); }
  Blobs* blobs() { return blobs_.get(); }
  EmailIndex* emails() { return emails_.get(); }
  const SiteTable& site_table() const;

  // ---- Accounts. Addresses are canonical. ----
  // With its mailboxes of special use; if those cannot be made now, MakeSpecialMailboxes() does it later. kExists.
  async::Task<base::Result<Account>> CreateAccount(std::string address, Credentials credentials);
  async::Task<base::Result<>> SetCredentials(std::string address, Credentials credentials);  // kNotFound.
  // Adds keys that were made of the password which fits the hash. Does nothing when the account has another hash by
  // now, or keys. kNotFound.
  async::Task<base::Result<>> AddScramKeys(std::string address, Credentials credentials);
  async::Task<base::Result<>> RemoveAccount(std::string address);       // kNotFound; its mail goes too.
  async::Task<base::Result<Account>> FindAccount(std::string address);  // kNotFound.
  // Without waiting: the account when it is known on the shard. The hot path of RCPT TO.
  std::optional<AccountId> FindCachedAccount(std::string_view address) const;
  std::optional<Recipient> FindCachedRecipient(std::string_view address) const;
  // From memory too, if it can: then it waits for no entry that is still to be applied. kNotFound.
  async::Task<base::Result<Recipient>> FindRecipient(std::string address);
  async::Task<base::Result<Account>> FindAccount(AccountId account);            // kNotFound.
  async::Task<base::Result<Credentials>> FindCredentials(std::string address);  // kNotFound.
  // How many accounts have a password and lack keys for SCRAM: as of the entries applied so far, without a read. From
  // any thread.
  std::uint64_t AccountsWithoutScramKeys() const;
  // In order of address, after `after`.
  async::Task<base::Result<std::vector<Account>>> ListAccounts(std::string after, std::uint32_t limit);
  async::Task<base::Result<std::vector<Account>>> ListAccountsOf(std::vector<replog::PartitionId> partitions,
                                                                 std::string after, std::uint32_t limit);

  // ---- Account values (account_value.h). kNotFound: there is no such account. ----
  // Nothing: the account has no value of this name.
  async::Task<base::Result<std::optional<AccountValue>>> GetValue(AccountId account, std::string name);
  // Those whose names begin with `prefix`.
  async::Task<base::Result<ValueListing>> ListValues(AccountId account, std::string prefix);
  // From any thread.
  ValueBatch NewValueBatch(std::vector<ValueChange> changes) const;
  // Applies all changes or none, and returns the account's new revision. Errors: kExists (a value does not have the
  // expected revision), kInvalid (a name is invalid or given twice), kLimit (a limit of account_value.h).
  async::Task<base::Result<std::uint64_t>> ChangeValues(AccountId account, ValueBatch batch);
  // The same for a batch whose first attempt may have taken effect. If it did, this changes nothing and returns the
  // revision of that attempt. Errors: also kTimeout (too many batches came in between to tell).
  async::Task<base::Result<std::uint64_t>> RetryChangeValues(AccountId account, ValueBatch batch);

  // ---- The hidden mailboxes of calendars and address books (collections/collection_change.h) ----
  async::Task<base::Result<std::vector<Mailbox>>> ListCollectionFolders(AccountId account);
  // Applies all changes and the batch, which may be empty, or nothing. Only growth needs quota. Errors: those of
  // ChangeValues; kExists (also: a mailbox has another MODSEQ, or its name is taken), kNotFound, kOverQuota.
  async::Task<base::Result<>> ChangeCollections(AccountId account, std::vector<CollectionChange> changes,
                                                ValueBatch batch, replog::Body body);
  // As RetryChangeValues.
  async::Task<base::Result<>> RetryChangeCollections(AccountId account, std::vector<CollectionChange> changes,
                                                     ValueBatch batch, replog::Body body);

  // ---- Quotas. docs/design/storage.md, "Quotas" ----
  // What is configured for all accounts; for calls from now on.
  void SetQuotaRule(const QuotaRule& rule);
  QuotaRule quota_rule() const;
  async::Task<base::Result<>> SetQuota(std::string address, OwnQuota own);  // kNotFound.
  // Whether a mail of this size has room now, without waiting; an account that is not in memory has. The hot path of
  // RCPT TO: the answer that counts is Deliver's.
  bool HasRoom(std::string_view address, std::uint64_t bytes) const;
  // Whether a mail that has no room would have none in an empty mailbox either: it need not come again.
  bool IsTooLarge(std::string_view address, std::uint64_t bytes) const;
  // Whether DeliverDirectly() would take it: the account has no script, and room whatever else is on its way.
  bool TakesDirectly(std::string_view address, std::uint64_t bytes) const;
  // Accounts in memory that can take no mail.
  std::uint64_t full_accounts() const;
  // Taken by mailboxes in memory.
  std::uint64_t mailbox_memory_bytes() const;

  // ---- Delivery ----
  replog::PartitionId PartitionOf(std::string_view canonical_address) const;
  // Puts the mail into the INBOX of each target, once for each delivery id however often it is called. An account that
  // several targets name (its sub-addresses) gets one copy, that of the first. Returns when committed, or applied where
  // an account may not have room. The positions of those targets that had none: they got nothing. Errors, where
  // nobody got anything: kNotFound (an account does not exist), kDenied (an account has a Sieve script).
  async::Task<base::Result<std::vector<std::size_t>>> Deliver(Delivery delivery);
  // Files the mail once for its delivery id, into all mailboxes or none. Errors: kNotFound (no such account), kExists
  // (the account has another script revision by now), kOverQuota.
  async::Task<base::Result<>> File(Filing filing);
  // Deliver() of a mail that its client waits with: one answer stands for all targets, so it is kMayBeFull if one of
  // them may have no room or has a script. Its targets need no delivery ids. The answer to it is open from then on.
  async::Task<base::Result<Delivered>> DeliverDirectly(Delivery delivery, DeliveryOrigin origin);
  // As of the entries committed so far.
  async::Task<base::Result<std::vector<replog::OpenAnswer>>> OpenAnswers(std::vector<replog::PartitionId> partitions);
  async::Task<base::Result<>> CloseAnswers(replog::PartitionId partition, replog::ClosedAnswers closed);

  // ---- Mailboxes (names as in store::Mailbox; INBOX in any case). ----
  async::Task<base::Result<std::vector<Mailbox>>> ListMailboxes(AccountId account);     // Subscribed-only names too.
  async::Task<base::Result<Mailbox>> FindMailbox(AccountId account, std::string name);  // kNotFound.
  // With its UIDs, for who asks for changes since then: the mailbox comes into memory, if it fits. kNotFound, also for
  // a name that is only subscribed to.
  async::Task<base::Result<MailboxListing>> FindMailboxWithUids(AccountId account, std::string name);
  async::Task<base::Result<Mailbox>> MailboxState(MailboxId mailbox);  // kNotFound.
  async::Task<base::Result<AccountId>> FindOwner(MailboxId mailbox);   // kNotFound.
  async::Task<base::Result<Usage>> DeletedUsage(MailboxId mailbox);    // Of messages with \Deleted. kNotFound.
  // Creates missing parents too. Each new mailbox inherits the grants of its parent. Errors: kExists, kLimit.
  async::Task<base::Result<>> CreateMailbox(AccountId account, std::string name);
  // The same, for a special use. kDenied: another mailbox has it. Of two calls at once, only the first assigns it.
  async::Task<base::Result<>> CreateSpecialMailbox(AccountId account, std::string name, SpecialUse use);
  async::Task<base::Result<>> DeleteMailbox(AccountId account, std::string name);  // kNotFound, kDenied (INBOX).
  async::Task<base::Result<>> RenameMailbox(AccountId account, std::string from,
                                            std::string to);  // RFC 3501 §6.3.5, INBOX too.
  // Gives an account that never had them its mailboxes of special use (RFC 6154): an existing one that is called so
  // gets the use, the others are made and subscribed to. Does nothing where the options say so, or the second time.
  async::Task<base::Result<>> MakeSpecialMailboxes(AccountId account);
  async::Task<base::Result<>> Subscribe(AccountId account, std::string name, bool subscribed);

  // ---- Messages ----
  // By UID within [first, last], at most `limit`. With their bodies' ids and sizes, but not where they lie: FindMessage
  // tells that.
  async::Task<base::Result<std::vector<Message>>> ListMessages(MailboxId mailbox, std::uint32_t first,
                                                               std::uint32_t last, std::uint32_t limit);
  // The same, but their states alone.
  async::Task<base::Result<std::vector<MessageState>>> ListStates(MailboxId mailbox, std::uint32_t first,
                                                                  std::uint32_t last, std::uint32_t limit);
  async::Task<base::Result<std::vector<std::uint32_t>>> ListUids(MailboxId mailbox);
  // How many have this UID or a greater one.
  async::Task<base::Result<std::uint32_t>> CountFrom(MailboxId mailbox, std::uint32_t first);
  async::Task<base::Result<Message>> FindMessage(MailboxId mailbox, std::uint32_t uid);  // kNotFound.
  // Bytes [offset, offset + size) of prefix and body together, at most 1 MiB. Errors: kNotFound (expunged and released
  // meanwhile).
  async::Task<base::Result<std::string>> ReadMessage(MailboxId mailbox, std::uint32_t uid, std::uint64_t offset,
                                                     std::uint64_t size);
  // Of several messages, in the order of `uids`, which ascend. Those that lie near each other take one read. Empty are
  // those that ReadMessage is to read: large ones, whole; and any that could not be read, or are gone.
  async::Task<base::Result<std::vector<std::optional<std::string>>>> ReadMany(MailboxId mailbox,
                                                                              std::vector<std::uint32_t> uids,
                                                                              MailPart part);
  // The same of whole messages, for a search: those that the filter rules out are neither copied nor given.
  async::Task<base::Result<std::vector<SiftedMail>>> Sift(MailboxId mailbox, std::vector<std::uint32_t> uids,
                                                          std::shared_ptr<const mail::TextFilter> text_filter);
  // Which messages a search has to look at, by the full-text index.
  async::Task<base::Result<Candidates>> FindCandidates(MailboxId mailbox, std::vector<mail::TextFilter::Text> texts);
  async::Task<base::Result<std::vector<MailboxCandidates>>> FindCandidatesInAccount(
      AccountId account, std::vector<mail::TextFilter::Text> texts);
  // Which messages have the texts in an attached document. A mailbox without any may be left out.
  async::Task<base::Result<std::vector<DocumentMatches>>> FindInDocuments(AccountId account, DocumentQuery query);
  // Borrowed until the next call. Null: there is none.
  void SetTextIndex(TextIndex* index);
  // kNotFound: no such mailbox. kOverQuota. A body for APPEND comes from a replog::BodyWriter.
  async::Task<base::Result<Appended>> Append(MailboxId mailbox, Flags flags, base::WallTime internal_date,
                                             replog::Body body);
  // ---- Import. docs/design/storage.md, "Import and export" ----
  // Once for each origin, however often it is called. Errors: kNotFound, kExists (the mailbox has given that UID or a
  // greater one already, or it is above kImportedUidMax), kInvalid.
  async::Task<base::Result<Imported>> Import(MailboxId mailbox, ImportedMessage message, replog::Body body);
  // Brings flags that changed at the source to messages that were imported from it and are still here, but not to those
  // whose flags anybody else has changed here since: a user's change is never undone. At most kSourceFlagsMax. Errors:
  // kNotFound, kInvalid.
  async::Task<base::Result<FlagsImported>> ImportFlags(MailboxId mailbox, std::vector<SourceFlags> messages);
  // Raises UIDNEXT to `uid_next`, and gives a mailbox that never had a message `uid_validity` (0: as it is). Errors:
  // kNotFound, kExists (it had one, or the account has used this UIDVALIDITY or a greater one), kInvalid (too great).
  async::Task<base::Result<>> SetUids(MailboxId mailbox, std::uint32_t uid_validity, std::uint32_t uid_next);
  // What has become of these, in their order. kNotFound.
  async::Task<base::Result<std::vector<KnownOrigin>>> FindOrigins(MailboxId mailbox, std::vector<Origin> origins);

  // Returns the new flags of those that exist, by UID.
  async::Task<base::Result<std::vector<Message>>> StoreFlags(MailboxId mailbox, std::vector<std::uint32_t> uids,
                                                             FlagsChange change, Flags flags);
  // The same for those whose MODSEQ is `unchanged_since` at most when the change is applied (RFC 7162 §3.1.3).
  async::Task<base::Result<FlagsStored>> StoreFlagsIf(MailboxId mailbox, std::vector<std::uint32_t> uids,
                                                      FlagsChange change, Flags flags, std::uint64_t unchanged_since);
  // kOverQuota (with copies into the trash an account may have twice its limits): nothing was copied (of the
  // last 20,000).
  async::Task<base::Result<Copied>> Copy(MailboxId from, std::vector<std::uint32_t> uids, MailboxId to);
  // Copies and expunges in one entry (each 1,000 messages in one of their own): a message is in one of the two
  // mailboxes, never in both or in none. Into the same mailbox it gives new UIDs.
  async::Task<base::Result<Copied>> Move(MailboxId from, std::vector<std::uint32_t> uids, MailboxId to);
  // Removes those of `uids` that have \Deleted (all with \Deleted when empty, `only_deleted`), or exactly `uids`
  // otherwise (POP3).
  async::Task<base::Result<std::vector<std::uint32_t>>> Expunge(MailboxId mailbox, std::vector<std::uint32_t> uids,
                                                                bool only_deleted);

  // ---- Changes ----
  async::Task<base::Result<Changes>> ChangesSince(MailboxId mailbox, std::uint64_t modseq);
  // The same if it can be told without waiting for anything: the mailbox is in memory, and all that was committed has
  // been applied.
  async::Task<std::optional<Changes>> ChangesAtHand(MailboxId mailbox, std::uint64_t modseq);
  // The UIDs of the messages whose MODSEQ is greater. kNotFound.
  async::Task<base::Result<std::vector<std::uint32_t>>> ChangedUids(MailboxId mailbox, std::uint64_t modseq);
  // Returns when the mailbox may have changed since `modseq`, or after `timeout`.
  async::Task<void> WaitForChange(MailboxId mailbox, std::uint64_t modseq, std::chrono::milliseconds timeout);

  // Ends all such waits for mailboxes of the partition.
  void EndWaits(replog::PartitionId partition);

  // For any thread: what can be answered there (known_mailboxes.h).
  const KnownMailboxes& known_mailboxes() const;

  // ---- What is kept for the whole site (site_value.h) ----
  // The whole value takes the place of the one before, or nothing changes. Errors: kInvalid (the name), kLimit (it, or
  // all of them together, are too large), kBusy (somebody else puts the same one now).
  async::Task<base::Result<>> PutSiteValue(std::string name, std::string value);
  async::Task<base::Result<std::string>> GetSiteValue(std::string name);  // kNotFound.
  async::Task<base::Result<>> RemoveSiteValue(std::string name);          // kNotFound.
  // Those whose names begin so, in their order.
  async::Task<base::Result<std::vector<SiteValue>>> ListSiteValues(std::string prefix);

  // Where a mail for the INBOXes of these accounts goes: brief if all of them turn over quickly, as far as is known.
  mffs::Stream StreamOfDelivery(std::span<const std::string> addresses) const;
  // The same for one that is appended.
  mffs::Stream StreamOf(MailboxId mailbox) const;
  // Makes a writer for a body that will be delivered or appended here. Of a large mail the parts go to `stream` at
  // once.
  replog::BodyWriter NewBody(mffs::Need need = mffs::Need::kNew, mffs::Stream stream = mffs::Stream::kMailbox);

  // Why mailboxes cannot be served now; nothing while they are. A full disk under the index passes by itself.
  std::optional<base::Error> index_failure() const;

  // ---- In a cluster ----
  // This node has begun to lead partitions: it goes on with the purges and warnings that are due there.
  async::Task<base::Result<>> TakeUpWork();
  // Clients may have seen more of the partition than there is: nothing gets an id that they know.
  // docs/design/storage.md, "UIDs after a restore"
  async::Task<base::Result<>> RaiseIds(replog::PartitionId partition);

  // ---- replog::StateMachine ----
  void Apply(const replog::EntryView& entry, std::function<void(base::Result<std::string>)> done) override;
  std::uint32_t RowsOf(std::uint8_t type, std::string_view meta) const override;
  bool IsRemoval(std::uint8_t type, std::string_view meta) const override;
  void BodiesMoved(replog::PartitionId partition, std::vector<BodyMove> moves) override;
  async::Task<std::optional<replog::BodyRef>> FindBody(replog::PartitionId partition, replog::BodyId body) override;
  std::unique_ptr<replog::StateReader> PinState(replog::PartitionId partition) override;
  void ForgetPieces(replog::PartitionId partition) override;
  async::Task<base::Result<replog::Index>> WriteSnapshot(replog::PartitionId partition,
                                                         replog::SnapshotWriter* writer) override;
  Held HeldOf(replog::PartitionId partition) override;
  void BeginReplay(replog::PartitionId partition, replog::Index last) override;
  bool BeginSnapshot(replog::PartitionId partition, replog::Index reached) override;
  base::Result<> LoadSnapshotPiece(replog::PartitionId partition, std::string_view piece) override;
  async::Task<base::Result<>> EndSnapshot(replog::PartitionId partition) override;
  async::Task<base::Result<>> ErasePartition(replog::PartitionId partition) override;
  async::Task<base::Result<>> Recovered() override;
  void SnapshotInForce(replog::PartitionId partition, replog::Index reached) override;

  // For tests: RocksDB's worker stands still while held ("stalled 5 s").
  void HoldWorkers(bool hold);

 private:
  async::Task<base::Result<std::string>> ProposeCredentials(std::string address, CredentialsChange change,
                                                            Credentials credentials);
  async::Task<base::Result<>> ProposeMailbox(AccountId account, std::string canonical_name, SpecialUse use);
  async::Task<base::Result<Delivered>> DeliverAs(Delivery delivery, std::optional<DeliveryOrigin> origin);
  async::Task<base::Result<std::uint64_t>> ProposeValues(AccountId account, ValueBatch batch, bool is_retry);
  async::Task<base::Result<>> ProposeCollections(AccountId account, std::vector<CollectionChange> changes,
                                                 ValueBatch batch, replog::Body body, bool is_retry);
  explicit MailStore(std::unique_ptr<Engine> engine);
  std::unique_ptr<Engine> engine_;
  std::unique_ptr<DeletedMail> deleted_;
  std::unique_ptr<SharedMail> shared_;
  std::unique_ptr<AccountAdmin> admin_;
  std::unique_ptr<Blobs> blobs_;
  std::unique_ptr<EmailIndex> emails_;
};

}  // namespace store
