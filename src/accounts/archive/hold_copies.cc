#include "accounts/archive/hold_copies.h"

#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/legal_hold.h"
#include "store/deleted/hold_copy.h"

namespace accounts {

async::Task<base::Result<replog::Body>> WriteText(std::string text, replog::BodyWriter writer) {
  writer.Expect(text.size());
  CO_RETURN_IF_ERROR(co_await writer.Write(text));
  co_return co_await writer.Finish();
}

bool MayHaveHolds(const gateway::Client& mail) {
  return mail.site_table().MayHave(LegalHold::kName);
}

async::Task<base::Result<>> KeepCopyIfHeld(gateway::Client* mail, HoldCopy copy) {
  if (!IsHeld(mail->site_table(), copy.account)) co_return base::Result<>();
  const std::vector<std::string> addresses{copy.account.address};
  ASSIGN_OR_CO_RETURN(const store::Recipient owner, co_await mail->FindRecipient(addresses.front()));
  // A filing without a mailbox is what a script's `discard` makes.
  store::Filing filing{.delivery = {}, .copies = {}, .script_revision = owner.script_revision};
  store::Delivery& delivery = filing.delivery;
  delivery.internal_date = copy.time;
  delivery.need = copy.need;
  const std::string_view direction = copy.direction == HoldCopy::Direction::kSent ? "sent" : "received";
  delivery.targets.push_back({.address = addresses.front(),
                              .delivery_id = copy.delivery_id,
                              .prefix = fmt::format("{}{}\r\n{}", store::kHoldCopyField, direction, copy.fields)});
  ASSIGN_OR_CO_RETURN(delivery.body,
                      co_await copy.write_body(mail->NewBody(delivery.need, mail->StreamOfDelivery(addresses))));
  co_return co_await mail->File(std::move(filing));
}

}  // namespace accounts
