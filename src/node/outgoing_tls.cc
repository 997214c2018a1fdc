#include "node/outgoing_tls.h"

#include <utility>

#include "async/deadline.h"
#include "async/run_to_end.h"
#include "base/log.h"
#include "base/random.h"
#include "deliver/tls_policy/report_mail.h"
#include "node/outgoing_metrics.h"
#include "node/settings.h"

namespace node {

namespace tls_policy = deliver::tls_policy;

namespace {

// A site value (docs/decisions/0036-site-values.md).
constexpr const char* kPoliciesName = "mta-sts/policies";
constexpr const char* kReportsName = "tls/reports";
// With a report, for all that a server of the web may do with it.
constexpr std::chrono::seconds kPostMax{60};

}  // namespace

tls_policy::PoliciesOptions TlsPoliciesOf(const NodeConfig& config) {
  return {.dane = config.deliver_dane, .mta_sts = config.deliver_mta_sts, .reports = config.deliver_tls_reports};
}

net::VouchingServers VouchingServersOf(const NodeConfig& config) {
  return {.may_vouch = !config.dns_validate && !config.dns_from_root, .servers = config.dns_servers};
}

namespace {

async::Task<std::string> WhyNoDaneWith(net::DnsVoucher* voucher) {
  const std::string why = co_await voucher->WhyNot();
  if (why.empty()) co_return why;
  co_return "has no effect: " + why + "; install unbound here and let /etc/resolv.conf name 127.0.0.1";
}

async::Task<base::Result<std::string>> AskAlone(net::DnsVoucher* voucher) {
  co_return co_await WhyNoDaneWith(voucher);
}

}  // namespace

std::string WhyNoDane(const NodeConfig& config) {
  if (!config.deliver_dane || config.dev) return {};
  const base::SystemClock clock;
  async::Shard shard("dns voucher");
  async::WorkerPool worker({.name = "dns files"});
  net::DnsVoucher voucher({.worker = &worker, .clock = &clock}, VouchingServersOf(config));
  return async::RunToEnd(&shard, AskAlone(&voucher)).value_or("");
}

async::Task<std::string> OutgoingTls::WhyNoDane() {
  if (!policies_.options().dane) co_return std::string();
  co_return co_await WhyNoDaneWith(&voucher_);
}

OutgoingTls::OutgoingTls(const NodeConfig& config, World world)
    : world_(std::move(world)),
      contact_(PostmasterOf(config)),
      voucher_({.worker = world_.worker, .clock = world_.clock}, VouchingServersOf(config)),
      https_{.resolver = world_.resolver, .connect = world_.connect, .refuses_loopback = !config.dev},
      policies_(
          {.executor = world_.executor,
           .resolver = world_.resolver,
           .clock = world_.clock,
           .https = https_,
           .metrics = AddTlsPolicyMetrics(world_.metrics),
           .vouches = [this](std::string name, net::DnsType type) { return voucher_.Vouches(std::move(name), type); }},
          TlsPoliciesOf(config)),
      reports_({.executor = world_.executor,
                .resolver = world_.resolver,
                .clock = world_.clock,
                .reports = policies_.reports(),
                .submit = [this](std::string to, std::string text) { return Submit(std::move(to), std::move(text)); },
                .post = [this](std::string host, std::string path,
                               std::string file) { return Post(std::move(host), std::move(path), std::move(file)); },
                .sent = &world_.metrics->AddCounter("posthorn_tls_reports_sent",
                                                    "Reports to other domains of how TLS with their servers went.")},
               {.organization = config.HostName(), .contact = contact_}),
      background_(world_.executor, "TLS policies") {}

void OutgoingTls::Start() {
  background_.Spawn(KeepPolicies());
}

async::Task<void> OutgoingTls::Stop() {
  co_await background_.Stop();
  co_await reports_.Stop();
  co_await policies_.Stop();
  co_await SavePolicies();
  co_await SaveReports();
}

async::Task<void> OutgoingTls::KeepPolicies() {
  const base::Result<std::string> saved = co_await world_.store->GetSiteValue(kPoliciesName);
  if (saved.has_value()) policies_.sts()->Load(*saved);
  const base::Result<std::string> counted = co_await world_.store->GetSiteValue(kReportsName);
  has_saved_reports_ = counted.has_value() && !counted->empty();
  if (has_saved_reports_ && policies_.options().reports) reports_.Load(*counted);
  are_reports_loaded_ = true;
  reports_.Start();
  for (;;) {
    co_await async::Sleep(kSavedEvery);
    co_await SavePolicies();
    co_await SaveReports();
  }
}

// Not before those of the last run are here: they would be lost. Switched off, reports are forgotten.
async::Task<void> OutgoingTls::SaveReports() {
  const bool is_on = policies_.options().reports;
  if (!are_reports_loaded_ || (!is_on && !has_saved_reports_)) co_return;
  has_saved_reports_ = is_on;
  const base::Result<> saved =
      co_await world_.store->PutSiteValue(kReportsName, is_on ? reports_.Save() : std::string());
  if (!saved.has_value()) base::LogInfo("tls_reports_unsaved", {{"why", saved.error().message()}});
}

async::Task<void> OutgoingTls::SavePolicies() {
  const std::uint64_t version = policies_.sts()->version();
  if (version == saved_version_) co_return;
  const base::Result<> saved = co_await world_.store->PutSiteValue(kPoliciesName, policies_.sts()->Save());
  if (saved.has_value()) {
    saved_version_ = version;
  } else {
    base::LogInfo("mta_sts_unsaved", {{"why", saved.error().message()}});
  }
}

async::Task<base::Result<>> OutgoingTls::Post(std::string host, std::string path, std::string file) {
  auto posted = co_await async::WithDeadline(
      tls_policy::PostFile(&https_, std::move(host), std::move(path), "application/tlsrpt+gzip", std::move(file)),
      kPostMax);
  if (!posted.has_value()) co_return std::move(posted).error();
  co_return *std::move(posted);
}

async::Task<base::Result<>> OutgoingTls::Submit(std::string to, std::string text) {
  mail::Envelope envelope;
  envelope.id = base::RandomHex(8);
  envelope.sender = contact_;
  envelope.recipients.push_back({.address = std::move(to), .notify = mail::kNotifyNever});
  envelope.protocol = tls_policy::kReportProtocol;
  envelope.received = world_.clock->WallNow();
  replog::BodyWriter writer = world_.queue->NewBody(envelope.cls);
  CO_RETURN_IF_ERROR(co_await writer.Write(text));
  ASSIGN_OR_CO_RETURN(replog::Body body, co_await writer.Finish());
  CO_RETURN_IF_ERROR(co_await world_.queue->Enqueue(std::move(envelope), std::move(body)));
  co_return base::Result<>();
}

}  // namespace node
