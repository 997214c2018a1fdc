#include "node/safety/safety_machine.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "admin/control/json_values.h"
#include "admin/operations/safety/report.h"
#include "backup/target/mounts.h"
#include "net/interface_addresses.h"
#include "node/accounts/account_service.h"
#include "node/node_parts.h"

namespace node {
namespace {

MachineFacts MachineFactsIn(const boost::json::object& answer) {
  const auto is_true = [&answer](const char* name) { return answer.contains(name) && answer.at(name) == true; };
  MachineFacts machine{.node = static_cast<std::uint32_t>(admin::CountIn(answer, "node")),
                       .hostname = admin::StringIn(answer, "hostname"),
                       .has_clamav = is_true("has_clamav"),
                       .has_other_filter = is_true("has_other_filter"),
                       .mounts_backup_folder = is_true("mounts_backup_folder")};
  for (const boost::json::value& ip : admin::ListIn(answer, "addresses")) {
    if (ip.is_string()) machine.addresses.emplace_back(ip.get_string());
  }
  return machine;
}

}  // namespace

admin::Answer ReportMachineFacts(Node::Parts* parts) {
  ASSIGN_OR_CO_RETURN(const bool mounts_backup_folder,
                      co_await parts->file_worker.Run(
                          [target = parts->config.backup_target] { return backup::IsOnAnotherMachine(target); }));
  const NodeConfig& config = parts->config;
  const auto addresses = PublicAddresses(config, net::InterfaceAddresses().value_or(std::vector<std::string>()));
  co_return boost::json::object{{"node", parts->accounts->command_parts()->every_node->self()},
                                {"hostname", config.HostName()},
                                {"addresses", admin::JsonTexts(addresses)},
                                {"has_clamav", !config.filter_clamd.empty()},
                                {"has_other_filter", !config.filter_rspamd.empty() || !config.filter_milters.empty()},
                                {"mounts_backup_folder", mounts_backup_folder}};
}

async::Task<ServerFacts> AskForMachineFacts(const Node::Parts* parts) {
  const admin::EveryNode* const every_node = parts->accounts->command_parts()->every_node;
  ServerFacts server{.silent_nodes = every_node->nodes()};
  const std::vector<boost::json::object> answers =
      co_await every_node->Run(std::string(admin::op::NodeSafety::kDeclaration.name), {});
  for (const boost::json::object& answer : answers) {
    server.machines.push_back(MachineFactsIn(answer));
    std::erase(server.silent_nodes, server.machines.back().node);
  }
  std::ranges::sort(server.machines, {}, &MachineFacts::node);
  std::ranges::sort(server.silent_nodes);
  co_return server;
}

}  // namespace node
