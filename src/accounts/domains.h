// Domains that commands manage, and the defaults and limits of any domain's accounts. docs/format/accounts.md
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "accounts/site.h"
#include "base/fields.h"

namespace accounts {

// A row of the site table, by the domain's canonical name. A number that is 0 sets nothing.
struct Domain {
  static constexpr std::string_view kName = "domain/";
  static constexpr std::uint8_t kRecordVersion = 1;

  bool is_served = false;  // False: the row has only the settings of a domain of mail.domains.
  std::string alias_of{};
  std::string archive{};
  std::uint64_t quota_bytes = 0;  // What new accounts get.
  std::uint64_t quota_mails = 0;
  std::uint64_t quota_bytes_max = 0;  // The most that one account may be given.
  std::uint64_t accounts_max = 0;
  std::uint64_t aliases_max = 0;  // Aliases and lists together.
  bool is_former_name = false;    // The domain was renamed to `alias_of`. This holds even if mail.domains has it.

  friend bool operator==(const Domain&, const Domain&) = default;
  friend auto Fields(base::Of<Domain> auto& v) {
    return std::tie(v.is_served, v.alias_of, v.archive, v.quota_bytes, v.quota_mails, v.quota_bytes_max, v.accounts_max,
                    v.aliases_max, v.is_former_name);
  }
};

// A row that changes whenever a domain is added or removed, so that a node notices it without reading them all.
struct DomainStamp {
  static constexpr std::string_view kName = "stamp/";
  static constexpr std::string_view kKey = "domains";
  static constexpr std::uint8_t kRecordVersion = 1;

  std::uint64_t random = 0;

  friend bool operator==(const DomainStamp&, const DomainStamp&) = default;
  friend auto Fields(base::Of<DomainStamp> auto& v) { return std::tie(v.random); }
};

// A new value for the stamp with this key.
store::ValueChange NewStamp(std::string_view key);

// Whether a command has added it as a domain with accounts of its own. Thread: any.
bool IsManagedDomain(const store::SiteTable& table, std::string_view domain);

// The domain's new name if it has been renamed, or else empty. Thread: any.
std::string NewNameOfDomain(const store::SiteTable& table, std::string_view domain);
inline bool IsFormerDomain(const store::SiteTable& table, std::string_view domain) {
  return !NewNameOfDomain(table, domain).empty();
}

async::Task<base::Result<std::vector<store::Account>>> ListAccountsOfDomain(gateway::Client* mail, std::string domain);
// The accounts of the domain, counted up to `most`.
async::Task<base::Result<std::uint64_t>> CountAccounts(gateway::Client* mail, std::string domain, std::uint64_t most);
// Errors: kLimit, if the domain may not have `more` accounts.
async::Task<base::Result<>> CheckRoomForAccounts(gateway::Client* mail, std::string domain, std::uint64_t more);
// Errors: kLimit, if an account of the domain may not have this quota.
base::Result<> CheckQuota(const gateway::Client& mail, std::string_view domain, const store::OwnQuota& quota);

// Creates the account with its domain's quota, where `quota` sets none. It does not count the domain's accounts.
// Errors: those of Client::CreateAccount.
async::Task<base::Result<store::Account>> CreateAccount(gateway::Client* mail, std::string address,
                                                        store::Credentials credentials, store::OwnQuota quota = {});

}  // namespace accounts
