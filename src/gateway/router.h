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
#include "gateway/named_mails.h"
#include "gateway/outgoing_call.h"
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
    // What other nodes call this one. Empty: a message for many is sent as any other.
    std::function<NodeNumber()> own_number{};
  };

  explicit Router(World world);
  async::Task<void> Stop();

  Leaders& leaders() { return leaders_; }
  SiteLease& site_lease() { return site_lease_; }
  RpcServer& server() { return server_; }
  void SetNodeQueues(std::span<const NodeQueue> queues);
  void SetVersion(std::uint32_t version) { version_ = version; }
  // Another node has had such a change.
  void ForgetAccounts(replog::PartitionId partition);
  // It may have been removed. From any thread.
  void DropAccount(const std::string& address) { far_accounts_.Remove(address); }
  // From any thread.
  const FarAccounts& far_accounts() const { return far_accounts_; }
  bool IsHeldUp(replog::PartitionId partition) const;
  // Requests that this node has sent to leaders, not counting the pieces of large mails.
  std::uint64_t rpcs_sent() const { return rpcs_sent_; }
  bool IsMailLate() const { return hold_ups_.IsMailLate(); }
  QueueChoice& queue_choice() { return queue_choice_; }
  // Of the cluster, by this node's map: it may be too low for a moment. 0: the node is alone.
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
  async::Task<base::Result<std::vector<store::ListedAccount>>> SearchAccounts(store::AccountQuery query);
  // With the queues of nodes. Waits for partitions that change hands, or still store what came before the call.
  async::Task<base::Result<std::vector<replog::OpenAnswer>>> OpenAnswers(Gaps gaps);
  // These end with their caller.
  async::Task<void> WaitForChange(store::MailboxId mailbox, std::uint64_t modseq, std::chrono::milliseconds timeout);
  async::Task<base::Result<std::uint64_t>> WaitForAccountChange(store::AccountId account, std::uint64_t digest);

 private:
  // A call, over all its attempts.
  struct PendingCall {
    replog::PartitionId partition;
    call::Traits call;
    call::Mail mail;
    bool is_urgent = false;
    ReadFence* fence = nullptr;
    std::uint32_t era = 0;  // In which it began.
    std::string arguments{};
    bool is_repeat = false;
    bool lacks_confirmation = false;              // It needs one that this node leads, and has had none since it began.
    std::chrono::steady_clock::time_point end{};  // Of its attempts.
  };
  struct Wait;

  // Sets the call's answer, from a replica, from the leader or from this node.
  async::Task<void> Route(PendingCall pending, OutgoingCall* call);
  // Whether this node's replica has given an answer that holds.
  async::Task<bool> TryOwnReplica(const PendingCall* pending, OutgoingCall* call);
  void TakeAnswer(const PendingCall& pending, std::string_view said, FarAccounts::Moment before, OutgoingCall* call);
  template <class Answer>
  async::Task<Answer> Watch(replog::PartitionId partition, std::uint64_t size_bytes, async::Task<Answer> bringing);
  // Whether it is of the partition, and not of one mail or account.
  static bool RefusesAll(const base::Error& error);
  // Such a refusal of one attempt says nothing about an earlier one. For a client's mail no error does: it may come
  // from the search for the earlier attempt, and a caller that believed it would store the mail a second time.
  static bool LeavesDoubt(const PendingCall& pending, const base::Error* error) {
    return error != nullptr && pending.is_repeat && (pending.call.has_mail_of_client || RefusesAll(*error));
  }
  void NoteChange(const PendingCall& pending);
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
  async::Task<base::Result<std::string>> SendByName(NodeNumber leader, Question question, const PendingCall* pending);
  async::Task<base::Result<std::string>> SendWithBytes(NodeNumber leader, const Question& question,
                                                       const PendingCall* pending);
  async::Task<base::Result<std::string>> SendInPieces(NodeNumber leader, Question question, const PendingCall* pending);
  // Of the first partition that is left, and of others that its leader has. Errors: why not of the first.
  async::Task<base::Result<>> TakeOpenAnswers(Host::Partitions* left, std::vector<replog::OpenAnswer>* answers);
  async::Task<void> WaitAtLeader(store::MailboxId mailbox, std::uint64_t modseq);
  async::Task<void> WaitForAccountAtLeader(store::AccountId account, std::uint64_t digest);

  const World world_;
  Leaders leaders_;
  SiteLease site_lease_;
  Host host_;
  NamedMails named_mails_;
  RpcServer server_;
  FarAccounts far_accounts_;
  HoldUps hold_ups_;
  QueueChoice queue_choice_{&hold_ups_, base::SecureRandom64()};
  Uploads uploads_;
  std::uint64_t rpcs_sent_ = 0;
  std::atomic<bool> others_lack_scram_keys_{false};
  std::atomic<std::uint32_t> version_{0};
  std::map<std::pair<store::MailboxId, std::uint64_t>, std::shared_ptr<Wait>> open_waits_;  // By mailbox and MODSEQ.
  std::map<std::pair<store::AccountId, std::uint64_t>, std::shared_ptr<Wait>> open_account_waits_;  // And digest.
  async::TaskGroup waits_;
};

template <class Call>
async::Task<typename Call::Answer> Router::AskBehind(ReadFence* fence, typename Call::Arguments arguments) {
  TypedOutgoingCall<Call> outgoing(&arguments);
  co_await Route({.partition = call::PartitionIn(*world_.store, std::get<0>(arguments)),
                  .call = call::kTraitsOf<Call>,
                  .mail = call::MailIn(&arguments),
                  .is_urgent = Call::IsUrgent(arguments),
                  .fence = fence},
                 &outgoing);
  co_return outgoing.TakeAnswer();
}

template <class Call>
async::Task<std::optional<typename Call::Answer::value_type>> Router::Guess(ReadFence* fence,
                                                                            typename Call::Arguments arguments) {
  static_assert(Call::kNature == Nature::kReads);
  const replog::PartitionId partition = call::PartitionIn(*world_.store, std::get<0>(arguments));
  if (!co_await CatchUp(fence, partition)) co_return std::nullopt;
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

}  // namespace gateway
