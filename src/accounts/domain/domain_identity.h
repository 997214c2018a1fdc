// The id of a domain, which survives a rename and is never reused. docs/design/domains.md, "Ids"
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "accounts/site.h"
#include "base/fields.h"

namespace accounts {

// A row of the site table, by the domain's name. A name without a row has an id that follows from the name, so the
// domains of the configuration and of earlier releases have one from the start. The row outlives its domain, because
// the next domain of that name must not get the same id. docs/format/accounts.md
struct DomainIdentity {
  static constexpr std::string_view kName = "domain-id/";
  static constexpr std::uint8_t kRecordVersion = 1;

  std::uint64_t id = 0;
  base::WallTime since{};     // What happened under this name before then belongs to another domain.
  bool is_vacant = false;     // The name has no domain now. The next one gets this id.
  std::string other_name{};   // While the domain is being renamed: the new name of the old one, and vice versa.
  std::string former_name{};  // Before its last rename.

  friend bool operator==(const DomainIdentity&, const DomainIdentity&) = default;
  friend auto Fields(base::Of<DomainIdentity> auto& v) {
    return std::tie(v.id, v.since, v.is_vacant, v.other_name, v.former_name);
  }
};

// By this node's replica. Thread: any.
DomainIdentity IdentityOfDomain(const store::SiteTable& table, std::string_view domain);
// Its id as 16 hexadecimal digits, for results and for the keys of rows. During a rename both names have the same.
std::string DomainIdOf(const store::SiteTable& table, std::string_view domain);
// The names under which its accounts are: two during a rename, sorted.
std::vector<std::string> NamesOfDomain(const store::SiteTable& table, std::string_view domain);
// Returns the domain's present names and all earlier ones. Another domain may have got an earlier name since.
std::set<std::string> EarlierAndPresentNames(const store::SiteTable& table, std::string_view domain);

}  // namespace accounts
