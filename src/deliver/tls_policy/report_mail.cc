#include "deliver/tls_policy/report_mail.h"

#include <fmt/format.h>

#include "mail/address/address_domain.h"
#include "mail/mime/composer.h"
#include "mail/mime/gzip_part.h"

namespace deliver::tls_policy {

std::string ComposeReport(const TlsReport& report, const Reporter& reporter, const std::string& to,
                          base::WallTime now) {
  // RFC 8460 §5.1, §5.3: the submitter is the domain of the contact address, which the nodes of a cluster share.
  const std::string submitter(mail::DomainOf(reporter.contact));
  const std::string file = fmt::format("{}!{}!{}!{}{}{}.json.gz", submitter, report.domain, report.begin, report.end,
                                       reporter.mark.empty() ? "" : "!", reporter.mark);
  const mail::MessageHeader header{
      .from = {.address = reporter.contact},
      .to = {{.address = to}},
      .subject = fmt::format("Report Domain: {} Submitter: {} Report-ID: <{}>", report.domain, submitter, report.id),
      .date = now,
      .message_id = "tls-report." + report.id,
      .other_fields = {{"TLS-Report-Domain", report.domain},
                       {"TLS-Report-Submitter", submitter},
                       {"Auto-Submitted", "auto-generated"}}};
  const std::string text =
      fmt::format("This is a report of how TLS with the mail servers of\n{}\nwent for a day (RFC 8460), from\n{}\n",
                  report.domain, reporter.organization);
  const mail::BodyPart json{"application/tlsrpt+gzip", mail::Gzip(report.json), mail::PartEncoding::kBase64, file};
  return mail::ComposeMessage(header,
                              {.type = "multipart/report; report-type=tlsrpt", .parts = {{.content = text}, json}});
}

}  // namespace deliver::tls_policy
