// What a removal has taken from an account, kept for an undelete. docs/format/accounts.md, "Removed accounts"
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "accounts/account_events.h"
#include "accounts/site.h"

namespace accounts {

// Each is a value of the removed account. Its name is this prefix and the name of an ordinary record, whose format it
// has. So it is replicated and backed up with the account, and goes with it.
inline constexpr std::string_view kDetachedPrefix = "detached/";

template <store::AccountRecord T>
store::ValueChange PutDetached(std::string_view key, const T& record) {
  store::ValueChange change = PutRow(key, record);
  change.name.insert(0, kDetachedPrefix);
  return change;
}

// A handler calls this before it takes the state away. It stores nothing if the removal cannot be undone.
async::Task<base::Result<>> KeepForUndelete(const Site* site, const AccountChange* change,
                                            std::vector<store::ValueChange> detached);

// Those of one kind whose keys begin with `prefix`, by the rest of their keys.
template <store::AccountRecord T>
async::Task<base::Result<std::vector<std::pair<std::string, T>>>> ListDetached(const Site* site,
                                                                               store::AccountId account,
                                                                               std::string prefix = {}) {
  prefix.insert(0, std::string(kDetachedPrefix) + std::string(T::kName));
  ASSIGN_OR_CO_RETURN(const store::ValueListing listing, co_await site->mail->ListValues(account, prefix));
  std::vector<std::pair<std::string, T>> records;
  for (const store::AccountValue& value : listing.values) {
    ASSIGN_OR_CO_RETURN(auto decoded, store::DecodeValue<T>(value));
    records.emplace_back(value.name.substr(prefix.size()), std::move(decoded.record));
  }
  co_return records;
}

// After an undelete.
async::Task<base::Result<>> ForgetDetached(const Site* site, store::AccountId account);

}  // namespace accounts
