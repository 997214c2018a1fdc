// Front: a node's part in serving clients while another one serves. docs/design/cluster.md, "Fronts"
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "async/asio.h"
#include "async/notifier.h"
#include "async/task_group.h"
#include "base/result.h"
#include "cluster/member/passing.h"
#include "front/parts.h"
#include "front/talk.h"
#include "gateway/leaders.h"
#include "mail/address/address.h"
#include "service/service.h"

namespace front {

// It follows the coordinator, whichever node that is: it gets what the filter knows there, and tells what is learned
// here. From then on sessions run on this node, and their calls go from here to the partitions. They need no
// coordinator, so they go on while the next one is elected.
//
// Thread: the engine's, but where said. Stop() before destruction: when no session is left, and while their threads
// run.
class Front final : public service::Service {
 public:
  struct World {
    Parts parts;
    // A conversation with the node that serves. Errors: kBusy (no other node does); else it has refused.
    std::function<async::Task<base::Result<cluster::member::Reached>>()> reach;
    // Whatever else sessions need, before the first one.
    std::function<async::Task<void>()> prepare;
    // Whether nothing is wrong with this node itself.
    std::function<bool()> is_fit;
    // Whether this node serves: then its sessions end with the service.
    std::function<bool()> serves;
    // Whether it reaches too few nodes to get a coordinator again. The others may then take it for dead.
    std::function<bool()> is_cut_off;
    // All but readers, which are the sessions of IMAP: they store no mail that could come again at another node.
    std::function<async::Task<void>()> end_sessions;
    std::function<async::Task<void>()> end_readers;
    // For the next start.
    std::function<void(std::string secret)> keep_scram_secret;
    // Hears each mail that the classifier has learned as spam from the node that serves. May be empty.
    std::function<void(std::string_view mail)> on_spam{};
    // Before it looks for a node that serves: a take-over has the processors to itself.
    std::chrono::milliseconds pause{1000};
    // So long sessions stay while it follows nobody. Then they may be better off at another node.
    std::chrono::milliseconds sessions_stay{10'000};
  };
  explicit Front(World world);

  void Start() override;
  // This node is about to serve. Returns when it follows no other, and it does not until Resume(). Sessions go on.
  async::Task<void> Withdraw();
  void Resume() { is_withdrawn_ = is_stopping_; }
  // A link has closed. It may be cut off only for a moment, as after the process was stopped.
  void NoteLostLink();
  async::Task<void> Stop() override;

  // ---- On any thread ----
  bool follows() const { return follows_.load(std::memory_order_relaxed); }
  // It follows, or did a moment ago.
  bool runs_sessions() const { return runs_sessions_.load(std::memory_order_relaxed); }
  // Whether new clients are to be served here. If not, they are better off with the node that serves.
  // It acquires, so that has_same_uidls() is at least as recent.
  bool takes_clients() const { return takes_clients_.load(std::memory_order_acquire); }
  // If not, clients of POP3 would fetch all mail anew whenever they come to another node.
  bool has_same_uidls() const { return has_same_uidls_.load(std::memory_order_relaxed); }

  // ---- While it follows ----
  // What was learned here.
  void Tell(const Word& word);
  const QueueLoad& queue_load() const { return queue_load_; }
  // As those of smtp::Services.
  async::Task<base::Result<>> CheckRelease(mail::Address address);
  async::Task<std::optional<base::Result<mail::Address>>> OriginalSender(mail::Address recipient);

 private:
  async::Task<void> Run();
  async::Task<void> KeepRecheckingSessions();
  async::Task<void> Follow(cluster::member::Reached home);
  async::Task<void> Stay(std::uint64_t after_follows);
  void CeaseSessions();
  async::Task<base::Result<>> Take(Talk::Heard heard, async::TaskGroup* beside);
  void Adopt(const word::Site& site);
  async::Task<base::Result<>> Learn(Word word);
  async::Task<void> TakeLoad(word::Load load, async::TaskGroup* beside);
  async::Task<void> Watch();
  void Reconsider();
  void TellCounts();
  async::Task<base::Result<std::optional<std::string>>> AskOfAddress(word::AskOfAddress question);

  const World world_;
  std::shared_ptr<Talk> talk_;  // Null: there is none.
  QueueLoad queue_load_;
  std::atomic<bool> follows_{false};
  std::atomic<bool> runs_sessions_{false};
  std::atomic<bool> takes_clients_{false};
  std::atomic<bool> has_same_uidls_{false};
  std::optional<gateway::Leaders::Readers> readers_;
  std::uint64_t follows_begun_ = 0;
  bool is_withdrawn_ = false;
  bool is_stopping_ = false;
  async::Notifier left_;
  async::TaskGroup running_;
};

}  // namespace front
