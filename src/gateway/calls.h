// The RPCs that one node makes at the leader of a partition. Each is a struct that declares all that Router and
// RpcServer need to know of it. docs/format/rpc.md
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <tuple>
#include <type_traits>
#include <utility>

#include "async/given.h"
#include "gateway/host.h"
#include "gateway/mixed_versions/entry_versions.h"
#include "store/account_admin.h"
#include "store/blobs/blobs.h"
#include "store/collections/collection_change.h"
#include "store/deleted/deleted_mail.h"
#include "store/emails/email_index.h"
#include "store/mail_store.h"
#include "store/sharing/shared_mail.h"

namespace gateway {

class Router;

enum class Nature : std::uint8_t {
  kReads,
  kWaits,         // Reads, and may take long: no hand-over waits for it.
  kChanges,       // A second time it changes nothing more: it is made again when its answer was lost.
  kChangesAgain,  // It would: then its caller hears that nobody knows the outcome.
};

// What a call does to the caller's cache of remote accounts (FarAccounts).
enum class CachePolicy : std::uint8_t {
  kKeeps,         // It changes nothing that a store::Recipient holds.
  kFills,         // Its argument is an address, and its answer is cached. It is also what refuses an unknown recipient.
  kAddsUsage,     // Its delivery is added to the cached usage. Each node counts its own.
  kDropsRefused,  // As kInvalidates, and the recipients that its delivery could not reach are dropped.
  kInvalidates,   // The accounts of its partition become stale, here and on the fronts.
};

// The cluster version (cluster::map::kNewestVersion) that brought RPCs: every leader knows the calls of this version.
inline constexpr std::uint32_t kFirstRpcVersion = 2;

// `method`: of the store or one of its parts, of the Host or of its QueueHost. Its first argument tells the partition.
// `version`: the first cluster version in which every program knows the call. `repeat` is called in the place of
// `method` when an earlier attempt may have taken effect.
template <auto method, Nature nature, CachePolicy cache, std::uint32_t version, auto repeat = method>
struct Call;

template <class Part, class T, class... Params, async::Task<base::Result<T>> (Part::*method)(Params...), Nature nature,
          CachePolicy cache, std::uint32_t version, auto repeat>
struct Call<method, nature, cache, version, repeat> {
  using Arguments = std::tuple<Params...>;
  using Answer = base::Result<T>;
  static constexpr Nature kNature = nature;
  static constexpr CachePolicy kCache = cache;
  static constexpr std::uint32_t kVersion = version;

  // ---- Defaults, which a call overrides by declaring its own ----
  // The leader answers only if a quorum has confirmed its lead a moment ago.
  static constexpr bool kNeedsConfirmation = nature == Nature::kReads;
  // It reads only the bytes of messages. Those never change and no UID is given twice, so any replica may answer.
  static constexpr bool kReadsAnyReplica = false;
  // It stores the mail of a waiting client, and so leaves an open answer.
  static constexpr bool kHasMailOfClient = false;
  // It can fail with kMayBeFull, which travels as kLimit, and never with kLimit itself.
  static constexpr bool kMayBeFull = false;
  // It is for the site queue, and waits until the leader of the first partition has begun to run that.
  static constexpr bool kNeedsSiteQueue = false;
  // Whether other nodes hear at once that their cached accounts are stale. Otherwise they do with the next batch.
  static bool IsUrgent(const Arguments& /*arguments*/) { return true; }
  // What is done instead if the leader runs a program that does not know the call.
  static async::Task<Answer> Fallback(Router* /*router*/, const Arguments& /*arguments*/) {
    return async::Given<Answer>(LeaderIsTooOld(version));
  }

  // The arguments are moved from.
  static async::Task<Answer> Make(Host* host, bool is_repeat, Arguments* arguments) {
    if constexpr (std::is_same_v<Part, Host>) {
      return MakeAt(host, arguments, is_repeat);
    } else if constexpr (std::is_same_v<Part, QueueHost>) {
      return MakeAt(host->queues(), arguments, is_repeat);
    } else {
      return MakeInStore(host->store(), arguments, is_repeat);
    }
  }
  static async::Task<Answer> MakeInStore(store::MailStore* store, Arguments* arguments, bool is_repeat = false) {
    if constexpr (std::is_same_v<Part, store::DeletedMail>) {
      return MakeAt(store->deleted(), arguments, is_repeat);
    } else if constexpr (std::is_same_v<Part, store::AccountAdmin>) {
      return MakeAt(store->admin(), arguments, is_repeat);
    } else if constexpr (std::is_same_v<Part, store::EmailIndex>) {
      return MakeAt(store->emails(), arguments, is_repeat);
    } else if constexpr (std::is_same_v<Part, store::Blobs>) {
      return MakeAt(store->blobs(), arguments, is_repeat);
    } else if constexpr (std::is_same_v<Part, store::SharedMail>) {
      return MakeAt(store->shared(), arguments, is_repeat);
    } else {
      return MakeAt(store, arguments, is_repeat);
    }
  }
  static async::Task<Answer> MakeAt(Part* part, Arguments* arguments, bool is_repeat = false) {
    const auto chosen = is_repeat ? repeat : method;
    return std::apply([&](Params&... one) { return (part->*chosen)(std::move(one)...); }, *arguments);
  }
};

namespace call {

using store::AccountAdmin;
using store::DeletedMail;
using store::MailStore;
using store::SharedMail;
using enum Nature;
using enum CachePolicy;
template <class Key>
using AccountFinder = async::Task<base::Result<store::Account>> (MailStore::*)(Key);

struct FindAccount : Call<AccountFinder<std::string>(&MailStore::FindAccount), kReads, kFills, 2> {};
struct FindAccountById : Call<AccountFinder<store::AccountId>(&MailStore::FindAccount), kReads, kKeeps, 2> {};
struct FindRecipient : Call<&MailStore::FindRecipient, kReads, kFills, 4> {
  // That a recipient exists is cached for seconds anyway, and its mail goes through the log.
  static constexpr bool kNeedsConfirmation = false;
};
struct FindCredentials : Call<&MailStore::FindCredentials, kReads, kKeeps, 2> {};
struct ListAccounts : Call<&Host::ListAccounts, kWaits, kKeeps, 2> {};
struct CreateAccount : Call<&MailStore::CreateAccount, kChangesAgain, kInvalidates, 2> {};
struct SetCredentials : Call<&MailStore::SetCredentials, kChanges, kInvalidates, 2> {};
struct AddScramKeys : Call<&MailStore::AddScramKeys, kChanges, kInvalidates, 2> {};
struct SetQuota : Call<&MailStore::SetQuota, kChanges, kInvalidates, 2> {};
struct RemoveAccount : Call<&MailStore::RemoveAccount, kChangesAgain, kInvalidates, 2> {};

struct GetValue : Call<&MailStore::GetValue, kReads, kKeeps, 4> {};
struct ListValues : Call<&MailStore::ListValues, kReads, kKeeps, 4> {};
struct ChangeValues : Call<&MailStore::ChangeValues, kChanges, kInvalidates, 4, &MailStore::RetryChangeValues> {
  // Of all values, only Sieve scripts decide how a mail is delivered.
  static bool IsUrgent(const Arguments& arguments) {
    const auto is_script = [](const store::ValueChange& change) {
      return change.name.starts_with(store::kScriptPrefix);
    };
    return std::ranges::any_of(std::get<store::ValueBatch>(arguments).changes, is_script);
  }
};

struct Deliver : Call<&MailStore::Deliver, kChanges, kDropsRefused, 2> {
  static bool IsUrgent(const Arguments& /*arguments*/) { return false; }
};
struct DeliverDirectly : Call<&Host::DeliverDirectly, kChanges, kAddsUsage, 2, &Host::DeliverUnlessDone> {
  static constexpr bool kMayBeFull = true;
  static constexpr bool kHasMailOfClient = true;
};
struct OpenAnswers : Call<&Host::OpenAnswers, kWaits, kKeeps, 2> {};
struct CloseAnswers : Call<&MailStore::CloseAnswers, kChanges, kKeeps, 2> {};

struct ListMailboxes : Call<&MailStore::ListMailboxes, kReads, kKeeps, 2> {};
struct FindMailbox : Call<&MailStore::FindMailbox, kReads, kKeeps, 2> {};
struct FindMailboxWithUids : Call<&MailStore::FindMailboxWithUids, kReads, kKeeps, 2> {};
struct MailboxState : Call<&MailStore::MailboxState, kReads, kKeeps, 2> {};
struct DeletedUsage : Call<&MailStore::DeletedUsage, kReads, kKeeps, 2> {};
struct CreateMailbox : Call<&MailStore::CreateMailbox, kChangesAgain, kInvalidates, 2> {};
struct CreateSpecialMailbox : Call<&MailStore::CreateSpecialMailbox, kChangesAgain, kInvalidates, 4> {};
struct DeleteMailbox : Call<&MailStore::DeleteMailbox, kChangesAgain, kInvalidates, 2> {};
struct RenameMailbox : Call<&MailStore::RenameMailbox, kChangesAgain, kInvalidates, 2> {};
struct MakeSpecialMailboxes : Call<&MailStore::MakeSpecialMailboxes, kChanges, kInvalidates, 2> {};
struct Subscribe : Call<&MailStore::Subscribe, kChanges, kInvalidates, 2> {};

struct ListMessages : Call<&MailStore::ListMessages, kReads, kKeeps, 2> {};
struct ListUids : Call<&MailStore::ListUids, kReads, kKeeps, 2> {};
struct ListStates : Call<&MailStore::ListStates, kReads, kKeeps, 2> {};
struct CountFrom : Call<&MailStore::CountFrom, kReads, kKeeps, 2> {};
struct ReadMany : Call<&MailStore::ReadMany, kReads, kKeeps, 2> {
  static constexpr bool kReadsAnyReplica = true;
};
struct Sift : Call<&Host::Sift, kReads, kKeeps, 3> {
  static constexpr bool kReadsAnyReplica = true;
};
struct ReadMessage : Call<&MailStore::ReadMessage, kReads, kKeeps, 2> {
  static constexpr bool kReadsAnyReplica = true;
};
struct Append : Call<&MailStore::Append, kChangesAgain, kInvalidates, 2> {};
// The second answer of these would not tell what the first attempt has changed.
struct StoreFlags : Call<&MailStore::StoreFlags, kChangesAgain, kKeeps, 2> {};
struct StoreFlagsIf : Call<&MailStore::StoreFlagsIf, kChangesAgain, kKeeps, 2> {};
struct Expunge : Call<&MailStore::Expunge, kChangesAgain, kInvalidates, 2> {};
struct Move : Call<&MailStore::Move, kChangesAgain, kInvalidates, 2> {};
struct Copy : Call<&MailStore::Copy, kChangesAgain, kInvalidates, 2> {};

struct ChangesSince : Call<&MailStore::ChangesSince, kReads, kKeeps, 2> {};
struct ChangedUids : Call<&MailStore::ChangedUids, kReads, kKeeps, 2> {};
struct WaitForChange : Call<&Host::WaitForChange, kWaits, kKeeps, 2> {};

struct Import : Call<&MailStore::Import, kChanges, kInvalidates, 2> {};
struct ImportFlags : Call<&MailStore::ImportFlags, kChanges, kInvalidates, 2> {};
struct SetUids : Call<&MailStore::SetUids, kChangesAgain, kInvalidates, 2> {};
struct FindOrigins : Call<&MailStore::FindOrigins, kReads, kKeeps, 2> {};

struct File : Call<&MailStore::File, kChanges, kInvalidates, 4> {
  static bool IsUrgent(const Arguments& /*arguments*/) { return false; }
};
struct FindCandidates : Call<&MailStore::FindCandidates, kReads, kKeeps, 4> {};
struct FindCandidatesInAccount : Call<&MailStore::FindCandidatesInAccount, kReads, kKeeps, 5> {};
struct FindInDocuments : Call<&MailStore::FindInDocuments, kReads, kKeeps, 6> {};

struct ListDeleted : Call<&DeletedMail::List, kReads, kKeeps, 4> {};
struct ReadDeletedFields : Call<&DeletedMail::ReadListFields, kReads, kKeeps, 4> {};
struct RestoreDeleted : Call<&DeletedMail::Restore, kChangesAgain, kInvalidates, 4> {};
struct ForgetDeleted : Call<&DeletedMail::Forget, kChanges, kKeeps, 4> {};

struct SearchAccounts : Call<&Host::SearchAccounts, kWaits, kKeeps, 4> {};
struct ListValuePage : Call<&AccountAdmin::ListValuePage, kReads, kKeeps, 4> {};
struct SwapCredentials : Call<&AccountAdmin::SwapCredentials, kChanges, kKeeps, 4> {};
struct RenameAccount : Call<&AccountAdmin::Rename, kChanges, kInvalidates, 4> {};
struct ForgetAddress : Call<&AccountAdmin::ForgetAddress, kChanges, kKeeps, 4> {};

namespace shared {
struct List : Call<&SharedMail::List, kReads, kKeeps, 4> {};
struct Find : Call<&SharedMail::Find, kReads, kKeeps, 4> {};
struct Create : Call<&SharedMail::Create, kChangesAgain, kInvalidates, 4> {};
struct Delete : Call<&SharedMail::Delete, kChangesAgain, kInvalidates, 4> {};
struct Rename : Call<&SharedMail::Rename, kChangesAgain, kInvalidates, 4> {};
struct ListGrants : Call<&SharedMail::ListGrants, kReads, kKeeps, 4> {};
struct ChangeRights : Call<&SharedMail::ChangeRights, kChanges, kInvalidates, 4> {};
struct RightsOn : Call<&SharedMail::RightsOn, kReads, kKeeps, 4> {};
struct ListStates : Call<&SharedMail::ListStates, kReads, kKeeps, 4> {};
struct ListUids : Call<&SharedMail::ListUids, kReads, kKeeps, 4> {};
struct DeletedUsage : Call<&SharedMail::DeletedUsage, kReads, kKeeps, 4> {};
struct ChangesSince : Call<&SharedMail::ChangesSince, kReads, kKeeps, 4> {};
// These two do not read from any replica, because one that is behind may show rights that were taken away.
struct ReadMessage : Call<&SharedMail::ReadMessage, kReads, kKeeps, 4> {};
struct ReadMany : Call<&SharedMail::ReadMany, kReads, kKeeps, 4> {};
struct StoreFlags : Call<&SharedMail::StoreFlags, kChangesAgain, kKeeps, 4> {};
struct Expunge : Call<&SharedMail::Expunge, kChangesAgain, kInvalidates, 4> {};
struct Copy : Call<&SharedMail::Copy, kChangesAgain, kInvalidates, 4> {};
// A message that is staged twice is committed once.
struct Stage : Call<&SharedMail::Stage, kChanges, kKeeps, 4> {};
struct Commit : Call<&SharedMail::Commit, kChangesAgain, kInvalidates, 4> {};
struct WaitForChange : Call<&SharedMail::WaitForChange, kWaits, kKeeps, 5> {};
struct ExpungeCopies : Call<&SharedMail::ExpungeCopies, kChangesAgain, kInvalidates, 5> {};
struct Change : Call<&SharedMail::Change, kChangesAgain, kInvalidates, 5> {};
}  // namespace shared

struct ReadEmailLog : Call<&store::EmailIndex::Read, kReads, kKeeps, 5> {};
struct CatchUpEmailLog : Call<&store::EmailIndex::CatchUp, kChanges, kKeeps, 5> {};
struct OpenEmailLog : Call<&store::EmailIndex::Open, kChanges, kKeeps, 5> {};
struct AdvanceEmailLog : Call<&store::EmailIndex::Advance, kChanges, kKeeps, 5> {};
struct FindEmailIds : Call<&store::EmailIndex::FindIds, kReads, kKeeps, 5> {};

struct PutBlob : Call<&store::Blobs::Put, kChanges, kKeeps, 5> {};
struct SizeOfBlob : Call<&store::Blobs::SizeOf, kReads, kKeeps, 5> {};
struct ReadBlob : Call<&store::Blobs::Read, kReads, kKeeps, 5> {};
struct RemoveBlob : Call<&store::Blobs::Remove, kChanges, kKeeps, 5> {};

struct ListCollectionFolders : Call<&MailStore::ListCollectionFolders, kReads, kKeeps, 6> {};
struct ChangeCollections
    : Call<&MailStore::ChangeCollections, kChanges, kInvalidates, 6, &MailStore::RetryChangeCollections> {
  static bool IsUrgent(const Arguments& /*arguments*/) { return false; }
};
struct ReadDeleted : Call<&DeletedMail::ReadMessage, kReads, kKeeps, 6> {};

struct Enqueue : Call<&QueueHost::Enqueue, kChangesAgain, kKeeps, 3> {
  static constexpr bool kNeedsSiteQueue = true;
  static constexpr bool kHasMailOfClient = true;
};
struct EnqueueInto : Call<&QueueHost::EnqueueInto, kChanges, kKeeps, 3, &QueueHost::EnqueueUnlessDone> {
  static constexpr bool kHasMailOfClient = true;
};
struct OpenQueueAnswers : Call<&QueueHost::OpenAnswers, kWaits, kKeeps, 3> {};
struct CloseQueueAnswers : Call<&QueueHost::CloseAnswers, kChanges, kKeeps, 3> {};
// What an operator looks at needs no confirmation of the lead.
struct ListQueued : Call<&QueueHost::List, kWaits, kKeeps, 3> {};
struct ShowQueued : Call<&QueueHost::Show, kWaits, kKeeps, 3> {};
struct ReadQueued : Call<&QueueHost::ReadBody, kWaits, kKeeps, 3> {};
struct QueueStatus : Call<&QueueHost::Status, kWaits, kKeeps, 3> {};
struct ChangeQueued : Call<&QueueHost::Change, kChanges, kKeeps, 3> {};
struct EndPause : Call<&QueueHost::EndPause, kChanges, kKeeps, 3> {};
struct OpenSiteAnswers : Call<&QueueHost::OpenSiteAnswers, kWaits, kKeeps, 4> {
  static constexpr bool kNeedsSiteQueue = true;
};
struct CloseSiteAnswers : Call<&QueueHost::CloseSiteAnswers, kChanges, kKeeps, 4> {};
struct ChangeQuarantined : Call<&QueueHost::ChangeQuarantined, kChanges, kKeeps, 4> {};
struct ReplaceArchive : Call<&QueueHost::ReplaceArchive, kChanges, kKeeps, 7> {};

// A call's number is its place here, from 1: never put one between others.
using All = std::tuple<
    FindAccount, FindAccountById, FindCredentials, ListAccounts, CreateAccount, SetCredentials, AddScramKeys, SetQuota,
    RemoveAccount, Deliver, DeliverDirectly, OpenAnswers, CloseAnswers, ListMailboxes, FindMailbox, FindMailboxWithUids,
    MailboxState, DeletedUsage, CreateMailbox, DeleteMailbox, RenameMailbox, MakeSpecialMailboxes, Subscribe,
    ListMessages, ListUids, ListStates, CountFrom, ReadMany, ReadMessage, Append, StoreFlags, StoreFlagsIf, Expunge,
    Move, Copy, ChangesSince, ChangedUids, WaitForChange, Import, ImportFlags, SetUids, FindOrigins, Enqueue, Sift,
    EnqueueInto, OpenQueueAnswers, CloseQueueAnswers, ListQueued, ShowQueued, ReadQueued, QueueStatus, ChangeQueued,
    EndPause, FindRecipient, GetValue, ListValues, ChangeValues, CreateSpecialMailbox, File, FindCandidates,
    ListDeleted, ReadDeletedFields, RestoreDeleted, ForgetDeleted, shared::List, shared::Find, shared::Create,
    shared::Delete, shared::Rename, shared::ListGrants, shared::ChangeRights, shared::RightsOn, shared::ListStates,
    shared::ListUids, shared::DeletedUsage, shared::ChangesSince, shared::ReadMessage, shared::ReadMany,
    shared::StoreFlags, shared::Expunge, shared::Copy, shared::Stage, shared::Commit, SearchAccounts, ListValuePage,
    SwapCredentials, RenameAccount, ForgetAddress, OpenSiteAnswers, CloseSiteAnswers, ChangeQuarantined,
    shared::WaitForChange, PutBlob, SizeOfBlob, ReadBlob, RemoveBlob, shared::ExpungeCopies, FindCandidatesInAccount,
    ReadEmailLog, CatchUpEmailLog, OpenEmailLog, AdvanceEmailLog, FindEmailIds, shared::Change, ListCollectionFolders,
    ChangeCollections, ReadDeleted, FindInDocuments, ReplaceArchive>;

// The version of each call, in the order of their numbers.
inline constexpr auto kVersionsOfCalls = []<class... Calls>(std::tuple<Calls...>* /*all*/) {
  return std::array{Calls::kVersion...};
}(static_cast<All*>(nullptr));
static_assert(std::ranges::is_sorted(kVersionsOfCalls), "a new call goes to the end of All, with the newest version");

template <class One>
constexpr std::uint8_t NumberOf() {
  constexpr auto kMatches = []<class... Calls>(std::tuple<Calls...>* /*all*/) {
    return std::array{std::is_same_v<One, Calls>...};
  }(static_cast<All*>(nullptr));
  constexpr std::size_t kPlace = std::ranges::find(kMatches, true) - kMatches.begin();
  static_assert(kPlace < kMatches.size(), "the call is missing from All");
  return kPlace + 1;
}

// What a call declares, as values. The code that routes and answers calls reads these, and so is compiled only once.
struct Traits {
  std::uint8_t number = 0;
  Nature nature = kReads;
  CachePolicy cache = kKeeps;
  bool has_fallback = false;
  bool needs_confirmation = false;
  bool reads_any_replica = false;
  bool has_mail_of_client = false;
  bool may_be_full = false;
  bool needs_site_queue = false;

  bool is_change() const { return nature >= kChanges; }
  bool changes_accounts() const { return cache == kInvalidates || cache == kDropsRefused; }
  // Such an error rejects a mail permanently, so it never rests on an earlier confirmation of the lead.
  bool IsFinalNo(const base::Error* error) const {
    return cache == kFills && error != nullptr && error->code() == base::Errc::kNotFound;
  }
};

template <class One>
inline constexpr Traits kTraitsOf{.number = NumberOf<One>(),
                                  .nature = One::kNature,
                                  .cache = One::kCache,
                                  .has_fallback = One::kVersion > kFirstRpcVersion,
                                  .needs_confirmation = One::kNeedsConfirmation,
                                  .reads_any_replica = One::kReadsAnyReplica,
                                  .has_mail_of_client = One::kHasMailOfClient,
                                  .may_be_full = One::kMayBeFull,
                                  .needs_site_queue = One::kNeedsSiteQueue};

// ---- The partition that a first argument names. One that there is not, for an argument that names none. ----

inline constexpr replog::PartitionId kNoPartition{UINT32_MAX};
// Who leads it has the site's queue.
inline constexpr replog::PartitionId kPartitionWithQueue{0};

inline replog::PartitionId QueueIn(replog::PartitionId partition) {
  return partition;
}
inline replog::PartitionId QueueIn(queue::QueueId id) {
  return id.partition;
}

inline replog::PartitionId PartitionIn(const MailStore& /*store*/, queue::QueueId id) {
  return id.partition;
}
inline replog::PartitionId PartitionIn(const MailStore& store, const std::string& address) {
  return store.PartitionOf(address);
}
inline replog::PartitionId PartitionIn(const MailStore& /*store*/, store::AccountId account) {
  return store::PartitionOf(account);
}
inline replog::PartitionId PartitionIn(const MailStore& /*store*/, store::MailboxId mailbox) {
  return store::PartitionOf(mailbox);
}
inline replog::PartitionId PartitionIn(const MailStore& /*store*/, replog::PartitionId partition) {
  return partition;
}
inline replog::PartitionId PartitionIn(const MailStore& /*store*/, const Host::Partitions& partitions) {
  return partitions.empty() ? kNoPartition : partitions.front();
}
inline replog::PartitionId PartitionIn(const MailStore& store, const store::Delivery& delivery) {
  return delivery.targets.empty() ? kNoPartition : store.PartitionOf(delivery.targets.front().address);
}
inline replog::PartitionId PartitionIn(const MailStore& store, const store::Filing& filing) {
  return PartitionIn(store, filing.delivery);
}
inline replog::PartitionId PartitionIn(const MailStore& /*store*/, const mail::Envelope& /*envelope*/) {
  return kPartitionWithQueue;
}

// The mail that a call brings.
struct Mail {
  replog::Body* body = nullptr;  // Null: none.
  mffs::Need need = mffs::Need::kNew;
};

template <class... Params>
Mail MailIn(std::tuple<Params...>* arguments) {
  if constexpr ((std::is_same_v<Params, store::Delivery> || ...)) {
    auto& delivery = std::get<store::Delivery>(*arguments);
    return {.body = &delivery.body, .need = delivery.need};
  } else if constexpr ((std::is_same_v<Params, store::Filing> || ...)) {
    auto& delivery = std::get<store::Filing>(*arguments).delivery;
    return {.body = &delivery.body, .need = delivery.need};
  } else if constexpr ((std::is_same_v<Params, replog::Body> || ...)) {
    return {.body = &std::get<replog::Body>(*arguments)};
  } else {
    return {};
  }
}

}  // namespace call
}  // namespace gateway
