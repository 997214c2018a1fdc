#include "deliver/local/local_courier_lookup.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "accounts/final_recipients.h"
#include "gateway/current_table.h"
#include "mail/address/address.h"
#include "routing/existing_accounts.h"
#include "routing/lookup.h"

namespace deliver {
namespace {

using base::Errc;
using base::Error;

async::Task<base::Result<bool>> HasAccount(gateway::Client* mailboxes, std::string address) {
  const auto account = co_await mailboxes->FindAccount(std::move(address));
  if (account || account.error().code() == Errc::kNotFound) co_return account.has_value();
  co_return Error(account.error());
}

async::Task<base::Result<routing::Expansion>> ExpandToAccounts(std::shared_ptr<const routing::AddressBook> book,
                                                               gateway::Client* mailboxes, mail::Address address) {
  ASSIGN_OR_CO_RETURN(routing::Expansion expansion,
                      co_await routing::LookUp(book, std::move(address), routing::LookupOf::kQueuedRecipient));
  // RCPT has judged nothing that a pattern or a catch-all leads to now, so its restrictions are deferred too.
  expansion.is_alias = true;
  co_return co_await routing::ReplaceMissingAccounts(book, std::move(expansion),
                                                     std::bind_front(HasAccount, mailboxes));
}

}  // namespace

async::Task<base::Result<std::vector<routing::Destination>>> LookUpAgain(
    std::shared_ptr<const routing::AddressBook> book, gateway::Client* mailboxes, std::string address) {
  std::vector<routing::Destination> found;
  const auto parsed = mail::Address::Parse(address, mail::kStoredAddress);
  if (!parsed) co_return found;
  ASSIGN_OR_CO_RETURN(routing::Expansion expansion, co_await gateway::DecideByCurrentTable(mailboxes, [&] {
                        return ExpandToAccounts(book, mailboxes, *parsed);
                      }));
  if (expansion.is_misconfigured()) co_return Error(Errc::kInvalid, expansion.reason);
  CO_RETURN_IF_ERROR(co_await accounts::CheckAllNodesJudge(book, mailboxes, &expansion));
  if (expansion.destinations.size() > routing::Limits().recipients_max)
    co_return Error(Errc::kInvalid, address + " has become a list that is too large for mail that is queued already");
  for (routing::Destination& destination : expansion.destinations) {
    if (std::ranges::find(found, destination) == found.end()) found.push_back(std::move(destination));
  }
  co_return found;
}

async::Task<base::Result<std::vector<routing::Destination>>> LookUpArchive(
    std::shared_ptr<const routing::AddressBook> book, gateway::Client* mailboxes, std::string address) {
  ASSIGN_OR_CO_RETURN(std::vector<routing::Destination> found, co_await LookUpAgain(book, mailboxes, address));
  std::erase_if(found, std::mem_fn(&routing::Destination::is_discard));
  const auto parsed = mail::Address::Parse(address, mail::kStoredAddress);
  if (!parsed) co_return found;
  const std::string account = book->AccountOf(*parsed);
  ASSIGN_OR_CO_RETURN(const routing::Expansion named,
                      co_await routing::LookUp(book, *parsed, routing::LookupOf::kQueuedRecipient));
  const auto leads_to_it = [&account](const std::vector<routing::Destination>& destinations) {
    return std::ranges::count(destinations, account, &routing::Destination::account) > 0;
  };
  if (!account.empty() && !book->OtherAddressOf(account) && leads_to_it(named.destinations) && !leads_to_it(found))
    found.clear();
  co_return found;
}

}  // namespace deliver
