#include "node/cluster/fronts.h"

#include <algorithm>
#include <array>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "async/deadline.h"
#include "async/hop.h"
#include "async/side_by_side.h"
#include "front/front.h"
#include "front/home.h"
#include "gateway/router.h"
#include "node/accounts/account_service.h"
#include "node/cluster/cluster.h"
#include "node/cluster/front_users.h"
#include "node/filter/campaigns.h"
#include "node/filter/known_senders.h"
#include "node/node_parts.h"
#include "node/sessions/admission.h"

namespace node {
namespace {

using async::Task;
using base::Result;
using cluster::member::PeerSession;

// Both put a hand-over off.
constexpr std::chrono::milliseconds kSessionsNoticeMax{20};  // That their connections have ended.
constexpr std::chrono::milliseconds kAnswersAwaitedMax{2000};

front::Parts PartsOf(Node::Parts* parts) {
  return {.executor = parts->executor(),
          .mail = parts->mail.get(),
          .router = parts->router.get(),
          .teacher = parts->teacher.get(),
          .labels = parts->implicit_labels.get(),
          .senders = parts->known_senders.get(),
          .tally = &parts->dmarc_tally,
          .authenticator = parts->authenticator.get(),
          .submissions = &parts->submission_limit,
          .clock = parts->world.clock,
          .uidl_format = parts->config.pop3_uidl_format};
}

Task<Result<cluster::member::Reached>> ReachHome(Node::Parts* parts) {
  const base::Error none(base::Errc::kBusy, "no other node is the coordinator");
  if (!parts->cluster->IsHosting()) co_return base::Error(none);
  ASSIGN_OR_CO_RETURN(cluster::member::Reached reached,
                      co_await parts->cluster->Reach({.protocol = cluster::member::kFrontProtocol, .address = {}}, {}));
  if (reached.session == nullptr) co_return base::Error(none);
  co_return reached;
}

Task<void> PrepareForSessions(Node::Parts* parts) {
  co_await parts->shared_config->AwaitInForce();
  co_await parts->accounts->CatchUp();
  parts->lost_domains->SearchCluster(parts->config.domains);
}

// By other domains or aliases than the cluster's it would refuse mail for good. And the parts of a large mail are
// written here too.
bool IsFit(const Node::Parts* parts) {
  const cluster::member::Member* const member = parts->cluster->member();
  return member != nullptr && member->IsFit() && parts->shared_config->IsInForce() &&
         parts->volume->Admit(mffs::Stream::kTransit, 0).has_value();
}

std::size_t CountOtherNodes(const Node::Parts* parts) {
  const cluster::member::Member* const member = parts->cluster->member();
  return member == nullptr ? 0 : std::max<std::size_t>(member->map().map().nodes.size(), 1) - 1;
}

void MakeHome(Node::Parts* parts) {
  parts->home = std::make_unique<front::Home>(front::Home::World{
      .parts = PartsOf(parts),
      .serves = [parts] { return !parts->cluster->PassesOn(); },
      .answers = parts->open_answers.get(),
      .recent = &parts->recent,
      .maildrops = &parts->maildrop_locks,
      .queue_load = [parts] { return QueueLoadOf(parts); },
      .on_stopped = std::bind_front(NoteStopped, parts),
      .check_release = [parts](const mail::Address& address) { return parts->held_mail->releases()->Check(address); },
      .original_sender = [parts](const mail::Address& address) { return parts->forwarding->OriginalSender(address); },
      .other_nodes = std::bind_front(CountOtherNodes, parts)});
  parts->cluster->SetTalker(cluster::member::kFrontProtocol, [parts](std::shared_ptr<PeerSession> session) {
    return parts->home->Serve(std::move(session));
  });
}

// What this node knows of an address counts only while it serves.
template <class Answer>
void AskHomeInstead(Node::Parts* parts, std::function<Task<Answer>(mail::Address)>* service,
                    Task<Answer> (front::Front::*far)(mail::Address)) {
  *service = [parts, far, own = std::move(*service)](mail::Address address) {
    if (!parts->cluster->PassesOn()) return own(std::move(address));
    return async::WaitOn(parts->executor(), [parts, far, address = std::move(address)]() mutable {
      return (*parts->front.*far)(std::move(address));
    });
  };
}

void LetSessionsUseFront(Node::Parts* parts) {
  smtp::Services& services = parts->smtp_services;
  services.far_answers = [parts] { return IsFront(*parts) ? parts->front->answers() : nullptr; };
  AskHomeInstead(parts, &services.check_release, &front::Front::CheckRelease);
  AskHomeInstead(parts, &services.original_sender, &front::Front::OriginalSender);
}

bool IsOfReaders(std::string_view protocol) {
  return protocol.starts_with("imap");
}

// Until no session may bring mail.
Task<void> AwaitSenders(Node::Parts* parts, std::chrono::milliseconds most) {
  constexpr std::chrono::milliseconds kBetweenLooks{2};
  constexpr std::array<std::string_view, 4> kMailProtocols = {"smtp", "submission", "submissions", "lmtp"};
  const auto brings_mail = [parts](std::string_view protocol) { return parts->listeners->sessions(protocol) > 0; };
  const auto end = std::chrono::steady_clock::now() + most;
  while (std::ranges::any_of(kMailProtocols, brings_mail) && std::chrono::steady_clock::now() < end) {
    co_await async::Sleep(kBetweenLooks);
  }
}

Task<void> EndOwnSessions(Node::Parts* parts, Listeners::IsOf is_of, std::chrono::milliseconds grace) {
  co_await AwaitSenders(parts, grace);
  co_await parts->listeners->CloseSessions(is_of);
}

void MakeFront(Node::Parts* parts) {
  const auto is_of_others = [](std::string_view protocol) { return !IsOfReaders(protocol); };
  parts->front = std::make_unique<front::Front>(
      front::Front::World{.parts = PartsOf(parts),
                          .reach = std::bind_front(ReachHome, parts),
                          .prepare = std::bind_front(PrepareForSessions, parts),
                          .is_fit = std::bind_front(IsFit, parts),
                          .serves = [parts] { return !parts->cluster->PassesOn(); },
                          .end_sessions = std::bind_front(EndOwnSessions, parts, is_of_others),
                          .end_readers = [parts] { return parts->listeners->CloseSessions(IsOfReaders); },
                          .keep_scram_secret = std::bind_front(KeepScramSecret, parts),
                          .on_spam = [parts](std::string_view mail) { parts->campaigns->sweeper()->SeeSpam(mail); }});
}

}  // namespace

void MakeFronts(Node::Parts* parts) {
  parts->metrics.AddCallback("posthorn_cluster_front",
                             "1 while this node runs client sessions and is not the coordinator.",
                             [parts] { return TakesAsFront(*parts) ? 1.0 : 0.0; });
  if (!MayHavePartInCluster(parts->config)) return;
  MakeHome(parts);
  MakeFront(parts);
  LetSessionsUseFront(parts);
  LetUsersUseFront(parts);
  if (!parts->known_senders) return;
  parts->known_senders->SetEcho(
      [parts](std::string fact) { TellOtherNodes(parts, front::word::Fact{std::move(fact)}); });
}

bool IsFront(const Node::Parts& parts) {
  return parts.front != nullptr && parts.front->follows();
}

bool TakesAsFront(const Node::Parts& parts) {
  return parts.front != nullptr && parts.front->takes_clients();
}

bool TakesAsFront(const Node::Parts& parts, std::string_view protocol) {
  return TakesAsFront(parts) && (parts.front->has_same_uidls() || !protocol.starts_with("pop3"));
}

void TellOtherNodes(Node::Parts* parts, front::Word word) {
  async::PostTo(parts->executor(), [parts, word = std::move(word)] {
    parts->home->Tell(word);
    parts->front->Tell(word);
  });
}

void TellFrontsOfLesson(Node::Parts* parts, std::string_view mail, bool is_spam, const std::string& account) {
  if (parts->home != nullptr) parts->home->Tell(front::word::Lesson{std::string(mail), is_spam, account});
}

void TellFrontsOfLesson(Node::Parts* parts, const filter::ImplicitLesson& lesson) {
  if (parts->home != nullptr) parts->home->Tell(front::word::Implicit{lesson});
}

void TellFrontsOfChange(Node::Parts* parts, replog::PartitionId partition) {
  if (parts->home != nullptr) TellOtherNodes(parts, front::word::Changed{partition});
}

Task<void> EndAllSessions(Node::Parts* parts, std::chrono::milliseconds grace) {
  // Until they have all ended they must not be shown this node's own copies, though it serves no more.
  const gateway::Leaders::Readers readers(&parts->router->leaders());
  std::vector<Task<void>> ends;
  ends.push_back(EndOwnSessions(parts, [](std::string_view) { return true; }, grace));
  if (parts->home != nullptr) ends.push_back(parts->home->Dismiss(grace));
  co_await async::SideBySide(std::move(ends));
  // The successor takes each answer that is open in the log for lost, and the next equal mail for its repetition.
  co_await AwaitSenders(parts, kSessionsNoticeMax);
  co_await parts->open_answers->Flush(kAnswersAwaitedMax);
}

}  // namespace node
