#include "smtp/intake/refusal.h"

namespace smtp {

Refusal RefusalOf(const base::Error& error) {
  switch (error.code()) {
    case base::Errc::kNoSpace:
      return {452, "4.3.1 Insufficient system storage, try again later", error.code()};
    case base::Errc::kOverQuota:
      return {452, "4.2.2 The mailbox is full, try again later", error.code()};
    case base::Errc::kBusy:
      return {451, "4.3.2 The system is busy, try again later", error.code()};
    default:
      return {451, "4.3.0 The mail could not be stored, try again later", error.code()};
  }
}

Refusal RefusalOfFullMailbox(store::WhenFull when_full, bool is_too_large) {
  using base::Errc;
  // A retry cannot help such a mail, so the refusal is permanent whatever the setting says (RFC 3463 §3.3).
  if (is_too_large) return {552, "5.2.3 The mail is larger than the mailbox's whole quota", Errc::kOverQuota};
  if (when_full == store::WhenFull::kReject) return {552, "5.2.2 The mailbox is full", Errc::kOverQuota};
  return RefusalOf(base::Error(Errc::kOverQuota, "the mailbox is full"));
}

}  // namespace smtp
