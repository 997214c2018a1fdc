#include "front/owners/peers.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <iterator>
#include <memory>
#include <utility>
#include <variant>
#include <vector>

#include "async/deadline.h"
#include "base/random.h"
#include "front/owners/loopback_session.h"

namespace front {

using async::Task;
using base::Result;
using gateway::NodeNumber;

Peers::Peers(World world)
    : world_(std::move(world)),
      mesh_({.executor = world_.parts.executor,
             .nodes = std::bind_front(&Peers::NodesToReach, this),
             .reach = std::bind_front(&Peers::Reach, this),
             .on_opened = std::bind_front(&Peers::Greet, this),
             .on_closed = world_.on_lost_link,
             .on_word = std::bind_front(&Peers::Take, this),
             .retry_every = world_.look_every}),
      answers_(world_.parts.executor, std::bind_front(&Peers::TalkToOwner, this)),
      users_(&world_.parts, &mesh_),
      owner_({.parts = &world_.parts,
              .answers = world_.answers,
              .list = &list_,
              .on_nodes_changed = std::bind_front(&Peers::Publish, this)}),
      tasks_(world_.parts.executor, "peers") {}

void Peers::Start() {
  mesh_.Start();
  owner_.Start();
  tasks_.Spawn(Watch());
}

Task<void> Peers::Flush() {
  co_await mesh_.Flush(std::chrono::milliseconds(500));
  co_await world_.answers->Flush(std::chrono::seconds(2));
}

Task<void> Peers::Stop() {
  EndCoordinating();
  if (has_list()) co_await Flush();
  co_await owner_.Stop();
  co_await mesh_.Stop();
  co_await tasks_.Stop();
}

Task<void> Peers::Watch() {
  constexpr std::uint32_t kLooksBetweenReminders = 10;
  for (std::uint32_t looks = 1;; ++looks) {
    co_await async::Sleep(world_.look_every);
    users_.MoveLocks();
    Publish();
    if (looks % kLooksBetweenReminders != 0) continue;
    owner_.TakeWaiting();
    // A node may have heard an earlier coordinator after this one.
    if (is_coordinating_) owner_.Tell(published_);
  }
}

// ---- Conversations ----

std::vector<NodeNumber> Peers::NodesToReach() const {
  std::vector<NodeNumber> nodes = world_.other_nodes();
  nodes.push_back(gateway::kThisNode);
  return nodes;
}

Task<Result<cluster::member::Reached>> Peers::Reach(NodeNumber node) {
  if (node != gateway::kThisNode) co_return co_await world_.reach(node);
  const auto [asking, answering] = MakeLoopbackSession(world_.parts.executor);
  tasks_.Spawn(owner_.Serve(answering));
  co_return cluster::member::Reached{.session = asking, .said = {}};
}

std::shared_ptr<Talk> Peers::TalkToOwner(const smtp::MailMark::Digest& digest) const {
  const std::uint32_t owner = list_.OwnerOf(digest);
  return mesh_.TalkTo(owner == world_.parts.self() ? gateway::kThisNode : NodeNumber(owner));
}

void Peers::Greet(Talk* talk) {
  answers_.TellOwners(FarAnswers::Retell::kMoved);
  talk->Say(word::Synced{.node = world_.parts.self(), .list = list_.id()});
}

void Peers::Take(const std::shared_ptr<Talk>& talk, const Talk::Heard& heard) {
  if (const auto* const asked = std::get_if<word::AskReceipt>(&heard.word)) {
    tasks_.Spawn(TellReceipt(talk, asked->mail, heard.question));
  } else if (const auto* const next = std::get_if<word::Owners>(&heard.word); next != nullptr && !is_coordinating_) {
    Adopt(*next);
  }
}

Task<void> Peers::TellReceipt(std::shared_ptr<Talk> talk, std::uint64_t mail, std::uint64_t question) {
  const word::Receipt receipt = co_await answers_.ReceiptOf(mail);
  talk->Say(receipt, question);
}

// ---- The list of owners ----

// It does not know which lists the others have had, so its first one follows none, and all owners load anew.
void Peers::BeginCoordinating() {
  is_coordinating_ = true;
  published_ = {};
  Publish();
}

void Peers::Publish() {
  if (!is_coordinating_) return;
  word::Owners next{.previous = published_.id, .nodes = owner_.Nodes()};
  std::ranges::copy_if(next.nodes, std::back_inserter(next.owners), world_.may_own);
  if (next.owners.empty()) next.owners.push_back(world_.parts.self());
  if (next.nodes == published_.nodes && next.owners == published_.owners) return;
  next.id = base::SecureRandom64();
  published_ = std::move(next);
  owner_.Tell(published_);
  Adopt(published_);
}

void Peers::Adopt(const word::Owners& next) {
  if (next.id == list_.id()) return;
  const bool follows = list_.Adopt(next, world_.parts.self());
  has_list_ = true;
  owner_.NoteNewList();
  answers_.TellOwners(follows ? FarAnswers::Retell::kMoved : FarAnswers::Retell::kAll);
  mesh_.SayToAll(word::Synced{.node = world_.parts.self(), .list = list_.id()});
}

bool Peers::IsListed() const {
  return std::ranges::count(list_.nodes(), world_.parts.self()) > 0;
}

}  // namespace front
