#include "node/cluster/fronts.h"

#include <algorithm>
#include <array>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "async/deadline.h"
#include "async/hop.h"
#include "cluster/map/user_map.h"
#include "front/front.h"
#include "front/home.h"
#include "front/owners/peers.h"
#include "gateway/router.h"
#include "node/accounts/account_service.h"
#include "node/cluster/cluster.h"
#include "node/cluster/peers.h"
#include "node/config/secret_file.h"
#include "node/filter/campaigns.h"
#include "node/filter/known_senders.h"
#include "node/node_parts.h"
#include "node/sessions/admission.h"

namespace node {
namespace {

using async::Task;
using base::Result;
using cluster::member::PeerSession;

// That their connections have ended. It puts a hand-over off.
constexpr std::chrono::milliseconds kSessionsNoticeMax{20};

bool MayBeFront(const Node::Parts* parts) {
  return parts->cluster->IsHosting() && parts->cluster->member() != nullptr;
}

front::Parts PartsOf(Node::Parts* parts) {
  return {
      .executor = parts->executor(),
      .mail = parts->mail.get(),
      .router = parts->router.get(),
      .teacher = parts->teacher.get(),
      .labels = parts->implicit_labels.get(),
      .senders = parts->known_senders.get(),
      .tally = &parts->dmarc_tally,
      .authenticator = parts->authenticator.get(),
      .submissions = &parts->submission_limit,
      .recent = &parts->recent,
      .maildrops = &parts->maildrop_locks,
      .clock = parts->world.clock,
      .uidl_format = parts->config.pop3_uidl_format,
      .self = [parts] { return parts->cluster->member() == nullptr ? 0 : parts->cluster->member()->self().value(); },
      .lockout_guard = parts->accounts->directories()->lockout_guard()};
}

Task<Result<cluster::member::Reached>> ReachHome(Node::Parts* parts) {
  const base::Error none(base::Errc::kBusy, "no other node is the coordinator");
  if (!MayBeFront(parts)) co_return base::Error(none);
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
         !parts->router->site_lease().IsBehind() && parts->peers->IsListed() &&
         parts->volume->Admit(mffs::Stream::kTransit, 0).has_value();
}

bool IsCutOff(const Node::Parts* parts) {
  const cluster::member::Member* const member = parts->cluster->member();
  return !member->copies()->CanHaveCoordinator() || member->HasBrokenLink(member->self());
}

std::size_t CountOtherNodes(const Node::Parts* parts) {
  const cluster::member::Member* const member = parts->cluster->member();
  return member == nullptr ? 0 : std::max<std::size_t>(member->map().map().nodes.size(), 1) - 1;
}

void MakeHome(Node::Parts* parts) {
  parts->home = std::make_unique<front::Home>(front::Home::World{
      .parts = PartsOf(parts),
      .serves = [parts] { return !parts->cluster->PassesOn(); },
      .queue_load = [parts] { return QueueLoadOf(parts); },
      .on_stopped = std::bind_front(NoteStopped, parts),
      .check_release =
          [parts](mail::Address address) { return parts->held_mail->releases()->Check(std::move(address)); },
      .original_sender = [parts](const mail::Address& address) { return parts->forwarding->OriginalSender(address); },
      .other_nodes = std::bind_front(CountOtherNodes, parts)});
  parts->services.Add(service::Phase::kEntrances, parts->home.get());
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

// Only the coordinator learns, and tells the others what it has learned.
class FarLabels final : public filter::Labels {
 public:
  FarLabels(const cluster::member::Cluster* cluster, filter::Labels* own, front::Front* front)
      : cluster_(cluster), own_(own), front_(front) {}

  void Add(filter::LabelledMails mails) override {
    if (!cluster_->PassesOn()) return own_->Add(std::move(mails));
    front_->Tell(front::word::Labelled{std::move(mails)});
  }

 private:
  const cluster::member::Cluster* const cluster_;
  filter::Labels* const own_;
  front::Front* const front_;
};

void LetSessionsUseFront(Node::Parts* parts) {
  smtp::Services& services = parts->smtp_services;
  AskHomeInstead(parts, &services.check_release, &front::Front::CheckRelease);
  AskHomeInstead(parts, &services.original_sender, &front::Front::OriginalSender);
  if (parts->teacher == nullptr) return;
  parts->far_labels =
      std::make_unique<FarLabels>(parts->cluster.get(), parts->implicit_labels.get(), parts->front.get());
  parts->imap_services.mail.labels = parts->far_labels.get();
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

// Does not wait for the disk. If it fails, the coordinator tells the secret again after the next start.
void KeepScramSecret(Node::Parts* parts, std::string secret) {
  parts->file_worker.Post([path = ScramSecretPath(parts->config), secret = std::move(secret)] {
    base::Ignore(WriteSecretFile(path, secret));
  });
}

void MakeFront(Node::Parts* parts) {
  const auto is_of_others = [](std::string_view protocol) { return !IsOfReaders(protocol); };
  parts->front = std::make_unique<front::Front>(front::Front::World{
      .parts = PartsOf(parts),
      .reach = std::bind_front(ReachHome, parts),
      .prepare = std::bind_front(PrepareForSessions, parts),
      .is_fit = std::bind_front(IsFit, parts),
      .serves = [parts] { return !parts->cluster->PassesOn(); },
      .is_cut_off = std::bind_front(IsCutOff, parts),
      .end_sessions = [parts, is_of_others] { return parts->listeners->CloseSessions(is_of_others); },
      .end_readers = [parts] { return parts->listeners->CloseSessions(IsOfReaders); },
      .keep_scram_secret = std::bind_front(KeepScramSecret, parts),
      .on_spam = [parts](std::string_view mail) { parts->campaigns->sweeper()->SeeSpam(mail); }});
  parts->services.Add(service::Phase::kEntrances, parts->front.get());
}

}  // namespace

void MakeFronts(Node::Parts* parts) {
  parts->metrics.AddCallback("posthorn_cluster_front",
                             "1 while this node runs client sessions and another node is the coordinator.",
                             [parts] { return TakesAsFront(*parts) && parts->front->follows() ? 1.0 : 0.0; });
  if (!MayHavePartInCluster(parts->config)) return;
  MakeHome(parts);
  MakeFront(parts);
  LetSessionsUseFront(parts);
  MakePeers(parts, PartsOf(parts));
  if (!parts->known_senders) return;
  parts->known_senders->SetEcho(
      [parts](std::string fact) { TellOtherNodes(parts, front::word::Fact{std::move(fact)}); });
}

std::string ScramSecretPath(const NodeConfig& config) {
  return config.data_folder + "/scram.secret";
}

bool IsFront(const Node::Parts& parts) {
  return parts.front != nullptr && parts.front->runs_sessions();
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

void TellFrontsOfModel(Node::Parts* parts, std::string copy) {
  parts->home->Tell(front::word::Model{std::move(copy)});
}

bool HasFronts(const Node::Parts* parts) {
  return parts->home != nullptr && parts->home->fronts() > 0;
}

void TellFrontsOfChange(Node::Parts* parts, replog::PartitionId partition, bool is_urgent) {
  if (parts->home != nullptr) TellOtherNodes(parts, front::word::Changed{partition, is_urgent});
}

Task<void> EndAllSessions(Node::Parts* parts, std::chrono::milliseconds grace) {
  // Until they have all ended they must not be shown this node's own copies, though it serves no more.
  const gateway::Leaders::Readers readers(&parts->router->leaders());
  // Mail that other nodes have for the site queue waits for the next coordinator.
  gateway::Leaders& leaders = parts->router->leaders();
  leaders.SetRunsSiteQueue(false);
  parts->home->Dismiss();
  co_await AwaitSenders(parts, grace);
  co_await parts->listeners->CloseSessions([](std::string_view) { return true; });
  co_await AwaitSenders(parts, kSessionsNoticeMax);
  std::vector first{gateway::call::kPartitionWithQueue};
  co_await leaders.AwaitCalls(gateway::Leaders::Calls::kWithMailOfClients, std::move(first));
  co_await parts->peers->Flush();
}

}  // namespace node
