#include "lists/list.h"

#include <utility>

#include "accounts/domain/rename.h"

namespace lists {

std::optional<List> FindList(const store::SiteTable& table, const std::string& address) {
  // While a domain is being renamed, the row has either name.
  for (const std::string& name : {accounts::AddressAfterDomainRename(table, address), address}) {
    auto row = accounts::FindRow<accounts::MailingList>(table, accounts::AliasKey(name));
    if (row) return List{name, *std::move(row)};
  }
  return std::nullopt;
}

}  // namespace lists
