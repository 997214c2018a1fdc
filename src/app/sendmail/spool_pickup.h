// SpoolPickup: brings the mail that programs left in the spool folder to the node that it is part of.
//
// By SMTP, as `sendmail` does with a node that answers: the same rules hold for it. A mail is removed once the node has
// it. After a crash between the two it is sent again, byte for byte the same, and known again by that.
#pragma once

#include <atomic>
#include <chrono>
#include <map>
#include <string>

#include "app/sendmail/local_smtp.h"
#include "app/sendmail/spool_folder.h"
#include "async/asio.h"
#include "async/task_group.h"
#include "async/worker_pool.h"
#include "base/clock.h"
#include "net/listen_socket.h"
#include "node/config/config.h"

namespace app {

// Thread: Start() and Stop() on the node's shard. The folder is looked at, and SMTP spoken, on a thread of its own.
// Memory: one mail at a time.
class SpoolPickup {
 public:
  SpoolPickup(async::Executor executor, const base::Clock* clock, const node::NodeConfig& config);

  // Once the node serves.
  void Start() { tasks_.Spawn(Run()); }
  // Before the node stops: no further mail is begun. The one under way ends with the node's sessions.
  void BeginStop() { is_stopping_ = true; }
  async::Task<void> Stop();

 private:
  async::Task<void> Run();
  // What follows runs on the pool's thread.
  void TakeAll();
  void TakeIfDue(const std::string& name);
  // What keeps the mail here for now.
  base::Result<> Take(const std::string& name);
  // Sees to all who do not have the mail, so that the file can go.
  base::Result<> Settle(const std::string& name, const mail::LocalMail& mail, const Submission& submission);
  base::Result<> KeepAside(const std::string& name, std::string_view why);

  const base::Clock* clock_;
  SpoolFolder folder_;
  base::Result<net::ListenAddress> node_;
  std::string hostname_;
  std::uint64_t file_bytes_max_;
  std::chrono::seconds lifetime_;
  std::atomic<bool> is_stopping_ = false;
  bool is_unreadable_ = false;                     // The folder; told once.
  std::map<std::string, base::SteadyTime> later_;  // Those that the node did not take, and when they come again.
  async::TaskGroup tasks_;
  async::WorkerPool pool_;
};

}  // namespace app
