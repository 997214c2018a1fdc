// KnownClients: keeps, over restarts, from which networks accounts have logged in.
#pragma once

#include <chrono>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "async/worker_pool.h"
#include "base/result.h"

namespace auth {

struct KnownClient {
  std::string account;  // Canonical.
  std::string network;  // "192.0.2.0/24".
  std::chrono::sys_seconds last{};
};

// Format: docs/format/known-clients.md. A line is added when a client becomes known, and once a day while it stays so.
//
// Thread: one at a time; every call blocks on the disk. Nothing is flushed: a client whose line is lost is a stranger
// once more. Size: at most three lines for each of `clients_max`.
class KnownClientsFile {
 public:
  KnownClientsFile(std::string path, std::size_t clients_max) : path_(std::move(path)), clients_max_(clients_max) {}

  // Those seen since `oldest`, each once, the youngest last. Writes the file anew with them alone. A file that is
  // missing is empty, and a line that cannot be read is left out. Errors: what the system says.
  base::Result<std::vector<KnownClient>> Read(std::chrono::sys_seconds oldest);

  // The same without those of this account.
  base::Result<> Remove(std::string_view account);
  base::Result<> Add(const KnownClient& client);

 private:
  base::Result<> Replace(const std::vector<KnownClient>& clients);

  const std::string path_;
  const std::size_t clients_max_;
  std::size_t lines_ = 0;
  std::chrono::sys_seconds oldest_{};
};

// The file with a thread of its own, so that no login waits for the disk.
//
// Thread: Keep() from any. When the file cannot be written, the log says so once, and the node knows its clients until
// its end.
class KnownClients {
 public:
  KnownClients(std::string path, std::size_t clients_max);

  // At the start: blocks on the disk.
  std::vector<KnownClient> Read(std::chrono::sys_seconds oldest);
  void Keep(KnownClient client);
  // Returns when the file no longer names the account.
  async::Task<base::Result<>> Remove(std::string account);

 private:
  void Report(const base::Error* error);

  KnownClientsFile file_;
  bool has_failed_ = false;
  async::WorkerPool writer_;  // Ends before what its jobs use.
};

}  // namespace auth
