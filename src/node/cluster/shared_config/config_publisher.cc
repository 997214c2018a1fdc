#include "node/cluster/shared_config/config_publisher.h"

#include <algorithm>
#include <sstream>
#include <string_view>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/format.h"
#include "base/random.h"
#include "cluster/member/large_setting.h"
#include "mail/digest.h"
#include "node/cluster/shared_config/shared_diff.h"

namespace node {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;

namespace {

// Settings of the user map: docs/format/cluster-config.md.
constexpr std::string_view kSeenSetting = "secret.config_seen/";
constexpr std::string_view kTurnSetting = "secret.config_turn/";

std::string SettingOf(std::string_view kind, raft::NodeId node) {
  return fmt::format("{}{}", kind, node.value());
}

std::map<std::string, std::string> DigestsOf(const SharedKeys& keys) {
  std::map<std::string, std::string> digests;
  for (const auto& [name, lines] : keys.items) digests[name] = mail::HexDigestOf(lines);
  return digests;
}

std::string AsLines(const std::map<std::string, std::string>& digests) {
  std::string lines;
  for (const auto& [name, digest] : digests) base::AppendFormat(&lines, "{} {}\n", name, digest);
  return lines;
}

}  // namespace

Task<Result<std::vector<std::string>>> ConfigPublisher::Share(NodeConfig config, SharedKeys keys, bool is_all) {
  const raft::NodeId self = member()->self();
  // Only a map that shows this has all that any node has shared before.
  const std::string turn = SettingOf(kTurnSetting, self);
  CO_RETURN_IF_ERROR(co_await member()->Set({.name = turn, .value = base::RandomHex(8)}));
  Result<SharedKeys> shared = taker_->ReadMap();
  if (!shared && is_all && shared.error().code() == Errc::kCorrupt) shared = SharedKeys();
  CO_RETURN_IF_ERROR(shared);
  if (shared->items.empty() && !is_all && member()->Home().has_value()) co_return std::vector<std::string>();
  const std::vector<std::string> news = NewsIn(keys, *shared, is_all);
  if (!is_all) CO_RETURN_IF_ERROR(CheckNotStale(keys, *shared, news));
  if (!news.empty() || taker_->VersionInMap().empty()) {
    // With the node's own files, so that an error names them. What the node has started with is as good as it is.
    SharedKeys others = *shared;
    for (const std::string& name : news) others.items.erase(name);
    others.items.erase(taker_->left_out());
    if (!shared->items.empty() || keys != before_->keys)
      CO_RETURN_IF_ERROR(co_await taker_->Check(std::move(config), std::move(others)));
    for (const std::string& name : news) shared->Take(keys, name);
    CO_RETURN_IF_ERROR(co_await Write(*shared));
  }
  if (const Digests seen = DigestsOf(keys); seen != SeenBy(self)) {
    CO_RETURN_IF_ERROR(co_await member()->Set({.name = SettingOf(kSeenSetting, self), .value = AsLines(seen)}));
  }
  co_return news;
}

ConfigPublisher::Digests ConfigPublisher::DigestsBefore() const {
  const Digests seen = SeenBy(member()->self());
  return seen.empty() && before_->keys ? DigestsOf(*before_->keys) : seen;
}

std::vector<std::string> ConfigPublisher::NewsIn(const SharedKeys& own, const SharedKeys& shared, bool is_all) const {
  const Digests before = DigestsBefore();
  std::vector<std::string> news;
  for (const auto& [name, lines] : own.items) {
    if (lines.empty()) continue;  // The cluster keeps its copy of a list that this node lacks.
    const auto in_map = shared.items.find(name);
    const bool has_changed = before.contains(name) && before.at(name) != mail::HexDigestOf(lines);
    if (in_map == shared.items.end() || (in_map->second != lines && (is_all || has_changed))) news.push_back(name);
  }
  return news;
}

// An item is shared as a whole, so an edit of an old version would undo what other nodes have changed since.
Result<> ConfigPublisher::CheckNotStale(const SharedKeys& own, const SharedKeys& shared,
                                        const std::vector<std::string>& news) const {
  const Digests before = DigestsBefore();
  // After a restart the old version is known by its digest only.
  const Digests at_hand = before_->keys ? DigestsOf(*before_->keys) : Digests();
  std::vector<std::string> changes;
  for (const std::string& name : news) {
    const auto in_map = shared.items.find(name);
    // A renewed certificate is no edit of the old one.
    if (in_map == shared.items.end() || name == "tls.certificate") continue;
    if (before.at(name) == mail::HexDigestOf(in_map->second)) continue;
    const bool has_base = at_hand.contains(name) && at_hand.at(name) == before.at(name);
    if (!has_base || !KeepsChanges(*before_->keys, shared, own, name))
      changes.push_back(DescribeChange(shared, own, name));
  }
  if (changes.empty()) return {};
  return Error(
      Errc::kDenied,
      fmt::format("this node's files were out of date when they were edited: {}. Copy the values that "
                  "`posthorn cluster config` shows, reload, and edit again; or overwrite the cluster's values with "
                  "`posthorn cluster share`",
                  fmt::join(changes, "; ")));
}

Task<Result<>> ConfigPublisher::Write(SharedKeys shared) {
  const std::string bytes = Encode(shared);
  if (bytes.size() > cluster::member::kLargeSettingBytesMax) {
    co_return Error(Errc::kLimit,
                    "the files that nodes share have more than 3 MiB; name the key of the largest in "
                    "cluster.own_keys, and give each node that file");
  }
  const cluster::map::UserMap& map = member()->map().map();
  std::vector<cluster::map::Set> entries =
      cluster::member::WriteLargeSetting(map, kSharedKeysSetting, bytes, member()->self(), base::RandomHex(8));
  // Of nodes that were removed.
  for (const auto& [name, value] : map.settings) {
    for (const std::string_view kind : {kSeenSetting, kTurnSetting}) {
      const auto is_its = [&](const auto& node) { return name == SettingOf(kind, node.first); };
      if (name.starts_with(kind) && std::ranges::none_of(map.nodes, is_its))
        entries.push_back({.name = name, .value = {}});
    }
  }
  for (cluster::map::Set& entry : entries) {
    ASSIGN_OR_CO_RETURN(const cluster::member::Outcome outcome, co_await member()->Change(std::move(entry)));
    CO_RETURN_IF_ERROR(outcome.done);
  }
  co_return co_await member()->Set({.name = SettingOf(kTurnSetting, member()->self()), .value = {}});
}

ConfigPublisher::Digests ConfigPublisher::SeenBy(raft::NodeId node) const {
  Digests digests;
  const auto& settings = member()->map().map().settings;
  const auto seen = settings.find(SettingOf(kSeenSetting, node));
  std::istringstream lines(seen == settings.end() ? "" : seen->second);
  for (std::string name, digest; lines >> name >> digest;) digests[name] = digest;
  return digests;
}

}  // namespace node
