#include "node/addresses/forwarding.h"

#include <memory>
#include <optional>
#include <utility>

#include "async/hop.h"
#include "node/config/settings.h"

namespace node {
namespace {

constexpr const char* kDmarcReportsName = "dmarc/reports";  // A site value.

deliver::ForwardingMetrics AddForwardingMetrics(base::MetricsRegistry* registry) {
  return {
      .rewritten = &registry->AddCounter("posthorn_forward_rewritten_senders",
                                         "Deliveries of forwarded mail with a rewritten sender (SRS)."),
      .returned = &registry->AddCounter("posthorn_forward_returned_notices",
                                        "Bounces to a valid SRS address that were returned to the original sender."),
      .refused = &registry->AddCounter("posthorn_forward_refused_notices",
                                       "Bounces rejected because their SRS address was forged or had expired."),
      .sealed =
          &registry->AddCounter("posthorn_forward_sealed_mails", "Forwarded messages that were sealed with ARC.")};
}

async::Task<std::optional<base::Result<mail::Address>>> OriginalSender(const deliver::Forwarding* forwarding,
                                                                       mail::Address recipient) {
  co_return forwarding->OriginalSender(recipient);
}

}  // namespace

deliver::ForwardingSettings ForwardingSettingsOf(const NodeConfig& config) {
  return {.rewrites_sender = config.forward_rewrite_sender, .seals = config.forward_seal};
}

deliver::DmarcReportSettings DmarcReportSettingsOf(const NodeConfig& config) {
  return {.is_on = config.dmarc_send_reports,
          .every = config.dmarc_report_every,
          .hostname = config.HostName(),
          .contact = ReportContactOf(config)};
}

void MakeForwarding(Node::Parts* parts) {
  parts->forwarding = std::make_unique<deliver::Forwarding>(
      deliver::Forwarding::World{.executor = parts->executor(),
                                 .store = parts->store.get(),
                                 .clock = parts->world.clock,
                                 .tables = [parts] { return parts->smtp_services.addresses; },
                                 .metrics = AddForwardingMetrics(&parts->metrics)});
  parts->smtp_services.original_sender = [parts](mail::Address recipient) {
    return async::RunOn(parts->executor(), [parts, recipient = std::move(recipient)]() mutable {
      return OriginalSender(parts->forwarding.get(), std::move(recipient));
    });
  };
}

void MakeDmarcReports(Node::Parts* parts, deliver::NoticeRecipients recipients_of) {
  parts->dmarc_reports = std::make_unique<deliver::DmarcReports>(deliver::DmarcReports::World{
      .clock = parts->world.clock,
      .queue = parts->queue.get(),
      .tally = &parts->dmarc_tally,
      .resolver = parts->outgoing->resolver(),
      .worker = &parts->file_worker,
      .recipients_of = std::move(recipients_of),
      .sent = &parts->metrics.AddCounter("posthorn_dmarc_reports_sent", "DMARC aggregate reports sent."),
      .get = [parts] { return parts->store->GetSiteValue(kDmarcReportsName); },
      .put = [parts](std::string value) { return parts->store->PutSiteValue(kDmarcReportsName, std::move(value)); }});
  parts->services.Add(service::Phase::kDelivery, parts->dmarc_reports.get());
}

std::string NoticeAddressOf(const Node::Parts& parts, std::string sender) {
  const auto address = mail::Address::Parse(sender, mail::kStoredAddress);
  if (!address || parts.forwarding == nullptr) return sender;
  const auto original = parts.forwarding->OriginalSender(*address);
  return original.has_value() && *original ? (*original)->ToString() : sender;
}

}  // namespace node
