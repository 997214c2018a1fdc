// RCPT to a release address: a mail to it lets a held one through.
#include "deliver/quarantine/release_address.h"
#include "smtp/server/session.h"

namespace smtp {

// The address is one, or the mail has such a recipient already. It goes through the queue, so that its release is as
// sure as a delivery.
bool Session::IsForRelease(const RcptTo& rcpt) const {
  const mail::Address& address = rcpt.recipient;
  const bool is_release = services_->check_release && deliver::held::ReleaseName::Parse(address.local).has_value() &&
                          services_->addresses->IsLocalDomain(address.domain);
  return is_release || transaction_->is_release();
}

// Who writes hears at once when there is nothing to release.
async::Task<void> Session::TakeRelease(RcptTo rcpt) {
  if (!transaction_->recipients().empty()) {
    RefuseRecipient(rcpt, 452, "4.5.3 A quarantine release needs a mail of its own; send it in another transaction");
    co_return;
  }
  if (transaction_->from().null_path) {
    // Programs answer so, and people do not.
    RefuseRecipient(rcpt, 550, "5.7.1 A quarantine release needs a mail that has a sender");
    co_return;
  }
  if (const auto found = co_await services_->check_release(rcpt.recipient); !found) {
    if (found.error().code() == base::Errc::kBusy) co_return RefuseRecipient(rcpt, 451, kNotLookedUp);
    RefuseRecipient(rcpt, 550, "5.7.1 " + found.error().message());
    co_return;
  }
  Accepted accepted;
  accepted.recipient = {.address = rcpt.recipient.CanonicalKey(), .notify = rcpt.notify, .original = rcpt.original};
  accepted.is_release = true;
  transaction_->CountRcpt();
  transaction_->Add(std::move(accepted));
  AcceptRcpt(rcpt, {});
}

}  // namespace smtp
