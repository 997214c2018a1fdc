// Legal holds: accounts and domains whose mail must not be removed for good. docs/design/legal-hold.md
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>

#include "accounts/site.h"
#include "base/fields.h"

namespace accounts {

// A row of the site table, by KeyOf() the account or HoldKeyOf() the domain. docs/format/accounts.md
struct LegalHold {
  static constexpr std::string_view kName = "hold/";
  static constexpr std::uint8_t kRecordVersion = 1;

  std::string reason{};
  std::string placed_by{};  // As AuditEntry::actor.
  base::WallTime placed_at{};

  friend bool operator==(const LegalHold&, const LegalHold&) = default;
  friend auto Fields(base::Of<LegalHold> auto& v) { return std::tie(v.reason, v.placed_by, v.placed_at); }
};

std::string HoldKeyOf(std::string_view domain);

// Whether the account or its domain is under a hold, by this replica of the table. Thread: any.
bool IsHeld(const store::SiteTable& table, const store::Account& account);

// Whatever removes an account or its mail for good asks this first. It decides by a table that has every acknowledged
// change. Errors: kDenied (it is held), kBusy (this node cannot know).
async::Task<base::Result<>> CheckNotHeld(gateway::Client* mail, store::Account account);
// The same for a hold on the domain itself.
async::Task<base::Result<>> CheckDomainNotHeld(gateway::Client* mail, std::string domain);

}  // namespace accounts
