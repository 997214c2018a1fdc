#include "node/cluster/shared_config/shared_config.h"

#include <chrono>
#include <optional>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "async/deadline.h"
#include "base/log.h"
#include "mail/digest.h"

namespace node {

using async::Task;
using base::Result;

namespace {

constexpr std::chrono::milliseconds kBetweenLooks{200};
constexpr std::chrono::seconds kBetweenTries{5};

}  // namespace

SharedConfig::SharedConfig(SharedConfigWorld world, NodeConfig own)
    : world_(std::move(world)),
      own_{.config = std::move(own), .keys = {}},
      taker_(&world_, &own_),
      sharer_(world_.cluster, &own_, &taker_),
      sharing_(world_.executor),
      tasks_(world_.executor, "shared configuration") {}

Task<Result<ConfigChanges>> SharedConfig::Reload(NodeConfig own) {
  const async::TaskLock::Held held = co_await sharing_.Take();
  std::optional<SharedKeys> keys;
  if (member() != nullptr) {
    ASSIGN_OR_CO_RETURN(keys, co_await ReadKeys(own));
    // A key of this node alone can be changed without the map.
    if (keys != own_.keys || !sharing_trouble_.empty()) {
      CO_RETURN_IF_ERROR(co_await sharer_.Share(own, *keys, false));
      NoteConfigTrouble(&sharing_trouble_, "");
    }
  }
  ASSIGN_OR_CO_RETURN(ConfigChanges changes, co_await taker_.TakeWith(own));
  // Before anything is awaited: news that is taken next goes with this configuration.
  own_ = {.config = std::move(own), .keys = std::move(keys)};
  has_shared_own_ = false;
  co_return changes;
}

Task<Result<std::vector<std::string>>> SharedConfig::ShareAll(NodeConfig own) {
  const async::TaskLock::Held held = co_await sharing_.Take();
  ASSIGN_OR_CO_RETURN(SharedKeys keys, co_await ReadKeys(own));
  ASSIGN_OR_CO_RETURN(std::vector<std::string> changed, co_await sharer_.Share(std::move(own), keys, true));
  own_.keys = std::move(keys);
  NoteConfigTrouble(&sharing_trouble_, "");
  co_await taker_.TakeNews();
  co_return changed;
}

Task<void> SharedConfig::AwaitInForce() {
  if (member() == nullptr) co_return;
  co_await member()->AwaitNewestMap();
  co_await taker_.TakeNews();
}

Task<void> SharedConfig::Follow() {
  while (member() == nullptr) co_await async::Sleep(kBetweenLooks);
  std::chrono::steady_clock::time_point next_try;
  for (;;) {
    // A reload that is sharing puts it in force itself, and says what has changed.
    if (!sharing_.is_held()) co_await taker_.TakeNews();
    if (!has_shared_own_ && std::chrono::steady_clock::now() >= next_try) {
      const Result<> shared = co_await ShareNews();
      // That the map cannot be changed now is told elsewhere.
      const bool is_lasting = !shared && !cluster::member::MayPass(shared.error());
      NoteConfigTrouble(&sharing_trouble_,
                        is_lasting ? "this node's configuration is not shared: " + shared.error().message() : "");
      if (!shared) next_try = std::chrono::steady_clock::now() + kBetweenTries;
    }
    if (has_shared_own_ && !sharing_.is_held() && taker_.HasTakenAll()) TellDifferences();
    co_await member()->AwaitMap(kBetweenLooks);
  }
}

Task<Result<>> SharedConfig::ShareNews() {
  const async::TaskLock::Held held = co_await sharing_.Take();
  if (!own_.keys) {
    ASSIGN_OR_CO_RETURN(own_.keys, co_await ReadKeys(own_.config));
  }
  // A cluster begins with the configuration by which it serves.
  const bool may_begin = !taker_.VersionInMap().empty() || !member()->Home().has_value();
  if (!may_begin || member()->map().leader() == raft::MemberId()) co_return Result<>();
  CO_RETURN_IF_ERROR(co_await sharer_.Share(own_.config, *own_.keys, false));
  has_shared_own_ = true;
  co_return Result<>();
}

Task<Result<SharedKeys>> SharedConfig::ReadKeys(NodeConfig config) {
  ASSIGN_OR_CO_RETURN(Result<SharedKeys> keys,
                      co_await world_.worker->Run([config] { return ReadSharedKeys(config); }));
  co_return keys;
}

// --- What is told ---

std::vector<std::string> SharedConfig::DifferencesOf(raft::NodeId node) const {
  std::vector<std::string> names;
  if (member() == nullptr) return names;
  const auto differs = [this](const std::string& name, auto is_same) {
    const auto shared = taker_.shared().items.find(name);
    return shared != taker_.shared().items.end() && !is_same(shared->second);
  };
  if (node == member()->self() && own_.keys) {
    for (const auto& [name, lines] : own_.keys->items) {
      if (differs(name, [&](const std::string& other) { return other == lines; })) names.push_back(name);
    }
    return names;
  }
  for (const auto& [name, digest] : sharer_.SeenBy(node)) {
    if (differs(name, [&](const std::string& other) { return mail::HexDigestOf(other) == digest; }))
      names.push_back(name);
  }
  return names;
}

void SharedConfig::AddFindings(service::Findings* findings) const {
  std::vector<std::string> troubles{taker_.trouble(), sharing_trouble_};
  std::erase(troubles, std::string());
  service::AddFindings(service::FindingCode::kClusterStateDiffers, std::move(troubles), findings);
}

void SharedConfig::TellDifferences() {
  const std::vector<std::string> names = DifferencesOf(member()->self());
  if (std::exchange(told_, names) == names || names.empty()) return;
  base::LogWarning(
      "cluster_config_differs",
      {{"keys", fmt::format("{}", fmt::join(names, ","))},
       {"note", "this node uses the cluster's configuration, not its own files"},
       {"do", "copy the values of `posthorn cluster config` and reload, or run `posthorn cluster share`"}});
}

}  // namespace node
