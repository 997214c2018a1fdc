#include "node/cluster/shared_config/config_subscriber.h"

#include <utility>

#include <fmt/format.h>

#include "base/log.h"
#include "cluster/member/large_setting.h"

namespace node {

using async::Task;
using base::Error;
using base::Result;

void NoteConfigTrouble(std::string* trouble, std::string now) {
  if (std::exchange(*trouble, now) == now || now.empty()) return;
  base::LogError("cluster_config_failed", {{"why", now}, {"do", "fix that, and reload"}});
}

ConfigSubscriber::ConfigSubscriber(const SharedConfigWorld* world, const OwnConfig* own)
    : world_(world), own_(own), folder_(own->config.data_folder + "/cluster-config"), lock_(world->executor) {}

Task<void> ConfigSubscriber::TakeNews() {
  const async::TaskLock::Held held = co_await lock_.Take();
  const std::string version = VersionInMap();
  if (version == version_ || version.empty()) co_return;
  const Result<ConfigChanges> taken = co_await PutInForce(own_->config);
  if (taken) co_return;
  version_ = version;
  NoteConfigTrouble(&trouble_, "the cluster's configuration is not in force here: " + taken.error().message());
}

Task<Result<ConfigChanges>> ConfigSubscriber::TakeWith(NodeConfig own) {
  const async::TaskLock::Held held = co_await lock_.Take();
  co_return co_await PutInForce(std::move(own));
}

Task<Result<>> ConfigSubscriber::Check(NodeConfig own, SharedKeys shared) {
  const async::TaskLock::Held held = co_await lock_.Take();
  ASSIGN_OR_CO_RETURN(NodeConfig next, co_await Prepare(std::move(own), std::move(shared)));
  co_return co_await world_->check(std::move(next));
}

std::string ConfigSubscriber::VersionInMap() const {
  const cluster::member::Member* const member = world_->cluster->member();
  return member == nullptr ? "" : cluster::member::VersionOfLargeSetting(member->map().map(), kSharedKeysSetting);
}

Result<SharedKeys> ConfigSubscriber::ReadMap() const {
  // A node that gets the map anew has none for a moment.
  if (VersionInMap().empty()) return shared_;
  const cluster::map::UserMap& map = world_->cluster->member()->map().map();
  ASSIGN_OR_RETURN(const std::string bytes, cluster::member::ReadLargeSetting(map, kSharedKeysSetting));
  return DecodeSharedKeys(bytes);
}

Task<Result<ConfigChanges>> ConfigSubscriber::PutInForce(NodeConfig own) {
  const std::string version = VersionInMap();
  ASSIGN_OR_CO_RETURN(SharedKeys shared, ReadMap());
  if (shared.items.empty()) co_return co_await world_->put_in_force(std::move(own));
  Result<NodeConfig> next = co_await Prepare(own, shared);
  Result<ConfigChanges> changes = next ? co_await world_->put_in_force(*next) : Error(next.error());
  std::string left_out;
  std::string trouble;
  // A certificate that is out of date here must not keep the domains from this node.
  for (auto item = shared.items.begin(); !changes && item != shared.items.end(); ++item) {
    const bool is_own_too =
        own_->keys && own_->keys->items.contains(item->first) && own_->keys->items.at(item->first) == item->second;
    if (is_own_too) continue;
    SharedKeys others = shared;
    others.items.erase(item->first);
    next = co_await Prepare(own, std::move(others));
    if (!next || !co_await world_->check(*next)) continue;
    left_out = item->first;
    trouble = fmt::format("this node uses its own {}, since it cannot use the cluster's: {}", left_out,
                          changes.error().message());
    changes = co_await world_->put_in_force(*next);
  }
  if (!changes) co_return changes;
  shared_ = std::move(shared);
  version_ = version;
  left_out_ = std::move(left_out);
  NoteConfigTrouble(&trouble_, std::move(trouble));
  base::Ignore(co_await world_->worker->Run([shared = shared_, folder = folder_] {
    RemoveOtherFiles(shared, folder);
    return true;
  }));
  co_return changes;
}

Task<Result<NodeConfig>> ConfigSubscriber::Prepare(NodeConfig own, SharedKeys shared) {
  ASSIGN_OR_CO_RETURN(NodeConfig next, WithSharedKeys(std::move(own), shared, folder_));
  ASSIGN_OR_CO_RETURN(const Result<> written,
                      co_await world_->worker->Run(
                          [shared = std::move(shared), folder = folder_] { return WriteSharedFiles(shared, folder); }));
  CO_RETURN_IF_ERROR(written);
  co_return next;
}

}  // namespace node
