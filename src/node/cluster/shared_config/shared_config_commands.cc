#include "node/cluster/shared_config/shared_config_commands.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "admin/control/json_values.h"
#include "admin/operations/node.h"
#include "node/addresses/address_resolution.h"
#include "node/cluster/cluster.h"
#include "node/cluster/shared_config/shared_diff.h"
#include "node/node_parts.h"

namespace node {

namespace json = boost::json;

namespace {

async::Task<base::Result<json::object>> ShowSharedConfig(Node::Parts* parts, admin::op::ClusterConfig request) {
  CO_RETURN_IF_ERROR(parts->cluster_commands->Member());
  ASSIGN_OR_CO_RETURN(const SharedKeys shared, parts->shared_config->ReadShared());
  if (shared.items.empty()) {
    co_return base::Error(base::Errc::kBusy, "this node has not received the cluster's configuration yet; try again");
  }
  if (!request.key.empty() && !shared.items.contains(request.key)) {
    co_return base::Error(base::Errc::kNotFound,
                          "the cluster shares no such key; `posthorn cluster config` lists those that it does");
  }
  const std::vector<std::string> differences = OwnDifferences(*parts);
  json::array keys;
  for (const auto& [name, lines] : shared.items) {
    if (!request.key.empty() && name != request.key) continue;
    const ShownItem shown = ShowItem(shared, name);
    keys.push_back(json::object{{"key", admin::JsonText(name)},
                                {"text", admin::JsonText(shown.text)},
                                {"files", admin::JsonTexts(shown.files)},
                                {"differs", std::ranges::count(differences, name) > 0}});
  }
  co_return json::object{{"keys", std::move(keys)}};
}

async::Task<base::Result<json::object>> ResolveInCluster(Node::Parts* parts, admin::op::ClusterResolve request) {
  CO_RETURN_IF_ERROR(parts->cluster_commands->Member());
  ASSIGN_OR_CO_RETURN(json::object answer, co_await ResolveAddress(parts, request));
  answer["config_differs"] = admin::JsonTexts(OwnDifferences(*parts));
  co_return answer;
}

}  // namespace

void AddSharedConfigCommands(Node::Parts* parts) {
  parts->commands->table()->Add<admin::op::ClusterConfig>(ShowSharedConfig, parts);
  parts->commands->table()->Add<admin::op::ClusterResolve>(ResolveInCluster, parts);
}

}  // namespace node
