// Client: how sessions, couriers and commands reach mail: accounts, mailboxes and the queue, whichever thread they run
// on, and whichever node has the mailbox.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "async/hop.h"
#include "async/task_group.h"
#include "base/guarded.h"
#include "base/result.h"
#include "gateway/gaps.h"
#include "gateway/leaders.h"
#include "gateway/queues.h"
#include "gateway/read_fence.h"
#include "mail/envelope/class.h"
#include "mail/envelope/envelope.h"
#include "queue/mail_queue.h"
#include "replog/body.h"
#include "replog/log.h"
#include "store/account_admin.h"
#include "store/deleted/deleted_item.h"
#include "store/mail_store.h"
#include "store/site_table.h"

namespace gateway {

class Router;

// The volume, its log, the store and the queue live on one thread, the engine's. Each call here is one hop to it and
// back, runs to its end once it has begun, and costs nothing for a session on that thread. Calls take and give values:
// accounts, mailboxes and partitions by their names and ids, never a pointer into the engine: in a cluster another
// node may answer them (Router). They do and refuse what the call of the same name does in store::MailStore and
// queue::MailQueue.
//
// What is known on every thread is answered at once, without a hop. Of accounts and room it may be old or missing; the
// call that changes something decides. Of mailboxes in memory it is as good as the engine's answer, so that mostly the
// first to read after a change is the only one who takes a hop (store/cache/known_mailboxes.h).
//
// Thread: any. Borrows the engine's parts, which outlive it.
class Client {
 public:
  struct Engine {
    async::Executor executor;
    replog::Log* log = nullptr;
    store::MailStore* store = nullptr;
    queue::MailQueue* queue = nullptr;  // Null for sessions that send nothing.
    Router* router = nullptr;           // Null: the node cannot come into a cluster.
  };
  explicit Client(const Engine& engine);
  // The client of one session, whose calls pass that fence. Thread: the session's. Borrows the fence.
  Client(const Client& shared, ReadFence* fence)
      : engine_(shared.engine_), admission_(shared.admission_), fence_(fence) {}

  // The engine's thread, for what sessions ask of others who live there.
  const async::Executor& home() const { return engine_.executor; }

  // For operators, on that thread.
  Queues queues() const { return {engine_.queue, engine_.router}; }

  // For a command with several steps, on that thread. While the result lives, reads go to the leaders even if the node
  // stops serving, where they would otherwise show its own replicas, however old.
  std::unique_ptr<Leaders::Readers> ReadFromLeaders() const;

  // On the engine's thread, before there are sessions on others: they learn whether mail can be taken.
  void Start();
  // There too: they learn it now.
  void Tell();
  async::Task<void> Stop() { return admission_->telling.Stop(); }

  // ---- On a front: a node of a cluster that runs sessions beside the one that serves. The engine's thread. ----
  // By stream: whether a mail of it may begin.
  using Admissions = std::vector<base::Result<>>;
  Admissions OwnAdmissions() const;
  // Those of the node that serves count in their place, and its queue is that of Enqueue(). Nothing: no longer.
  void SetFront(std::optional<Admissions> admissions);

  // ---- Known at once ----
  // Whether a mail of this size may begin: kNoSpace, kReadOnly, kBusy. Other threads hear it kToldEvery late, and
  // without regard to the size.
  base::Result<> Admit(mffs::Stream stream, std::uint64_t bytes) const;
  bool MayBeInCluster() const { return engine_.router != nullptr; }
  // Whether a feature of that cluster version may be used. A node that is alone has all versions.
  bool AllNodesHaveVersion(std::uint32_t version) const;
  // Changes when a node of a cluster sends its clients away.
  std::uint32_t era() const;
  replog::PartitionId PartitionOf(std::string_view address) const { return engine_.store->PartitionOf(address); }
  // For an id that a client has sent.
  bool IsMailboxPartition(replog::PartitionId partition) const {
    return partition.value() < engine_.log->mailbox_partition_count();
  }
  // Nobody leads it, or mail for it waits far longer than for the queue. Never on a node that leads all.
  bool IsHeldUp(replog::PartitionId partition) const;
  // False: each read of its mail is an RPC.
  bool HasReplica(replog::PartitionId partition) const;
  std::optional<store::AccountId> FindKnownAccount(std::string_view address) const;
  std::optional<store::Recipient> FindKnownRecipient(std::string_view address) const;
  // While any mail of this node is late, older news will do (docs/design/cluster.md, "Stalled partitions").
  bool IsKnownRecipient(std::string_view address) const;
  bool HasRoom(std::string_view address, std::uint64_t bytes) const;
  bool IsTooLarge(std::string_view address, std::uint64_t bytes) const;
  // The same, but this asks the account's node instead of relying on what is cached.
  async::Task<bool> AskIsTooLarge(std::string address, std::uint64_t bytes);
  bool TakesDirectly(std::string_view address, std::uint64_t bytes) const;
  bool AllHaveScramKeys() const;
  // Which queue is to take a mail: a partition of a node's, or replog::kFirstQueuePartition for the site's.
  replog::PartitionId ChooseQueue(mail::Class cls, const replog::Body& body, std::string_view first_recipient) const;
  // Whether this node's store speaks for the partition.
  bool IsHere(replog::PartitionId partition) const;
  // Whether it is read without a word with another node.
  bool MayRead(replog::PartitionId partition) const;
  store::QuotaRule quota_rule() const { return engine_.store->quota_rule(); }
  // As this node's replica has it. It is changed through the values of store::kSiteTableAccount.
  const store::SiteTable& site_table() const { return engine_.store->site_table(); }
  // Its revision, if it has every acknowledged change and none is being applied. Nothing: AwaitSiteRevision() is
  // needed.
  std::optional<std::uint64_t> CurrentSiteRevision() const;
  mffs::Stream StreamOf(store::MailboxId mailbox) const { return engine_.store->StreamOf(mailbox); }
  mffs::Stream StreamOfDelivery(std::span<const std::string> addresses) const {
    return engine_.store->StreamOfDelivery(addresses);
  }

  // ---- Bodies, filled on the caller's thread ----
  replog::BodyWriter NewBody(mffs::Need need, mffs::Stream stream) const {
    return engine_.store->NewBody(need, stream);
  }
  // Of new mail that will probably go to that partition. If it is large and another node leads, it travels there while
  // it is written.
  replog::BodyWriter NewBodyFor(replog::PartitionId partition, mffs::Stream stream) const;
  // The same for the queue.
  replog::BodyWriter NewQueuedBody(mail::Class cls) const;
  replog::BodyWriter NewNoticeBody() const { return engine_.queue->NewNoticeBody(); }
  // Of a finished body in parts, which stays where it is until the answer is there.
  async::Task<base::Result<std::string>> ReadParts(const replog::Body* body, std::uint64_t offset, std::uint64_t size);
  // A body with the same bytes whose shared() gives further copies for next to nothing. `body` stays where it is until
  // the answer is there. Errors: as replog::SharedMessages::Make.
  async::Task<base::Result<replog::Body>> MakeShared(const replog::Body* body);
  // The engine's thread.
  replog::SharedMessages& shared_messages() const;

  // ---- Mail comes in ----
  async::Task<base::Result<store::Delivered>> DeliverDirectly(store::Delivery delivery, store::DeliveryOrigin origin);
  // `queue`: as ChooseQueue() gives it. Without one: the site's.
  async::Task<base::Result<queue::QueueId>> EnqueueInto(replog::PartitionId queue, mail::Envelope envelope,
                                                        replog::Body body, std::string mark,
                                                        std::optional<base::WallTime> date);
  async::Task<base::Result<queue::QueueId>> Enqueue(mail::Envelope envelope, replog::Body body, std::string mark = {},
                                                    std::optional<base::WallTime> date = {});
  async::Task<base::Result<std::vector<std::size_t>>> Deliver(store::Delivery delivery);
  async::Task<base::Result<>> File(store::Filing filing);
  // Of mailboxes and of all queues. Without partitions that cannot tell: the service must begin for all others.
  async::Task<base::Result<std::vector<replog::OpenAnswer>>> OpenAnswers();
  // The same, with those of all mails that were on their way into a partition when this was called. Errors: also that
  // nobody leads one.
  async::Task<base::Result<std::vector<replog::OpenAnswer>>> SettledOpenAnswers();
  // The same of one partition, or of all of the site's queue. The engine's thread. Errors: also that nobody leads it.
  async::Task<base::Result<std::vector<replog::OpenAnswer>>> SettledOpenAnswersOf(replog::PartitionId partition);
  async::Task<base::Result<>> CloseAnswers(replog::PartitionId partition, replog::ClosedAnswers closed);

  // ---- Accounts ----
  // Waits until the site table has every acknowledged change, and returns its revision. Errors: kBusy.
  async::Task<base::Result<std::uint64_t>> AwaitSiteRevision();
  async::Task<base::Result<store::Account>> FindAccount(std::string address);
  async::Task<base::Result<store::Account>> FindAccount(store::AccountId account);
  async::Task<base::Result<store::Recipient>> FindRecipient(std::string address);
  async::Task<base::Result<store::Account>> CreateAccount(std::string address, store::Credentials credentials);
  async::Task<base::Result<store::Credentials>> FindCredentials(std::string address);
  async::Task<base::Result<std::vector<store::Account>>> ListAccounts(std::string after, std::uint32_t limit);
  async::Task<base::Result<>> SetCredentials(std::string address, store::Credentials credentials);
  async::Task<base::Result<>> AddScramKeys(std::string address, store::Credentials credentials);
  async::Task<base::Result<>> SetQuota(std::string address, store::OwnQuota own);
  async::Task<base::Result<>> RemoveAccount(std::string address);
  // As in store::AccountAdmin.
  async::Task<base::Result<std::vector<store::ListedAccount>>> SearchAccounts(store::AccountQuery query);
  async::Task<base::Result<>> SwapCredentials(std::string address, std::string old_hash,
                                              store::Credentials credentials);
  async::Task<base::Result<>> RenameAccount(store::Account account, std::string to);
  async::Task<base::Result<>> ForgetAddress(std::string address);

  // ---- Account values. account_records.h reads and changes them as structs. ----
  async::Task<base::Result<std::optional<store::AccountValue>>> GetValue(store::AccountId account, std::string name);
  async::Task<base::Result<store::ValueListing>> ListValues(store::AccountId account, std::string prefix);
  async::Task<base::Result<store::ValueListing>> ListValuePage(store::AccountId account, store::ValueQuery query);
  // One batch, which takes effect at most once, also if it is retried after a failover.
  async::Task<base::Result<std::uint64_t>> ChangeValues(store::AccountId account,
                                                        std::vector<store::ValueChange> changes);

  // ---- The mailboxes of calendars and address books, which collections::Collections changes ----
  async::Task<base::Result<std::vector<store::Mailbox>>> ListCollectionFolders(store::AccountId account);
  // It takes effect at most once, as ChangeValues() does.
  async::Task<base::Result<>> ChangeCollections(store::AccountId account, std::vector<store::CollectionChange> changes,
                                                std::vector<store::ValueChange> values, replog::Body body);

  // ---- Mailboxes ----
  async::Task<base::Result<std::vector<store::Mailbox>>> ListMailboxes(store::AccountId account);
  async::Task<base::Result<store::Mailbox>> FindMailbox(store::AccountId account, std::string name);
  // These three tell what a follower's replica has, where the session's next read would be an RPC. It may be out of
  // date, so it serves only as a hint.
  async::Task<std::optional<store::Mailbox>> GuessMailbox(store::AccountId account, std::string name);
  async::Task<std::optional<std::vector<store::Mailbox>>> GuessMailboxes(store::AccountId account);
  async::Task<std::optional<std::vector<store::MessageState>>> GuessStates(store::MailboxId mailbox,
                                                                           std::uint32_t first, std::uint32_t last,
                                                                           std::uint32_t limit);
  async::Task<base::Result<store::MailboxListing>> FindMailboxWithUids(store::AccountId account, std::string name);
  async::Task<base::Result<store::Mailbox>> MailboxState(store::MailboxId mailbox);
  async::Task<base::Result<store::Usage>> DeletedUsage(store::MailboxId mailbox);
  async::Task<base::Result<>> CreateMailbox(store::AccountId account, std::string name);
  async::Task<base::Result<>> CreateSpecialMailbox(store::AccountId account, std::string name, store::SpecialUse use);
  async::Task<base::Result<>> DeleteMailbox(store::AccountId account, std::string name);
  async::Task<base::Result<>> RenameMailbox(store::AccountId account, std::string from, std::string to);
  async::Task<base::Result<>> MakeSpecialMailboxes(store::AccountId account);
  async::Task<base::Result<>> Subscribe(store::AccountId account, std::string name, bool subscribed);

  // ---- Messages ----
  async::Task<base::Result<std::vector<store::Message>>> ListMessages(store::MailboxId mailbox, std::uint32_t first,
                                                                      std::uint32_t last, std::uint32_t limit);
  async::Task<base::Result<std::vector<std::uint32_t>>> ListUids(store::MailboxId mailbox);
  async::Task<base::Result<std::vector<store::MessageState>>> ListStates(store::MailboxId mailbox, std::uint32_t first,
                                                                         std::uint32_t last, std::uint32_t limit);
  async::Task<base::Result<std::uint32_t>> CountFrom(store::MailboxId mailbox, std::uint32_t first);
  async::Task<base::Result<std::vector<std::optional<std::string>>>> ReadMany(store::MailboxId mailbox,
                                                                              std::vector<std::uint32_t> uids,
                                                                              store::MailPart part);
  async::Task<base::Result<std::vector<store::SiftedMail>>> Sift(store::MailboxId mailbox,
                                                                 std::vector<std::uint32_t> uids,
                                                                 std::shared_ptr<const mail::TextFilter> text_filter);
  async::Task<base::Result<store::Candidates>> FindCandidates(store::MailboxId mailbox,
                                                              std::vector<mail::TextFilter::Text> texts);
  async::Task<base::Result<std::string>> ReadMessage(store::MailboxId mailbox, std::uint32_t uid, std::uint64_t offset,
                                                     std::uint64_t size);
  async::Task<base::Result<store::Appended>> Append(store::MailboxId mailbox, store::Flags flags,
                                                    base::WallTime internal_date, replog::Body body);
  async::Task<base::Result<std::vector<store::Message>>> StoreFlags(store::MailboxId mailbox,
                                                                    std::vector<std::uint32_t> uids,
                                                                    store::FlagsChange change, store::Flags flags);
  async::Task<base::Result<store::FlagsStored>> StoreFlagsIf(store::MailboxId mailbox, std::vector<std::uint32_t> uids,
                                                             store::FlagsChange change, store::Flags flags,
                                                             std::uint64_t unchanged_since);
  async::Task<base::Result<store::Copied>> Copy(store::MailboxId from, std::vector<std::uint32_t> uids,
                                                store::MailboxId to);
  async::Task<base::Result<store::Copied>> Move(store::MailboxId from, std::vector<std::uint32_t> uids,
                                                store::MailboxId to);
  async::Task<base::Result<std::vector<std::uint32_t>>> Expunge(store::MailboxId mailbox,
                                                                std::vector<std::uint32_t> uids, bool only_deleted);

  // ---- Deleted mail, as in store::DeletedMail ----
  async::Task<base::Result<store::DeletedPage>> ListDeleted(store::AccountId account, store::DeletedQuery query);
  async::Task<base::Result<std::vector<std::string>>> ReadDeletedFields(store::AccountId account,
                                                                        std::vector<std::uint32_t> numbers);
  async::Task<base::Result<std::string>> ReadDeleted(store::AccountId account, std::uint32_t number,
                                                     std::uint64_t offset, std::uint64_t size);
  async::Task<base::Result<store::Copied>> RestoreDeleted(store::MailboxId mailbox, std::vector<std::uint32_t> numbers);
  async::Task<base::Result<store::Usage>> ForgetDeleted(replog::PartitionId partition, base::WallTime before,
                                                        std::uint64_t bytes_max);

  // ---- Import ----
  async::Task<base::Result<store::Imported>> Import(store::MailboxId mailbox, store::ImportedMessage message,
                                                    replog::Body body);
  async::Task<base::Result<store::FlagsImported>> ImportFlags(store::MailboxId mailbox,
                                                              std::vector<store::SourceFlags> messages);
  async::Task<base::Result<>> SetUids(store::MailboxId mailbox, std::uint32_t uid_validity, std::uint32_t uid_next);
  async::Task<base::Result<std::vector<store::KnownOrigin>>> FindOrigins(store::MailboxId mailbox,
                                                                         std::vector<store::Origin> origins);

  // ---- Changes ----
  async::Task<base::Result<store::Changes>> ChangesSince(store::MailboxId mailbox, std::uint64_t modseq);
  async::Task<base::Result<std::vector<std::uint32_t>>> ChangedUids(store::MailboxId mailbox, std::uint64_t modseq);
  // Without a hop, since nobody may wait for an engine that stands still: sessions on other threads learn only that
  // there are none.
  async::Task<std::optional<store::Changes>> ChangesAtHand(store::MailboxId mailbox, std::uint64_t modseq);
  // One hop, which waits for neither disk nor index: what the engine has in memory, without entries that are committed
  // but not yet applied. Nothing: the mailbox is not in memory here.
  async::Task<std::optional<store::Changes>> AppliedChanges(store::MailboxId mailbox, std::uint64_t modseq);
  // The two calls that end with their caller, since they may wait for long. The second is that of store::SharedMail.
  async::Task<void> WaitForChange(store::MailboxId mailbox, std::uint64_t modseq, std::chrono::milliseconds timeout);
  async::Task<base::Result<std::uint64_t>> WaitForAccountChange(store::AccountId account, std::uint64_t digest);

 private:
  // These make the calls of the store's other parts.
  friend class AccountAccess;
  friend class BlobAccess;
  friend class EmailLog;
  friend class MailboxAccess;

  static constexpr std::chrono::milliseconds kToldEvery{100};

  struct Admission {
    explicit Admission(const async::Executor& executor) : telling(executor, "admission") {}
    base::Guarded<Admissions> told;  // To other threads, or by the node that serves.
    std::atomic<bool> is_front{false};
    async::TaskGroup telling;
  };

  bool IsHere(std::string_view address) const { return engine_.router == nullptr || IsHere(PartitionOf(address)); }
  base::Result<> AdmitHere(mffs::Stream stream, std::uint64_t bytes) const;
  // Calls a method of a part on the engine's thread.
  template <class Part, class T, class... Params, class... Args>
  async::Task<T> AskPart(Part* part, async::Task<T> (Part::*method)(Params...), Args... args);
  // Makes one of calls.h, wherever its partition is.
  template <class Call, class... Args>
  async::Task<typename Call::Answer> Ask(Args... args);
  // The same for what may be known here: then without a hop.
  template <class Call, class T, class... Params, class Key, class... Args>
  async::Task<base::Result<T>> LookOrAsk(std::optional<T> (store::KnownMailboxes::*look)(Params...) const, Key key,
                                         Args... args);
  template <class Call, class Key, class... Args>
  async::Task<std::optional<typename Call::Answer::value_type>> Guess(Key key, Args... args);
  // Makes a call that finds an account by its address.
  template <class Call>
  async::Task<typename Call::Answer> AskByAddress(std::string address);
  template <class Call>
  async::Task<typename Call::Answer> AskOfRenamed(std::string address, store::AccountId account);
  async::Task<base::Result<std::vector<replog::OpenAnswer>>> FindOpenAnswers(Gaps gaps);
  async::Task<base::Result<std::vector<replog::OpenAnswer>>> OpenSiteAnswers();
  async::Task<void> Settle(replog::PartitionId partition, base::Result<>* all);
  async::Task<void> KeepTelling();

  Engine engine_;
  std::shared_ptr<Admission> admission_;
  ReadFence* fence_ = nullptr;
};

}  // namespace gateway
