// Several whole members in one thread: volumes on simulated disks, logs, the real engine, and links with TLS in memory.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "async/task_group.h"
#include "async/testing.h"
#include "base/clock.h"
#include "cluster/peer/link.h"
#include "cluster/replica/replicas.h"
#include "mffs/device/sim_device.h"
#include "mffs/volume.h"
#include "mffs/write/buffer_pool.h"
#include "net/memory_connection.h"
#include "replog/log.h"
#include "replog/replica_log.h"
#include "replog/shared_message.h"

namespace cluster::replica {

// Epochs of a node's own partition, kept over restarts.
class CountingCoordinator final : public replog::Coordinator {
 public:
  async::Task<base::Result<replog::Epoch>> TakeEpoch(replog::PartitionId, replog::Epoch own_log) override {
    last_ = std::max(last_, own_log).Next();
    co_return last_;
  }

 private:
  replog::Epoch last_;
};

// The state of each partition at each index, as the first member came to it.
using Digests = std::map<std::pair<replog::PartitionId, replog::Index>, std::uint32_t>;

// Keeps each mail under its entry's index, and makes one number of all that it was told, which must be the same on all
// members. Entry types: kPut (meta: a
// name), kRemove (meta: an index in decimal).
class Keeper final : public replog::StateMachine {
 public:
  static constexpr std::uint8_t kPut = 1;
  static constexpr std::uint8_t kRemove = 2;
  static constexpr const char* kNameOfVersion2 = "newer";  // An entry that the cluster's first version does not know.
  struct Kept {
    std::string name;
    replog::BodyRef body;
  };
  struct State {
    replog::Index reached;
    std::uint32_t digest = 0;
    std::map<replog::Index, Kept> kept;
  };

  Keeper(replog::Log* log, Digests* digests) : log_(log), digests_(digests) {}
  static base::Result<std::string> ChangeBodies(replog::PartitionId partition, std::string_view piece,
                                                const replog::BodyChange& change);

  void Apply(const replog::EntryView& entry, std::function<void(base::Result<std::string>)> done) override;
  bool IsRemoval(std::uint8_t type, std::string_view) const override { return type == kRemove; }
  void BodiesMoved(replog::PartitionId partition, std::vector<BodyMove> moves) override;
  async::Task<std::optional<replog::BodyRef>> FindBody(replog::PartitionId partition, replog::BodyId body) override;
  async::Task<base::Result<replog::Index>> WriteSnapshot(replog::PartitionId partition,
                                                         replog::SnapshotWriter* writer) override;
  bool BeginSnapshot(replog::PartitionId partition, replog::Index reached) override;
  base::Result<> LoadSnapshotPiece(replog::PartitionId partition, std::string_view piece) override;
  async::Task<base::Result<>> EndSnapshot(replog::PartitionId) override {
    if (while_loading) co_await while_loading();
    co_return base::Result<>();
  }
  async::Task<base::Result<>> Recovered() override { co_return base::Result<>(); }

  // Meanwhile it says of no entry that it is applied.
  void Hold(bool holds);

  std::map<replog::PartitionId, State> states;
  std::function<async::Task<void>()> while_loading;

 private:
  replog::Log* log_;
  Digests* digests_;
  bool holds_ = false;
  std::vector<std::function<void(base::Result<std::string>)>> held_;
};

// What the log of one node drives, made anew with each life.
struct Machines {
  virtual ~Machines() = default;
  virtual replog::StateMachine* mailboxes() = 0;
  virtual replog::StateMachine* queues() = 0;
  // Before the log's end.
  virtual async::Task<void> Stop() { co_return; }
};
// Of a test that brings its own, in place of Keepers.
struct MachineKind {
  std::function<std::unique_ptr<Machines>(raft::NodeId node, async::Executor executor, replog::Log* log,
                                          const base::Clock* clock)>
      make;
  replog::ChangeBodies change_bodies;
};

// What a node does about packed mail.
enum class Packs : std::uint8_t {
  kNothing,      // As with `volume.pack = false`.
  kWhenWritten,  // Small mail and messages for many.
  kAll,          // Large mail too, in the background.
};

// One node, over all its lives.
struct Site {
  raft::NodeId id;
  Packs packs = Packs::kNothing;
  std::map<std::uint32_t, std::uint64_t> received_bytes;  // On channels, by the number of the sender.
  std::unique_ptr<peer::Credentials> credentials;
  CountingCoordinator coordinator;
  std::optional<mffs::SimImage> image;  // While it is down.

  std::unique_ptr<mffs::SimDevice> device;
  std::unique_ptr<mffs::BufferPool> pool;
  std::unique_ptr<mffs::Volume> volume;
  std::unique_ptr<Replicas> replicas;
  std::unique_ptr<replog::Log> log;
  std::unique_ptr<Keeper> keeper;      // Null where the test has its own machines.
  std::unique_ptr<Machines> machines;  // Those.

  bool is_up() const { return log != nullptr; }
};

// What became of a proposal.
struct Outcome {
  std::optional<base::Result<replog::Committed>> result;
  std::size_t copies = 0;  // How many nodes had it on their disks when it was answered.
  bool IsDone() const { return result.has_value(); }
  bool IsGood() const { return result.has_value() && result->has_value(); }
};
using OutcomePtr = std::shared_ptr<Outcome>;

// Nodes have the numbers 1 to `nodes`. Time is told by Step() only.
class ClusterRig {
 public:
  // `cores`: makes the engine of a node.
  ClusterRig(std::uint32_t nodes, std::uint64_t seed, std::function<std::unique_ptr<raft::Core>()> cores,
             MachineKind machines = {});
  ~ClusterRig();

  Site& at(std::uint32_t node) { return *sites_[node - 1]; }
  std::uint32_t size() const { return static_cast<std::uint32_t>(sites_.size()); }

  void Start(std::uint32_t node);
  // Errors: those of Replicas::Start. The node is down then.
  base::Result<> TryStart(std::uint32_t node);
  // With what the disk had not flushed lost, kept or torn.
  void CutPower(std::uint32_t node);
  // The link between them; by default there is one between all that are up.
  void Cut(std::uint32_t a, std::uint32_t b);
  void Mend(std::uint32_t a, std::uint32_t b);

  // Of what `from` sends on channels, `to` gets so many bytes more, and the rest only after Unthrottle(). Messages
  // pass.
  void Throttle(std::uint32_t from, std::uint32_t to, std::uint64_t bytes);
  void Unthrottle(std::uint32_t from, std::uint32_t to);
  // Restarts the node.
  void SetPacks(std::uint32_t node, Packs packs);

  // The same group on these nodes, all voters.
  void Found(replog::PartitionId partition, const std::vector<std::uint32_t>& nodes);

  // 100 ms pass.
  void Step();
  // False: it did not come to that in a minute.
  bool RunUntil(const std::function<bool()>& is_so);
  // 0: none.
  std::uint32_t LeaderOf(replog::PartitionId partition);
  std::uint32_t AwaitLeader(replog::PartitionId partition);
  // The nodes that are up have applied the same.
  bool AreEqual(replog::PartitionId partition);

  OutcomePtr Put(std::uint32_t node, replog::PartitionId partition, std::string name, std::string mail);
  // The same as one copy of a message for many. `queued`: where the queue has it.
  OutcomePtr PutShared(std::uint32_t node, replog::PartitionId partition, std::string mail,
                       replog::SharedName queued = {});
  // From now on Put() asks for room behind a mail, as a session does that has not seen its end yet.
  void WriteAsSessionsDo() { writes_as_sessions_do_ = true; }
  OutcomePtr Remove(std::uint32_t node, replog::PartitionId partition, replog::Index index);
  // Replicas::Change on that node.
  async::Task<void> Change(std::uint32_t node, replog::PartitionId partition, std::vector<raft::MemberChange> changes,
                           std::optional<base::Result<>>* result);
  // Ends the log before its newest entries, if no other member needs them.
  void TakeSnapshot(std::uint32_t node, replog::PartitionId partition);
  // As that node reads it from its disk. Errors: kNotFound (it keeps no such mail).
  base::Result<std::string> Read(std::uint32_t node, replog::PartitionId partition, replog::Index index);
  // The same as a client gets it.
  base::Result<std::string> ReadOrMend(std::uint32_t node, replog::PartitionId partition, replog::Index index);
  // A bit flips in that byte of the record.
  void Rot(std::uint32_t node, const mffs::Location& place, std::uint32_t at_byte);

  // Where the chunks lie that the first extent of the mail refers to.
  std::vector<mffs::Location> ChunksOf(std::uint32_t node, replog::PartitionId partition, replog::Index index);

  // For a test that loses committed entries: other ones may come in their places.
  void ForgetStates() { digests_.clear(); }

  async::Executor executor() { return context_.get_executor(); }
  template <class T>
  T Run(async::Task<T> task) {
    return async::RunTask(context_, std::move(task));
  }

 private:
  class Cable;

  async::Task<base::Result<>> StartTask(Site* site, bool is_new);
  async::Task<void> PutTask(Site* site, replog::PartitionId partition, replog::Draft draft, std::string mail,
                            OutcomePtr outcome);
  async::Task<void> PutSharedTask(Site* site, replog::PartitionId partition, std::string mail,
                                  replog::SharedName queued, OutcomePtr outcome);
  async::Task<void> Propose(Site* site, replog::PartitionId partition, replog::Draft draft, OutcomePtr outcome);
  static async::Task<void> SnapshotTask(replog::Log* log, replog::PartitionId partition);
  std::size_t CopiesOf(replog::PartitionId partition, const replog::Committed& committed);
  void Settle();

  const std::uint64_t seed_;
  const std::function<std::unique_ptr<raft::Core>()> cores_;
  const MachineKind machines_;
  bool writes_as_sessions_do_ = false;
  std::uint64_t cuts_ = 0;
  Digests digests_;
  asio::io_context context_{1};
  base::SimClock clock_;
  net::DeadlineSweep sweep_;
  async::TaskGroup tasks_;
  std::vector<std::unique_ptr<Site>> sites_;
  std::map<std::pair<std::uint32_t, std::uint32_t>, std::unique_ptr<Cable>> cables_;
};

// Text that tells where it is cut or mixed.
std::string MailText(std::uint64_t seed, std::size_t bytes);
// A message with a subject, and an attachment of so many random bytes in base64.
std::string MailWithAttachment(std::string_view subject, std::uint64_t seed, std::size_t bytes);
// The mail as the body of one more copy of it. The node may pack.
async::Task<base::Result<replog::Body>> SharedBody(replog::Log* log, std::string mail, replog::SharedName queued = {});

}  // namespace cluster::replica
