// The search index of a node: its settings, metrics and commands.
#pragma once

#include <optional>

#include <boost/json/object.hpp>

#include "node/config/config.h"
#include "node/node.h"
#include "search/indexer.h"

namespace node {

search::IndexSettings SearchSettingsOf(const NodeConfig& config);
search::DocumentSettings AttachmentSettingsOf(const NodeConfig& config);

// As admin::op::kAttachmentSearch. Nothing while search.attachments is off.
std::optional<boost::json::object> AttachmentSearchJson(Node::Parts* parts);

// Makes Parts::search_index, and adds its metrics.
void MakeSearchIndex(Node::Parts* parts);
// Adds search.status and search.rebuild.
void AddSearchCommands(Node::Parts* parts);

}  // namespace node
