#include "node/cluster/peers.h"

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "async/deadline.h"
#include "async/given.h"
#include "async/hop.h"
#include "cluster/map/distant_zones.h"
#include "cluster/map/node_settings.h"
#include "cluster/map/user_map.h"
#include "front/front.h"
#include "front/owners/peers.h"
#include "gateway/router.h"
#include "node/accounts/account_service.h"
#include "node/cluster/fronts.h"
#include "node/node_parts.h"

namespace node {
namespace {

using async::Task;
using gateway::NodeNumber;
using Locked = base::Result<std::optional<pop3::MaildropLocks::Lock>>;

// A node becomes an owner by its conversation with the coordinator, so it opens none until it has caught up.
std::vector<NodeNumber> LinkedPeers(const Node::Parts* parts) {
  const cluster::member::Member* const member = parts->cluster->member();
  std::vector<NodeNumber> nodes;
  if (member == nullptr || (parts->cluster->PassesOn() && !IsFront(*parts))) return nodes;
  for (const auto& [id, row] : member->map().map().nodes) {
    if (id != member->self() && member->IsLinkedTo(id)) nodes.emplace_back(id.value());
  }
  return nodes;
}

bool MayOwnMails(const Node::Parts* parts, std::uint32_t node) {
  const cluster::member::Member* const member = parts->cluster->member();
  if (member == nullptr || member->HasBrokenLink(raft::NodeId(node))) return false;
  const cluster::map::UserMap& map = member->map().map();
  return cluster::map::IsInService(map, raft::NodeId(node)) &&
         !cluster::map::DistantZonesOf(map).contains(map.nodes.at(raft::NodeId(node)).zone);
}

// It takes no hop for a partition that is led here, since nobody may wait for an engine that stands still.
template <class T, class Ask>
Task<T> AskOtherLeader(Node::Parts* parts, replog::PartitionId partition, Ask ask) {
  if (parts->router->leaders().IsHere(partition)) return async::Given(T());
  return async::WaitOn(parts->executor(), std::move(ask));
}

Task<Locked> TryLock(Node::Parts* parts, store::AccountId account) {
  if (!parts->peers->has_list()) return async::Given<Locked>(parts->maildrop_locks.TryLock(account));
  return async::RunOn(parts->executor(), [parts, account] { return parts->peers->users().TryLock(account); });
}

// RFC 1939 §6: who has the answer to QUIT may come again at once, sooner than the word that he has left.
Task<Locked> LockEverywhere(Node::Parts* parts, store::AccountId account) {
  constexpr std::chrono::milliseconds kWordTakes{200};
  Locked first = co_await TryLock(parts, account);
  if (!first || first->has_value()) co_return first;
  co_await async::Sleep(kWordTakes);
  co_return co_await TryLock(parts, account);
}

void ShareLogins(Node::Parts* parts) {
  using Turn = std::optional<base::Result<std::chrono::milliseconds>>;
  const auto reserve = [parts](const auth::Attempt& attempt) {
    return AskOtherLeader<Turn>(parts, parts->mail->PartitionOf(attempt.account),
                                [parts, attempt] { return parts->peers->users().Reserve(attempt); });
  };
  const auto tell = [parts](const auth::Attempt& attempt, bool is_right, bool is_news) {
    async::PostTo(parts->executor(), [parts, attempt, is_right, is_news] {
      front::word::Login login = parts->peers->users().TellLeader(attempt, is_right);
      if (is_news) TellOtherNodes(parts, std::move(login));
    });
  };
  parts->authenticator->SetOtherNodes({.reserve = reserve, .tell = tell, .forget = [parts](const std::string& address) {
                                         TellOtherNodes(parts, front::word::NewCredentials{address});
                                       }});
}

void ShareBindTurns(Node::Parts* parts) {
  const auto grant = [parts](directory::PasswordTrial trial, std::chrono::seconds lasts) {
    return parts->peers->users().AskBindTurn(std::move(trial), lasts);
  };
  const auto finish = [parts](const directory::PasswordTrial& trial, std::chrono::seconds refusal_lasts) {
    parts->peers->users().EndBindTurn(trial, refusal_lasts);
  };
  parts->accounts->directories()->lockout_guard()->SetLeader({.grant = grant, .finish = finish});
}

Task<std::vector<std::string>> HostNamesOfNodes(const Node::Parts* parts) {
  std::vector<std::string> names;
  const cluster::member::Member* const member = parts->cluster->member();
  if (member == nullptr) co_return names;
  const cluster::map::UserMap& map = member->map().map();
  for (const auto& [id, row] : map.nodes) {
    if (std::string name = cluster::map::HostNameOf(map, id); !name.empty()) names.push_back(std::move(name));
  }
  co_return names;
}

void ShareMailState(Node::Parts* parts) {
  using Limit = smtp::SubmissionLimit;
  parts->smtp_services.far_answers = [parts] { return parts->peers->has_list() ? parts->peers->answers() : nullptr; };
  parts->smtp_services.find_node_names = [parts] {
    return async::RunOn(parts->executor(), [parts] { return HostNamesOfNodes(parts); });
  };
  parts->submission_limit.SetAskLeader([parts](std::string account, std::uint64_t recipients, Limit::Rates rates) {
    const front::word::AskAllowance question{std::move(account), recipients, rates};
    return AskOtherLeader<std::optional<Limit::Verdict>>(
        parts, parts->mail->PartitionOf(question.account),
        [parts, question] { return parts->peers->users().TakeAllowance(question); });
  });
  parts->imap_services.mail.far_recent = [parts](store::MailboxId mailbox, std::optional<std::uint32_t> claimed_below) {
    return AskOtherLeader<std::uint32_t>(parts, store::PartitionOf(mailbox), [parts, mailbox, claimed_below] {
      return parts->peers->users().FirstRecent(mailbox, claimed_below);
    });
  };
  parts->pop3_services.lock_everywhere = std::bind_front(LockEverywhere, parts);
}

}  // namespace

void MakePeers(Node::Parts* parts, front::Parts lent) {
  const auto reach = [parts](NodeNumber node) {
    return parts->cluster->Offer(raft::NodeId(node.value()),
                                 {.protocol = cluster::member::kOwnerProtocol, .address = {}});
  };
  parts->peers =
      std::make_unique<front::Peers>(front::Peers::World{.parts = std::move(lent),
                                                         .answers = parts->open_answers.get(),
                                                         .other_nodes = std::bind_front(LinkedPeers, parts),
                                                         .reach = reach,
                                                         .may_own = std::bind_front(MayOwnMails, parts),
                                                         .on_lost_link = [parts] { parts->front->NoteLostLink(); }});
  parts->services.Add(service::Phase::kEntrances, parts->peers.get());
  parts->cluster->SetTalker(cluster::member::kOwnerProtocol,
                            [parts](std::shared_ptr<cluster::member::PeerSession> session) {
                              return parts->peers->Serve(std::move(session));
                            });
  ShareLogins(parts);
  ShareBindTurns(parts);
  ShareMailState(parts);
}

}  // namespace node
