#include "filter/sender/dmarc/dmarc_report.h"

#include <string_view>

#include <fmt/format.h>

#include "base/clock.h"
#include "base/markup.h"
#include "mail/mime/composer.h"
#include "mail/mime/gzip_part.h"

namespace filter::sender {
namespace {

// Elements one in another, with line ends between them. Texts are strangers'.
class Xml {
 public:
  void Open(std::string_view name) {
    Indent();
    text_ += fmt::format("<{}>\n", name);
    depth_ += 1;
  }
  void Close(std::string_view name) {
    depth_ -= 1;
    Indent();
    text_ += fmt::format("</{}>\n", name);
  }
  void Add(std::string_view name, std::string_view value) {
    Indent();
    text_ += fmt::format("<{0}>{1}</{0}>\n", name, base::EscapeMarkup(value, "?"));
  }
  void Add(std::string_view name, std::uint64_t value) { Add(name, std::to_string(value)); }
  std::string Take() { return std::move(text_); }

 private:
  void Indent() { text_.append(2 * depth_, ' '); }

  std::string text_ = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n";
  std::size_t depth_ = 0;
};

void AddMetadata(const DmarcReport& report, Xml* xml);
void AddPolicy(const DmarcReport& report, Xml* xml);
void AddRow(const DmarcReport& report, const DmarcRow& row, std::uint64_t mails, Xml* xml);
void AddEvaluation(const DmarcReport& report, const DmarcRow& row, Xml* xml);
void AddAuthentication(const DmarcRow& row, Xml* xml);
std::uint64_t SecondsOf(base::WallTime time);

}  // namespace

std::string WriteDmarcXml(const DmarcReport& report) {
  Xml xml;
  xml.Open("feedback xmlns=\"urn:ietf:params:xml:ns:dmarc-2.0\"");
  xml.Add("version", "1.0");
  AddMetadata(report, &xml);
  AddPolicy(report, &xml);
  for (const auto& [row, mails] : report.counts.rows) AddRow(report, row, mails, &xml);
  xml.Close("feedback");
  return xml.Take();
}

std::string DmarcFileName(const DmarcReport& report) {
  return fmt::format("{}!{}!{}!{}!{}.xml.gz", report.reporter, report.domain, SecondsOf(report.begin),
                     SecondsOf(report.end), report.id);
}

std::string WriteDmarcMail(const DmarcReport& report, const std::string& to, base::WallTime now) {
  const std::string id = report.id + "@" + report.reporter;
  const mail::MessageHeader header{
      .from = {.address = report.contact},
      .to = {{.address = to}},
      .subject = fmt::format("Report Domain: {} Submitter: {} Report-ID: <{}>", report.domain, report.reporter, id),
      .date = now,
      .message_id = id,
      .other_fields = {{"Auto-Submitted", "auto-generated"}}};
  const std::string text = "This is a DMARC aggregate report about mail that showed\n" + report.domain +
                           "\nor a domain below it as its author's. Its DMARC record asks for such reports.\n";
  const mail::BodyPart xml{"application/gzip", mail::Gzip(WriteDmarcXml(report)), mail::PartEncoding::kBase64,
                           DmarcFileName(report)};
  return mail::ComposeMessage(header, {.type = "multipart/mixed", .parts = {{.content = text}, xml}});
}

namespace {

void AddMetadata(const DmarcReport& report, Xml* xml) {
  xml->Open("report_metadata");
  xml->Add("org_name", report.reporter);
  xml->Add("email", report.contact);
  xml->Add("report_id", fmt::format("{}@{}", report.id, report.reporter));
  xml->Open("date_range");
  xml->Add("begin", SecondsOf(report.begin));
  xml->Add("end", SecondsOf(report.end));
  xml->Close("date_range");
  if (report.counts.left_out > 0) {
    xml->Add("error", fmt::format("{} mails are not in this report: they came from too many different servers",
                                  report.counts.left_out));
  }
  xml->Add("generator", "Posthorn");
  xml->Close("report_metadata");
}

void AddPolicy(const DmarcReport& report, Xml* xml) {
  const DmarcRecord& policy = report.policy;
  const Dmarc::Policy below = policy.below.value_or(policy.policy);
  xml->Open("policy_published");
  xml->Add("domain", report.domain);
  xml->Add("discovery_method", "treewalk");
  xml->Add("adkim", policy.is_dkim_strict ? "s" : "r");
  xml->Add("aspf", policy.is_spf_strict ? "s" : "r");
  xml->Add("p", ToString(policy.policy));
  xml->Add("sp", ToString(below));
  xml->Add("np", ToString(policy.below_missing.value_or(below)));
  xml->Add("testing", policy.is_test ? "y" : "n");
  xml->Close("policy_published");
}

void AddRow(const DmarcReport& report, const DmarcRow& row, std::uint64_t mails, Xml* xml) {
  xml->Open("record");
  xml->Open("row");
  xml->Add("source_ip", row.client_ip);
  xml->Add("count", mails);
  AddEvaluation(report, row, xml);
  xml->Close("row");
  xml->Open("identifiers");
  if (!row.spf_domain.empty()) xml->Add("envelope_from", row.spf_domain);
  xml->Add("header_from", row.author);
  xml->Close("identifiers");
  AddAuthentication(row, xml);
  xml->Close("record");
}

// The row has the policy that was in force, which test mode makes one step milder than the published one. Only that
// policy tells whether the author's domain was missing.
bool IsSoftenedByTestMode(const DmarcReport& report, const DmarcRow& row) {
  Place place = PolicyFor(report.policy, Place::kBelow) == row.policy ? Place::kBelow : Place::kBelowMissing;
  if (row.author == report.domain) place = Place::kSame;
  DmarcRecord published = report.policy;
  published.is_test = false;
  return report.policy.is_test && PolicyFor(published, place) != Dmarc::Policy::kNone;
}

// A policy adds to what speaks against a mail, and never decides alone: RFC 9989 §7.4 asks for that.
void AddEvaluation(const DmarcReport& report, const DmarcRow& row, Xml* xml) {
  const bool fails = row.state == Dmarc::State::kFail;
  const bool has_policy = row.policy != Dmarc::Policy::kNone;
  std::string_view disposition = has_policy && !fails ? "pass" : "none";
  if (has_policy && fails && row.was_suspect) disposition = "quarantine";
  if (has_policy && fails && row.was_refused) disposition = "reject";
  xml->Open("policy_evaluated");
  xml->Add("disposition", disposition);
  xml->Add("dkim", row.is_dkim_aligned ? "pass" : "fail");
  xml->Add("spf", row.is_spf_aligned ? "pass" : "fail");
  const auto add_reason = [xml](std::string_view type) {
    xml->Open("reason");
    xml->Add("type", type);
    xml->Close("reason");
  };
  if (fails && IsSoftenedByTestMode(report, row)) add_reason("policy_test_mode");
  if (has_policy && fails && disposition != ToString(row.policy)) add_reason("local_policy");
  xml->Close("policy_evaluated");
}

void AddAuthentication(const DmarcRow& row, Xml* xml) {
  xml->Open("auth_results");
  for (const DmarcRow::Signature& signature : row.signatures) {
    xml->Open("dkim");
    xml->Add("domain", signature.domain);
    xml->Add("selector", signature.selector);
    xml->Add("result", signature.result);
    xml->Close("dkim");
  }
  xml->Open("spf");
  xml->Add("domain", row.spf_domain);
  // The element is optional, and the schema of RFC 9990 allows no other value.
  if (!row.is_spf_of_helo) xml->Add("scope", "mfrom");
  xml->Add("result", row.spf_result.empty() ? "none" : row.spf_result);
  xml->Close("spf");
  xml->Close("auth_results");
}

std::uint64_t SecondsOf(base::WallTime time) {
  return static_cast<std::uint64_t>(base::SecondsOf(time));
}

}  // namespace
}  // namespace filter::sender
