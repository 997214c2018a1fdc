#include "deliver/reports/bounce_recipients.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "gateway/current_table.h"
#include "mail/address/address.h"
#include "mail/ascii.h"
#include "routing/existing_accounts.h"
#include "routing/lookup.h"

namespace deliver {
namespace {

// An account that cannot be looked up now counts as one: the notice waits for it in the queue.
async::Task<base::Result<bool>> MayHaveAccount(gateway::Client* mailboxes, std::string account) {
  if (mailboxes->IsKnownRecipient(account)) co_return true;
  const auto found = co_await mailboxes->FindAccount(std::move(account));
  co_return found.has_value() || found.error().code() != base::Errc::kNotFound;
}

// A members-only list takes no notice, since anybody can cause one. A misconfigured entry leads to nobody.
void LimitToNoticeRecipients(routing::Expansion* expansion) {
  if (expansion->is_misconfigured()) *expansion = {};
  if (expansion->restrictions.empty()) return;
  expansion->destinations = {
      {.address = {.local = std::string(routing::kDiscardAddress), .domain = {}}, .account = {}}};
}

async::Task<base::Result<routing::Expansion>> ExpandForNotice(std::shared_ptr<const routing::AddressBook> book,
                                                              gateway::Client* mailboxes, std::string address) {
  ASSIGN_OR_CO_RETURN(mail::Address parsed, mail::Address::Parse(address, mail::kStoredAddress));
  ASSIGN_OR_CO_RETURN(routing::Expansion expansion, co_await routing::LookUp(book, std::move(parsed)));
  LimitToNoticeRecipients(&expansion);
  co_return co_await routing::ReplaceMissingAccounts(
      book, std::move(expansion), std::bind_front(MayHaveAccount, mailboxes), LimitToNoticeRecipients);
}

}  // namespace

async::Task<std::vector<mail::Recipient>> FindNoticeRecipients(std::shared_ptr<const routing::AddressBook> book,
                                                               gateway::Client* mailboxes, std::string address) {
  // After a failure the notice is queued for the address itself, which its delivery looks up again.
  auto decided =
      co_await gateway::DecideByCurrentTable(mailboxes, [&] { return ExpandForNotice(book, mailboxes, address); });
  const routing::Expansion expansion = std::move(decided).value_or(routing::Expansion());
  std::vector<mail::Recipient> recipients;
  for (const routing::Destination& destination : expansion.destinations) {
    // Another domain's members-only list is a destination, and adds no restriction to the expansion.
    const bool is_closed = destination.is_list && !book->Resolve(destination.address).restrictions.empty();
    mail::Recipient recipient{.address =
                                  is_closed ? std::string(routing::kDiscardAddress) : destination.address.ToString()};
    if (!mail::EqualsIgnoreCase(recipient.address, address)) recipient.sent_to = address;
    if (std::ranges::find(recipients, recipient) == recipients.end()) recipients.push_back(std::move(recipient));
    if (recipients.size() == kNoticeRecipientsMax) break;
  }
  if (recipients.empty()) recipients.push_back({.address = std::move(address)});
  co_return recipients;
}

}  // namespace deliver
