// KnownKeeper: brings what is known of senders to the volume, and back at a start.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "async/asio.h"
#include "async/task_group.h"
#include "base/metrics.h"
#include "base/result.h"
#include "filter/reputation/known_senders.h"
#include "service/service.h"

namespace filter {

// What was learned is written every few minutes, if there is something new, and at the end; what people have said, and
// that an account is stopped, at once. What is damaged is told of in the log and begun anew: it never stops a node.
//
// Thread: the sessions' shard. Call Load() first.
class KnownKeeper final : public service::Service {
 public:
  static constexpr std::chrono::minutes kEvery{5};

  // The pointers are borrowed.
  struct World {
    async::Executor executor;
    KnownSenders* senders = nullptr;
    base::Counter* stopped_accounts = nullptr;
    // Values of the site (store/site_value.h); kNotFound.
    std::function<async::Task<base::Result<std::string>>(std::string name)> get;
    std::function<async::Task<base::Result<>>(std::string name, std::string value)> put;
    // Tells people that an account is stopped.
    std::function<async::Task<base::Result<>>(std::string account)> tell;
    // Whether another node of the cluster keeps it now. Null: never.
    std::function<bool()> is_kept_elsewhere{};
  };
  explicit KnownKeeper(World world);

  async::Task<void> Load();
  std::vector<service::Job> Jobs() override;
  async::Task<void> Stop() override;

  // An account was stopped: that is counted, kept and told.
  void KeepStopped(std::string account);

  // Durable when they return. Errors: kLimit, kNotFound, those of the store; then the lists are as before.
  async::Task<base::Result<>> PutListed(known::SenderLists::Entry entry);
  async::Task<base::Result<>> RemoveListed(std::string user, std::string sender);

 private:
  // Logs each part that cannot be written, and returns the last error.
  async::Task<base::Result<service::NextRun>> KeepNew();
  async::Task<base::Result<>> Keep(KnownSenders::Part part);
  async::Task<void> TellStopped(std::string account);
  async::Task<base::Result<>> KeepLists(known::SenderLists before);

  World world_;
  std::array<std::uint64_t, KnownSenders::kParts.size()> kept_{};  // changes() when it was written last.
  async::TaskGroup background_;
};

}  // namespace filter
