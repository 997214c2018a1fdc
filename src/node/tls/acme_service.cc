#include "node/tls/acme_service.h"

#include <functional>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "acme/dns_command.h"
#include "async/deadline.h"
#include "base/log.h"
#include "cluster/map/node_settings.h"
#include "cluster/member/member.h"

namespace node {
namespace {

constexpr std::chrono::milliseconds kBetweenAcmeUpdates{500};
// Each node has read a challenge by then, unless it is behind. A validation that fails over that is tried again.
constexpr auto kChallengeSpreadTime = 4 * kBetweenAcmeUpdates;
constexpr std::chrono::seconds kBetweenAcmeSteps{1};
constexpr std::chrono::seconds kAfterAcmeTrouble{5};
constexpr std::chrono::seconds kCaAnswersWithin{60};

class SiteValueStorage final : public acme::Storage {
 public:
  explicit SiteValueStorage(store::MailStore* store) : store_(store) {}

  async::Task<base::Result<Stamps>> List(std::string prefix) override {
    ASSIGN_OR_CO_RETURN(const std::vector<store::SiteValue> values, co_await store_->ListSiteValues(std::move(prefix)));
    Stamps stamps;
    for (const store::SiteValue& value : values) stamps[value.name] = value.stamp;
    co_return stamps;
  }
  async::Task<base::Result<std::string>> Get(std::string name) override {
    return store_->GetSiteValue(std::move(name));
  }
  async::Task<base::Result<>> Put(std::string name, std::string value) override {
    return store_->PutSiteValue(std::move(name), std::move(value));
  }
  async::Task<base::Result<>> Remove(std::string name) override { return store_->RemoveSiteValue(std::move(name)); }

 private:
  store::MailStore* const store_;
};

async::Task<base::Result<bool>> HasAddressInDns(net::Resolver* resolver, std::string name) {
  for (const net::DnsType type : {net::DnsType::kA, net::DnsType::kAaaa}) {
    ASSIGN_OR_CO_RETURN(const net::DnsAnswer answer, co_await resolver->LookUp(name, type));
    if (!answer.records.empty()) co_return true;
  }
  co_return false;
}

// Returns an empty string after a success, and after a failover or a busy index, which pass by themselves.
template <class T>
std::string AcmeTroubleOf(const base::Result<T>& result) {
  return result || cluster::member::MayPass(result.error()) ? "" : result.error().message();
}

void LogAcmeTrouble(const base::Error& error) {
  base::LogError("acme_stalled",
                 {{"why", error.message()}, {"do", "fix that; certificates are not renewed or installed until then"}});
}

std::string FailureText(const acme::Certificate& certificate, const std::string& id, std::string_view challenge) {
  const std::string advice = acme::AdviceFor(challenge);
  if (certificate.chain.empty()) return fmt::format("there is no certificate yet: {}; {}", certificate.error, advice);
  const std::string title = id == acme::kMainCertificate ? "the main certificate" : "the certificate for " + id;
  if (certificate.error.empty()) {
    return fmt::format("{} expires on {}, and nobody renews it: see `posthorn acme status`", title,
                       certificate.facts.last_day);
  }
  return fmt::format("{} expires on {}, and its last order failed: {}; {}", title, certificate.facts.last_day,
                     certificate.error, advice);
}

}  // namespace

AcmeService::AcmeService(World world, NodeConfig config, AcmeAccess access)
    : world_(std::move(world)),
      config_(std::move(config)),
      access_(std::move(access)),
      storage_(std::make_unique<SiteValueStorage>(world_.store)),
      state_(world_.executor, storage_.get()),
      installer_(world_.executor, &state_, world_.tls, world_.worker),
      renewer_(RenewerWorld()) {
  world_.reloader->Add("acme", [this](const NodeConfig& effective) -> base::Result<Reloader::Apply> {
    ASSIGN_OR_RETURN(AcmeAccess next, ReadAcmeAccess(effective));
    return [this, effective, next] {
      config_ = effective;
      access_ = next;
      installer_.NoteReload();
      Wake();
    };
  });
  world_.metrics->AddCallback("posthorn_acme_renewal_failing",
                              "ACME certificates that cannot be obtained, renewed or installed.",
                              [this] { return static_cast<double>(Warnings().size()); });
  installer_.AddTo(world_.public_routes);
}

acme::Renewer::World AcmeService::RenewerWorld() {
  const auto counter = [this](const char* labels) {
    return &world_.metrics->AddCounter("posthorn_acme_orders", "Attempts of this node to get a certificate.", labels);
  };
  return {.state = &state_,
          .responder = this,
          .clock = world_.clock,
          .transport = std::bind_front(&AcmeService::Send, this),
          .sleep = async::Sleep,
          .has_address = std::bind_front(HasAddressInDns, world_.resolver),
          .issued = counter("outcome=\"issued\""),
          .failed = counter("outcome=\"failed\"")};
}

std::vector<service::Job> AcmeService::Jobs() {
  return {{.name = "installation of certificates",
           .retry_max = kAfterAcmeTrouble,
           .trigger = &follow_now_,
           .log_failure = LogAcmeTrouble,
           .has_own_finding = true,
           .run = [this] { return Follow(); }},
          {.name = "renewal of certificates",
           .where = service::Where::kCoordinator,
           .retry_max = kAfterAcmeTrouble,
           .trigger = &renew_now_,
           .on_deposed = [this] { DropRenewals(); },
           .log_failure = LogAcmeTrouble,
           .has_own_finding = true,
           .run = [this] { return Renew(); }}};
}

void AcmeService::AddFindings(service::Findings* findings) const {
  service::AddFindings(service::FindingCode::kCertificateRenewalFailing, Warnings(), findings);
}

// A node that waits to join a cluster must stay empty.
async::Task<bool> AcmeService::IsInCharge() const {
  if (world_.has_replicas()) co_return world_.is_coordinator();
  const bool awaits_join = co_await world_.join_gate->AwaitsJoin();
  co_return !awaits_join && !world_.has_replicas();
}

std::vector<acme::Wanted> AcmeService::WantedNow() const {
  std::vector<std::string> hosts;
  if (const cluster::member::Member* const member = world_.cluster->member()) {
    const cluster::map::UserMap& map = member->map().map();
    for (const auto& [id, row] : map.nodes) {
      const bool is_other = id != member->self() && row.state != cluster::map::Node::State::kRemoved;
      if (is_other) hosts.push_back(cluster::map::HostNameOf(map, id));
    }
  }
  return WantedCertificatesOf(world_.with_managed_domains(config_), std::move(hosts));
}

std::vector<std::string> AcmeService::Warnings() const {
  std::vector<std::string> warnings;
  if (!is_on()) return warnings;
  for (const auto& [id, certificate] : state_.certificates()) {
    if (!acme::IsFailing(id, certificate, world_.clock->WallNow())) continue;
    warnings.push_back(FailureText(certificate, id, config_.acme_challenge));
  }
  const std::string& trouble = follow_trouble_.empty() ? renew_trouble_ : follow_trouble_;
  if (!trouble.empty()) warnings.push_back("certificates are not renewed or installed: " + trouble);
  return warnings;
}

async::Task<base::Result<service::NextRun>> AcmeService::Follow() {
  if (!is_on()) co_return service::NextRun::WhenWoken();
  const base::Result<> updated = co_await Update();
  follow_trouble_ = AcmeTroubleOf(updated);
  if (!follow_trouble_.empty()) co_return base::Error(updated.error());
  co_return service::NextRun::After(kBetweenAcmeUpdates);
}

async::Task<base::Result<service::NextRun>> AcmeService::Renew() {
  using service::NextRun;
  const bool is_in_charge = is_on() && co_await IsInCharge();
  if (!is_in_charge || !is_on()) {
    DropRenewals();
    co_return is_on() ? NextRun::After(kBetweenAcmeSteps) : NextRun::WhenWoken();
  }
  acme::Plan plan{.account = access_.account,
                  .challenge_type = config_.acme_challenge,
                  .profile = config_.acme_profile,
                  .certificates = WantedNow()};
  const base::Result<bool> has_worked = co_await renewer_.Step(std::move(plan));
  renew_trouble_ = AcmeTroubleOf(has_worked);
  if (has_worked) co_return *has_worked ? NextRun::AtOnce() : NextRun::After(kBetweenAcmeSteps);
  renewer_.ForgetForced();
  if (!renew_trouble_.empty()) co_return base::Error(has_worked.error());
  co_return NextRun::After(kAfterAcmeTrouble);
}

void AcmeService::DropRenewals() {
  renewer_.ForgetForced();
  renew_trouble_.clear();
}

// The operator has named the CA, so it may be on this machine.
async::Task<base::Result<net::http::Response>> AcmeService::Send(acme::Url url, net::http::Request request) {
  const bool is_in_charge = co_await IsInCharge();
  if (!is_in_charge || !is_on())
    co_return base::Error(base::Errc::kBusy, "this node has stopped ordering certificates");
  const net::http::HttpsTransport transport{
      .resolver = world_.resolver, .connect = world_.connect, .refuses_loopback = false, .answering = answering_};
  net::http::HttpsOptions options{
      .port = url.port, .client = {.timeout = kCaAnswersWithin}, .authorities = access_.authorities};
  co_return co_await net::http::SendHttps(&transport, std::move(url.host), std::move(request), std::move(options));
}

async::Task<base::Result<>> AcmeService::Publish(acme::Challenge challenge) {
  if (challenge.type == acme::kDns01) co_return co_await ChangeRecord("present", std::move(challenge));
  CO_RETURN_IF_ERROR(co_await state_.SetChallenge(std::move(challenge)));
  // The challenge is answered even if this fails over the certificate files, which Follow() tells.
  base::Ignore(co_await Update());
  if (world_.has_replicas()) co_await async::Sleep(kChallengeSpreadTime);
  co_return base::Result<>();
}

async::Task<void> AcmeService::Withdraw(acme::Challenge challenge) {
  if (challenge.type != acme::kDns01) {
    base::Ignore(co_await state_.SetChallenge(std::nullopt));  // Else the renewer's next step removes it.
    co_return;
  }
  const base::Result<> removed = co_await ChangeRecord("cleanup", challenge);
  if (removed) co_return;
  base::LogWarning("acme_cleanup_failed", {{"name", "_acme-challenge." + challenge.name},
                                           {"why", removed.error().message()},
                                           {"do", "remove the TXT record by hand, and fix acme.dns_command"}});
}

async::Task<base::Result<>> AcmeService::ChangeRecord(std::string action, acme::Challenge challenge) {
  return acme::RunDnsCommand(world_.worker, {config_.acme_dns_command, config_.acme_dns_command_timeout},
                             std::move(action), std::move(challenge));
}

}  // namespace node
