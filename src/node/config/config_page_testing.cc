#include "node/config/config_page_testing.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include <fmt/format.h>

#include "node/config/config_page.h"

namespace node {
namespace {

// "smtp" of "smtp.listen"; empty of "hostname".
std::string_view TableOf(const ConfigKey& key) {
  const std::size_t dot = key.name.find('.');
  return dot == std::string_view::npos ? std::string_view() : key.name.substr(0, dot);
}

std::string RowOf(const ConfigKey& key) {
  const bool reloads = key.takes_effect == ConfigKey::TakesEffect::kReload;
  const bool is_per_node = key.sharing == ConfigKey::Sharing::kPerNode;
  return fmt::format("| `{}` | {} | `{}` | {}{} | {} |\n", key.name, KindOf(key), DefaultOf(key),
                     reloads ? "reload" : "restart", is_per_node ? ", per node" : "", key.meaning);
}

}  // namespace

std::string KeyTables() {
  std::vector<std::string_view> tables;
  for (const ConfigKey& key : ConfigKeys()) tables.push_back(TableOf(key));
  std::ranges::sort(tables);
  tables.erase(std::ranges::unique(tables).begin(), tables.end());
  std::string page;
  for (const std::string_view table : tables) {
    page += table.empty() ? std::string("### Top level") : fmt::format("### [{}]", table);
    page += "\n\n| Key | Type | Default | Applied by | Meaning |\n| --- | --- | --- | --- | --- |\n";
    for (const ConfigKey& key : ConfigKeys()) {
      if (TableOf(key) == table) page += RowOf(key);
    }
    page += "\n";
  }
  return page;
}

}  // namespace node
