// Role: what an account or an API token may manage. docs/reference/http-api.md, "Roles"
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "accounts/site.h"
#include "base/fields.h"

namespace accounts {

// Each may do all that the ones before it may. On disk: never renumber.
enum class Level : std::uint8_t { kUser = 0, kHelpDesk = 1, kDomainAdministrator = 2, kAdministrator = 3 };
constexpr Level LastOf(Level /*any*/) {
  return Level::kAdministrator;
}
inline constexpr std::array<std::string_view, 4> kLevelNames = {"user", "helpdesk", "domain-admin", "admin"};

// A row of the site table, by KeyOf() the account. An account without one is a user.
struct Role {
  static constexpr std::string_view kName = "role/";
  static constexpr std::uint8_t kRecordVersion = 1;
  static constexpr std::size_t kDomainsMax = 100;

  Level level = Level::kUser;
  std::vector<std::string> domains{};  // Canonical and sorted. Empty: all.

  // Errors: kInvalid.
  static base::Result<Role> Parse(std::string_view level_name, std::vector<std::string> domains);

  std::string_view name() const { return kLevelNames.at(static_cast<std::size_t>(level)); }
  bool HasDomain(std::string_view domain) const;
  // Whether it may manage the account with this address and role: one of its domains that has no right which it lacks.
  bool Covers(std::string_view address, const Role& other) const;

  friend bool operator==(const Role&, const Role&) = default;
  friend auto Fields(base::Of<Role> auto& v) { return std::tie(v.level, v.domains); }
};

// From the table's leader, so that a role that was taken away ends at once.
async::Task<base::Result<Role>> ReadRole(gateway::Client* mail, store::AccountId account);

// An account record of an account that has been a domain's archive, and so has the mail of others.
struct ArchiveMark {
  static constexpr std::string_view kName = "archive";
  static constexpr std::uint8_t kRecordVersion = 1;

  friend bool operator==(const ArchiveMark&, const ArchiveMark&) = default;
  friend auto Fields(base::Of<ArchiveMark> auto& /*v*/) { return std::tie(); }
};

// Whether the account has the mail of others, as the archive of the site or of a domain. Thread: the engine's.
async::Task<base::Result<bool>> IsOrWasArchive(const Site* site, store::Account account);

// Whether `role` may manage the account, or log in to it. Only an administrator may do that with an archive, or
// with an account that has the right to search the mail of others.
// Thread: the engine's.
async::Task<base::Result<bool>> MayManage(const Site* site, Role role, store::Account account);

}  // namespace accounts
