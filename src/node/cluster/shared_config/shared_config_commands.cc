#include "node/cluster/shared_config/shared_config_commands.h"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "admin/control/json_values.h"
#include "node/addresses/address_resolution.h"
#include "node/cluster/cluster.h"
#include "node/cluster/shared_config/shared_diff.h"
#include "node/node_parts.h"

namespace node {

namespace json = boost::json;

namespace {

constexpr std::size_t kSharedArgumentBytesMax = 4096;  // The name of an included file has its path.

async::Task<base::Result<json::object>> ShowSharedConfig(Node::Parts* parts, admin::Arguments arguments) {
  CO_RETURN_IF_ERROR(parts->cluster_commands->Member());
  ASSIGN_OR_CO_RETURN(const std::string wanted, arguments.OptionalText("key", kSharedArgumentBytesMax));
  ASSIGN_OR_CO_RETURN(const SharedKeys shared, parts->shared_config->ReadShared());
  if (shared.items.empty()) {
    co_return base::Error(base::Errc::kBusy, "this node has not received the cluster's configuration yet; try again");
  }
  if (!wanted.empty() && !shared.items.contains(wanted)) {
    co_return base::Error(base::Errc::kNotFound,
                          "the cluster shares no such key; `posthorn cluster config` lists those that it does");
  }
  const std::vector<std::string> differences = OwnDifferences(*parts);
  json::array keys;
  for (const auto& [name, lines] : shared.items) {
    if (!wanted.empty() && name != wanted) continue;
    const ShownItem shown = ShowItem(shared, name);
    keys.push_back(json::object{{"key", admin::JsonText(name)},
                                {"text", admin::JsonText(shown.text)},
                                {"files", admin::JsonTexts(shown.files)},
                                {"differs", std::ranges::count(differences, name) > 0}});
  }
  co_return json::object{{"keys", std::move(keys)}};
}

async::Task<base::Result<json::object>> ResolveInCluster(Node::Parts* parts, admin::Arguments arguments) {
  CO_RETURN_IF_ERROR(parts->cluster_commands->Member());
  ASSIGN_OR_CO_RETURN(json::object answer, co_await ResolveAddress(parts, std::move(arguments)));
  answer["config_differs"] = admin::JsonTexts(OwnDifferences(*parts));
  co_return answer;
}

}  // namespace

void AddSharedConfigCommands(Node::Parts* parts) {
  admin::CommandTable* const table = parts->commands->table();
  table->Add(
      "cluster.config",
      {.effect = admin::Effect::kReads, .arguments = {"key"}, .handler = std::bind_front(ShowSharedConfig, parts)});
  table->Add(
      "cluster.resolve",
      {.effect = admin::Effect::kReads, .arguments = {"address"}, .handler = std::bind_front(ResolveInCluster, parts)});
}

}  // namespace node
