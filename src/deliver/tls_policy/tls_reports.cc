#include "deliver/tls_policy/tls_reports.h"

#include <algorithm>
#include <array>
#include <chrono>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <fmt/format.h>

#include "base/clock.h"
#include "base/utc_time.h"

namespace deliver::tls_policy {
namespace {

namespace json = boost::json;

constexpr std::uint8_t kKinds = 3;

void WriteTexts(const std::vector<std::string>& texts, base::Encoder* out) {
  out->Varint(texts.size());
  for (const std::string& text : texts) out->Text(text);
}

std::vector<std::string> ReadTexts(base::Decoder* in) {
  std::vector<std::string> texts;
  const std::uint64_t count = in->Varint();
  for (std::uint64_t i = 0; i < count && in->ok(); ++i) texts.emplace_back(in->Text());
  return texts;
}

std::string_view TypeOf(AppliedPolicy::Kind kind) {
  constexpr std::array<std::string_view, kKinds> kTypes = {"no-policy-found", "tlsa", "sts"};
  return kTypes.at(static_cast<std::size_t>(kind));
}

json::array ToJson(const std::vector<std::string>& texts) {
  json::array array;
  for (const std::string& text : texts) array.emplace_back(text);
  return array;
}

json::object ToJson(const AppliedPolicy& policy, const std::string& domain) {
  json::object object{{"policy-type", TypeOf(policy.kind)}};
  if (!policy.lines.empty()) object["policy-string"] = ToJson(policy.lines);
  object["policy-domain"] = domain;
  if (!policy.mx.empty()) object["mx-host"] = ToJson(policy.mx);
  return object;
}

std::string TimeText(std::int64_t seconds) {
  return base::FormatUtc(std::chrono::sys_seconds(std::chrono::seconds(seconds)));
}

}  // namespace

void TlsReports::Add(const std::string& domain, TlsSessionEnd end) {
  Counts* const counts = CountsOf(std::move(end.policy), &domains_.Touch(domain));
  if (counts == nullptr) return;
  if (end.failure.empty()) {
    counts->succeeded += 1;
    return;
  }
  counts->failed += 1;
  Failure failure(std::string(end.failure), {std::move(end.host), std::move(end.ip)});
  if (counts->failures.size() < kFailuresMax || counts->failures.contains(failure)) counts->failures[failure] += 1;
}

TlsReports::Counts* TlsReports::CountsOf(AppliedPolicy policy, std::vector<Counts>* policies) {
  const auto known = std::ranges::find(*policies, policy, &Counts::policy);
  if (known != policies->end()) return &*known;
  if (policies->size() >= kPoliciesMax) return nullptr;
  policies->push_back({.policy = std::move(policy)});
  return &policies->back();
}

std::string TlsReports::Save() {
  std::string text;
  base::Encoder out(text);
  domains_.EraseIf([&](const std::string& domain, const std::vector<Counts>& policies) {
    if (text.size() > kSavedBytesMax) return false;
    out.Text(domain);
    out.Varint(policies.size());
    for (const Counts& counts : policies) {
      out.U8(static_cast<std::uint8_t>(counts.policy.kind));
      WriteTexts(counts.policy.lines, &out);
      WriteTexts(counts.policy.mx, &out);
      out.Varint(counts.succeeded);
      out.Varint(counts.failed);
      out.Varint(counts.failures.size());
      for (const auto& [failure, count] : counts.failures) {
        for (const std::string* part : {&failure.first, &failure.second.first, &failure.second.second}) out.Text(*part);
        out.Varint(count);
      }
    }
    return false;
  });
  return text;
}

void TlsReports::Load(std::string_view saved) {
  base::Decoder in(saved);
  while (in.ok() && in.remaining() > 0) {
    const std::string domain(in.Text());
    const std::uint64_t policies = in.Varint();
    for (std::uint64_t i = 0; i < policies && in.ok(); ++i) {
      const Counts read = ReadCounts(&in);
      if (in.ok()) Add(domain, read);
    }
  }
}

TlsReports::Counts TlsReports::ReadCounts(base::Decoder* in) {
  const std::uint8_t kind = in->U8() % kKinds;
  Counts counts{.policy = {.kind = static_cast<AppliedPolicy::Kind>(kind)}};
  counts.policy.lines = ReadTexts(in);
  counts.policy.mx = ReadTexts(in);
  counts.succeeded = in->Varint();
  counts.failed = in->Varint();
  const std::uint64_t failures = in->Varint();
  for (std::uint64_t i = 0; i < failures && in->ok(); ++i) {
    std::string what(in->Text());
    std::string host(in->Text());
    std::string ip(in->Text());
    counts.failures[{std::move(what), {std::move(host), std::move(ip)}}] += in->Varint();
  }
  return counts;
}

void TlsReports::Add(const std::string& domain, const Counts& before) {
  Counts* const counts = CountsOf(before.policy, &domains_.Touch(domain));
  if (counts == nullptr) return;
  counts->succeeded += before.succeeded;
  counts->failed += before.failed;
  for (const auto& [failure, count] : before.failures) {
    const bool has_room = counts->failures.size() < kFailuresMax || counts->failures.contains(failure);
    if (has_room) counts->failures[failure] += count;
  }
}

std::vector<TlsReport> TlsReports::Take(const Reporter& reporter, base::WallTime begin, base::WallTime end) {
  std::vector<TlsReport> reports;
  domains_.EraseIf([&](const std::string& domain, const std::vector<Counts>& policies) {
    TlsReport report{
        .domain = domain, .id = {}, .begin = base::SecondsOf(begin), .end = base::SecondsOf(end), .json = {}};
    report.id = fmt::format("{}.{}{}{}@{}", report.begin, domain, reporter.mark.empty() ? "" : ".", reporter.mark,
                            reporter.organization);
    report.json = ToJson(domain, policies, reporter, report);
    reports.push_back(std::move(report));
    return true;
  });
  return reports;
}

// RFC 8460 §4.4.
std::string TlsReports::ToJson(const std::string& domain, const std::vector<Counts>& policies, const Reporter& reporter,
                               const TlsReport& report) {
  json::array all;
  for (const Counts& counts : policies) {
    json::object one{
        {"policy", tls_policy::ToJson(counts.policy, domain)},
        {"summary",
         {{"total-successful-session-count", counts.succeeded}, {"total-failure-session-count", counts.failed}}}};
    json::array failures;
    for (const auto& [failure, count] : counts.failures) {
      const auto& [kind, where] = failure;
      json::object detail{{"result-type", kind}, {"failed-session-count", count}};
      const std::string source = reporter.source_of ? reporter.source_of(where.second) : "";
      if (!source.empty()) detail["sending-mta-ip"] = source;
      if (!where.first.empty()) detail["receiving-mx-hostname"] = where.first;
      if (!where.second.empty()) detail["receiving-ip"] = where.second;
      failures.push_back(std::move(detail));
    }
    if (!failures.empty()) one["failure-details"] = std::move(failures);
    all.push_back(std::move(one));
  }
  return json::serialize(
      json::object{{"organization-name", reporter.organization},
                   {"date-range", {{"start-datetime", TimeText(report.begin)}, {"end-datetime", TimeText(report.end)}}},
                   {"contact-info", reporter.contact},
                   {"report-id", report.id},
                   {"policies", std::move(all)}});
}

}  // namespace deliver::tls_policy
