#include "deliver/reports/bounce_recipients.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "mail/address.h"
#include "routing/lookup.h"

namespace deliver {
namespace {

// An account that cannot be looked up now counts as one: the notice waits for it in the queue.
async::Task<bool> IsMissing(gateway::Client* mailboxes, std::string account) {
  if (mailboxes->IsKnownRecipient(account)) co_return false;
  const auto found = co_await mailboxes->FindAccount(std::move(account));
  co_return !found.has_value() && found.error().code() == base::Errc::kNotFound;
}

// None if a directory cannot be asked now. A members-only list takes no notice, since anybody can cause one.
async::Task<std::vector<routing::Destination>> DestinationsOfNotice(std::shared_ptr<const routing::AddressBook> book,
                                                                    mail::Address address, routing::LookupOf kind) {
  base::Result<routing::Expansion> expansion = co_await routing::LookUp(std::move(book), std::move(address), kind);
  if (!expansion) co_return std::vector<routing::Destination>();
  if (expansion->restrictions.empty()) co_return std::move(expansion->destinations);
  co_return std::vector{
      routing::Destination{.address = {.local = std::string(routing::kDiscardAddress), .domain = {}}, .account = {}}};
}

}  // namespace

async::Task<std::vector<mail::Recipient>> FindNoticeRecipients(std::shared_ptr<const routing::AddressBook> book,
                                                               gateway::Client* mailboxes, std::string address) {
  std::vector<routing::Destination> wanted;
  const auto parsed = mail::Address::Parse(address, mail::kStoredAddress);
  if (parsed.has_value()) wanted = co_await DestinationsOfNotice(book, *parsed, routing::LookupOf::kRecipient);
  const std::size_t catchable = wanted.size();  // What a catch-all leads to is not caught again.
  std::vector<mail::Recipient> recipients;
  for (std::size_t i = 0; i < wanted.size() && recipients.size() < kNoticeRecipientsMax; ++i) {
    const bool is_missing = wanted[i].is_local() && co_await IsMissing(mailboxes, wanted[i].account);
    if (!is_missing) {
      mail::Recipient recipient{.address = wanted[i].address.ToString()};
      const bool is_new = std::ranges::find(recipients, recipient) == recipients.end();
      if (is_new) recipients.push_back(std::move(recipient));
    } else if (i < catchable) {
      auto caught = co_await DestinationsOfNotice(book, wanted[i].address, routing::LookupOf::kUnknown);
      std::ranges::move(caught, std::back_inserter(wanted));
    }
  }
  if (recipients.empty()) recipients.push_back({.address = std::move(address)});
  co_return recipients;
}

}  // namespace deliver
