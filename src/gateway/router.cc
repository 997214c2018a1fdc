#include "gateway/router.h"

#include <algorithm>
#include <array>
#include <iterator>

#include "base/log.h"
#include "replog/slot_map.h"

namespace gateway {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using replog::PartitionId;
using std::chrono::milliseconds;
using std::chrono::steady_clock;

namespace {

constexpr std::chrono::seconds kAttemptsMax{10};
// News of leads comes sooner, as a rule. This is for a leader that has not yet heard it itself.
constexpr milliseconds kBetweenAttempts{20};
// Nobody tells the leader that a client has left its IDLE.
constexpr std::uint32_t kWaitAtLeaderMs = 30'000;

bool Says(const Result<std::string>& answer, Verdict verdict) {
  return answer && answer->starts_with(static_cast<char>(verdict));
}

// Takes the rows, and the partitions that they are of from those that are `left`.
template <class Row>
void TakeShare(Share<Row> share, Host::Partitions* left, std::vector<Row>* rows) {
  std::erase_if(*left, [&](PartitionId one) { return std::ranges::binary_search(share.partitions, one); });
  std::ranges::move(share.rows, std::back_inserter(*rows));
}

bool IsOfFailedIndex(const Error& error) {
  return error.code() == Errc::kNoSpace || error.code() == Errc::kIo || error.code() == Errc::kCorrupt;
}

}  // namespace

Error Router::Unled() {
  return {Errc::kBusy, "this mailbox or queue has no leader in the cluster now; see `posthorn cluster status`"};
}

Error Router::InDoubt() {
  return {Errc::kTimeout,
          "the connection to the leader of this mailbox or queue was lost; check whether the operation took effect"};
}

// Shared by all who wait and by the question, which may outlive it.
struct Router::Wait {
  explicit Wait(async::Executor executor) : ended(executor) {}
  async::Notifier ended;
  bool is_over = false;
  Result<std::uint64_t> digest = 0;  // Of a wait for an account.
};

Router::Router(World world)
    : world_(std::move(world)),
      leaders_(world_.executor, world_.log->mailbox_partition_count(),
               [store = world_.store](PartitionId partition) { store->EndWaits(partition); }),
      site_lease_({.executor = world_.executor,
                   .table = &world_.store->site_table(),
                   .ask_leader = [this] { return AskSiteRevision(); },
                   .now = SinceBoot}),
      host_(world_.store, world_.queue, &leaders_, world_.recent),
      named_mails_(world_.log, world_.send),
      server_(world_.executor,
              {.host = &host_, .leaders = &leaders_, .site_lease = &site_lease_, .named_mails = &named_mails_}),
      far_accounts_(world_.clock, replog::kMailboxPartitionsMax),
      hold_ups_(world_.clock, replog::kMailboxPartitionsMax),
      uploads_(world_.executor, world_.log, world_.send, std::bind_front(&Router::WhoTakesPartsOf, this)),
      waits_(world_.executor, "waits at other nodes") {}

Task<void> Router::Stop() {
  co_await site_lease_.Stop();
  co_await waits_.Stop();
  co_await uploads_.Stop();
  co_await server_.Stop();
}

void Router::SetNodeQueues(std::span<const NodeQueue> queues) {
  leaders_.SetNodeQueues(queues);
  queue_choice_.Set(queues);
}

void Router::ForgetAccounts(PartitionId partition) {
  if (partition.value() < leaders_.count()) far_accounts_.Forget(partition);
}

void Router::NoteChange(const PendingCall& pending) {
  ForgetAccounts(pending.partition);
  if (world_.on_change) world_.on_change(pending.partition, pending.is_urgent);
}

// ---- Partitions that are held up ----

// Where one node leads all, their voters are those of the queue.
bool Router::IsHeldUp(PartitionId partition) const {
  return !leaders_.AreAllHere() && (leaders_.Of(partition) == kNobody || hold_ups_.IsHeldUp(partition));
}

Task<Result<queue::QueueId>> Router::EnqueueHere(call::Enqueue::Arguments arguments) {
  const std::uint64_t size_bytes = call::MailIn(&arguments).body->size_bytes();
  auto bringing = call::Enqueue::MakeAt(host_.queues(), &arguments);
  if (leaders_.AreAllHere()) return bringing;
  return Watch(replog::kFirstQueuePartition, size_bytes, std::move(bringing));
}

bool Router::RefusesAll(const Error& error) {
  return error.code() == Errc::kNoSpace || error.code() == Errc::kBusy || error.code() == Errc::kReadOnly;
}

// ---- One partition ----

Task<void> Router::Route(PendingCall pending, OutgoingCall* call) {
  pending.era = leaders_.era();
  pending.lacks_confirmation = pending.call.needs_confirmation;
  ReadFence* const fence = pending.fence;
  if (pending.call.nature == Nature::kReads && co_await TryOwnReplica(&pending, call)) co_return;
  // Its effect may lie behind the fence, and only its answer says where.
  if (fence != nullptr && pending.call.is_change()) fence->Lift(pending.partition);
  while (!IsForHere(pending)) {
    if (pending.arguments.empty()) pending.arguments = call->EncodeArguments();
    const FarAccounts::Moment before = far_accounts_.Now(pending.partition);
    const Result<std::optional<std::string>> said = co_await AskLeader(&pending);
    if (!said) co_return call->Fail(said.error());
    const std::optional<std::string>& answer = *said;
    if (!answer) continue;
    // The leader's refusal decides, and not the version in the user map, which may be out of date on this node.
    if (pending.call.has_fallback && *answer == UnknownCallAnswer()) co_return co_await call->RunFallback(this);
    co_return TakeAnswer(pending, *answer, before, call);
  }
  std::optional<Leaders::Visit> visit;
  if (pending.call.nature != Nature::kWaits && leaders_.IsHere(pending.partition)) {
    visit.emplace(&leaders_, pending.partition, pending.call.has_mail_of_client);
  }
  // The lead may have come here since the guess.
  const bool has_guess = pending.call.is_change() && fence != nullptr && fence->HasGuess(pending.partition);
  if (has_guess && co_await IsGuessWrong(fence, pending.partition)) co_return call->Fail(WrongGuess());
  co_await call->Run(&host_, pending.is_repeat);
  if (visit && pending.call.IsFinalNo(call->error()) && !co_await leaders_.Confirm(pending.partition)) {
    co_return call->Fail(Unled());
  }
  if (pending.call.changes_accounts() && call->error() == nullptr) NoteChange(pending);
  if (LeavesDoubt(pending, call->error())) call->Fail(InDoubt());
}

Task<bool> Router::TryOwnReplica(const PendingCall* pending, OutgoingCall* call) {
  const PartitionId partition = pending->partition;
  ReadFence* const fence = pending->fence;
  const bool is_current = fence != nullptr && fence->HasAsked(partition) && co_await CatchUp(fence, partition);
  const bool may_be_stale =
      pending->call.reads_any_replica && !leaders_.MayRead(partition) && leaders_.IsInStep(partition);
  if (!is_current && !may_be_stale) co_return false;
  co_await call->TryReplica(&host_);
  co_return call->error() == nullptr || (is_current && HoldsForAllReplicas(*call->error()));
}

void Router::TakeAnswer(const PendingCall& pending, std::string_view said, FarAccounts::Moment before,
                        OutgoingCall* call) {
  if (!call->DecodeAnswer(said.substr(1))) return call->Fail(wire::Unreadable());
  if (const Error* const error = call->error(); pending.call.may_be_full && error && error->code() == Errc::kLimit) {
    call->Fail(Error(Errc::kMayBeFull, error->message()));  // It travels as kLimit.
  } else if (error != nullptr && IsSentOverQuota(*error)) {
    call->Fail(Error(Errc::kOverQuota, error->message()));
  }
  call->UpdateCache(&far_accounts_, pending.partition, before);
  if (pending.call.changes_accounts()) NoteChange(pending);
  if (LeavesDoubt(pending, call->error())) call->Fail(InDoubt());
}

bool Router::IsForHere(const PendingCall& pending) const {
  // Store or queue say what is wrong with a call that names no partition.
  if (!leaders_.Knows(pending.partition)) return true;
  if (pending.call.needs_site_queue && !leaders_.runs_site_queue()) return false;
  if (pending.lacks_confirmation ? leaders_.MayRead(pending.partition) : leaders_.IsHere(pending.partition))
    return true;
  return !pending.call.is_change() && leaders_.ShowsOwnCopy(pending.partition);
}

// A client that was sent away brings its mail to another node, which may have looked for it already.
bool Router::IsOrphaned(const PendingCall& pending) const {
  return pending.call.has_mail_of_client && pending.era != leaders_.era();
}

Task<Result<std::optional<std::string>>> Router::AskLeader(PendingCall* pending) {
  if (pending->end == steady_clock::time_point()) pending->end = steady_clock::now() + kAttemptsMax;
  while (!IsForHere(*pending)) {
    const NodeNumber leader = leaders_.Of(pending->partition);
    if ((leader == kNobody && !leaders_.IsAwaited(pending->partition)) || steady_clock::now() > pending->end) {
      co_return pending->is_repeat ? InDoubt() : Unled();
    }
    if (leader == kThisNode && pending->lacks_confirmation) {
      pending->lacks_confirmation = !co_await leaders_.Confirm(pending->partition);
      if (!pending->lacks_confirmation) continue;
    } else if (leader != kNobody && leader != kThisNode) {
      Result<std::string> answer = co_await Attempt(leader, pending);
      if (Says(answer, Verdict::kAnswered)) co_return *std::move(answer);
      const bool did_nothing = Says(answer, Verdict::kNotLed) || (!answer && answer.error().code() == Errc::kBusy);
      if (!did_nothing && pending->call.is_change()) {
        far_accounts_.Forget(pending->partition);
        if (pending->call.nature == Nature::kChangesAgain) co_return InDoubt();
        pending->is_repeat = true;
      }
    }
    if (leaders_.Of(pending->partition) == leader) co_await leaders_.AwaitNews(kBetweenAttempts);
    if (IsOrphaned(*pending)) co_return pending->is_repeat ? InDoubt() : Unled();
  }
  co_return std::nullopt;
}

Task<Result<std::string>> Router::Attempt(NodeNumber leader, const PendingCall* pending) {
  const bool is_fenced = pending->fence != nullptr && pending->call.nature != Nature::kWaits;
  return is_fenced ? AttemptFenced(leader, pending) : SendQuestion(leader, pending, std::nullopt);
}

Task<Result<std::string>> Router::AttemptFenced(NodeNumber leader, const PendingCall* pending) {
  const FenceRequest request = pending->fence->RequestFor(pending->partition, pending->call.is_change());
  Result<std::string> answer = co_await SendQuestion(leader, pending, request);
  if (!Says(answer, Verdict::kFenced)) co_return answer;
  ASSIGN_OR_CO_RETURN(const FenceReply reply, TakeFenceReply(&*answer));
  pending->fence->Note(request, reply);
  co_return answer;
}

Task<Result<std::string>> Router::SendQuestion(NodeNumber leader, const PendingCall* pending,
                                               std::optional<FenceRequest> fence) {
  const Question question{.call = pending->call.number,
                          .is_repeat = pending->is_repeat,
                          .need = pending->mail.need,
                          .mail = {},
                          .arguments = pending->arguments,
                          .fence = std::move(fence)};
  rpcs_sent_ += 1;
  const replog::Body* const body = pending->mail.body;
  if (body == nullptr) return world_.send(leader, Encode(question));
  const bool is_named = body->shared() != nullptr && world_.own_number;
  return is_named ? SendByName(leader, question, pending) : SendWithBytes(leader, question, pending);
}

Task<Result<std::string>> Router::SendByName(NodeNumber leader, Question question, const PendingCall* pending) {
  question.named = {.name = pending->mail.body->shared()->name(), .holder = world_.own_number()};
  Result<std::string> answer = Answered(Result<>());
  // Getting the bytes can take long, and the client may be sent away meanwhile. So it is a step of its own.
  if (pending->call.has_mail_of_client) {
    const Question before{.need = question.need, .mail = {}, .arguments = {}, .named = question.named};
    answer = co_await world_.send(leader, Encode(before));
    if (!answer) co_return Error(Errc::kBusy, answer.error().message());
    if (IsOrphaned(*pending)) co_return Unled();
  }
  if (Uploads::IsTaken(answer)) answer = co_await world_.send(leader, Encode(question));
  if (!answer || *answer != UnknownCallAnswer()) co_return answer;
  if (IsOrphaned(*pending)) co_return Unled();
  question.named.reset();
  co_return co_await SendWithBytes(leader, question, pending);
}

Task<Result<std::string>> Router::SendWithBytes(NodeNumber leader, const Question& question,
                                                const PendingCall* pending) {
  const replog::Body* const body = pending->mail.body;
  if (body->has_parts()) return SendInPieces(leader, question, pending);
  return world_.send(leader, Encode(question, body->in_memory()));
}

Task<Result<std::string>> Router::SendInPieces(NodeNumber leader, Question question, const PendingCall* pending) {
  Result<std::string> answer = co_await uploads_.Complete(leader, pending->mail.body, &question);
  if (!Uploads::IsTaken(answer)) co_return answer;
  if (IsOrphaned(*pending)) co_return Unled();
  co_return co_await world_.send(leader, Encode(question));
}

Task<bool> Router::CatchUp(ReadFence* fence, PartitionId partition) {
  if (fence->has_given_up() || leaders_.IsHere(partition) || !leaders_.IsInStep(partition)) co_return false;
  const std::optional<CommitPoint> commit = fence->CommitOf(partition);
  if (!commit || co_await leaders_.AwaitCommit(partition, *commit)) co_return true;
  fence->GiveUp();
  co_return false;
}

Task<Result<std::uint64_t>> Router::AskSiteRevision() {
  // A node without clients would read its own replica, which proves nothing.
  const Leaders::Readers readers(&leaders_);
  ReadFence fence;
  ASSIGN_OR_CO_RETURN(const store::ValueListing listing,
                      co_await AskBehind<call::ListValuePage>(&fence, {store::kSiteTableAccount, store::ValueQuery()}));
  // The replica may have the last change in its log, and only be waiting to hear that it is committed.
  if (world_.store->site_table().revision() < listing.revision)
    co_await CatchUp(&fence, store::PartitionOf(store::kSiteTableAccount));
  co_return listing.revision;
}

Task<bool> Router::IsGuessWrong(ReadFence* fence, PartitionId partition) {
  const FenceRequest request = fence->RequestFor(partition, true);
  const bool is_wrong = request.guess && co_await host_.IsWrong(*request.guess);
  fence->Note(request, {.commit = {}, .is_guess_wrong = is_wrong, .recent = {}});
  co_return is_wrong;
}

bool Router::HoldsForAllReplicas(const Error& error) {
  return error.code() == Errc::kNotFound || error.code() == Errc::kDenied;
}

void Router::SendEarly(replog::BodyWriter* writer, PartitionId partition) {
  if (!leaders_.IsHere(partition)) uploads_.SendEarly(writer, partition);
}

NodeNumber Router::WhoTakesPartsOf(PartitionId partition) const {
  return leaders_.IsHere(partition) || IsHeldUp(partition) ? kNobody : leaders_.Of(partition);
}

// ---- All partitions ----

// Each round asks the leader of the first partition that is left, which answers for all that it has.
Task<Result<std::vector<store::ListedAccount>>> Router::SearchAccounts(store::AccountQuery query) {
  std::vector<store::ListedAccount> accounts;
  for (Host::Partitions left = MailboxPartitions(*world_.log); !left.empty();) {
    ASSIGN_OR_CO_RETURN(Share<store::ListedAccount> share, co_await Ask<call::SearchAccounts>({left, query}));
    TakeShare(std::move(share), &left, &accounts);
  }
  std::ranges::sort(accounts, {},
                    [](const store::ListedAccount& one) { return std::string_view(one.account.address); });
  if (accounts.size() > query.limit) accounts.resize(query.limit);
  co_return accounts;
}

Task<Result<std::vector<replog::OpenAnswer>>> Router::OpenAnswers(Gaps gaps) {
  std::vector<replog::OpenAnswer> answers;
  const auto end = steady_clock::now() + kAttemptsMax;
  std::size_t left_out = 0;
  std::array kinds{MailboxPartitions(*world_.log), leaders_.node_queues()};
  for (Host::Partitions& left : kinds) {
    while (!left.empty()) {
      const PartitionId first = left.front();
      const Result<> taken = co_await TakeOpenAnswers(&left, &answers);
      if (taken) continue;
      const bool is_busy = taken.error().code() == Errc::kBusy;
      const bool may_come = leaders_.Of(first) == kNobody ? leaders_.IsAwaited(first) : !leaders_.ShowsOwnCopy(first);
      if (is_busy && may_come && steady_clock::now() < end) {
        co_await leaders_.AwaitNews(kBetweenAttempts);
      } else if (gaps == Gaps::kLeftOut && (is_busy || IsOfFailedIndex(taken.error()))) {
        left.erase(left.begin());
        left_out += 1;
      } else {
        co_return Error(taken.error());
      }
    }
  }
  if (left_out > 0) {
    base::LogWarning("cluster_answers_unread", {{"partitions", left_out},
                                                {"note", "a mail for them whose 250 was lost may be stored twice"},
                                                {"do", "see `posthorn cluster status`"}});
  }
  co_return answers;
}

Task<Result<>> Router::TakeOpenAnswers(Host::Partitions* left, std::vector<replog::OpenAnswer>* answers) {
  const PartitionId first = left->front();
  Share<replog::OpenAnswer> share;
  if (replog::IsOfNodeQueue(first)) {
    ASSIGN_OR_CO_RETURN(share.rows, co_await Ask<call::OpenQueueAnswers>({first}));
    share.partitions.push_back(first);
  } else {
    ASSIGN_OR_CO_RETURN(share, co_await Ask<call::OpenAnswers>({*left}));
  }
  TakeShare(std::move(share), left, answers);
  if (!left->empty() && left->front() == first) co_return StillStoring();
  co_return Result<>();
}

// ---- Waits ----

Task<void> Router::WaitForChange(store::MailboxId mailbox, std::uint64_t modseq, milliseconds timeout) {
  if (leaders_.IsHere(store::PartitionOf(mailbox))) {
    co_return co_await world_.store->WaitForChange(mailbox, modseq, timeout);
  }
  // No question can be taken back, so a client that begins and ends its IDLE again and again must not add any.
  const auto [place, is_new] = open_waits_.try_emplace({mailbox, modseq});
  if (is_new) place->second = std::make_shared<Wait>(world_.executor);
  const std::shared_ptr<Wait> wait = place->second;
  if (is_new) waits_.Spawn(WaitAtLeader(mailbox, modseq));
  if (!wait->is_over) co_await wait->ended.WaitFor(timeout);
}

Task<void> Router::WaitAtLeader(store::MailboxId mailbox, std::uint64_t modseq) {
  // What went wrong the caller learns from its next call.
  base::Ignore(co_await Ask<call::WaitForChange>({mailbox, modseq, kWaitAtLeaderMs}));
  const std::shared_ptr<Wait> wait = open_waits_.extract({mailbox, modseq}).mapped();
  wait->is_over = true;
  wait->ended.NotifyAll();
}

Task<Result<std::uint64_t>> Router::WaitForAccountChange(store::AccountId account, std::uint64_t digest) {
  if (leaders_.IsHere(store::PartitionOf(account)))
    co_return co_await world_.store->shared()->WaitForChange(account, digest);
  const auto [place, is_new] = open_account_waits_.try_emplace({account, digest});
  if (is_new) place->second = std::make_shared<Wait>(world_.executor);
  const std::shared_ptr<Wait> wait = place->second;
  if (is_new) waits_.Spawn(WaitForAccountAtLeader(account, digest));
  while (!wait->is_over) co_await wait->ended.Wait();
  co_return wait->digest;
}

Task<void> Router::WaitForAccountAtLeader(store::AccountId account, std::uint64_t digest) {
  Result<std::uint64_t> answer = co_await Ask<call::shared::WaitForChange>({account, digest});
  const std::shared_ptr<Wait> wait = open_account_waits_.extract({account, digest}).mapped();
  wait->digest = std::move(answer);
  wait->is_over = true;
  wait->ended.NotifyAll();
}

}  // namespace gateway
