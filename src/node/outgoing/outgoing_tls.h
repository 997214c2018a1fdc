// OutgoingTls: what other domains ask of TLS, kept over restarts, and the reports that they get of it.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "async/asio.h"
#include "base/clock.h"
#include "base/metrics.h"
#include "base/result.h"
#include "deliver/tls_policy/policies.h"
#include "deliver/tls_policy/report_sender.h"
#include "gateway/client.h"
#include "net/dns_voucher.h"
#include "net/resolver.h"
#include "node/config/config.h"
#include "service/service.h"
#include "store/mail_store.h"

namespace node {

deliver::tls_policy::PoliciesOptions TlsPoliciesOf(const NodeConfig& config);
net::VouchingServers VouchingServersOf(const NodeConfig& config);
// Why DANE protects no outgoing mail though it is on, and what to do; empty: it does, or it is off. Waits for a DNS
// server on this machine.
std::string WhyNoDane(const NodeConfig& config);

// Thread: the node's shard. Await Stop() after its jobs have ended, while the store still runs.
class OutgoingTls {
 public:
  // All borrowed.
  struct World {
    async::Executor executor;
    net::Resolver* resolver = nullptr;
    const base::Clock* clock = nullptr;
    base::MetricsRegistry* metrics = nullptr;
    gateway::Client* mail = nullptr;
    store::MailStore* store = nullptr;
    async::WorkerPool* worker = nullptr;  // Reads small files.
    net::http::Connector connect;
    // Of a cluster each node keeps its own policies, and reports of its own connections.
    std::function<bool()> is_in_cluster;
    std::string report_mark;                                                // As in Reporter.
    std::function<std::string(const std::string& receiving_ip)> source_of;  // Likewise.
  };
  // A node that dies forgets at most the policies and the counts for reports of this time.
  static constexpr std::chrono::minutes kSavedEvery{60};

  OutgoingTls(const NodeConfig& config, World world);

  std::vector<service::Job> Jobs();
  async::Task<void> Stop();
  // For connections from now on.
  void SetOptions(const deliver::tls_policy::PoliciesOptions& options, const net::VouchingServers& servers) {
    policies_.SetOptions(options);
    voucher_.SetServers(servers);
  }

  deliver::tls_policy::Policies* policies() { return &policies_; }
  // As WhyNoDane(), at most a minute old. It does not wait.
  const std::string& why_no_dane() const { return why_no_dane_; }

  // Where a node alone keeps something, and where one of a cluster does.
  struct Kept {
    const char* site_value;
    const char* file;
  };

 private:
  async::Task<base::Result<service::NextRun>> SendReports();
  async::Task<base::Result<service::NextRun>> CheckDane();
  async::Task<void> Load();
  async::Task<base::Result<service::NextRun>> SavePolicies();
  async::Task<base::Result<std::string>> Read(const Kept* kept);
  async::Task<base::Result<>> Write(const Kept* kept, std::string text);
  async::Task<base::Result<service::NextRun>> SaveReports();
  async::Task<base::Result<>> Post(std::string host, std::string path, std::string file);
  async::Task<base::Result<>> Submit(std::string to, std::string text);

  World world_;
  const std::string contact_;
  const std::string data_folder_;
  const bool is_dev_;
  std::string why_no_dane_;
  net::DnsVoucher voucher_;
  const net::http::HttpsTransport https_;
  deliver::tls_policy::Policies policies_;
  deliver::tls_policy::ReportSender reports_;
  std::uint64_t saved_version_ = 0;
  bool are_reports_loaded_ = false;
  bool has_saved_reports_ = false;
};

}  // namespace node
