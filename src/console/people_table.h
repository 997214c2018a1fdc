// PeopleTable: what the list of people shows of each account, in memory, and the search in it. Pure.
// docs/design/console.md, "The list of people"
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "accounts/profile.h"
#include "accounts/role.h"
#include "base/clock.h"
#include "base/result.h"
#include "store/quota.h"
#include "store/types.h"

namespace console {

// What follows from an account's values, and so holds as long as their revision stays the same.
struct PersonDetails {
  std::string name{};
  std::string search_key{};  // SearchKeyOf().
  base::WallTime last_login{};
  bool has_second_factor = false;
  bool is_team = false;
  bool is_archive = false;
  bool is_room = false;
  bool has_offboarding_mark = false;
  std::vector<std::uint64_t> room_domains{};  // As in the profile.
};

// The text in which a search looks for its words. It begins with the name, or with the address if there is none.
std::string SearchKeyOf(const accounts::Profile& profile, std::string_view address);

struct PersonRow {
  store::Account account;
  PersonDetails details{};
  accounts::Role role{};
  bool is_locked = false;

  bool is_offboarded() const { return is_locked && details.has_offboarding_mark; }
};

struct PeopleQuery {
  // kMatch has those first in whose name or address a word begins with the first word of `words`.
  enum class Order : std::uint8_t { kName, kAddress, kMatch, kLastLogin, kSize, kQuotaUse };

  std::string words{};  // As typed. Each must occur in the name or the address.
  std::string address_part{};
  std::vector<std::string> domains{};             // Sorted. Empty: all.
  std::optional<std::uint64_t> with_rooms_for{};  // A domain's id. The rooms that serve it count as lying in `domains`.
  bool only_locked = false;
  bool only_offboarded = false;
  bool only_colleagues = false;  // Leaves out locked accounts and archives.

  // These three match only accounts that `viewer` may manage. The last two match no teams, which never log in.
  std::optional<accounts::Level> role{};
  bool only_without_second_factor = false;
  std::optional<base::WallTime> no_login_after{};

  accounts::Role viewer{.level = accounts::Level::kAdministrator};
  Order order = Order::kName;
  bool is_descending = false;
  store::QuotaLimits configured_quota{};
  std::string after{};  // PeoplePage::next.
  std::uint32_t limit = 0;
  bool may_be_old = false;  // On a large site, rows from a few minutes ago will do.

  bool MayManage(const PersonRow& row) const;
  // Zero if the viewer may not manage the account. An archive's size would tell of the mail of other domains.
  store::Usage UsageOf(const PersonRow& row) const { return MayManage(row) ? row.account.usage : store::Usage(); }
};

struct PeoplePage {
  std::vector<PersonRow> rows{};
  std::size_t total = 0;  // Of all pages.
  std::string next{};     // Empty on the last page.
};

// By address.
using PeopleTable = std::map<std::string, PersonRow, std::less<>>;

// Reads all rows. Errors: kInvalid (`after`).
base::Result<PeoplePage> SearchPeople(const PeopleTable& table, const PeopleQuery& query);

}  // namespace console
