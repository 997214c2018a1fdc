#include "smtp/submission/hold_copies.h"

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "accounts/legal_hold.h"
#include "accounts/site.h"
#include "mail/digest.h"
#include "mail/header/header.h"
#include "mail/header/trace.h"
#include "routing/lookup.h"
#include "smtp/submission/envelope_record.h"
#include "smtp/submission/mail_policies.h"

namespace smtp {
namespace {

// Follows aliases as delivery does, to find the accounts that an alias of the same address hides. Borrows the client.
class BypassedAccounts {
 public:
  BypassedAccounts(std::shared_ptr<const routing::AddressBook> book, gateway::Client* mail,
                   const NamedRecipients& recipients)
      : book_(std::move(book)), mail_(mail), followed_(recipients.named), reached_(recipients.reached) {
    for (const std::string& named : recipients.named) {
      if (const auto address = mail::Address::Parse(named, mail::kStoredAddress))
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

// The copy is stored before the mail, whose commit may fail. Equal bytes with a Message-ID are the same message (RFC
// 5322 §3.6.4), so the retry needs no second copy unless its `envelope` differs. A Message-ID of ours differs each
// time.
mail::DeliveryId IdOfCopy(const PendingBody& body, const MailMark::Digest& digest, std::string_view envelope) {
  const std::string head = body.CopyHead();
  const auto message_id = mail::FindHeader(head, "Message-ID");
  if (!message_id) return mail::DeliveryId::None();
  const std::string identity = std::string(digest.begin(), digest.end()).append(*message_id).append(envelope);
  return {.form = mail::DeliveryId::Form::kDirect, .bytes = mail::DigestOf(identity)};
}

}  // namespace

async::Task<base::Result<>> KeepCopiesForHolds(const SubmissionContext* context, const Transaction* transaction,
                                               PendingBody* body, MailMark::Digest digest) {
  gateway::Client* const mail = context->services->mail;
  if (!accounts::MayHaveHolds(*mail)) co_return base::Result<>();
  const auto book = context->services->addresses;
  accounts::HoldCopy copy{.time = context->services->clock->WallNow(),
                          .write_body = std::bind_front(&PendingBody::Duplicate, body)};
  ASSIGN_OR_CO_RETURN(auto senders, co_await FindSendingAccounts(context, &transaction->from()));
  std::erase_if(senders, [mail](const store::Account& one) { return !accounts::IsHeld(mail->site_table(), one); });
  if (!senders.empty()) {
    copy.fields = RecordForSender(*book, EnvelopeToRecord(*context, *transaction));
    copy.delivery_id = IdOfCopy(*body, digest, copy.fields);
  }
  for (const store::Account& sender : senders) {
    copy.account = sender;
    CO_RETURN_IF_ERROR(co_await accounts::KeepCopyIfHeld(mail, copy));
  }
  NamedRecipients recipients{.sender = transaction->sender(), .named = {}, .reached = {}};
  for (const Accepted& accepted : transaction->recipients()) {
    recipients.reached.insert(accepted.account);
    if (!accepted.alias.empty()) recipients.named.insert(accepted.alias);
  }
  if (recipients.named.empty()) co_return base::Result<>();
  copy.delivery_id = IdOfCopy(*body, digest, "");
  co_return co_await KeepCopiesForBypassed(mail, book, std::move(recipients), std::move(copy));
}

async::Task<base::Result<>> KeepCopiesForBypassed(gateway::Client* mail,
                                                  std::shared_ptr<const routing::AddressBook> book,
                                                  NamedRecipients recipients, accounts::HoldCopy copy) {
  copy.direction = accounts::HoldCopy::Direction::kReceived;
  BypassedAccounts bypassed(std::move(book), mail, recipients);
  ASSIGN_OR_CO_RETURN(const std::set<std::string> addresses, co_await bypassed.Find());
  for (const std::string& address : addresses) {
    const base::Result<store::Recipient> account = co_await mail->FindRecipient(address);
    if (accounts::IsNotFound(account)) continue;
    CO_RETURN_IF_ERROR(account);
    copy.account = {.id = account->id, .address = address};
    copy.fields = mail::DeliveryPrefix(recipients.sender, address);
    CO_RETURN_IF_ERROR(co_await accounts::KeepCopyIfHeld(mail, copy));
  }
  co_return base::Result<>();
}

}  // namespace smtp
