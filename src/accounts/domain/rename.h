// Gives a domain another name, with all its accounts, aliases and lists. docs/design/domains.md, "Renaming"
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "accounts/site.h"
#include "base/fields.h"

namespace accounts {

// A row of the site table while the rename is under way, by the old name. docs/format/accounts.md
struct DomainRename {
  static constexpr std::string_view kName = "domain-rename/";
  static constexpr std::uint8_t kRecordVersion = 1;

  std::string to{};
  std::uint64_t accounts = 0;  // When it began.
  bool is_open = false;        // The new name has accounts of its own, and each of its addresses leads somewhere.

  friend bool operator==(const DomainRename&, const DomainRename&) = default;
  friend auto Fields(base::Of<DomainRename> auto& v) { return std::tie(v.to, v.accounts, v.is_open); }
};

// What a rename would do.
struct DomainRenamePlan {
  std::uint64_t accounts = 0;
  std::uint64_t aliases = 0;
  std::uint64_t lists = 0;
  std::uint64_t roles = 0;
  std::uint64_t tokens = 0;
  std::vector<std::string> obstacles{};  // The first few, each a sentence that says what to do.
};

// Thread of these three: the engine's, on the coordinator. Names are canonical. The caller of the first two holds
// Site::changes. Errors: kNotFound (`from` is no domain with accounts).
async::Task<base::Result<DomainRenamePlan>> PlanDomainRename(const Site* site, std::string from, std::string to);
// Only records the rename. Its plan must have no obstacle.
async::Task<base::Result<>> BeginDomainRename(const Site* site, std::string from, DomainRename rename);
// Does all that is left, and may be repeated after any failure. It takes Site::changes for each account, so that other
// commands go on. Errors: the first one; the other accounts are renamed all the same.
async::Task<base::Result<>> ContinueDomainRename(const Site* site, std::string from);

// The address that a login with this one is for, now that its domain is or has been renamed. Thread: any.
std::string AddressAfterDomainRename(const store::SiteTable& table, std::string address);

}  // namespace accounts
