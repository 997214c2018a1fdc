// ResolvConfResolver: asks the DNS servers of /etc/resolv.conf, also after the file has changed.
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "async/worker_pool.h"
#include "base/clock.h"
#include "base/guarded.h"
#include "net/resolver.h"

namespace net {

// The servers that a file in the format of resolv.conf(5) names, in its order: three at most, as the C library reads
// them. None, or no such file: the server on this machine.
std::vector<std::string> ReadResolvConf(const std::string& path);

// Networks change while a node runs: a VPN comes up, a lease brings other servers. The C library looks at the file
// before each question; this one does so once a second, while there are questions.
//
// Thread: any shard. Borrows the worker, which reads the file, and the clock. A question ends with the servers that it
// began with. A file that names something that is no server changes nothing, and is logged.
class ResolvConfResolver final : public Resolver {
 public:
  // Makes what asks these servers. Errors: one sentence that names the server.
  using Make = std::function<base::Result<std::unique_ptr<Resolver>>(const std::vector<std::string>& servers)>;
  struct World {
    async::WorkerPool* worker = nullptr;
    const base::Clock* clock = nullptr;
    std::string path = "/etc/resolv.conf";
  };
  static constexpr std::chrono::seconds kLooksEvery{1};

  // Reads the file. Errors: those of `make`, with the file's name.
  static base::Result<std::unique_ptr<ResolvConfResolver>> Open(World world, Make make);

  async::Task<base::Result<DnsAnswer>> LookUp(std::string name, DnsType type) override;

 private:
  ResolvConfResolver(World world, Make make) : world_(std::move(world)), make_(std::move(make)) {}
  bool AreNew(const std::vector<std::string>& servers);
  base::Result<> Use(const std::vector<std::string>& servers);
  async::Task<void> LookAtFile();

  const World world_;
  const Make make_;
  base::Guarded<std::vector<std::string>> servers_;
  base::Guarded<std::shared_ptr<Resolver>> inner_;  // Owners: this, and the questions that it was asked.
  std::atomic<base::SteadyTime> looked_at_;
};

}  // namespace net
