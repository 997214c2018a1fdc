// Ways to go through the rows of the site table that concern one domain.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "accounts/site.h"

namespace accounts {

// Calls `visit(key, row)` for each row of this kind whose bytes contain `text`. It reads the whole table.
template <store::AccountRecord Row>
void ForEachRow(const store::SiteTable& table, std::string_view text, const auto& visit) {
  table.ForEach(Row::kName, [&](std::string_view key, std::string_view bytes) {
    if (!bytes.contains(text)) return;
    if (auto decoded = base::DecodeRecord<Row>(bytes)) visit(key, std::move(decoded->record));
  });
}

// All aliases or all lists of the domain, by AliasKey().
template <store::AccountRecord Row>
async::Task<base::Result<std::vector<std::pair<std::string, Row>>>> ListAliasRows(gateway::Client* mail,
                                                                                  const std::string& domain) {
  return ListRows<Row>(mail, {.prefix = domain + "/", .limit = store::kSiteRowsMax});
}

}  // namespace accounts
