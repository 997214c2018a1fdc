// Uploads: large mails on their way to the leader of their partition, piece by piece.
// docs/design/cluster.md, "RPCs"
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "async/asio.h"
#include "async/notifier.h"
#include "async/task_group.h"
#include "base/result.h"
#include "gateway/leaders.h"
#include "gateway/rpc.h"
#include "replog/body.h"
#include "replog/log.h"

namespace gateway {

// Gives what the RpcServer of that node answers. Errors: kBusy (it was not asked); after any other it may have been.
using Send = std::function<async::Task<base::Result<std::string>>(NodeNumber node, std::string question)>;

// Each piece is a question of its own, so the calls of others pass in between. Pieces go early, while the rest of their
// mail still arrives, or else from this node's volume when the call is made. Nothing rests on those that went early.
//
// Thread: the engine's, but where said. Borrows the log. Stop() before destruction. Memory: two pieces for each mail.
class Uploads {
 public:
  // Each keeps a buffer at its leader, for as long as its client takes.
  static constexpr std::size_t kEarlyMax = 32;
  // A mail has one piece under way at a time. Parts that arrive meanwhile form the next one, so that a distant leader
  // gets more than one part in each round trip.
  static constexpr std::size_t kPieceBytesMax = 2u << 20;
  // So long a client waits while that next piece is full. Then the rest of its mail goes later.
  static constexpr std::chrono::milliseconds kPieceAwaitedMax{500};

  // kNobody: nothing goes early.
  using LeaderOf = std::function<NodeNumber(replog::PartitionId partition)>;
  Uploads(async::Executor executor, replog::Log* log, Send send, LeaderOf leader_of);
  async::Task<void> Stop() { return tasks_.Stop(); }

  // On any thread, before anything is written. Of new mail that will probably go to that partition.
  void SendEarly(replog::BodyWriter* writer, replog::PartitionId partition);

  // Brings `leader` what it lacks of a mail in parts. If that IsTaken(), `question` names the mail. Else it stands for
  // the answer of the call, which was not made.
  async::Task<base::Result<std::string>> Complete(NodeNumber leader, const replog::Body* body, Question* question);
  static bool IsTaken(const base::Result<std::string>& answer);

 private:
  class Taker;
  // Of a mail of which pieces have gone early.
  struct Early {
    NodeNumber leader;
    std::uint64_t bytes = 0;  // That it has taken.
    std::uint64_t end = 0;    // Of the last part that was accepted for it.
    std::string next_piece{};
    bool is_under_way = false;  // A piece.
    bool is_wanted = true;
  };

  // 0: it does not go early.
  std::uint64_t Begin(replog::PartitionId partition);
  async::Task<void> TakePart(std::uint64_t upload, std::uint64_t offset, replog::BodyPieces::Views part);
  bool IsUnderWay(std::uint64_t upload) const;
  async::Task<void> SendPieces(std::uint64_t upload);
  // Its leader lets go of what it has.
  void Withdraw(std::uint64_t upload);
  async::Task<void> TellOfWithdrawal(NodeNumber leader, std::uint64_t upload);
  // From `question->offset` on, and at least one piece: so it is known that the leader still has those before.
  async::Task<base::Result<std::string>> SendRest(NodeNumber leader, const replog::Body* body, Question* question);

  const async::Executor executor_;
  replog::Log* const log_;
  const Send send_;
  const LeaderOf leader_of_;
  std::map<std::uint64_t, Early> early_;  // By the number of the upload.
  async::Notifier answered_;
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);  // For mails that outlive this.
  async::TaskGroup tasks_;
};

}  // namespace gateway
