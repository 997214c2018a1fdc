#include "node/outgoing/outgoing_tls.h"

#include <filesystem>
#include <fstream>
#include <utility>

#include "async/deadline.h"
#include "async/run_to_end.h"
#include "base/log.h"
#include "base/random.h"
#include "base/replace_file.h"
#include "deliver/tls_policy/report_mail.h"
#include "node/config/settings.h"
#include "node/outgoing/outgoing_metrics.h"
#include "queue/own_mail.h"

namespace node {

namespace tls_policy = deliver::tls_policy;

namespace {

// Site values: docs/design/storage.md, "Site values"
constexpr OutgoingTls::Kept kPolicies{.site_value = "mta-sts/policies", .file = "mta-sts-policies"};
constexpr OutgoingTls::Kept kReports{.site_value = "tls/reports", .file = "tls-reports"};
constexpr std::uint64_t kFileBytesMax = 64u << 20;
// With a report, for all that a server of the web may do with it.
constexpr std::chrono::seconds kPostMax{60};
constexpr std::chrono::minutes kTlsJobsEvery{1};

void LogUnsavedStsPolicies(const base::Error& error) {
  base::LogInfo("mta_sts_unsaved", {{"why", error.message()}});
}

void LogUnsavedTlsReports(const base::Error& error) {
  base::LogInfo("tls_reports_unsaved", {{"why", error.message()}});
}

base::Result<std::string> ReadKeptFile(const std::string& path) {
  std::error_code error;
  const std::uintmax_t size = std::filesystem::file_size(path, error);
  if (error || size > kFileBytesMax) return base::Error(base::Errc::kNotFound, path + " is missing, or too large");
  std::string bytes(size, '\0');
  std::ifstream file(path, std::ios::binary);
  if (!file.read(bytes.data(), std::ssize(bytes))) return base::Error(base::Errc::kIo, "cannot read " + path);
  return bytes;
}

}  // namespace

tls_policy::PoliciesOptions TlsPoliciesOf(const NodeConfig& config) {
  return {.dane = config.deliver_dane, .mta_sts = config.deliver_mta_sts, .reports = config.deliver_tls_reports};
}

net::VouchingServers VouchingServersOf(const NodeConfig& config) {
  return {.may_vouch = !config.dns_validate && !config.dns_from_root, .servers = config.dns_servers};
}

namespace {

async::Task<base::Result<std::string>> WhyNoDaneWith(net::DnsVoucher* voucher) {
  const std::string why = co_await voucher->WhyNot();
  if (why.empty()) co_return why;
  co_return "has no effect: " + why + "; install unbound here and let /etc/resolv.conf name 127.0.0.1";
}

}  // namespace

std::string WhyNoDane(const NodeConfig& config) {
  if (!config.deliver_dane || config.dev) return {};
  const base::SystemClock clock;
  async::Shard shard("dns voucher");
  async::WorkerPool worker({.name = "dns files"});
  net::DnsVoucher voucher({.worker = &worker, .clock = &clock}, VouchingServersOf(config));
  return async::RunToEnd(&shard, WhyNoDaneWith(&voucher)).value_or("");
}

OutgoingTls::OutgoingTls(const NodeConfig& config, World world)
    : world_(std::move(world)),
      contact_(ReportContactOf(config)),
      data_folder_(config.data_folder),
      is_dev_(config.dev),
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
      reports_({.resolver = world_.resolver,
                .clock = world_.clock,
                .reports = policies_.reports(),
                .submit = [this](std::string to, std::string text) { return Submit(std::move(to), std::move(text)); },
                .post = [this](std::string host, std::string path,
                               std::string file) { return Post(std::move(host), std::move(path), std::move(file)); },
                .sent = &world_.metrics->AddCounter("posthorn_tls_reports_sent",
                                                    "TLS reports (TLSRPT) sent to other domains.")},
               {.organization = config.HostName(),
                .contact = contact_,
                .mark = world_.report_mark,
                .source_of = world_.source_of}) {}

std::vector<service::Job> OutgoingTls::Jobs() {
  std::vector<service::Job> jobs{{.name = "TLS reports", .run = [this] { return SendReports(); }},
                                 {.name = "saving MTA-STS policies",
                                  .first_after = kSavedEvery,
                                  .retry_min = kTlsJobsEvery,
                                  .retry_max = kSavedEvery,
                                  .log_failure = LogUnsavedStsPolicies,
                                  .run = [this] { return SavePolicies(); }},
                                 {.name = "saving TLS reports",
                                  .first_after = kSavedEvery,
                                  .retry_min = kTlsJobsEvery,
                                  .retry_max = kSavedEvery,
                                  .log_failure = LogUnsavedTlsReports,
                                  .run = [this] { return SaveReports(); }}};
  if (!is_dev_) jobs.push_back({.name = "DANE check", .run = [this] { return CheckDane(); }});
  return jobs;
}

async::Task<void> OutgoingTls::Stop() {
  co_await policies_.Stop();
  if (const auto saved = co_await SavePolicies(); !saved) LogUnsavedStsPolicies(saved.error());
  if (const auto saved = co_await SaveReports(); !saved) LogUnsavedTlsReports(saved.error());
}

async::Task<base::Result<service::NextRun>> OutgoingTls::SendReports() {
  if (!are_reports_loaded_) co_await Load();
  co_await reports_.Look();
  co_return service::NextRun::After(kTlsJobsEvery);
}

async::Task<base::Result<service::NextRun>> OutgoingTls::CheckDane() {
  base::Result<std::string> why = std::string();
  if (policies_.options().dane) why = co_await WhyNoDaneWith(&voucher_);
  why_no_dane_ = why.value_or("");
  co_return service::NextRun::After(kTlsJobsEvery);
}

async::Task<void> OutgoingTls::Load() {
  base::Result<std::string> saved = co_await Read(&kPolicies);
  // Of the time when the first node was alone.
  if (!saved.has_value() && world_.is_in_cluster()) saved = co_await world_.store->GetSiteValue(kPolicies.site_value);
  if (saved.has_value()) policies_.sts()->Load(*saved);
  const base::Result<std::string> counted = co_await Read(&kReports);
  has_saved_reports_ = counted.has_value() && !counted->empty();
  if (has_saved_reports_ && policies_.options().reports) reports_.Load(*counted);
  are_reports_loaded_ = true;
}

async::Task<base::Result<std::string>> OutgoingTls::Read(const Kept* kept) {
  if (!world_.is_in_cluster()) co_return co_await world_.store->GetSiteValue(kept->site_value);
  auto read = co_await world_.worker->Run([path = data_folder_ + "/" + kept->file] { return ReadKeptFile(path); });
  co_return read ? *std::move(read) : std::move(read).error();
}

async::Task<base::Result<>> OutgoingTls::Write(const Kept* kept, std::string text) {
  if (!world_.is_in_cluster()) co_return co_await world_.store->PutSiteValue(kept->site_value, std::move(text));
  auto written = co_await world_.worker->Run(
      [path = data_folder_ + "/" + kept->file, text = std::move(text)] { return base::ReplaceFile(path, text); });
  co_return written ? *std::move(written) : std::move(written).error();
}

// Not before those of the last run are here: they would be lost. Switched off, reports are forgotten.
async::Task<base::Result<service::NextRun>> OutgoingTls::SaveReports() {
  const bool is_on = policies_.options().reports;
  if (are_reports_loaded_ && (is_on || has_saved_reports_)) {
    has_saved_reports_ = is_on;
    CO_RETURN_IF_ERROR(co_await Write(&kReports, is_on ? reports_.Save() : std::string()));
  }
  co_return service::NextRun::After(kSavedEvery);
}

async::Task<base::Result<service::NextRun>> OutgoingTls::SavePolicies() {
  const std::uint64_t version = policies_.sts()->version();
  if (version != saved_version_) {
    CO_RETURN_IF_ERROR(co_await Write(&kPolicies, policies_.sts()->Save()));
    saved_version_ = version;
  }
  co_return service::NextRun::After(kSavedEvery);
}

async::Task<base::Result<>> OutgoingTls::Post(std::string host, std::string path, std::string file) {
  auto posted = co_await async::WithDeadline(
      tls_policy::PostFile(&https_, std::move(host), std::move(path), "application/tlsrpt+gzip", std::move(file)),
      kPostMax);
  if (!posted.has_value()) co_return std::move(posted).error();
  co_return *std::move(posted);
}

async::Task<base::Result<>> OutgoingTls::Submit(std::string to, std::string text) {
  queue::OwnMail own{.origin = mail::Origin::kTlsReport,
                     .sender = contact_,
                     .recipients = {{.address = std::move(to)}},
                     .now = world_.clock->WallNow(),
                     .text = std::move(text)};
  replog::BodyWriter writer = world_.mail->NewQueuedBody(queue::ClassOf(own.origin));
  ASSIGN_OR_CO_RETURN(queue::Notice notice, co_await queue::Originate(std::move(own), std::move(writer)));
  CO_RETURN_IF_ERROR(co_await world_.mail->Enqueue(std::move(notice.envelope), std::move(notice.body)));
  co_return base::Result<>();
}

}  // namespace node
