// Clients remember UIDs by address and UIDVALIDITY. The store refuses to import a value that an address has had, but a
// removed account takes that record along to its reserved address. docs/design/accounts.md, "Removing"
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <tuple>
#include <vector>

#include "accounts/site.h"
#include "base/fields.h"

namespace accounts {

// A row of the site table, by the address of a removed account. Only an erasure removes it. docs/format/accounts.md
struct UsedUidValidities {
  static constexpr std::string_view kName = "uid-validities/";
  static constexpr std::uint8_t kRecordVersion = 1;
  static constexpr std::size_t kValuesMax = 1000;

  std::vector<std::uint32_t> values{};  // Those of the latest account first.

  friend bool operator==(const UsedUidValidities&, const UsedUidValidities&) = default;
  friend auto Fields(base::Of<UsedUidValidities> auto& v) { return std::tie(v.values); }
};

// Before the account gives up its address. It may be repeated.
async::Task<base::Result<>> RecordUidValidities(const Site* site, store::Account account);
// Errors: kExists, if a removed account has used the value at the address that `id` has now.
async::Task<base::Result<>> CheckUidValidityIsUnused(gateway::Client* mail, store::AccountId id,
                                                     std::uint32_t uid_validity);

}  // namespace accounts
