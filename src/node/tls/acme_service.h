// AcmeService: a node's part in ACME. Every node serves the certificates and answers the challenges; the coordinator,
// or a node alone, also orders. docs/design/mail-flow.md, "ACME"
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "acme/renewer.h"
#include "acme/state.h"
#include "async/asio.h"
#include "async/worker_pool.h"
#include "base/clock.h"
#include "base/metrics.h"
#include "cluster/member/cluster.h"
#include "net/failover.h"
#include "net/http/https.h"
#include "node/cluster/join_gate.h"
#include "node/config/reloader.h"
#include "node/tls/acme_config.h"
#include "node/tls/acme_installer.h"
#include "service/finding.h"
#include "service/service.h"
#include "store/mail_store.h"

namespace node {

// While acme.directory is empty it only waits for a reload.
//
// Thread: the node's shard. Borrows what the world names, and must stop before the outgoing side does.
class AcmeService final : public service::Service, private acme::Responder {
 public:
  struct World {
    async::Executor executor;
    const base::Clock* clock = nullptr;
    store::MailStore* store = nullptr;
    net::TlsContext* tls = nullptr;
    async::WorkerPool* worker = nullptr;
    base::MetricsRegistry* metrics = nullptr;
    Reloader* reloader = nullptr;
    net::http::Router* public_routes = nullptr;
    net::Resolver* resolver = nullptr;
    net::http::Connector connect;
    const cluster::member::Cluster* cluster = nullptr;
    JoinGate* join_gate = nullptr;
    std::function<bool()> has_replicas;
    std::function<bool()> is_coordinator;
    std::function<NodeConfig(const NodeConfig&)> with_managed_domains;
  };

  // Adds itself to the reloader, the metrics and the public routes.
  AcmeService(World world, NodeConfig config, AcmeAccess access);

  std::vector<service::Job> Jobs() override;
  void AddFindings(service::Findings* findings) const override;

  bool is_on() const { return !config_.acme_directory.empty(); }
  // Whether this node is the one that orders.
  async::Task<bool> IsInCharge() const;
  std::vector<acme::Wanted> WantedNow() const;
  acme::State& state() { return state_; }
  acme::Renewer& renewer() { return renewer_; }
  // Has the renewer look at once.
  void Wake() {
    follow_now_.Wake();
    renew_now_.Wake();
  }
  // Reads the state and puts it in force now.
  async::Task<base::Result<>> Update() { return installer_.Update(&config_); }

 private:
  acme::Renewer::World RenewerWorld();
  // Returns the failing certificates, and what is wrong on this node. The metric is their number.
  std::vector<std::string> Warnings() const;

  async::Task<base::Result<service::NextRun>> Follow();
  async::Task<base::Result<service::NextRun>> Renew();
  void DropRenewals();
  async::Task<base::Result<net::http::Response>> Send(acme::Url url, net::http::Request request);

  // --- acme::Responder ---
  async::Task<base::Result<>> Publish(acme::Challenge challenge) override;
  async::Task<void> Withdraw(acme::Challenge challenge) override;
  async::Task<base::Result<>> ChangeRecord(std::string action, acme::Challenge challenge);

  const World world_;
  // This copy changes in the same moment as the certificates of a reload, which the node's own does not.
  NodeConfig config_;
  AcmeAccess access_;
  // Owners: this and the transport of each request.
  const std::shared_ptr<net::AddressMemory> answering_ = std::make_shared<net::AddressMemory>();
  const std::unique_ptr<acme::Storage> storage_;
  acme::State state_;
  AcmeInstaller installer_;
  acme::Renewer renewer_;
  std::string follow_trouble_;  // Empty: none; likewise below.
  std::string renew_trouble_;
  service::Trigger follow_now_;
  service::Trigger renew_now_;
};

}  // namespace node
