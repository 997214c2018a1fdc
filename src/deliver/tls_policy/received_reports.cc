#include "deliver/tls_policy/received_reports.h"

#include <algorithm>
#include <array>
#include <vector>

#include <boost/json/parse.hpp>
#include <fmt/format.h>

#include "base/base64.h"
#include "mail/ascii.h"
#include "mail/mime/gzip_part.h"
#include "mail/mime/mime.h"
#include "mail/text/charset.h"
#include "mail/text/text.h"

namespace deliver::tls_policy {
namespace {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;

// More than any server has in a day, and so few that no sum of them overflows.
constexpr std::uint64_t kSessionsMax = 1'000'000'000'000;

struct OnePolicy {
  ReceivedReports::Source source;
  ReceivedReports::Sum sum;
};

// Null where `value` is no object, or has no such member.
const json::value* MemberOf(const json::value* value, std::string_view name) {
  const json::object* const object = value == nullptr ? nullptr : value->if_object();
  return object == nullptr ? nullptr : object->if_contains(name);
}

std::string TextIn(const json::value* value, std::string_view name) {
  const json::value* const text = MemberOf(value, name);
  if (text == nullptr || !text->is_string()) return "";
  std::string_view whole = text->get_string();
  std::size_t size = std::min(whole.size(), ReceivedReports::kTextBytesMax);
  while (!mail::IsValidUtf8(whole.substr(0, size))) --size;
  return std::string(whole.substr(0, size));
}

Result<std::uint64_t> CountIn(const json::value* value, std::string_view name) {
  const json::value* const count = MemberOf(value, name);
  json::error_code is_no_count;
  const auto number = count == nullptr ? 0 : count->to_number<std::uint64_t>(is_no_count);
  if (count == nullptr || is_no_count || number > kSessionsMax) {
    return Error(Errc::kInvalid, fmt::format("its report has no number for {}", name));
  }
  return number;
}

std::string DayIn(const json::value& report, std::string_view name) {
  return TextIn(MemberOf(&report, "date-range"), name).substr(0, std::string_view("2026-03-03").size());
}

Result<OnePolicy> ReadPolicy(const json::value& report, const json::value& one) {
  const json::value* const policy = MemberOf(&one, "policy");
  OnePolicy read{.source = {.domain = mail::LowerAscii(TextIn(policy, "policy-domain")),
                            .reporter = TextIn(&report, "organization-name"),
                            .policy = TextIn(policy, "policy-type")},
                 .sum = {}};
  ASSIGN_OR_RETURN(read.sum.succeeded, CountIn(MemberOf(&one, "summary"), "total-successful-session-count"));
  ASSIGN_OR_RETURN(read.sum.failed, CountIn(MemberOf(&one, "summary"), "total-failure-session-count"));
  const json::value* const details = MemberOf(&one, "failure-details");
  if (details == nullptr || !details->is_array()) return read;
  for (const json::value& detail : details->get_array()) {
    ASSIGN_OR_RETURN(const std::uint64_t sessions, CountIn(&detail, "failed-session-count"));
    const std::string host = TextIn(&detail, "receiving-mx-hostname");
    read.sum.failures[{TextIn(&detail, "result-type"), host.empty() ? TextIn(&detail, "receiving-ip") : host}] +=
        sessions;
  }
  return read;
}

void AddDay(const std::string& day, ReceivedReports::Sum* sum) {
  if (day.empty() || !mail::IsValidUtf8(day)) return;
  if (sum->first_day.empty() || day < sum->first_day) sum->first_day = day;
  sum->last_day = std::max(sum->last_day, day);
}

// Some send it as any packed file, in a mail whose type alone says what it is.
const mail::MimePart* FindReport(const mail::MimePart& part, bool is_in_report) {
  const bool is_packed = part.subtype == "gzip" || part.subtype == "octet-stream";
  if (part.type == "application" && (part.subtype.starts_with("tlsrpt+") || (is_packed && is_in_report))) return &part;
  is_in_report = std::ranges::any_of(part.parameters, [](const auto& parameter) {
    return parameter.first == "report-type" && mail::EqualsIgnoreCase(parameter.second, "tlsrpt");
  });
  for (const mail::MimePart& child : part.children) {
    if (const mail::MimePart* const found = FindReport(child, is_in_report)) return found;
  }
  return nullptr;
}

// RFC 8460 §5.3.
Result<std::string> FileInMail(std::string_view bytes) {
  const mail::MimePart root = mail::ScanMime(bytes);
  const mail::MimePart* const part = FindReport(root, false);
  if (part == nullptr) return Error(Errc::kNotFound, "it has no TLS report");
  std::string body(bytes.substr(part->body.offset, part->body.size));
  if (part->transfer_encoding == "quoted-printable") {
    return mail::DecodePartText(bytes, *part, {.part_bytes_max = ReceivedReports::kReportBytesMax});
  }
  if (part->transfer_encoding != "base64") return body;
  std::erase_if(body, mail::IsSpace);
  auto file = base::DecodeBase64(body);
  if (!file) return Error(Errc::kInvalid, "its report is damaged: it is no base64");
  return file;
}

std::string_view WithoutLead(std::string_view text) {
  if (text.starts_with("\xef\xbb\xbf")) text.remove_prefix(3);
  return text.substr(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
}

}  // namespace

Result<> ReceivedReports::Add(std::string_view bytes) {
  if (mail::IsGzip(bytes) || WithoutLead(bytes).starts_with('{')) return AddReport(bytes);
  ASSIGN_OR_RETURN(const std::string file, FileInMail(bytes));
  return AddReport(file);
}

Result<> ReceivedReports::AddReport(std::string_view file) {
  std::string unpacked;
  if (mail::IsGzip(file)) {
    ASSIGN_OR_RETURN(unpacked, mail::Gunzip(file, kReportBytesMax));
    file = unpacked;
  }
  if (file.size() > kReportBytesMax) {
    return Error(Errc::kInvalid, fmt::format("its report has more than {} MiB", kReportBytesMax >> 20));
  }
  json::error_code error;
  const json::value report = json::parse(WithoutLead(file), error);
  if (error) return Error(Errc::kInvalid, "its report is no JSON: " + error.message());
  const json::value* const policies = MemberOf(&report, "policies");
  if (policies == nullptr || !policies->is_array()) return Error(Errc::kInvalid, "it is no TLS report: no policies");

  std::vector<OnePolicy> read;
  std::size_t rows = 1;
  for (const json::value& one : policies->get_array()) {
    ASSIGN_OR_RETURN(OnePolicy policy, ReadPolicy(report, one));
    rows += 1 + policy.sum.failures.size();
    read.push_back(std::move(policy));
  }
  if (rows_ + rows > kRowsMax) return Error(Errc::kInvalid, fmt::format("more than {} rows in all", kRowsMax));
  // RFC 8460 §5.5 lets a report be sent again.
  const std::string id = TextIn(&report, "report-id");
  if (!id.empty() && !seen_.emplace(TextIn(&report, "organization-name"), id).second) return {};
  rows_ += rows;
  reports_ += 1;
  for (const OnePolicy& policy : read) {
    Sum& sum = sums_[policy.source];
    AddDay(DayIn(report, "start-datetime"), &sum);
    sum.succeeded += policy.sum.succeeded;
    sum.failed += policy.sum.failed;
    for (const auto& [failure, sessions] : policy.sum.failures) {
      sum.failures[failure] = std::min(sum.failures[failure] + sessions, kRowsMax * kSessionsMax);
    }
  }
  return {};
}

std::string_view AdviceFor(std::string_view kind) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 11> kAdvice{{
      {"starttls-not-supported", "check whether a firewall in front of the server strips STARTTLS"},
      {"certificate-host-mismatch", "get a certificate for the name in the MX record, and name that in the policy"},
      {"certificate-expired", "renew the certificate, then `posthorn reload`"},
      {"certificate-not-trusted", "tls.certificate needs a known authority's certificate, with its whole chain"},
      {"validation-failure", "see whether others report it too; `posthorn config check` looks at the certificate"},
      {"tlsa-invalid", "publish the TLSA record that `posthorn dns` prints"},
      {"dnssec-invalid", "re-sign the zone, and compare its DS record"},
      {"dane-required", "the sender wants DANE: sign the zone, and add the TLSA record of `posthorn dns`"},
      {"sts-policy-fetch-error", "check that the web server of mta-sts.DOMAIN serves /.well-known/mta-sts.txt"},
      {"sts-policy-invalid", "compare mta-sts.txt with the text that `posthorn dns` prints"},
      {"sts-webpki-invalid", "give the web server of mta-sts.DOMAIN a valid certificate for that name"},
  }};
  const auto found = std::ranges::find(kAdvice, kind, &std::pair<std::string_view, std::string_view>::first);
  return found == kAdvice.end() ? "" : found->second;
}

}  // namespace deliver::tls_policy
