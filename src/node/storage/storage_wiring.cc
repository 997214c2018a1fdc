#include "node/storage/storage_wiring.h"

#include <memory>
#include <string>
#include <utility>

#include "accounts/archive/shards.h"
#include "accounts/lifecycle/removal.h"
#include "accounts/role.h"
#include "gateway/router.h"
#include "node/accounts/account_service.h"
#include "node/node_parts.h"
#include "node/storage/retention.h"
#include "node/storage/space_meter.h"
#include "node/storage/volume_growth.h"

namespace node {
namespace {

retention::FolderExpiry::World FolderWorldOf(Node::Parts* parts) {
  base::Counter* const expunged =
      &parts->metrics.AddCounter("posthorn_retention_expunged_mails", "Messages that retention rules have expunged.");
  return {.clock = parts->world.clock,
          .log = parts->log.get(),
          .store = parts->store.get(),
          .mail = parts->mail.get(),
          .on_removed =
              [parts, expunged](history::Arrival removed) {
                expunged->Add();
                parts->history->AddRemoval(std::move(removed));
              },
          .is_archive =
              [parts](store::Account account) {
                return accounts::IsOrWasArchive(parts->accounts->site(), std::move(account));
              },
          .address_of =
              [parts](const store::Account& account) {
                // The mail of a removed archive stays as it is, and its address may have another owner.
                const store::SiteTable& table = parts->mail->site_table();
                const store::Account owner = accounts::OwnerOfShard(table, account);
                return table.Find(accounts::Removal::kName, accounts::KeyOf(owner.id)) ? std::string() : owner.address;
              }};
}

}  // namespace

void MakeVolumeGrowth(Node::Parts* parts) {
  parts->volume_growth = std::make_unique<VolumeGrowth>(VolumeGrowth::World{.executor = parts->executor(),
                                                                            .clock = parts->world.clock,
                                                                            .volume = parts->volume.get(),
                                                                            .device = parts->world.device.get(),
                                                                            .file = &parts->volume_file,
                                                                            .worker = &parts->file_worker,
                                                                            .metrics = &parts->metrics},
                                                        parts->config.volume_size_max);
  parts->services.Add(service::Phase::kUpkeep, parts->volume_growth.get());
}

void MakeRetention(Node::Parts* parts) {
  const auto has_replica = [parts](replog::PartitionId partition) {
    return parts->replicas == nullptr || parts->router->leaders().HasCopy(partition);
  };
  Retention::World world{.deleted = {.clock = parts->world.clock,
                                     .log = parts->log.get(),
                                     .deleted = parts->store->deleted(),
                                     .mail = parts->mail.get(),
                                     .blobs = parts->store->blobs(),
                                     .has_replica = has_replica},
                         .folders = FolderWorldOf(parts),
                         .volume = parts->volume.get(),
                         .growth = parts->volume_growth.get(),
                         .metrics = &parts->metrics};
  parts->retention = std::make_unique<Retention>(std::move(world));
  parts->services.Add(service::Phase::kUpkeep, parts->retention.get());
}

void MakeSpaceMeter(Node::Parts* parts) {
  parts->space_meter =
      std::make_unique<SpaceMeter>(SpaceMeter::World{.executor = parts->executor(),
                                                     .clock = parts->world.clock,
                                                     .volume = parts->volume.get(),
                                                     .log = parts->log.get(),
                                                     .store = parts->store.get(),
                                                     .queue = parts->queue.get(),
                                                     .growth = parts->volume_growth.get(),
                                                     .worker = &parts->file_worker,
                                                     .metrics = &parts->metrics,
                                                     .path = parts->config.data_folder + "/volume-usage"});
  parts->services.Add(service::Phase::kUpkeep, parts->space_meter.get());
}

}  // namespace node
