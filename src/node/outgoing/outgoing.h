// Outgoing: mail to other servers: the resolver, the courier and its workers.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "async/asio.h"
#include "async/worker_pool.h"
#include "base/clock.h"
#include "base/metrics.h"
#include "base/result.h"
#include "deliver/dispatcher.h"
#include "deliver/remote/dial.h"
#include "deliver/remote/next_hop_table.h"
#include "deliver/remote/recipient_callout.h"
#include "deliver/remote/remote_courier.h"
#include "deliver/remote/script_limit.h"
#include "deliver/reports/bounces.h"
#include "net/deadline_sweep.h"
#include "net/measured_resolver.h"
#include "net/resolver.h"
#include "node/addresses/callout_check.h"
#include "node/config/config.h"
#include "node/outgoing/outgoing_tls.h"
#include "queue/mail_queue.h"
#include "service/finding.h"
#include "service/service.h"

namespace node {

// What running deliveries and call-outs take from the configuration.
struct OutgoingLimits {
  deliver::DialOptions dial{};
  deliver::IpVersions ip_versions = deliver::IpVersions::kAny;
  std::uint32_t workers = 0;
  deliver::CalloutTimes callouts{};
  deliver::tls_policy::PoliciesOptions tls{};
  net::VouchingServers vouching{};
  deliver::ScriptLimit::Settings scripts{};
  friend bool operator==(const OutgoingLimits&, const OutgoingLimits&) = default;
};
OutgoingLimits OutgoingLimitsOf(const NodeConfig& config);

// Thread: the node's shard.
class Outgoing final : public service::Service {
 public:
  // What it stands on; all borrowed. The table may be replaced between two tasks, and connections made from then on
  // have the new settings.
  struct World {
    async::Executor executor;
    const NodeConfig* config = nullptr;  // A reload changes it in place.
    const base::Clock* clock = nullptr;
    base::MetricsRegistry* metrics = nullptr;
    queue::MailQueue* queue = nullptr;
    store::MailStore* store = nullptr;
    deliver::Bounces* notices = nullptr;
    const deliver::NextHopTable* table = nullptr;
    async::WorkerPool* worker = nullptr;      // Reads small files.
    std::unique_ptr<net::Resolver> resolver;  // Owned from here on. Null: that of MakeResolver.
    deliver::MailSigner* signer = nullptr;
    deliver::Forwarding* forwarding = nullptr;
    std::function<async::Task<base::Result<>>(const queue::Claim*)> confirm{};  // As in deliver::RemoteCourierWorld.
    gateway::Client* mail = nullptr;
    std::function<bool()> is_in_cluster{};  // These two as in OutgoingTls::World.
    std::string report_mark{};
    smtp::SubmissionLimit* rate_limits = nullptr;
    deliver::EnvelopeRecorder recorder{};
  };
  // Errors: one sentence that names the key of the configuration, or says what is missing.
  static base::Result<std::unique_ptr<Outgoing>> Make(World world);

  // Before Start(). Borrowed.
  void SetLateJudge(deliver::LateJudge* judge) { dispatcher_->SetLateJudge(judge); }
  void SetWithdrawn(deliver::held::WithdrawnRecipients withdrawn) { dispatcher_->SetWithdrawn(std::move(withdrawn)); }
  void SetKeepForHolds(deliver::KeepForHolds keep) { dispatcher_->SetKeepForHolds(std::move(keep)); }
  void Start() override;
  std::vector<service::Job> Jobs() override { return tls_->Jobs(); }
  void AddFindings(service::Findings* findings) const override;
  // For the next deliveries and call-outs.
  void SetLimits(const OutgoingLimits& limits);
  // For questions from now on.
  void SetResolver(std::shared_ptr<net::Resolver> resolver) { resolver_->Replace(std::move(resolver)); }
  // As those of deliver::Dispatcher.
  async::Task<void> Drain() { return dispatcher_->Drain(); }
  void Resume() { dispatcher_->Resume(); }
  // Gives back what is under way, says goodbye to idle connections.
  async::Task<void> Stop() override;

  deliver::tls_policy::Policies* tls_policies() { return tls_->policies(); }
  const deliver::RemoteCourier& courier() const { return *courier_; }
  // The one that is in force, also after SetResolver().
  net::Resolver* resolver() { return resolver_.get(); }
  // Connects as deliveries do, with their source addresses and timeout.
  net::http::Connector Connector();
  // What sessions ask of recipients of relay domains.
  smtp::RecipientCheck* recipient_check() { return &check_.value(); }

 private:
  Outgoing(const NodeConfig& config, World world);
  base::Result<> Prepare(const NodeConfig& config);
  deliver::RemoteCourierOptions CourierOptions(const NodeConfig& config);
  void MakeTls(const NodeConfig& config);
  void MakeCallouts(const NodeConfig& config, const deliver::RemoteCourierOptions& as_courier);

  World world_;
  bool is_scripted_ = false;  // The resolver is a test's, and nobody else is asked.
  std::unique_ptr<net::MeasuredResolver> resolver_;
  deliver::DialOptions dial_;
  std::chrono::seconds callout_deadline_;
  net::DeadlineSweep sweep_;
  // One thread, so that deliveries which need the same OAuth token wait for one request.
  async::WorkerPool token_worker_{{.name = "tokens"}};
  std::unique_ptr<OutgoingTls> tls_;
  std::unique_ptr<deliver::RemoteCourier> courier_;
  std::optional<deliver::ScriptLimit> script_limit_;
  std::unique_ptr<deliver::Dispatcher> dispatcher_;
  std::unique_ptr<deliver::RecipientCallout> callouts_;
  std::optional<CalloutCheck> check_;
};

}  // namespace node
