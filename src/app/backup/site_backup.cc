#include "app/backup/site_backup.h"

#include <algorithm>
#include <ranges>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "admin/control/json_values.h"
#include "app/backup/run_names.h"
#include "app/backup/site/run_owner.h"
#include "backup/repository/inventory.h"
#include "backup/restore/run_damage.h"
#include "base/random.h"
#include "cluster/peer/authority.h"
#include "node/version.h"

namespace app {

using base::Errc;
using base::Error;
using base::Result;

std::uint64_t SiteBackupReport::bytes() const {
  const backup::PartitionSizes sizes = manifest.TotalSizes();
  return sizes.extent_bytes + sizes.chunk_bytes + sizes.state_bytes;
}

Result<SiteBackupReport> SiteBackup::Take(const backup::RunList& runs, std::uint32_t verify_percent) {
  ASSIGN_OR_RETURN(const auto identity, world_.node->Call("backup.site", {{"store", true}}));
  const backup::ServerIdentity server = ServerOfAnswer(identity);
  header_.site = server.site;
  header_.hosts = {admin::StringIn(identity, "host")};
  ASSIGN_OR_RETURN(writer_, backup::RunWriter::Begin(world_.repository, world_.clock,
                                                     {.site = header_.site,
                                                      .verify_percent = verify_percent,
                                                      .progress = ProgressOf("verifying", ProgressUnit::kBytes)}));
  RETURN_IF_ERROR(ReadPreviousRun(runs));

  backup::SiteCopier copier({.cut = world_.cut, .repository = world_.repository, .writer = writer_.get()},
                            {.previous = previous_ ? &*previous_ : nullptr,
                             .on_reading = ProgressOf("reading", ProgressUnit::kThings),
                             .on_copying = ProgressOf("copying", ProgressUnit::kBytes)});
  ASSIGN_OR_RETURN(backup::CopiedSite site, copier.Copy());
  header_.time = site.cut.time;
  header_.name = NameOfNextRun(world_.clock->WallNow(), runs.names());
  header_.volumes = {site.cut.volume};
  RETURN_IF_ERROR(AddNodes(site.cut));
  AddDescent(runs, server);
  DescribeSite(std::move(site));
  RETURN_IF_ERROR(Commit());
  // The run is complete without them.
  base::Ignore(copier.WriteFinalTokens());
  if (report_.manifest.TotalSizes().bodies_incomplete > 0) NameDamagedMail();
  return std::move(report_);
}

backup::ProgressFunction SiteBackup::ProgressOf(const char* step, ProgressUnit unit) const {
  return
      [bar = world_.bar, step, unit](std::uint64_t done, std::uint64_t total) { bar->Update(step, unit, done, total); };
}

Result<> SiteBackup::ReadPreviousRun(const backup::RunList& runs) {
  const std::set<std::string> own = runs.OwnRuns().value_or(std::set<std::string>());
  const auto is_ours = [this, &own](const backup::ListedRun& run) {
    return !run.is_segments() && run.is_encrypted() == world_.key.has_value() && own.contains(run.name);
  };
  const auto last = std::find_if(runs.runs().rbegin(), runs.runs().rend(), is_ours);
  if (last == runs.runs().rend()) return {};
  Result<backup::Manifest> manifest = backup::ReadManifest(world_.repository, last->stored);
  if (manifest) {
    previous_ = *std::move(manifest);
    return {};
  }
  // A run that is damaged, or that a newer program took, only leaves more to read.
  if (manifest.error().code() == Errc::kCorrupt || manifest.error().code() == Errc::kUnsupported) return {};
  return std::move(manifest).error();
}

void SiteBackup::AddDescent(const backup::RunList& runs, backup::ServerIdentity server) {
  std::erase(header_.hosts, "");  // A node that has not answered has given no name.
  server.volumes = header_.volumes;
  const backup::Lineage& lineage = runs.lineage();
  const backup::Line line = lineage.LineOf(server);
  backup::RecordDescent(line, &header_);
  report_.rivals = lineage.DescribeRivals(line);
}

void SiteBackup::DescribeSite(backup::CopiedSite site) {
  const backup::Cut& cut = site.cut;
  backup::Manifest& manifest = report_.manifest;
  manifest.program = node::Build().version;
  manifest.mailbox_partitions = cut.mailbox_partitions;
  manifest.queue_partitions = cut.queue_partitions;
  manifest.partitions = std::move(site.partitions);
  manifest.partitions_missing = cut.missing;
  manifest.chunk_bytes = site.chunk_bytes;
  manifest.cluster = cut.cluster;
  manifest.cluster_map = cut.cluster_map;
  manifest.map_index = cut.cluster_map_index;
  manifest.authority_certificate = cut.authority_certificate;
  const auto authority = cluster::peer::Authority::Make(base::SecureRandom64());
  manifest.restore_certificate = authority.certificate();
  manifest.restore_key = authority.key();
  report_.bytes_read = site.bytes_read;
  has_collections_ = site.has_collections;
  header_.lacks_mail = !cut.IsConsistent() || manifest.TotalSizes().bodies_incomplete > 0;

  if (!cut.missing.empty()) {
    report_.faults.push_back(
        fmt::format("{} partitions are not in the backup, because no node with a replica of them is reachable",
                    cut.missing.size()));
  }
  if (const auto count = std::ranges::count(cut.partitions, false, &backup::CutPartition::is_confirmed); count > 0) {
    report_.faults.push_back(fmt::format(
        "{} partitions have no quorum, so the backup may lack their newest changes and is not one consistent cut",
        count));
  }
  if (const std::uint64_t count = manifest.TotalSizes().bodies_incomplete; count > 0) {
    report_.faults.push_back(
        fmt::format("{} messages are damaged on the volume, and the backup has no earlier copy of them", count));
  }
}

Result<> SiteBackup::AddNodes(const backup::Cut& cut) {
  NodeCollector collector({.client = world_.node,
                           .local_node = cut.node,
                           .repository = world_.repository,
                           .writer = writer_.get(),
                           .key = world_.key});
  if (cut.cluster == 0) return AddNode(&collector, {});
  for (const backup::CutNode& node : cut.nodes) RETURN_IF_ERROR(AddNode(&collector, node));
  return {};
}

// Number 0 is a single node.
Result<> SiteBackup::AddNode(NodeCollector* collector, const backup::CutNode& node) {
  const backup::SavedNode* const before = previous_ ? previous_->FindNode(node.id) : nullptr;
  std::vector<std::string> files_missing;
  Result<backup::SavedNode> saved =
      node.problem.empty() ? collector->Collect(node.id, before, &files_missing) : Error(Errc::kClosed, node.problem);
  if (!saved && node.id == 0) return std::move(saved).error();

  const std::string prefix = node.id == 0 ? "" : fmt::format("node {}: ", node.id);
  if (!saved) report_.faults.push_back(prefix + "not in the backup: " + saved.error().message());
  for (std::string& sentence : files_missing) {
    report_.faults.push_back(fmt::format("{}not in the backup: {}", prefix, sentence));
    report_.files_missing.push_back(std::move(sentence));
  }
  if (node.id != 0) {
    report_.manifest.addresses.push_back(
        {.number = node.id, .address = node.address, .was_reachable = saved.has_value()});
  }
  if (node.id != 0 && saved) {
    report_.nodes.push_back(node.id);
    // The volumes link this run to the cluster's backups in the segment format, and to those of its founder.
    const auto identity = world_.node->Call("backup.site", {{"node", node.id}});
    const std::string volume = identity ? admin::StringIn(*identity, "volume") : header_.volumes.front();
    if (volume != header_.volumes.front()) header_.volumes.push_back(volume);
    const std::string host = identity ? admin::StringIn(*identity, "host") : "";
    if (std::ranges::count(header_.hosts, host) == 0) header_.hosts.push_back(host);
  }
  if (saved) {
    header_.may_lack_data = header_.may_lack_data || saved->new_volume_mark.has_value();
    report_.manifest.nodes.push_back(*std::move(saved));
  } else if (before != nullptr) {
    ASSIGN_OR_RETURN(report_.manifest.nodes.emplace_back(), collector->Keep(*before));
  }
  return {};
}

Result<> SiteBackup::Commit() {
  header_.is_complete = report_.faults.empty();
  ASSIGN_OR_RETURN(report_.run, writer_->Commit(header_, backup::EncodeManifest(report_.manifest, has_collections_)));
  report_.written = writer_->report();
  // The run is complete even if this fails. The older ones are then checked in full.
  if (!backup::UpdateInventory(world_.repository).value_or(false)) report_.written.packs_before = 0;
  return {};
}

void SiteBackup::NameDamagedMail() {
  constexpr std::size_t kNamedMax = 100;
  const Result<backup::RunDamage> damage = backup::FindRunDamage(world_.repository, report_.manifest, {});
  if (damage) {
    for (const backup::DamagedMessage& message : damage->messages | std::views::take(kNamedMax)) {
      report_.faults.push_back("damaged on the volume: " + message.ToString());
    }
  }
  if (!damage || damage->message_count > kNamedMax) {
    report_.faults.emplace_back("`posthorn mffs scrub --list` names all damaged messages");
  }
}

}  // namespace app
