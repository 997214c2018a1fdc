#include "smtp/intake/expansion_notice.h"

#include <utility>

#include "base/random.h"
#include "filter/evidence.h"
#include "mail/delivery_status.h"
#include "queue/own_mail.h"

namespace smtp {
namespace {

bool MayNotifySender(const Transaction& transaction, const ClientFacts& client) {
  if (transaction.sender().empty()) return false;  // RFC 5321 §4.5.5.
  // The sender of spam is usually forged, so the notification would be backscatter.
  const bool is_spam = transaction.cls() == mail::Class::kSuspect || transaction.cls() == mail::Class::kHeld;
  if (is_spam && client.account.empty()) return false;
  const auto checks = filter::ChecksOf(transaction.copy_verdicts().evidence, transaction.verdict_fields());
  return !filter::sender::IsSenderForged(checks, transaction.sender());
}

}  // namespace

async::Task<base::Result<>> QueueExpansionNotice(const IntakeContext* context, std::string header) {
  const Transaction& transaction = *context->transaction;
  const IntakeServices& services = *context->services;
  if (!MayNotifySender(transaction, context->client)) co_return base::Result<>();
  const base::WallTime now = services.clock->WallNow();
  mail::DeliveryStatus status{.hostname = context->settings->hostname,
                              .to = transaction.sender(),
                              .id = base::RandomHex(8),
                              .now = now,
                              .arrival = now,
                              .mail_id = transaction.id(),
                              .envelope_id = transaction.from().envelope_id,
                              .original = header};
  for (const Expanded& expanded : transaction.expanded()) {
    status.recipients.push_back(
        {.address = expanded.alias, .original = expanded.original, .action = mail::DsnAction::kExpanded});
  }
  queue::OwnMail own{
      .id = status.id, .recipients = {{.address = status.to}}, .now = now, .text = mail::ComposeNotice(status)};
  if (services.notice_recipients) own.recipients = co_await services.notice_recipients(status.to);
  ASSIGN_OR_CO_RETURN(queue::Notice notice, co_await queue::Originate(std::move(own), services.mail->NewNoticeBody()));
  CO_RETURN_IF_ERROR(co_await services.mail->Enqueue(std::move(notice.envelope), std::move(notice.body)));
  co_return base::Result<>();
}

}  // namespace smtp
