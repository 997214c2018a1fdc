// DnsLookup: what `posthorn dns --check` asks the network, for a command without a loop.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "async/asio.h"
#include "async/worker_pool.h"
#include "base/clock.h"
#include "base/result.h"
#include "net/resolver.h"
#include "node/config/config.h"
#include "node/dns/dns_check.h"
#include "node/dns/dns_records.h"

namespace app {

// Asks those whom the node of the configuration asks. Thread: one; calls block, no longer than the resolver's
// deadlines.
class DnsLookup {
 public:
  // Errors: one sentence that names the key or the file.
  static base::Result<std::unique_ptr<DnsLookup>> Make(const node::NodeConfig& config);

  // All at once, so that a network that is down is found out once and not for each record. In the order of `records`.
  std::vector<base::Result<net::DnsAnswer>> Ask(const std::vector<node::DnsRecord>& records);
  // What other servers make of `answers`, which Ask() gave for `records`. All at once, and in the same order.
  std::vector<node::DnsFinding> Check(const node::CheckedServer& server, const std::vector<node::DnsRecord>& records,
                                      const std::vector<base::Result<net::DnsAnswer>>& answers);
  // For CheckedServer::fetch_sts_policy. `config` outlives the task. Errors: kTimeout, and those of GetText().
  async::Task<base::Result<std::string>> FetchStsPolicy(const node::NodeConfig* config, std::string domain);

 private:
  DnsLookup() = default;

  asio::io_context context_{1};
  base::SystemClock clock_;
  async::WorkerPool worker_{{.name = "dns files"}};
  std::unique_ptr<net::Resolver> resolver_;  // Ends before what it borrows.
};

// Whether mail can leave: connects to `server` ("mx.example.org", "192.0.2.1:25") and says nothing there. A connection
// that is refused counts as something else; no answer, which also a network that is down gives, as unknown.
node::DnsFinding CheckWayOut(const std::string& server, const node::NodeConfig& config, DnsLookup* lookup);

}  // namespace app
