#include "smtp/submission/hold_copies.h"

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "accounts/archive/hold_copies.h"
#include "accounts/site.h"
#include "mail/header/trace.h"
#include "smtp/submission/envelope_record.h"
#include "smtp/submission/mail_policies.h"

namespace smtp {
namespace {

// The accounts, if they exist, whose addresses the client has named and which are not among the recipients.
std::set<std::string> BypassedAccounts(const routing::AddressBook& book, const Transaction& transaction) {
  std::set<std::string> aliases;
  for (const Accepted& accepted : transaction.recipients()) aliases.insert(accepted.alias);
  std::set<std::string> accounts;
  for (const std::string& alias : aliases) {
    if (const auto address = mail::Address::Parse(alias, mail::kStoredAddress))
      accounts.insert(book.AccountOf(*address));
  }
  for (const Accepted& accepted : transaction.recipients()) accounts.erase(accepted.account);
  accounts.erase("");
  return accounts;
}

}  // namespace

async::Task<base::Result<>> KeepCopiesForHolds(const SubmissionContext* context, const Transaction* transaction,
                                               PendingBody* body) {
  gateway::Client* const mail = context->services->mail;
  if (!accounts::MayHaveHolds(*mail)) co_return base::Result<>();
  const auto book = context->services->addresses;
  accounts::HoldCopy copy{.time = context->services->clock->WallNow(),
                          .write_body = std::bind_front(&PendingBody::Duplicate, body)};
  ASSIGN_OR_CO_RETURN(const auto senders, co_await FindSendingAccounts(context, &transaction->from()));
  for (const store::Account& sender : senders) {
    copy.account = sender;
    copy.fields = RecordForSender(*book, EnvelopeToRecord(*context, *transaction));
    CO_RETURN_IF_ERROR(co_await accounts::KeepCopyIfHeld(mail, copy));
  }
  copy.direction = accounts::HoldCopy::Direction::kReceived;
  for (const std::string& address : BypassedAccounts(*book, *transaction)) {
    const base::Result<store::Recipient> account = co_await mail->FindRecipient(address);
    if (accounts::IsNotFound(account)) continue;
    CO_RETURN_IF_ERROR(account);
    copy.account = {.id = account->id, .address = address};
    copy.fields = mail::DeliveryPrefix(transaction->sender(), address);
    CO_RETURN_IF_ERROR(co_await accounts::KeepCopyIfHeld(mail, copy));
  }
  co_return base::Result<>();
}

}  // namespace smtp
