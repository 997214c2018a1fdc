#include "filter/steps/signals_step.h"

#include "filter/steps/sender_steps.h"

namespace filter {

void WithdrawCreditOfUnprovenSender(Mail* mail) {
  const bool is_unproven = mail->known.dmarc && IsUnauthenticated(*mail, *mail->known.dmarc);
  signals::WithdrawCreditOfBadSender(is_unproven || mail->IsMarkedByOperator(), &mail->known.reasons);
}

}  // namespace filter
