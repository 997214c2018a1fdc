// Router: brings each call to the node that leads its partition, be it this one.
// docs/design/cluster.md, "RPCs"
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "async/notifier.h"
#include "async/task_group.h"
#include "base/clock.h"
#include "base/result.h"
#include "gateway/calls.h"
#include "gateway/far_accounts.h"
#include "gateway/gaps.h"
#include "gateway/hold_ups.h"
#include "gateway/host.h"
#include "gateway/leaders.h"
#include "gateway/queue_choice.h"
#include "gateway/rpc.h"
#include "gateway/rpc_server.h"
#include "gateway/site_lease.h"
#include "gateway/uploads.h"
#include "replog/log.h"
#include "store/mail_store.h"

namespace gateway {

// A call waits while its partition changes hands, and is made again at the next leader where that does no harm. So its
// caller sees neither where a mailbox lies nor that it moves.
//
// Thread: the engine's, but where said. Borrows what the world names. Stop() before destruction, and before the log's.
// Errors of every call, beside its own: kBusy (nobody leads; nothing was done), kTimeout (nobody knows what became of
// it).
class Router {
 public:
  struct World {
    async::Executor executor;
    replog::Log* log = nullptr;
    store::MailStore* store = nullptr;
    const base::Clock* clock = nullptr;
    Send send;
    queue::MailQueue* queue = nullptr;
    // A call from here may have changed an account of that partition, or what room it has. May be empty.
    std::function<void(replog::PartitionId partition, bool is_urgent)> on_change{};
    RecentTracker* recent = nullptr;
  };

  explicit Router(World world);
  async::Task<void> Stop();

  Leaders& leaders() { return leaders_; }
  SiteLease& site_lease() { return site_lease_; }
  RpcServer& server() { return server_; }
  void SetNodeQueues(std::span<const NodeQueue> queues);
  void SetVersion(std::uint32_t version);
  // Another node has had such a change.
  void ForgetAccounts(replog::PartitionId partition);
  // It may have been removed. From any thread.
  void DropAccount(const std::string& address) { far_accounts_.Remove(address); }
  // From any thread.
  const FarAccounts& far_accounts() const { return far_accounts_; }
  bool IsHeldUp(replog::PartitionId partition) const;
  bool IsMailLate() const { return hold_ups_.IsMailLate(); }
  QueueChoice& queue_choice() { return queue_choice_; }
  // Of the cluster, by this node's map: it may be too low for a moment.
  std::uint32_t version() const { return version_.load(std::memory_order_relaxed); }
  void SendEarly(replog::BodyWriter* writer, replog::PartitionId partition);
  bool others_lack_scram_keys() const { return others_lack_scram_keys_.load(std::memory_order_relaxed); }
  void SetOthersLackScramKeys(bool lack) { others_lack_scram_keys_.store(lack, std::memory_order_relaxed); }

  template <class Call>
  async::Task<typename Call::Answer> Ask(typename Call::Arguments arguments) {
    return AskBehind<Call>(nullptr, std::move(arguments));
  }
  // The same for a command of a session. Once that has asked the leader, this node's replica answers its reads.
  template <class Call>
  async::Task<typename Call::Answer> AskBehind(ReadFence* fence, typename Call::Arguments arguments);
  // What a follower's replica says, without a word with the leader. It shows at least what the session has seen before.
  // Nothing: there is no such replica, or it gives an error.
  template <class Call>
  async::Task<std::optional<typename Call::Answer::value_type>> Guess(ReadFence* fence,
                                                                      typename Call::Arguments arguments);
  // As Ask(), for a call that brings mail to mailboxes or to the queue: IsHeldUp() learns from it.
  template <class Call>
  async::Task<typename Call::Answer> Bring(typename Call::Arguments arguments);
  // As Bring(), to the site's queue, which this node leads.
  async::Task<base::Result<queue::QueueId>> EnqueueHere(call::Enqueue::Arguments arguments);

  // As in store::MailStore, of all partitions.
  async::Task<base::Result<std::vector<store::Account>>> ListAccounts(std::string after, std::uint32_t limit);
  async::Task<base::Result<std::vector<store::ListedAccount>>> SearchAccounts(store::AccountQuery query);
  // With the queues of nodes. Waits for partitions that change hands, or still store what came before the call.
  async::Task<base::Result<std::vector<replog::OpenAnswer>>> OpenAnswers(Gaps gaps);
  // Ends with its caller.
  async::Task<void> WaitForChange(store::MailboxId mailbox, std::uint64_t modseq, std::chrono::milliseconds timeout);

 private:
  // A call, over all its attempts.
  struct PendingCall {
    replog::PartitionId partition;
    std::uint8_t call = 0;
    Nature nature = Nature::kReads;
    call::Mail mail;
    bool has_mail_of_client = false;
    bool needs_site_queue = false;
    bool is_urgent = false;
    std::uint32_t era = 0;  // In which it began.
    ReadFence* fence = nullptr;
    std::string arguments{};
    bool is_repeat = false;
    bool lacks_confirmation = false;              // It needs one that this node leads, and has had none since it began.
    std::chrono::steady_clock::time_point end{};  // Of its attempts.
  };
  struct Wait;

  template <class Call>
  static constexpr bool kChangesAccounts =
      Call::kCache == CachePolicy::kInvalidates || Call::kCache == CachePolicy::kDropsRefused;

  template <class Answer>
  async::Task<Answer> Watch(replog::PartitionId partition, std::uint64_t size_bytes, async::Task<Answer> bringing);
  // Whether the error says that an account is gone, or may be full.
  static bool RefusesAccount(const base::Error& error);
  // Whether it is of the partition, and not of one mail or account.
  static bool RefusesAll(const base::Error& error);
  // Such a refusal of one attempt says nothing about an earlier one. For a client's mail no error does: it may come
  // from the search for the earlier attempt, and a caller that believed it would store the mail a second time.
  static bool LeavesDoubt(const PendingCall& pending, const base::Error& error) {
    return pending.is_repeat && (pending.has_mail_of_client || RefusesAll(error));
  }
  void NoteChange(const PendingCall& pending);
  // All, or those at these positions.
  void DropTargets(const store::Delivery& delivery);
  void DropTargets(const store::Delivery& delivery, const std::vector<std::size_t>& refused);
  static base::Error Unled();
  static base::Error InDoubt();
  NodeNumber WhoTakesPartsOf(replog::PartitionId partition) const;
  bool IsForHere(const PendingCall& pending) const;
  bool IsOrphaned(const PendingCall& pending) const;
  // Whether this node follows, and its replica has come as far as the fence knows the leader to be.
  async::Task<bool> CatchUp(ReadFence* fence, replog::PartitionId partition);
  async::Task<base::Result<std::uint64_t>> AskSiteRevision();
  async::Task<bool> IsGuessWrong(ReadFence* fence, replog::PartitionId partition);
  // Whether a replica's error is about the mailbox, and not about the replica.
  static bool HoldsForAllReplicas(const base::Error& error);
  // Nothing: it is for this node by now.
  async::Task<base::Result<std::optional<std::string>>> AskLeader(PendingCall* pending);
  async::Task<base::Result<std::string>> Attempt(NodeNumber leader, const PendingCall* pending);
  async::Task<base::Result<std::string>> AttemptFenced(NodeNumber leader, const PendingCall* pending);
  async::Task<base::Result<std::string>> SendQuestion(NodeNumber leader, const PendingCall* pending,
                                                      std::optional<FenceRequest> fence);
  async::Task<base::Result<std::string>> SendInPieces(NodeNumber leader, Question question, const PendingCall* pending);
  // Of the first partition that is left, and of others that its leader has. Errors: why not of the first.
  async::Task<base::Result<>> TakeOpenAnswers(Host::Partitions* left, std::vector<replog::OpenAnswer>* answers);
  async::Task<void> WaitAtLeader(store::MailboxId mailbox, std::uint64_t modseq);
  template <class Call>
  void Learn(const typename Call::Arguments& arguments, const typename Call::Answer& answer, const PendingCall& pending,
             FarAccounts::Moment before);

  const World world_;
  Leaders leaders_;
  SiteLease site_lease_;
  Host host_;
  RpcServer server_;
  FarAccounts far_accounts_;
  HoldUps hold_ups_;
  QueueChoice queue_choice_{&hold_ups_, base::SecureRandom64()};
  Uploads uploads_;
  std::atomic<bool> others_lack_scram_keys_{false};
  std::atomic<std::uint32_t> version_{0};
  std::map<std::pair<store::MailboxId, std::uint64_t>, std::shared_ptr<Wait>> open_waits_;  // By mailbox and MODSEQ.
  async::TaskGroup waits_;
};

template <class Call>
async::Task<typename Call::Answer> Router::AskBehind(ReadFence* fence, typename Call::Arguments arguments) {
  PendingCall pending{.partition = call::PartitionIn(*world_.store, std::get<0>(arguments)),
                      .call = call::NumberOf<Call>(),
                      .nature = Call::kNature,
                      .mail = call::MailIn(&arguments),
                      .has_mail_of_client = Call::kHasMailOfClient,
                      .needs_site_queue = Call::kNeedsSiteQueue,
                      .is_urgent = Call::IsUrgent(arguments),
                      .era = leaders_.era(),
                      .fence = fence,
                      .lacks_confirmation = Call::kNeedsConfirmation};
  if constexpr (Call::kNature == Nature::kReads) {
    const bool is_current =
        fence != nullptr && fence->HasAsked(pending.partition) && co_await CatchUp(fence, pending.partition);
    if (is_current ||
        (Call::kReadsAnyReplica && !leaders_.MayRead(pending.partition) && leaders_.IsInStep(pending.partition))) {
      typename Call::Arguments the_same = arguments;
      typename Call::Answer own = co_await Call::Make(&host_, false, &the_same);
      if (own || (is_current && HoldsForAllReplicas(own.error()))) co_return own;
    }
  }
  // Its effect may lie behind the fence, and only its answer says where.
  if (fence != nullptr && Call::kNature >= Nature::kChanges) fence->Lift(pending.partition);
  while (!IsForHere(pending)) {
    if (pending.arguments.empty()) base::FieldWriter(pending.arguments).PutAll(arguments);
    const FarAccounts::Moment before = far_accounts_.Now(pending.partition);
    ASSIGN_OR_CO_RETURN(const std::optional<std::string> said, co_await AskLeader(&pending));
    if (!said) continue;
    // The leader's refusal decides, and not the version in the user map, which may be out of date on this node.
    if constexpr (Call::kVersion > kFirstRpcVersion) {
      if (*said == UnknownCallAnswer()) co_return co_await Call::Fallback(this, std::move(arguments));
    }
    typename Call::Answer answer;
    base::FieldReader in(std::string_view(*said).substr(1));
    in.Get(answer);
    if (!in.AtEnd()) co_return wire::Unreadable();
    if (Call::kMayBeFull && !answer && answer.error().code() == base::Errc::kLimit) {
      answer = base::Error(base::Errc::kMayBeFull, answer.error().message());  // It travels as kLimit.
    }
    Learn<Call>(arguments, answer, pending, before);
    if (!answer && LeavesDoubt(pending, answer.error())) co_return InDoubt();
    co_return answer;
  }
  std::optional<Leaders::Visit> visit;
  if (Call::kNature != Nature::kWaits && leaders_.IsHere(pending.partition)) {
    visit.emplace(&leaders_, pending.partition, pending.has_mail_of_client);
  }
  if constexpr (Call::kNature >= Nature::kChanges) {
    // The lead may have come here since the guess.
    if (fence != nullptr && fence->HasGuess(pending.partition) && co_await IsGuessWrong(fence, pending.partition))
      co_return WrongGuess();
  }
  typename Call::Answer answer = co_await Call::Make(&host_, pending.is_repeat, &arguments);
  if (visit && call::IsFinalNo<Call>(answer)) {
    if (!co_await leaders_.Confirm(pending.partition)) co_return Unled();
  }
  if (kChangesAccounts<Call> && answer) NoteChange(pending);
  if (!answer && LeavesDoubt(pending, answer.error())) co_return InDoubt();
  co_return answer;
}

template <class Call>
async::Task<std::optional<typename Call::Answer::value_type>> Router::Guess(ReadFence* fence,
                                                                            typename Call::Arguments arguments) {
  static_assert(Call::kNature == Nature::kReads);
  const replog::PartitionId partition = call::PartitionIn(*world_.store, std::get<0>(arguments));
  if (version() < kFencedVersion || !co_await CatchUp(fence, partition)) co_return std::nullopt;
  typename Call::Answer answer = co_await Call::Make(&host_, false, &arguments);
  co_return answer ? std::optional(*std::move(answer)) : std::nullopt;
}

template <class Call>
async::Task<typename Call::Answer> Router::Bring(typename Call::Arguments arguments) {
  if (leaders_.AreAllHere()) return Ask<Call>(std::move(arguments));
  const replog::PartitionId partition = std::is_same_v<Call, call::Enqueue>
                                            ? replog::kFirstQueuePartition
                                            : call::PartitionIn(*world_.store, std::get<0>(arguments));
  const std::uint64_t size_bytes = call::MailIn(&arguments).body->size_bytes();
  return Watch(partition, size_bytes, Ask<Call>(std::move(arguments)));
}

template <class Answer>
async::Task<Answer> Router::Watch(replog::PartitionId partition, std::uint64_t size_bytes,
                                  async::Task<Answer> bringing) {
  HoldUps::Passage passage(&hold_ups_, partition, size_bytes);
  const std::uint32_t era = leaders_.era();
  Answer answer = co_await std::move(bringing);
  // Mail of clients that were sent away is refused by this node.
  if (!answer && RefusesAll(answer.error()) && era == leaders_.era()) passage.WasRefused();
  co_return answer;
}

template <class Call>
void Router::Learn(const typename Call::Arguments& arguments, const typename Call::Answer& answer,
                   const PendingCall& pending, FarAccounts::Moment before) {
  if constexpr (Call::kCache == CachePolicy::kFills) {
    if (answer) return far_accounts_.Keep(std::get<0>(arguments), *answer, before);
    if (answer.error().code() == base::Errc::kNotFound) far_accounts_.Drop(std::get<0>(arguments));
  } else if constexpr (Call::kCache == CachePolicy::kAddsUsage) {
    const auto& delivery = std::get<store::Delivery>(arguments);
    if (!answer) {
      if (RefusesAccount(answer.error())) DropTargets(delivery);
      return far_accounts_.Forget(pending.partition);
    }
    std::set<std::string_view> counted;  // An account gets one copy, under however many names.
    for (const store::DeliveryTarget& target : delivery.targets) {
      if (!counted.insert(target.address).second) continue;
      far_accounts_.AddUsage(target.address, {.bytes = delivery.body.size_bytes() + target.prefix.size(), .mails = 1},
                             before);
    }
  } else if constexpr (kChangesAccounts<Call>) {
    if constexpr (Call::kCache == CachePolicy::kDropsRefused) {
      const auto& delivery = std::get<store::Delivery>(arguments);
      if (answer) DropTargets(delivery, *answer);
      if (!answer && RefusesAccount(answer.error())) DropTargets(delivery);
    }
    NoteChange(pending);
  }
}

}  // namespace gateway
