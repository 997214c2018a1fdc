#include "deliver/tls_policy/report_mail.h"

#include <fmt/format.h>

#include "mail/date.h"
#include "mail/gzip_part.h"

namespace deliver::tls_policy {
namespace {

constexpr std::string_view kBoundary = "=_tls-report";  // No line of base64 begins so.

}  // namespace

std::string ComposeReport(const TlsReport& report, const Reporter& reporter, const std::string& to,
                          base::WallTime now) {
  // RFC 8460 §5.1, §5.3: the submitter is the domain of the contact address, which the nodes of a cluster share.
  const std::string submitter = reporter.contact.substr(reporter.contact.rfind('@') + 1);
  const std::string file = fmt::format("{}!{}!{}!{}{}{}.json.gz", submitter, report.domain, report.begin, report.end,
                                       reporter.mark.empty() ? "" : "!", reporter.mark);
  std::string mail = fmt::format(
      "From: <{0}>\r\nTo: <{1}>\r\nDate: {2}\r\nMessage-ID: <tls-report.{3}>\r\n"
      "Subject: Report Domain: {4}\r\n Submitter: {5}\r\n Report-ID: <{3}>\r\n"
      "TLS-Report-Domain: {4}\r\nTLS-Report-Submitter: {5}\r\nAuto-Submitted: auto-generated\r\n"
      "MIME-Version: 1.0\r\nContent-Type: multipart/report; report-type=\"tlsrpt\";\r\n boundary=\"{6}\"\r\n\r\n",
      reporter.contact, to, mail::FormatDate(now), report.id, report.domain, submitter, kBoundary);
  mail += fmt::format(
      "--{0}\r\nContent-Type: text/plain; charset=us-ascii\r\n\r\n"
      "This is a report of how TLS with the mail servers of\r\n{1}\r\nwent for a day (RFC 8460), from\r\n{2}\r\n\r\n"
      "--{0}\r\nContent-Type: application/tlsrpt+gzip\r\nContent-Transfer-Encoding: base64\r\n"
      "Content-Disposition: attachment;\r\n filename=\"{3}\"\r\n\r\n",
      kBoundary, report.domain, reporter.organization, file);
  return mail + mail::EncodeGzipPart(report.json) + fmt::format("--{}--\r\n", kBoundary);
}

}  // namespace deliver::tls_policy
