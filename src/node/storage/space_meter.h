// SpaceMeter: how much mail a node holds, what that takes on its volume, and when the volume will be full.
// docs/reference/storage.md
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include <boost/json/object.hpp>

#include "async/asio.h"
#include "async/task_group.h"
#include "node/node.h"
#include "node/storage/mail_tally.h"
#include "node/storage/usage_trend.h"

namespace node {

// The measured usage is saved every ten minutes and at the end. If its file is lost, only the forecast has to start
// again.
//
// Thread: the engine's. Made after the store and the queue; it reads the file and registers its metrics. Start() once,
// and await Stop() before the store stops.
class SpaceMeter {
 public:
  explicit SpaceMeter(Node::Parts* parts);

  void Start();
  async::Task<void> Stop();

  // As admin::op::kSpace. It waits for a fraction of a second at most.
  async::Task<boost::json::object> Report();
  // For `status`. Nothing: the volume will not be full soon.
  std::optional<std::string> Warning() const;
  // Returns what an operator can do about a full volume.
  std::string HowToMakeRoom() const;
  MailTally& tally() { return tally_; }

 private:
  void AddMetrics();
  std::uint64_t UsedBytes() const;
  std::uint64_t SavedBytes() const;
  std::uint64_t RoomBytes() const;
  std::optional<std::chrono::seconds> TimeUntilFull() const;

  async::Task<void> Run();
  void Measure();
  async::Task<void> Save();

  Node::Parts* parts_;
  std::string path_;
  MailTally tally_;
  UsageTrend trend_;
  std::optional<base::SteadyTime> measured_until_;  // Nothing: it has not been started.
  async::TaskGroup task_;
};

}  // namespace node
