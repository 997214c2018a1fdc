#include "smtp/submission/hold_copies.h"

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "accounts/archive/hold_copies.h"
#include "accounts/legal_hold.h"
#include "accounts/site.h"
#include "mail/header/trace.h"
#include "routing/lookup.h"
#include "smtp/submission/envelope_record.h"
#include "smtp/submission/mail_policies.h"

namespace smtp {
namespace {

// Follows the aliases of a transaction as delivery does, to find the accounts that an alias of the same address hides.
// Borrows the client and the transaction.
class BypassedAccounts {
 public:
  BypassedAccounts(std::shared_ptr<const routing::AddressBook> book, gateway::Client* mail,
                   const Transaction* transaction)
      : book_(std::move(book)), mail_(mail) {
    for (const Accepted& accepted : transaction->recipients()) {
      reached_.insert(accepted.account);
      if (accepted.alias.empty() || !followed_.insert(accepted.alias).second) continue;
      if (const auto address = mail::Address::Parse(accepted.alias, mail::kStoredAddress))
        AddLookup(*address, routing::LookupOf::kRecipient);
    }
  }

  // Returns the addresses that such accounts would have. Errors: temporary ones.
  async::Task<base::Result<std::set<std::string>>> Find() {
    while (!lookups_.empty()) {
      const Lookup lookup = std::move(lookups_.back());
      lookups_.pop_back();
      CO_RETURN_IF_ERROR(co_await Follow(lookup));
    }
    std::set<std::string> accounts;
    for (const std::string& alias : followed_) {
      const auto address = mail::Address::Parse(alias, mail::kStoredAddress);
      std::string account = address ? book_->AccountOf(*address) : std::string();
      if (!account.empty() && !reached_.contains(account)) accounts.insert(std::move(account));
    }
    co_return accounts;
  }

 private:
  struct Lookup {
    mail::Address address;
    routing::LookupOf kind;
  };

  void AddLookup(const mail::Address& address, routing::LookupOf kind) {
    if (seen_.emplace(address.CanonicalKey(), kind).second) lookups_.push_back({address, kind});
  }

  async::Task<base::Result<>> Follow(Lookup lookup) {
    ASSIGN_OR_CO_RETURN(const routing::Expansion expansion,
                        co_await routing::LookUp(book_, lookup.address, lookup.kind, &followed_));
    for (const routing::Destination& destination : expansion.destinations) {
      if (destination.is_list) AddLookup(destination.address, routing::LookupOf::kMembers);
      if (!destination.is_local() || !reached_.insert(destination.account).second) continue;
      // A list must not cost a call to the store for each member.
      if (lookup.kind == routing::LookupOf::kMembers) continue;
      // Mail for a missing account goes on by a rename, a pattern or a catch-all.
      const base::Result<store::Recipient> account = co_await mail_->FindRecipient(destination.account);
      if (!accounts::IsNotFound(account)) CO_RETURN_IF_ERROR(account);
      if (!account) AddLookup(destination.address, routing::LookupOf::kUnknown);
    }
    co_return base::Result<>();
  }

  const std::shared_ptr<const routing::AddressBook> book_;
  gateway::Client* const mail_;
  std::vector<Lookup> lookups_;
  std::set<std::pair<std::string, routing::LookupOf>> seen_;
  std::set<std::string> followed_;  // The addresses of aliases.
  std::set<std::string> reached_;   // The accounts at which the mail arrives.
};

}  // namespace

async::Task<base::Result<>> KeepCopiesForHolds(const SubmissionContext* context, const Transaction* transaction,
                                               PendingBody* body) {
  gateway::Client* const mail = context->services->mail;
  if (!accounts::MayHaveHolds(*mail)) co_return base::Result<>();
  const auto book = context->services->addresses;
  accounts::HoldCopy copy{.time = context->services->clock->WallNow(),
                          .write_body = std::bind_front(&PendingBody::Duplicate, body)};
  ASSIGN_OR_CO_RETURN(auto senders, co_await FindSendingAccounts(context, &transaction->from()));
  std::erase_if(senders, [mail](const store::Account& one) { return !accounts::IsHeld(mail->site_table(), one); });
  if (!senders.empty()) copy.fields = RecordForSender(*book, EnvelopeToRecord(*context, *transaction));
  for (const store::Account& sender : senders) {
    copy.account = sender;
    CO_RETURN_IF_ERROR(co_await accounts::KeepCopyIfHeld(mail, copy));
  }
  copy.direction = accounts::HoldCopy::Direction::kReceived;
  BypassedAccounts bypassed(book, mail, transaction);
  ASSIGN_OR_CO_RETURN(const std::set<std::string> addresses, co_await bypassed.Find());
  for (const std::string& address : addresses) {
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
