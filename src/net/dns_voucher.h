// DnsVoucher: whether a DNS server on this machine has checked the signatures of an answer (DNSSEC).
#pragma once

#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/ip/udp.hpp>

#include "async/asio.h"
#include "async/worker_pool.h"
#include "base/clock.h"
#include "base/result.h"
#include "net/resolver.h"

namespace net {

// Whose word counts.
struct VouchingServers {
  bool may_vouch = true;               // False: nobody is asked, since the node's resolver checks signatures itself.
  std::vector<std::string> servers{};  // As UnboundOptions::server; empty: those of /etc/resolv.conf.
  friend bool operator==(const VouchingServers&, const VouchingServers&) = default;
};

// libunbound says nothing of what the server behind it has checked. So this asks the server again, which has the answer
// in its cache, and looks at the flag AD (RFC 4035 §3.2.3, RFC 6840 §5.7). Its word counts only if all servers that the
// machine asks are on loopback, where nobody else can speak for them; so does the C library of OpenBSD.
//
// Thread: one shard. Borrows the worker, which reads resolv.conf, and the clock.
class DnsVoucher {
 public:
  struct World {
    async::WorkerPool* worker = nullptr;
    const base::Clock* clock = nullptr;
    std::string path = "/etc/resolv.conf";
  };
  static constexpr std::chrono::seconds kAnswersWithin{2};
  static constexpr std::chrono::seconds kLooksEvery{10};

  DnsVoucher(World world, VouchingServers servers) : world_(std::move(world)), whose_(std::move(servers)) {}
  // For questions from now on.
  void SetServers(VouchingServers servers);

  // `name` in A-labels. False also where no server can vouch. kIo: all that can have failed, or were silent.
  async::Task<base::Result<bool>> Vouches(std::string name, DnsType type);
  // Why it vouches for nothing, for people. Empty: it does, or need not.
  async::Task<std::string> WhyNot();

 private:
  // None: one of them is elsewhere, or nobody is to be asked.
  async::Task<std::vector<asio::ip::udp::endpoint>> FindServers();
  async::Task<void> LookAtFile();

  World world_;
  VouchingServers whose_;
  std::vector<std::string> of_file_;
  base::SteadyTime looked_at_{};
};

}  // namespace net
