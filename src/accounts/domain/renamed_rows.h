// What the rename of a domain does to the aliases, lists and other rows that name its addresses. These functions read
// the whole table, and so are for a worker. docs/design/domains.md, "Renaming"
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "routing/address_book.h"
#include "store/account_value.h"
#include "store/site_table.h"
#include "store/types.h"

namespace accounts {

struct DomainChange {
  std::string from;
  std::string to;
  // A target that only these have keeps the old name. May be null.
  std::shared_ptr<const routing::AddressBook> files{};

  // An address or "@domain" of `from` gets the new domain. Any other stays as it is.
  std::string Apply(const std::string& address) const;
};

// Why this address of the old name cannot have its place under the new one. Empty: it can. It reads only a few rows.
std::string FindCollision(const store::SiteTable& table, const DomainChange& names, const std::string& address);

// Aliases that lead from each address under the new name to the old one, until that has moved.
std::vector<store::ValueChange> PlanForwards(const store::SiteTable& table, const DomainChange& names,
                                             const std::vector<store::Account>& accounts);

struct RenamedRows {
  std::vector<store::ValueChange> first;  // Copies under the new name, and rows that name an address of the domain.
  std::vector<store::ValueChange> last;   // The removals under the old name.
};
// After all accounts have moved.
RenamedRows PlanRenamedRows(const store::SiteTable& table, const DomainChange& names);

}  // namespace accounts
