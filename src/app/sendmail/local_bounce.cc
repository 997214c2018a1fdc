#include "app/sendmail/local_bounce.h"

#include "base/random.h"
#include "mail/delivery_status.h"
#include "mail/header/date.h"

namespace app {
namespace {

constexpr std::size_t kWholeMailBytesMax = 1u << 20;

}  // namespace

mail::LocalMail MakeRefusalNotice(const mail::LocalMail& mail, const Submission& submission, std::string_view hostname,
                                  base::WallTime now) {
  const auto written = mail::ParseDate(mail.date);
  const std::string id = base::RandomHex(8);
  mail::DeliveryStatus status{.hostname = std::string(hostname),
                              .to = mail.sender,
                              .id = id,
                              .now = now,
                              .arrival = written ? written->time : now,
                              .mail_id = submission.id.empty() ? id : submission.id,
                              .envelope_id = mail.envelope_id,
                              .original = mail.message,
                              .is_whole = mail.dsn_return != "HDRS" && mail.message.size() <= kWholeMailBytesMax};
  for (const Submission::Refused& refused : submission.refused) {
    status.recipients.push_back({.address = refused.recipient, .answer = refused.answer});
  }
  return {.user_id = mail.user_id,
          .date = mail::FormatDate(now),
          .recipients = {mail.sender},
          .message = mail::ComposeNotice(status)};
}

bool WantsNotice(const mail::LocalMail& mail) {
  return !mail.sender.empty() && (mail.notify.empty() || mail.notify.contains("FAILURE"));
}

}  // namespace app
