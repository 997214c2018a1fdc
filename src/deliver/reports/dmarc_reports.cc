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

}  // namespace

DmarcReports::DmarcReports(World world)
    : world_(std::move(world)), changed_(world_.executor), background_(world_.executor, "DMARC reports") {}

void DmarcReports::SetSettings(DmarcReportSettings settings) {
  settings_ = std::move(settings);
  world_.tally->SetOn(settings_.is_on);
  changed_.NotifyAll();
}

void DmarcReports::Start() {
  background_.Spawn(Watch());
}

async::Task<void> DmarcReports::Stop() {
  co_await background_.Stop();
  co_await Keep();
}

async::Task<void> DmarcReports::Watch() {
  begin_ = world_.clock->WallNow();
  co_await Load();
  if (!waiting_.counts.empty()) co_await SendAll();
  for (;;) {
    const base::WallTime now = world_.clock->WallNow();
    begin_ = std::min(begin_, now);  // The clock may have been set back.
    const base::WallTime end = EndOfPeriod(begin_, settings_.every);
    if (now < end) {
      if (world_.clock->SteadyNow() - kept_at_ >= kKeptEvery) co_await Keep();
      co_await changed_.WaitFor(std::min<base::WallTime::duration>(end - now, kLookEvery));
      continue;
    }
    waiting_ = {.counts = world_.tally->Take(), .begin = std::exchange(begin_, now), .end = now};
    if (settings_.is_on) co_await SendAll();
  }
}

async::Task<void> DmarcReports::SendAll() {
  async::Notifier never(world_.executor);
  co_await Keep();
  base::Random random(base::SecureRandom64());
  const std::chrono::milliseconds spread = std::chrono::milliseconds(settings_.every) / kSpread;
  co_await never.WaitFor(std::chrono::milliseconds(random.Below(static_cast<std::uint64_t>(spread.count()) + 1)));
  for (int attempt = 0; attempt < kAttempts && !waiting_.counts.empty(); ++attempt) {
    if (attempt > 0) co_await never.WaitFor(kAgainAfter);
    // Each stays here until it is sent: a stop keeps what is left.
    for (auto domain = waiting_.counts.begin(); domain != waiting_.counts.end();) {
      const Counts left = co_await Send({*domain}, waiting_.begin, waiting_.end);
      domain = left.empty() ? waiting_.counts.erase(domain) : std::next(domain);
    }
  }
  if (!waiting_.counts.empty()) {
    base::LogInfo("dmarc_reports_dropped",
                  {{"domains", waiting_.counts.size()}, {"why", "the DNS lookup of the report addresses failed"}});
  }
  waiting_ = {};
  co_await Keep();
}

// ---- What outlives a restart ----

async::Task<void> DmarcReports::Load() {
  kept_at_ = world_.clock->SteadyNow();
  if (!world_.get) co_return;
  const Result<std::string> kept = co_await world_.get();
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
}

async::Task<void> DmarcReports::Keep() {
  kept_at_ = world_.clock->SteadyNow();
  // Not before what the last run has left is here: it would be lost.
  if (!world_.put || !is_loaded_ || (!settings_.is_on && !has_kept_)) co_return;
  has_kept_ = settings_.is_on;
  const Result<> kept = co_await world_.put(settings_.is_on ? Encoded() : std::string());
  if (!kept) base::LogInfo("dmarc_counts_unsaved", {{"why", kept.error().message()}});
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
