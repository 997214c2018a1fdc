#include "node/dns/dns_check_sender.h"

#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "filter/sender/dmarc/dmarc_destinations.h"
#include "filter/sender/dmarc/dmarc_tree.h"
#include "filter/sender/spf/spf.h"
#include "filter/sender/spf/spf_record.h"
#include "mail/ascii.h"
#include "net/dns_rdata.h"

namespace node {

using State = DnsFinding::State;

namespace {

namespace sender = filter::sender;
using sender::Spf;

// A reserved address (RFC 1112 §4). No sound record matches it, so its evaluation reaches every term.
constexpr const char* kUnlistedClient = "240.0.0.1";

std::vector<std::string> TxtRecordsWhere(const net::DnsAnswer& answer, bool (*is_wanted)(std::string_view)) {
  std::vector<std::string> texts;
  for (const std::string& rdata : answer.records) {
    auto text = net::ParseTxt(rdata);
    if (text && is_wanted(*text)) texts.push_back(*std::move(text));
  }
  return texts;
}

std::string ListOfRecords(const std::vector<std::string>& texts) {
  return fmt::format("{}", fmt::join(texts, "; "));
}

async::Task<Spf> SpfOfClient(net::Resolver* resolver, const NodeConfig* config, std::string domain, std::string ip) {
  sender::SpfQuestion question{.client_ip = std::move(ip),
                               .helo = config->HostName(),
                               .sender = "postmaster@" + domain,
                               .receiver = config->HostName()};
  co_return co_await sender::CheckSpf(resolver, std::move(question));
}

DnsFinding JudgeSpfResult(const Spf& spf, std::string found, std::string_view remedy) {
  if (spf.state == Spf::State::kTempError) return DnsFinding::Unanswered(spf.detail);
  const bool is_broken = spf.state == Spf::State::kPermError;
  return {State::kOther, std::move(found),
          fmt::format("receivers get {}: {}{}", ToString(spf.state), spf.detail, is_broken ? "" : remedy)};
}

// The domain has no record of its own.
async::Task<DnsFinding> CheckInheritedDmarc(net::Resolver* resolver, DnsRecord needed, std::string domain) {
  sender::DmarcTree tree(resolver);
  const auto above = co_await tree.Walk(domain);
  if (!above) co_return DnsFinding::Unanswered(above.error().message());
  const sender::PublishedRecord* const parent = sender::RecordFor(domain, *above);
  if (parent == nullptr || parent->record.is_void) co_return JudgeDnsAnswer(needed, net::DnsAnswer());
  const auto policy = sender::PolicyFor(parent->record, sender::Place::kBelow);
  co_return DnsFinding{.found = fmt::format("the policy of {} applies: {}", parent->domain, ToString(policy)),
                       .dmarc = AppliedDmarc{policy}};
}

async::Task<std::string> AdviceOnDmarcReports(net::Resolver* resolver, std::string domain, std::string reports_to) {
  const auto allowed = co_await sender::FindReportAddresses(resolver, domain, reports_to);
  if (!allowed || allowed->size() >= sender::ParseReportUris(reports_to).size()) co_return std::string();
  co_return fmt::format("an address in rua= gets no reports until its domain publishes {}._report._dmarc.DOMAIN",
                        domain);
}

}  // namespace

async::Task<DnsFinding> CheckSpfRecords(net::Resolver* resolver, const CheckedServer* server, DnsRecord needed,
                                        net::DnsAnswer answer) {
  const std::vector<std::string> texts = TxtRecordsWhere(answer, sender::IsSpfRecord);
  if (texts.empty()) co_return JudgeDnsAnswer(needed, net::DnsAnswer());
  const std::string found = ListOfRecords(texts);
  const Spf of_others = co_await SpfOfClient(resolver, server->config, needed.name, kUnlistedClient);
  const bool is_broken = of_others.state == Spf::State::kPermError;
  const std::string smarthost = SmarthostOf(*server->config);
  if (!smarthost.empty() || server->addresses.empty()) {
    if (is_broken) co_return JudgeSpfResult(of_others, found, "");
    co_return DnsFinding{State::kUnknown, found,
                         smarthost.empty() ? "this server's address is not known: name it with --address"
                                           : "it must list the addresses from which " + smarthost + " sends"};
  }
  for (const std::string& ip : server->addresses) {
    const Spf spf = co_await SpfOfClient(resolver, server->config, needed.name, ip);
    if (spf.state == Spf::State::kPass) continue;
    co_return JudgeSpfResult(spf, found, fmt::format("; add ip{}:{} after v=spf1", ip.contains(':') ? 6 : 4, ip));
  }
  std::string advice;
  if (is_broken) advice = "this server passes, but other senders get permerror: " + of_others.detail;
  if (of_others.state == Spf::State::kPass) advice = "anybody on the Internet passes: end the record with -all";
  co_return DnsFinding{State::kOk, found, std::move(advice)};
}

async::Task<DnsFinding> CheckDmarcRecords(net::Resolver* resolver, DnsRecord needed, net::DnsAnswer answer) {
  const std::string domain = needed.name.substr(needed.name.find('.') + 1);
  const std::vector<std::string> valid =
      TxtRecordsWhere(answer, [](std::string_view text) { return sender::ParseDmarcRecord(text).has_value(); });
  if (valid.empty()) {
    const std::vector<std::string> malformed =
        TxtRecordsWhere(answer, [](std::string_view text) { return mail::LowerAscii(text).contains("dmarc"); });
    if (malformed.empty()) co_return co_await CheckInheritedDmarc(resolver, std::move(needed), domain);
    co_return DnsFinding{State::kOther, ListOfRecords(malformed),
                         "receivers ignore it: it must begin with v=DMARC1 and a semicolon"};
  }
  const std::string found = ListOfRecords(valid);
  if (valid.size() > 1) co_return DnsFinding{State::kOther, found, "keep only one: receivers ignore them all"};
  if (!sender::HasValidPolicies(found)) {
    co_return DnsFinding{State::kOther, found,
                         "receivers apply no policy: it needs p=, and p=, sp= and np= must be none, quarantine or "
                         "reject, with semicolons between the tags"};
  }
  const sender::DmarcRecord record = sender::ParseDmarcRecord(found).value_or(sender::DmarcRecord());
  std::string advice = co_await AdviceOnDmarcReports(resolver, domain, record.reports_to);
  co_return DnsFinding{.found = found,
                       .advice = std::move(advice),
                       .dmarc = AppliedDmarc{sender::PolicyFor(record, sender::Place::kSame), found}};
}

}  // namespace node
