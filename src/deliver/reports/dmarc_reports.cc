#include "deliver/reports/dmarc_reports.h"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "base/log.h"
#include "base/random.h"
#include "filter/sender/dmarc/dmarc_counts.h"
#include "filter/sender/dmarc/dmarc_destinations.h"
#include "filter/sender/dmarc/dmarc_tree.h"
#include "queue/own_mail.h"

namespace deliver {

using base::Result;
using filter::sender::DmarcReport;
using filter::sender::ReportAddress;

namespace {

constexpr std::chrono::seconds kLookEvery{60};  // The clock may be set.
constexpr int kAttempts = 3;
constexpr std::chrono::minutes kAgainAfter{10};
// Every server writes at midnight: of a day's reports the first goes within an hour.
constexpr int kSpread = 24;
constexpr std::uint8_t kVersion = 1;
constexpr std::size_t kKeptBytesMax = 7u << 20;  // Of each period: a value of the site has 16 MiB.

void LogUnsavedDmarcCounts(const base::Error& error) {
  base::LogInfo("dmarc_counts_unsaved", {{"why", error.message()}});
}

}  // namespace

DmarcReports::DmarcReports(World world) : world_(std::move(world)) {}

void DmarcReports::SetSettings(DmarcReportSettings settings) {
  settings_ = std::move(settings);
  world_.tally->SetOn(settings_.is_on);
  settings_changed_.Wake();
}

std::vector<service::Job> DmarcReports::Jobs() {
  return {{.name = "DMARC reports", .trigger = &settings_changed_, .run = [this] { return SendWhatIsDue(); }},
          // Only the coordinator can write a value of the site, and the other nodes send it their counts.
          {.name = "saving DMARC counts",
           .where = service::Where::kCoordinator,
           .first_after = kKeptEvery,
           .retry_min = kLookEvery,
           .retry_max = kKeptEvery,
           .trigger = &period_changed_,
           .log_failure = LogUnsavedDmarcCounts,
           .run = [this] { return Keep(); }}};
}

async::Task<void> DmarcReports::Stop() {
  if (const auto kept = co_await Keep(); !kept) LogUnsavedDmarcCounts(kept.error());
}

async::Task<Result<service::NextRun>> DmarcReports::SendWhatIsDue() {
  if (!is_loaded_) co_await Load();
  if (!waiting_.counts.empty()) {
    const service::Duration left = next_attempt_ - world_.clock->SteadyNow();
    if (left.count() > 0) co_return service::NextRun::After(left);
    co_await SendWaiting();
    co_return service::NextRun::AtOnce();
  }
  const base::WallTime now = world_.clock->WallNow();
  begin_ = std::min(begin_, now);  // The clock may have been set back.
  const base::WallTime end = EndOfPeriod(begin_, settings_.every);
  if (now < end) co_return service::NextRun::After(std::min<base::WallTime::duration>(end - now, kLookEvery));
  // The tally is empty while reports are switched off.
  waiting_ = {.counts = world_.tally->Take(), .begin = std::exchange(begin_, now), .end = now};
  PlanSending();
  period_changed_.Wake();
  co_return service::NextRun::AtOnce();
}

void DmarcReports::PlanSending() {
  base::Random random(base::SecureRandom64());
  const std::chrono::milliseconds spread = std::chrono::milliseconds(settings_.every) / kSpread;
  const std::chrono::milliseconds delay(random.Below(static_cast<std::uint64_t>(spread.count()) + 1));
  next_attempt_ = world_.clock->SteadyNow() + delay;
  attempts_ = 0;
}

async::Task<void> DmarcReports::SendWaiting() {
  // Each stays here until it is sent: a stop keeps what is left.
  for (auto domain = waiting_.counts.begin(); domain != waiting_.counts.end();) {
    const Counts left = co_await Send({*domain}, waiting_.begin, waiting_.end);
    domain = left.empty() ? waiting_.counts.erase(domain) : std::next(domain);
  }
  attempts_ += 1;
  next_attempt_ = world_.clock->SteadyNow() + kAgainAfter;
  if (!waiting_.counts.empty()) {
    if (attempts_ < kAttempts) co_return;
    base::LogInfo("dmarc_reports_dropped",
                  {{"domains", waiting_.counts.size()}, {"why", "the DNS lookup of the report addresses failed"}});
  }
  waiting_ = {};
  period_changed_.Wake();
}

// ---- What outlives a restart ----

async::Task<void> DmarcReports::Load() {
  begin_ = world_.clock->WallNow();
  Result<std::string> kept;
  if (world_.get) kept = co_await world_.get();
  is_loaded_ = true;
  has_kept_ = kept && !kept->empty();
  if (!has_kept_ || !settings_.is_on) co_return;
  base::Decoder in(*kept);
  if (in.U8() != kVersion) co_return;
  const base::WallTime begin = base::WallTimeOf(in.I64());
  Period waiting{.begin = base::WallTimeOf(in.I64()), .end = base::WallTimeOf(in.I64())};
  waiting.counts = filter::sender::DecodeCounts(&in);
  const Counts counted = filter::sender::DecodeCounts(&in);
  if (!in.AtEnd()) co_return;  // Nobody could say what is missing.
  waiting_ = std::move(waiting);
  world_.tally->Load(counted);
  begin_ = std::min(begin_, begin);
  PlanSending();
}

async::Task<Result<service::NextRun>> DmarcReports::Keep() {
  // Saving before Load() would overwrite what the last run has left.
  if (world_.put && is_loaded_ && (settings_.is_on || has_kept_)) {
    has_kept_ = settings_.is_on;
    CO_RETURN_IF_ERROR(co_await world_.put(settings_.is_on ? Encoded() : std::string()));
  }
  co_return service::NextRun::After(kKeptEvery);
}

std::string DmarcReports::Encoded() const {
  std::string text;
  base::Encoder out(text);
  out.U8(kVersion);
  for (const base::WallTime time : {begin_, waiting_.begin, waiting_.end}) out.I64(base::MicrosOf(time));
  filter::sender::EncodeCounts(waiting_.counts, kKeptBytesMax, &text);
  filter::sender::EncodeCounts(world_.tally->counts(), kKeptBytesMax, &text);
  return text;
}

async::Task<DmarcReports::Counts> DmarcReports::Send(Counts counts, base::WallTime begin, base::WallTime end) {
  Counts left;
  for (auto& [domain, counted] : counts) {
    DmarcReport report{.domain = domain,
                       .reporter = settings_.hostname,
                       .contact = settings_.contact,
                       .id = base::RandomHex(8),
                       .begin = begin,
                       .end = end,
                       .counts = std::move(counted)};
    const Result<> sent = co_await SendReport(&report);
    if (!sent) left.emplace(domain, std::move(report.counts));
  }
  co_return left;
}

async::Task<Result<>> DmarcReports::SendReport(DmarcReport* report) {
  filter::sender::DmarcTree tree(world_.resolver);
  ASSIGN_OR_CO_RETURN(auto policy, co_await tree.At(report->domain));
  if (!policy.has_value() || policy->reports_to.empty()) co_return Result<>();
  ASSIGN_OR_CO_RETURN(
      const std::vector<ReportAddress> addresses,
      co_await filter::sender::FindReportAddresses(world_.resolver, report->domain, policy->reports_to));
  report->policy = *std::move(policy);
  for (const ReportAddress& address : addresses) {
    ASSIGN_OR_CO_RETURN(std::string text,
                        co_await world_.worker->Run([report, to = address.address, now = world_.clock->WallNow()] {
                          return filter::sender::WriteDmarcMail(*report, to, now);
                        }));
    if (address.bytes_max != 0 && text.size() > address.bytes_max) continue;
    const Result<> queued = co_await Queue(report, address.address, std::move(text));
    if (queued) continue;
    base::LogWarning("dmarc_report_not_queued", {{"domain", report->domain},
                                                 {"why", queued.error().message()},
                                                 {"do", "check the volume in `posthorn status`"}});
  }
  co_return Result<>();
}

async::Task<Result<>> DmarcReports::Queue(const DmarcReport* report, std::string to, std::string text) {
  queue::OwnMail own{.origin = mail::Origin::kDmarcReport,
                     .sender = report->contact,
                     .recipients = {{.address = to}},
                     .now = world_.clock->WallNow(),
                     .text = std::move(text)};
  if (world_.recipients_of) own.recipients = co_await world_.recipients_of(to);
  replog::BodyWriter writer = world_.queue->NewBody(queue::ClassOf(own.origin));
  ASSIGN_OR_CO_RETURN(queue::Notice notice, co_await queue::Originate(std::move(own), std::move(writer)));
  CO_RETURN_IF_ERROR(co_await world_.queue->Enqueue(std::move(notice.envelope), std::move(notice.body)));
  world_.sent->Add();
  base::LogInfo("dmarc_report_queued", {{"domain", report->domain}, {"to", to}});
  co_return Result<>();
}

base::WallTime EndOfPeriod(base::WallTime time, std::chrono::seconds every) {
  const auto seconds = std::chrono::floor<std::chrono::seconds>(time.time_since_epoch());
  return base::WallTime(seconds - seconds % every + every);
}

}  // namespace deliver
