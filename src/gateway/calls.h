// The calls that one node makes at another, and which of them may be made twice. docs/format/rpc.md
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <tuple>
#include <type_traits>
#include <utility>

#include "gateway/host.h"
#include "store/mail_store.h"

namespace gateway {

enum class Nature : std::uint8_t {
  kReads,
  kWaits,         // Reads, and may take long: no hand-over waits for it.
  kChanges,       // A second time it changes nothing more: it is made again when its answer was lost.
  kChangesAgain,  // It would: then its caller hears that nobody knows the outcome.
};

// `kMethod`: of the store, the Host or its QueueHost. Its first argument tells the partition. `kRepeat` is called in
// its place when an earlier attempt may have taken effect.
template <auto kMethod, Nature kNature, auto kRepeat = kMethod>
struct Call;

template <class Part, class T, class... Params, async::Task<base::Result<T>> (Part::*kMethod)(Params...),
          Nature kNature, auto kRepeat>
struct Call<kMethod, kNature, kRepeat> {
  using Arguments = std::tuple<Params...>;
  using Answer = base::Result<T>;
  static constexpr Nature nature = kNature;
  static constexpr bool is_of_queue = std::is_same_v<Part, QueueHost>;

  // The arguments are moved from.
  static async::Task<Answer> Make(Host* host, bool is_repeat, Arguments* arguments) {
    if constexpr (std::is_same_v<Part, Host>) {
      return MakeAt(host, arguments, is_repeat);
    } else if constexpr (std::is_same_v<Part, QueueHost>) {
      return MakeAt(host->queues(), arguments, is_repeat);
    } else {
      return MakeAt(host->store(), arguments, is_repeat);
    }
  }
  static async::Task<Answer> MakeAt(Part* part, Arguments* arguments, bool is_repeat = false) {
    const auto method = is_repeat ? kRepeat : kMethod;
    return std::apply([&](Params&... one) { return (part->*method)(std::move(one)...); }, *arguments);
  }
};

namespace call {

using store::MailStore;
using enum Nature;
template <class Key>
using AccountFinder = async::Task<base::Result<store::Account>> (MailStore::*)(Key);

using FindAccount = Call<AccountFinder<std::string>(&MailStore::FindAccount), kReads>;
using FindAccountById = Call<AccountFinder<store::AccountId>(&MailStore::FindAccount), kReads>;
using FindRecipient = Call<&MailStore::FindRecipient, kReads>;
using FindCredentials = Call<&MailStore::FindCredentials, kReads>;
using ListAccounts = Call<&Host::ListAccounts, kWaits>;
using CreateAccount = Call<&MailStore::CreateAccount, kChangesAgain>;
using SetCredentials = Call<&MailStore::SetCredentials, kChanges>;
using AddScramKeys = Call<&MailStore::AddScramKeys, kChanges>;
using SetQuota = Call<&MailStore::SetQuota, kChanges>;
using RemoveAccount = Call<&MailStore::RemoveAccount, kChangesAgain>;

using Deliver = Call<&MailStore::Deliver, kChanges>;
using DeliverDirectly = Call<&Host::DeliverDirectly, kChanges, &Host::DeliverUnlessDone>;
using OpenAnswers = Call<&Host::OpenAnswers, kWaits>;
using CloseAnswers = Call<&MailStore::CloseAnswers, kChanges>;

using ListMailboxes = Call<&MailStore::ListMailboxes, kReads>;
using FindMailbox = Call<&MailStore::FindMailbox, kReads>;
using FindMailboxWithUids = Call<&MailStore::FindMailboxWithUids, kReads>;
using MailboxState = Call<&MailStore::MailboxState, kReads>;
using DeletedUsage = Call<&MailStore::DeletedUsage, kReads>;
using CreateMailbox = Call<&MailStore::CreateMailbox, kChangesAgain>;
using DeleteMailbox = Call<&MailStore::DeleteMailbox, kChangesAgain>;
using RenameMailbox = Call<&MailStore::RenameMailbox, kChangesAgain>;
using MakeSpecialMailboxes = Call<&MailStore::MakeSpecialMailboxes, kChanges>;
using Subscribe = Call<&MailStore::Subscribe, kChanges>;

using ListMessages = Call<&MailStore::ListMessages, kReads>;
using ListUids = Call<&MailStore::ListUids, kReads>;
using ListStates = Call<&MailStore::ListStates, kReads>;
using CountFrom = Call<&MailStore::CountFrom, kReads>;
using ReadMany = Call<&MailStore::ReadMany, kReads>;
using Sift = Call<&Host::Sift, kReads>;
using ReadMessage = Call<&MailStore::ReadMessage, kReads>;
using Append = Call<&MailStore::Append, kChangesAgain>;
// The second answer of these would not tell what the first attempt has changed.
using StoreFlags = Call<&MailStore::StoreFlags, kChangesAgain>;
using StoreFlagsIf = Call<&MailStore::StoreFlagsIf, kChangesAgain>;
using Expunge = Call<&MailStore::Expunge, kChangesAgain>;
using Move = Call<&MailStore::Move, kChangesAgain>;
using Copy = Call<&MailStore::Copy, kChangesAgain>;

using ChangesSince = Call<&MailStore::ChangesSince, kReads>;
using ChangedUids = Call<&MailStore::ChangedUids, kReads>;
using WaitForChange = Call<&Host::WaitForChange, kWaits>;

using Import = Call<&MailStore::Import, kChanges>;
using ImportFlags = Call<&MailStore::ImportFlags, kChanges>;
using SetUids = Call<&MailStore::SetUids, kChangesAgain>;
using FindOrigins = Call<&MailStore::FindOrigins, kReads>;

using Enqueue = Call<&QueueHost::Enqueue, kChangesAgain>;
using EnqueueInto = Call<&QueueHost::EnqueueInto, kChanges, &QueueHost::EnqueueUnlessDone>;
using OpenQueueAnswers = Call<&QueueHost::OpenAnswers, kWaits>;
using CloseQueueAnswers = Call<&QueueHost::CloseAnswers, kChanges>;
// What an operator looks at needs no confirmation of the lead.
using ListQueued = Call<&QueueHost::List, kWaits>;
using ShowQueued = Call<&QueueHost::Show, kWaits>;
using ReadQueued = Call<&QueueHost::ReadBody, kWaits>;
using QueueStatus = Call<&QueueHost::Status, kWaits>;
using ChangeQueued = Call<&QueueHost::Change, kChanges>;
using EndPause = Call<&QueueHost::EndPause, kChanges>;

// A call's number is its place here, from 1: never put one between others.
using All =
    std::tuple<FindAccount, FindAccountById, FindCredentials, ListAccounts, CreateAccount, SetCredentials, AddScramKeys,
               SetQuota, RemoveAccount, Deliver, DeliverDirectly, OpenAnswers, CloseAnswers, ListMailboxes, FindMailbox,
               FindMailboxWithUids, MailboxState, DeletedUsage, CreateMailbox, DeleteMailbox, RenameMailbox,
               MakeSpecialMailboxes, Subscribe, ListMessages, ListUids, ListStates, CountFrom, ReadMany, ReadMessage,
               Append, StoreFlags, StoreFlagsIf, Expunge, Move, Copy, ChangesSince, ChangedUids, WaitForChange, Import,
               ImportFlags, SetUids, FindOrigins, Enqueue, Sift, EnqueueInto, OpenQueueAnswers, CloseQueueAnswers,
               ListQueued, ShowQueued, ReadQueued, QueueStatus, ChangeQueued, EndPause, FindRecipient>;

// Those that leave an open answer.
template <class Call>
inline constexpr bool kHasMailOfClient =
    std::is_same_v<Call, DeliverDirectly> || std::is_same_v<Call, Enqueue> || std::is_same_v<Call, EnqueueInto>;

template <class One, std::size_t kPlace = 0>
constexpr std::uint8_t NumberOf() {
  if constexpr (std::is_same_v<One, std::tuple_element_t<kPlace, All>>) {
    return kPlace + 1;
  } else {
    return NumberOf<One, kPlace + 1>();
  }
}

// The bytes of a message never change, and no UID is given twice: any copy that has them is as good as the leader's.
template <class One>
constexpr bool kReadsBytes =
    std::is_same_v<One, ReadMessage> || std::is_same_v<One, ReadMany> || std::is_same_v<One, Sift>;

// That a recipient exists is believed for seconds anyway, and its mail goes by the log.
template <class One>
constexpr bool kAwaitsConfirmation = One::nature == kReads && !std::is_same_v<One, FindRecipient>;

template <class One>
constexpr bool kFindsAddress = std::is_same_v<One, FindAccount> || std::is_same_v<One, FindRecipient>;

// A mail is refused for good by it, so it never rests on an earlier confirmation of the lead.
template <class One>
bool IsFinalNo(const typename One::Answer& answer) {
  return kFindsAddress<One> && !answer && answer.error().code() == base::Errc::kNotFound;
}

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
  } else if constexpr ((std::is_same_v<Params, replog::Body> || ...)) {
    return {.body = &std::get<replog::Body>(*arguments)};
  } else {
    return {};
  }
}

}  // namespace call
}  // namespace gateway
