// Commands about accounts and mail are answered by the node that serves, at whatever node of a cluster they are given.
// docs/format/cluster-words.md, "Commands that are passed on".
#pragma once

#include <string>
#include <string_view>

#include <boost/json/object.hpp>

#include "admin/control/command_table.h"
#include "cluster/member/cluster.h"

namespace admin {

// Whether a command concerns only the node at which it is given, and not the site.
bool IsAboutOwnNode(std::string_view command);

// Sets up both sides. Each of the two calls the other from then on. Thread: the node's shard.
void PassCommandsOn(CommandTable* table, cluster::member::Cluster* cluster);

// Has that other node answer a command itself, however long it takes. Errors: the command's, and kClosed.
async::Task<base::Result<boost::json::object>> RunAtNode(cluster::member::Cluster* cluster, raft::NodeId node,
                                                         std::string name, Arguments arguments);

}  // namespace admin
