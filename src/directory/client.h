// Client: asks one directory server from a shard, over a few connections, and never waits for it for long.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "async/worker_pool.h"
#include "base/clock.h"
#include "base/guarded.h"
#include "directory/connection.h"

namespace directory {

// After the server has failed, all calls fail at once for a second, so that sessions do not queue up behind it.
//
// Thread: one shard; the connections are used on the client's own workers. Borrows the clock.
// Errors: kBusy alone, whatever the cause, with a sentence that names the server and the cause.
class Client {
 public:
  static constexpr std::size_t kConnections = 8;

  // `settings` as for Connect().
  Client(Settings settings, const base::Clock* clock) : settings_(std::move(settings)), clock_(clock) {}

  async::Task<base::Result<Entry>> Find(std::string address, Wanted wanted);
  async::Task<base::Result<std::optional<std::string>>> FindAddress(UserId id);
  async::Task<base::Result<bool>> CheckPassword(User user, std::string password);

  const Settings& settings() const { return settings_; }
  // Why the last call failed; empty if it succeeded.
  const std::string& failure() const { return failure_; }

 private:
  template <class T>
  async::Task<base::Result<T>> Ask(std::function<base::Result<T>(Connection*)> question);
  template <class T>
  base::Result<T> AskOnWorker(const std::function<base::Result<T>(Connection*)>& question, net::SocketBreaker* breaker);
  void NoteFailure(const base::Error& error);

  const Settings settings_;
  const base::Clock* clock_;
  std::string failure_;
  base::SteadyTime rests_until_;
  base::SteadyTime next_warning_;
  base::Guarded<std::vector<std::unique_ptr<Connection>>> idle_;
  async::WorkerPool workers_{{.name = "directory", .threads = kConnections, .jobs_max = 1000}};  // Ends first.
};

}  // namespace directory
