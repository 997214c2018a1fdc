#include "deliver/tls_policy/report_sender.h"

#include <utility>
#include <vector>

#include "base/bytes.h"
#include "base/log.h"
#include "deliver/tls_policy/report_mail.h"
#include "mail/mime/gzip_part.h"

namespace deliver::tls_policy {
namespace {

constexpr std::uint8_t kVersion = 1;
constexpr std::size_t kWaitingBytesMax = 6u << 20;  // With what is counted less than a value of the site may have.

std::chrono::sys_days DayOf(base::WallTime time) {
  return std::chrono::floor<std::chrono::days>(time);
}

}  // namespace

ReportSender::ReportSender(World world, Reporter reporter)
    : world_(std::move(world)),
      reporter_(std::move(reporter)),
      random_(base::SecureRandom64()),
      day_(DayOf(world_.clock->WallNow())) {}

async::Task<void> ReportSender::Look() {
  const base::WallTime now = world_.clock->WallNow();
  if (DayOf(now) != day_) EndDay(std::exchange(day_, DayOf(now)), world_.reports);
  // Each stays in the list until it is sent: whoever saves meanwhile has it.
  for (auto pending = pending_.begin(); pending != pending_.end();) {
    if (pending->due > now) {
      ++pending;
      continue;
    }
    std::list<Pending> again = co_await Send(*pending);
    pending = pending_.erase(pending);
    pending_.splice(pending_.begin(), again);
  }
}

void ReportSender::EndDay(std::chrono::sys_days day, TlsReports* reports) {
  const base::WallTime due =
      world_.clock->WallNow() + std::chrono::seconds(random_.Below(std::chrono::seconds(kSpread).count()));
  for (TlsReport& report : reports->Take(reporter_, day, day + std::chrono::days(1) - std::chrono::seconds(1))) {
    pending_.push_back({.report = std::move(report), .due = due});
  }
}

async::Task<std::list<ReportSender::Pending>> ReportSender::Send(Pending pending) {
  std::list<Pending> again;
  const auto try_again = [&](Pending later, const base::Error& error) {
    if (auto next = Again(std::move(later), error)) again.push_back(*std::move(next));
  };
  std::vector<ReportTarget> targets;
  if (pending.target.has_value()) {
    targets.push_back(*pending.target);
  } else {
    const base::Result<net::DnsAnswer> record =
        co_await world_.resolver->LookUp("_smtp._tls." + pending.report.domain, net::DnsType::kTxt);
    if (!record.has_value()) {
      try_again(std::move(pending), record.error());
      co_return again;
    }
    targets = ReadReportTargets(record->records, kTargetsMax);
  }
  for (const ReportTarget& target : targets) {
    const base::Result<> sent = co_await SendTo(&target, &pending.report);
    if (sent.has_value()) {
      world_.sent->Add();
      continue;
    }
    Pending later = pending;
    later.target = target;
    try_again(std::move(later), sent.error());
  }
  co_return again;
}

async::Task<base::Result<>> ReportSender::SendTo(const ReportTarget* target, const TlsReport* report) {
  if (target->address.empty()) co_return co_await world_.post(target->host, target->path, mail::Gzip(report->json));
  co_return co_await world_.submit(target->address,
                                   ComposeReport(*report, reporter_, target->address, world_.clock->WallNow()));
}

std::optional<ReportSender::Pending> ReportSender::Again(Pending pending, const base::Error& error) const {
  pending.due = world_.clock->WallNow() + kFirstRetryAfter * (1 << pending.attempts);
  pending.attempts += 1;
  if (pending.attempts < kAttemptsMax) return pending;
  const ReportTarget target = pending.target.value_or(ReportTarget());
  base::LogWarning("tls_report_lost", {{"domain", pending.report.domain},
                                       {"to", target.address.empty() ? target.host + target.path : target.address},
                                       {"why", error.message()}});
  return std::nullopt;
}

std::string ReportSender::Save() const {
  std::string waiting;
  base::Encoder out(waiting);
  std::uint64_t count = 0;
  for (const Pending& pending : pending_) {
    if (waiting.size() > kWaitingBytesMax) break;
    count += 1;
    const ReportTarget target = pending.target.value_or(ReportTarget());
    for (const std::string* part : {&pending.report.domain, &pending.report.id, &pending.report.json, &target.address,
                                    &target.host, &target.path}) {
      out.Text(*part);
    }
    out.I64(pending.report.begin);
    out.I64(pending.report.end);
    out.Varint(pending.attempts);
    out.I64(base::MicrosOf(pending.due));
  }
  std::string text;
  base::Encoder head(text);
  head.U8(kVersion);
  head.I64(day_.time_since_epoch().count());
  head.Varint(count);
  return text + waiting + world_.reports->Save();
}

void ReportSender::Load(std::string_view saved) {
  base::Decoder in(saved);
  if (in.U8() != kVersion) return;
  const std::chrono::sys_days day{std::chrono::days(in.I64())};
  const std::uint64_t count = in.Varint();
  for (std::uint64_t i = 0; i < count && in.ok(); ++i) {
    Pending pending;
    ReportTarget target;
    for (std::string* part : {&pending.report.domain, &pending.report.id, &pending.report.json, &target.address,
                              &target.host, &target.path}) {
      *part = in.Text();
    }
    pending.report.begin = in.I64();
    pending.report.end = in.I64();
    pending.attempts = static_cast<std::uint32_t>(in.Varint() % kAttemptsMax);
    pending.due = base::WallTimeOf(in.I64());
    if (target != ReportTarget()) pending.target = std::move(target);
    if (in.ok()) pending_.push_back(std::move(pending));
  }
  if (!in.ok()) return;
  if (day == day_) return world_.reports->Load(in.Rest());
  TlsReports earlier;
  earlier.Load(in.Rest());
  EndDay(day, &earlier);
}

}  // namespace deliver::tls_policy
