#include "queue/own_mail.h"

#include <string_view>
#include <utility>

#include "base/random.h"
#include "mail/ascii.h"
#include "mail/header/header.h"

namespace queue {

mail::Class ClassOf(mail::Origin origin) {
  return origin == mail::Origin::kDmarcReport ? mail::Class::kBulk : mail::Class::kNormal;
}

async::Task<base::Result<Notice>> Originate(OwnMail own, replog::BodyWriter writer) {
  const std::string_view header = std::string_view(own.text).substr(0, mail::HeaderSize(own.text));
  Notice notice{.envelope = {.id = own.id.empty() ? base::RandomHex(8) : std::move(own.id),
                             .sender = std::move(own.sender),
                             .recipients = std::move(own.recipients),
                             .fields = std::move(own.fields),
                             .body = mail::IsAscii(own.text) ? mail::BodyType::k7Bit : mail::BodyType::k8BitMime,
                             .cls = ClassOf(own.origin),
                             .received = own.now,
                             .origin = own.origin,
                             .owner = std::move(own.owner)}};
  mail::Envelope& envelope = notice.envelope;
  envelope.smtputf8 = !mail::IsAscii(header) || !mail::IsAscii(envelope.sender);
  for (mail::Recipient& recipient : envelope.recipients) {
    if (!mail::IsAscii(recipient.address)) envelope.smtputf8 = true;
    // RFC 3834 §3.3. Otherwise the postmaster would hear of each reply and report that fails.
    if (!mail::IsNotice(envelope.origin)) recipient.notify = mail::kNotifyNever;
  }
  CO_RETURN_IF_ERROR(co_await writer.Write(own.text));
  ASSIGN_OR_CO_RETURN(notice.body, co_await writer.Finish());
  co_return notice;
}

}  // namespace queue
