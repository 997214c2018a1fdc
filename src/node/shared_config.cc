#include "node/shared_config.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <sstream>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "async/deadline.h"
#include "base/format.h"
#include "base/log.h"
#include "base/random.h"
#include "cluster/member/large_setting.h"

namespace node {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;

namespace {

// Settings of the user map: docs/format/cluster-config.md.
const std::string kKeysSetting = "secret.config";
constexpr std::string_view kSeenSetting = "secret.config_seen/";
constexpr std::string_view kTurnSetting = "secret.config_turn/";

constexpr std::chrono::milliseconds kBetweenLooks{200};
constexpr std::chrono::seconds kBetweenTries{5};

std::string SettingOf(std::string_view kind, raft::NodeId node) {
  return fmt::format("{}{}", kind, node.value());
}

std::map<std::string, std::string> DigestsOf(const SharedKeys& keys) {
  std::map<std::string, std::string> digests;
  for (const auto& [name, lines] : keys.items) digests[name] = DigestOf(lines);
  return digests;
}

std::string AsLines(const std::map<std::string, std::string>& digests) {
  std::string lines;
  for (const auto& [name, digest] : digests) base::AppendFormat(&lines, "{} {}\n", name, digest);
  return lines;
}

// The map cannot be changed now, which is told elsewhere.
bool IsOfMap(const Error& error) {
  return error.code() == Errc::kBusy || error.code() == Errc::kTimeout || error.code() == Errc::kClosed;
}

// Logs a trouble when it begins.
void NoteTrouble(std::string* trouble, std::string now) {
  if (std::exchange(*trouble, now) == now || now.empty()) return;
  base::LogError("cluster_config_failed", {{"why", now}, {"do", "mend that, and reload"}});
}

}  // namespace

// One at a time of what a flag stands for.
class SharedConfig::Turn {
 public:
  static Task<std::unique_ptr<Turn>> Await(bool* is_taken, async::Notifier* ended) {
    while (*is_taken) co_await ended->Wait();
    co_return std::make_unique<Turn>(is_taken, ended);
  }
  Turn(bool* is_taken, async::Notifier* ended) : is_taken_(is_taken), ended_(ended) { *is_taken_ = true; }
  ~Turn() {
    *is_taken_ = false;
    ended_->NotifyAll();
  }
  Turn(const Turn&) = delete;
  Turn& operator=(const Turn&) = delete;

 private:
  bool* is_taken_;
  async::Notifier* ended_;
};

SharedConfig::SharedConfig(World world, NodeConfig own)
    : world_(std::move(world)),
      folder_(own.data_folder + "/cluster-config"),
      own_(std::move(own)),
      turn_ended_(world_.executor),
      tasks_(world_.executor, "shared configuration") {}

Task<Result<ConfigChanges>> SharedConfig::Reload(NodeConfig own) {
  const auto sharing = co_await Turn::Await(&is_sharing_, &turn_ended_);
  std::optional<SharedKeys> keys;
  if (member() != nullptr) {
    ASSIGN_OR_CO_RETURN(const Own read, co_await ReadOwn(own));
    keys = read.keys;
    // A key of this node alone can be changed without the map.
    if (keys != own_keys_) CO_RETURN_IF_ERROR(co_await Share(read, false));
  }
  const auto taking = co_await Turn::Await(&is_taking_, &turn_ended_);
  ASSIGN_OR_CO_RETURN(ConfigChanges changes, co_await PutInForce(own));
  own_ = std::move(own);
  own_keys_ = std::move(keys);
  has_shared_own_ = false;
  co_return changes;
}

Task<Result<std::vector<std::string>>> SharedConfig::ShareAll() {
  const auto sharing = co_await Turn::Await(&is_sharing_, &turn_ended_);
  ASSIGN_OR_CO_RETURN(const Own own, co_await ReadOwn(own_));
  ASSIGN_OR_CO_RETURN(std::vector<std::string> changed, co_await Share(own, true));
  own_keys_ = own.keys;
  co_await TakeNews();
  co_return changed;
}

Task<void> SharedConfig::AwaitInForce() {
  if (member() == nullptr) co_return;
  co_await member()->AwaitNewestMap();
  co_await TakeNews();
}

Task<void> SharedConfig::Follow() {
  while (member() == nullptr) co_await async::Sleep(kBetweenLooks);
  std::chrono::steady_clock::time_point next_try;
  for (;;) {
    // A reload that is sharing puts it in force itself, and says what has changed.
    if (!is_sharing_) co_await TakeNews();
    if (!has_shared_own_ && std::chrono::steady_clock::now() >= next_try) {
      const Result<> shared = co_await ShareNews();
      const bool is_lasting = !shared && !IsOfMap(shared.error());
      NoteTrouble(&sharing_trouble_,
                  is_lasting ? "this node's configuration is not shared: " + shared.error().message() : "");
      if (!shared) next_try = std::chrono::steady_clock::now() + kBetweenTries;
    }
    if (has_shared_own_ && !is_sharing_ && version_ == VersionInMap()) TellDifferences();
    co_await member()->AwaitMap(kBetweenLooks);
  }
}

// --- What is told ---

std::vector<std::string> SharedConfig::DifferencesOf(raft::NodeId node) const {
  std::vector<std::string> names;
  if (member() == nullptr) return names;
  const auto differs = [this](const std::string& name, auto is_same) {
    const auto shared = shared_.items.find(name);
    return shared != shared_.items.end() && !is_same(shared->second);
  };
  if (node == member()->self() && own_keys_) {
    for (const auto& [name, lines] : own_keys_->items) {
      if (differs(name, [&](const std::string& other) { return other == lines; })) names.push_back(name);
    }
    return names;
  }
  for (const auto& [name, digest] : SeenBy(node)) {
    if (differs(name, [&](const std::string& other) { return DigestOf(other) == digest; })) names.push_back(name);
  }
  return names;
}

std::vector<std::string> SharedConfig::Troubles() const {
  std::vector<std::string> troubles{taking_trouble_, sharing_trouble_};
  std::erase(troubles, std::string());
  return troubles;
}

void SharedConfig::TellDifferences() {
  const std::vector<std::string> names = DifferencesOf(member()->self());
  if (std::exchange(told_, names) == names || names.empty()) return;
  base::LogWarning("cluster_config_differs",
                   {{"keys", fmt::format("{}", fmt::join(names, ","))},
                    {"note", "this node goes by what the cluster has, not by its own files"},
                    {"do", "make them the same and reload, or `posthorn cluster share` if these are right"}});
}

// --- From the map ---

std::string SharedConfig::VersionInMap() const {
  return member() == nullptr ? "" : cluster::member::VersionOfLargeSetting(member()->map().map(), kKeysSetting);
}

Result<SharedKeys> SharedConfig::ReadShared() const {
  // A node that gets the map anew has none for a moment.
  if (VersionInMap().empty()) return shared_;
  ASSIGN_OR_RETURN(const std::string bytes, cluster::member::ReadLargeSetting(member()->map().map(), kKeysSetting));
  return DecodeSharedKeys(bytes);
}

Task<void> SharedConfig::TakeNews() {
  const auto taking = co_await Turn::Await(&is_taking_, &turn_ended_);
  const std::string version = VersionInMap();
  if (version == version_ || version.empty()) co_return;
  const Result<ConfigChanges> taken = co_await PutInForce(own_);
  if (taken) co_return;
  version_ = version;
  NoteTrouble(&taking_trouble_, "the cluster's configuration is not in force here: " + taken.error().message());
}

Task<Result<ConfigChanges>> SharedConfig::PutInForce(NodeConfig own) {
  const std::string version = VersionInMap();
  ASSIGN_OR_CO_RETURN(SharedKeys shared, ReadShared());
  if (shared.items.empty()) co_return co_await world_.put_in_force(std::move(own));
  Result<NodeConfig> next = co_await Prepare(own, shared);
  Result<ConfigChanges> changes = next ? co_await world_.put_in_force(*next) : Error(next.error());
  std::string left_out;
  std::string trouble;
  // A certificate that is out of date here must not keep the domains from this node.
  for (auto item = shared.items.begin(); !changes && item != shared.items.end(); ++item) {
    const bool is_own_too =
        own_keys_ && own_keys_->items.contains(item->first) && own_keys_->items.at(item->first) == item->second;
    if (is_own_too) continue;
    SharedKeys others = shared;
    others.items.erase(item->first);
    next = co_await Prepare(own, std::move(others));
    if (!next || !co_await world_.check(*next)) continue;
    left_out = item->first;
    trouble = fmt::format("this node goes by its own {}, since it cannot use the cluster's: {}", left_out,
                          changes.error().message());
    changes = co_await world_.put_in_force(*next);
  }
  if (!changes) co_return changes;
  shared_ = std::move(shared);
  version_ = version;
  left_out_ = std::move(left_out);
  NoteTrouble(&taking_trouble_, std::move(trouble));
  base::Ignore(co_await world_.worker->Run([shared = shared_, folder = folder_] {
    RemoveOtherFiles(shared, folder);
    return true;
  }));
  co_return changes;
}

Task<Result<NodeConfig>> SharedConfig::Prepare(NodeConfig own, SharedKeys shared) {
  ASSIGN_OR_CO_RETURN(NodeConfig next, WithSharedKeys(std::move(own), shared, folder_));
  ASSIGN_OR_CO_RETURN(const Result<> written,
                      co_await world_.worker->Run(
                          [shared = std::move(shared), folder = folder_] { return WriteSharedFiles(shared, folder); }));
  CO_RETURN_IF_ERROR(written);
  co_return next;
}

Task<Result<>> SharedConfig::Check(NodeConfig own, SharedKeys shared) {
  const auto taking = co_await Turn::Await(&is_taking_, &turn_ended_);
  ASSIGN_OR_CO_RETURN(NodeConfig next, co_await Prepare(std::move(own), std::move(shared)));
  co_return co_await world_.check(std::move(next));
}

// --- Into the map ---

Task<Result<SharedConfig::Own>> SharedConfig::ReadOwn(NodeConfig config) {
  ASSIGN_OR_CO_RETURN(Result<SharedKeys> keys,
                      co_await world_.worker->Run([config] { return ReadSharedKeys(config); }));
  CO_RETURN_IF_ERROR(keys);
  co_return Own{.config = std::move(config), .keys = *std::move(keys)};
}

Task<Result<>> SharedConfig::ShareNews() {
  const auto sharing = co_await Turn::Await(&is_sharing_, &turn_ended_);
  if (!own_keys_) {
    ASSIGN_OR_CO_RETURN(Own own, co_await ReadOwn(own_));
    own_keys_ = std::move(own.keys);
  }
  // A cluster begins with the configuration by which it serves.
  const bool may_begin = !VersionInMap().empty() || !member()->Home().has_value();
  if (!may_begin || member()->map().leader() == raft::MemberId()) co_return Result<>();
  CO_RETURN_IF_ERROR(co_await Share({.config = own_, .keys = *own_keys_}, false));
  has_shared_own_ = true;
  co_return Result<>();
}

Task<Result<std::vector<std::string>>> SharedConfig::Share(Own own, bool is_all) {
  const raft::NodeId self = member()->self();
  // Only a map that shows this has all that any node has shared before.
  const std::string turn = SettingOf(kTurnSetting, self);
  CO_RETURN_IF_ERROR(co_await member()->Set({.name = turn, .value = base::RandomHex(8)}));
  Result<SharedKeys> shared = ReadShared();
  if (!shared && is_all && shared.error().code() == Errc::kCorrupt) shared = SharedKeys();
  CO_RETURN_IF_ERROR(shared);
  if (shared->items.empty() && !is_all && member()->Home().has_value()) co_return std::vector<std::string>();
  const std::vector<std::string> news = NewsIn(own.keys, *shared, is_all);
  if (!news.empty() || VersionInMap().empty()) {
    // With the node's own files, so that an error names them. What the node has started with is as good as it is.
    SharedKeys others = *shared;
    for (const std::string& name : news) others.items.erase(name);
    others.items.erase(left_out_);
    if (!shared->items.empty() || own.keys != own_keys_)
      CO_RETURN_IF_ERROR(co_await Check(own.config, std::move(others)));
    for (const std::string& name : news) shared->Take(own.keys, name);
    CO_RETURN_IF_ERROR(co_await Write(*shared));
  }
  if (const Digests seen = DigestsOf(own.keys); seen != SeenBy(self)) {
    CO_RETURN_IF_ERROR(co_await member()->Set({.name = SettingOf(kSeenSetting, self), .value = AsLines(seen)}));
  }
  co_return news;
}

std::vector<std::string> SharedConfig::NewsIn(const SharedKeys& own, const SharedKeys& shared, bool is_all) const {
  Digests before = SeenBy(member()->self());
  if (before.empty() && own_keys_) before = DigestsOf(*own_keys_);
  std::vector<std::string> news;
  for (const auto& [name, lines] : own.items) {
    const auto in_map = shared.items.find(name);
    const bool has_changed = before.contains(name) && before.at(name) != DigestOf(lines);
    if (in_map == shared.items.end() || (in_map->second != lines && (is_all || has_changed))) news.push_back(name);
  }
  return news;
}

Task<Result<>> SharedConfig::Write(SharedKeys shared) {
  const std::string bytes = Encode(shared);
  if (bytes.size() > cluster::member::kLargeSettingBytesMax) {
    co_return Error(Errc::kLimit,
                    "the files that nodes share have more than 3 MiB; name the key of the largest in "
                    "cluster.own_keys, and give each node that file");
  }
  const cluster::map::UserMap& map = member()->map().map();
  std::vector<cluster::map::Set> entries =
      cluster::member::WriteLargeSetting(map, kKeysSetting, bytes, member()->self(), base::RandomHex(8));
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

SharedConfig::Digests SharedConfig::SeenBy(raft::NodeId node) const {
  Digests digests;
  const auto& settings = member()->map().map().settings;
  const auto seen = settings.find(SettingOf(kSeenSetting, node));
  std::istringstream lines(seen == settings.end() ? "" : seen->second);
  for (std::string name, digest; lines >> name >> digest;) digests[name] = digest;
  return digests;
}

}  // namespace node
