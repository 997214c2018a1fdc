#include "deliver/local/local_courier_lookup.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "mail/address.h"
#include "routing/lookup.h"

namespace deliver {
namespace {

using base::Errc;
using base::Error;

bool IsBroken(const routing::Expansion& expansion) {
  return expansion.outcome == routing::Outcome::kLoop || expansion.outcome == routing::Outcome::kTableError;
}

}  // namespace

async::Task<base::Result<std::vector<routing::Destination>>> LookUpAgain(
    std::shared_ptr<const routing::AddressBook> book, gateway::Client* mailboxes, std::string address) {
  std::vector<routing::Destination> found;
  const auto parsed = mail::Address::Parse(address, mail::kStoredAddress);
  if (!parsed) co_return found;
  ASSIGN_OR_CO_RETURN(routing::Expansion expansion, co_await routing::LookUp(book, *parsed));
  if (IsBroken(expansion)) co_return Error(Errc::kInvalid, expansion.reason);
  std::vector<routing::Destination> wanted = std::move(expansion.destinations);
  const std::size_t catchable = wanted.size();  // What a catch-all leads to is not caught again.
  for (std::size_t i = 0; i < wanted.size(); ++i) {
    if (wanted[i].is_local()) {
      const auto account = co_await mailboxes->FindAccount(wanted[i].account);
      const bool is_missing = !account && account.error().code() == Errc::kNotFound;
      if (!account && !is_missing) co_return Error(account.error());
      if (is_missing) {
        if (i >= catchable) continue;
        ASSIGN_OR_CO_RETURN(routing::Expansion caught,
                            co_await routing::LookUp(book, wanted[i].address, routing::LookupOf::kUnknown));
        if (IsBroken(caught)) co_return Error(Errc::kInvalid, caught.reason);
        std::ranges::move(caught.destinations, std::back_inserter(wanted));
        continue;
      }
    }
    if (std::ranges::find(found, wanted[i]) == found.end()) found.push_back(wanted[i]);
  }
  co_return found;
}

}  // namespace deliver
