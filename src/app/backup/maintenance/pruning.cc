#include "app/backup/maintenance/pruning.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <set>
#include <system_error>
#include <utility>

#include <fmt/format.h>

#include "app/backup/segments/segment_pruning.h"
#include "app/cli/progress_bar.h"
#include "app/cli/text.h"
#include "app/mffs/image.h"
#include "app/program_clock.h"
#include "backup/repository/inventory.h"
#include "backup/run.h"
#include "backup/run_list.h"
#include "base/clock.h"
#include "mffs/check/segment_survey.h"
#include "mffs/format/superblock.h"
#include "salvage/segments/backup_io.h"

namespace app {

using backup::PruneReport;
using base::Errc;
using base::Error;
using base::Result;

namespace {

struct PrunableRun {
  backup::RunHeader header;
  backup::Repository* repository = nullptr;  // Null: it has the segment format.
  backup::FileId id{};
  bool is_readable = true;
  bool stays = true;
};

// Unlike RunList's, these include the runs that share a name, and under their ids the unreadable ones.
Result<std::vector<PrunableRun>> ListPrunableRuns(const backup::RunList& list, const std::string& folder) {
  std::vector<PrunableRun> runs;
  if (!folder.empty()) {
    ASSIGN_OR_RETURN(auto headers, DescribeSegmentRuns(folder));
    for (backup::RunHeader& header : headers) runs.push_back({.header = std::move(header)});
  }
  for (const auto& repository : list.repositories()) {
    ASSIGN_OR_RETURN(backup::RunListing listing, repository->ListRuns());
    for (backup::StoredRun& run : listing.runs) runs.push_back({std::move(run.header), repository.get(), run.id});
    for (const backup::FileId& id : listing.unreadable) {
      runs.push_back({.header = {.name = id.ToHex()}, .repository = repository.get(), .id = id, .is_readable = false});
    }
  }
  std::ranges::sort(runs, {}, [](const PrunableRun& run) { return std::tie(run.is_readable, run.header.name); });
  return runs;
}

bool IsEncryptedRun(const PrunableRun* run) {
  return run->repository != nullptr && run->repository->is_encrypted();
}

backup::Lineage LineageOfPrunable(const std::vector<const PrunableRun*>& runs) {
  std::vector<backup::RunHeader> headers;
  headers.reserve(runs.size());
  for (const PrunableRun* run : runs) headers.push_back(run->header);
  return backup::Lineage(std::move(headers));
}

// This is asked while no node runs. A machine that has neither a volume nor a `hostname` is no node, and only prunes.
bool MayPruneWithoutNode(const backup::Line& line, const node::NodeConfig& config) {
  std::error_code unknown;
  if (!std::filesystem::exists(config.VolumePath(), unknown) && !unknown)
    return config.hostname.empty() || line.hosts.empty() || line.hosts.contains(config.hostname);
  const Result<mffs::Superblock> superblock = WithImage<mffs::Superblock>(
      config.VolumePath(),
      [](mffs::BlockDevice* device) { return mffs::LoadSuperblock(device, mffs::kSurveyDeadline); });
  return superblock && line.volumes.contains(mffs::ToString(superblock->geometry.uuid));
}

// A node never prunes another site unless the operator names it.
Result<backup::ServerIdentity> ChooseServerToPrune(const backup::Lineage& lineage, const backup::RunOwner& owner,
                                                   const node::NodeConfig& config) {
  if (owner.server && owner.server->site.starts_with(owner.site)) return *owner.server;
  Result<backup::Line> line = lineage.Choose(owner);
  if (line && owner.site.empty() && !MayPruneWithoutNode(*line, config)) {
    line = Error(Errc::kInvalid,
                 "this node is not known to have made " + backup::DescribeRun(lineage.runs()[line->runs.back()]));
  }
  if (line) return backup::ServerIdentity{.site = line->site, .volumes = {line->volumes.begin(), line->volumes.end()}};
  return Error(line.error().code(),
               fmt::format("cannot tell which backups of the target to prune: {}; prune at a running node, or choose "
                           "with --site or --remove",
                           line.error().message()));
}

struct Expiry {
  const PrunableRun* newest_good = nullptr;  // Of the server's history. Null: it has none.
  std::size_t other_runs = 0;                // These are not of its history.
  bool has_other_runs_of_site = false;
  std::set<const PrunableRun*> expired{};
};

Expiry FindExpiryAmong(const backup::ServerIdentity& server, const backup::RetentionPolicy& policy,
                       const std::vector<const PrunableRun*>& runs) {
  const backup::Lineage lineage = LineageOfPrunable(runs);
  const backup::Line line = lineage.LineOf(server);
  const std::vector<std::size_t> history = lineage.HistoryOf(line);
  Expiry expiry{.other_runs = runs.size() - history.size()};
  for (const std::size_t run : backup::FindExpiredRuns(lineage, line, policy)) expiry.expired.insert(runs[run]);
  for (std::size_t run = 0; run < runs.size(); ++run)
    expiry.has_other_runs_of_site |= runs[run]->header.site == line.site && !std::ranges::binary_search(history, run);
  for (const std::size_t run : history) {
    if (backup::IsGoodRun(runs[run]->header)) expiry.newest_good = runs[run];
  }
  return expiry;
}

Result<Expiry> FindExpiry(const PruneRequest& request, const backup::RetentionPolicy& policy,
                          const node::NodeConfig& config, const std::vector<PrunableRun>& runs) {
  std::vector<const PrunableRun*> readable;
  std::vector<const PrunableRun*> encrypted;
  for (const PrunableRun& run : runs) {
    if (run.is_readable) readable.push_back(&run);
    if (run.is_readable && IsEncryptedRun(&run)) encrypted.push_back(&run);
  }
  ASSIGN_OR_RETURN(const auto server, ChooseServerToPrune(LineageOfPrunable(encrypted.empty() ? readable : encrypted),
                                                          request.owner, config));
  Expiry expiry = FindExpiryAmong(server, policy, readable);
  // Anyone who can write to the target can add unencrypted runs, so these never displace an encrypted one.
  const std::set<const PrunableRun*> among_encrypted = FindExpiryAmong(server, policy, encrypted).expired;
  std::erase_if(expiry.expired,
                [&](const PrunableRun* run) { return IsEncryptedRun(run) && !among_encrypted.contains(run); });
  return expiry;
}

// Empty: older runs may give way to it. Otherwise it is a sentence.
std::string ObjectionToExpiry(const PrunableRun* newest_good) {
  if (newest_good == nullptr)
    return "no backup has expired, because this server has no complete one here; --site names another site";
  if (newest_good->repository != nullptr) return "";
  return fmt::format("nothing was pruned, because the newest backup, {}, has the segment format of an older release",
                     newest_good->header.name);
}

// Returns the other names. A run that is present stays if it has got the name of a vanished one.
Result<std::vector<std::string>> RemoveVanishedRuns(const backup::RunList& list, const PruneRequest& request,
                                                    PruneReport* total) {
  std::vector<std::string> names = request.runs_to_remove;
  std::ranges::transform(names, names.begin(), salvage::WithoutListedTime);
  for (const auto& repository : list.repositories()) {
    if (names.empty()) break;
    ASSIGN_OR_RETURN(const auto vanished, backup::FindVanishedRuns(repository.get()));
    for (const backup::InventoryEntry& run : vanished) {
      if (std::erase(names, run.name) == 0) continue;
      if (!request.options.is_dry_run) RETURN_IF_ERROR(backup::RemoveFromInventory(repository->files(), {run.run}));
      total->runs_removed.push_back(run.name);
    }
  }
  return names;
}

Result<> MarkNamedRuns(const std::vector<std::string>& names, std::vector<PrunableRun>* runs) {
  for (const std::string& name : names) {
    bool exists = false;
    for (PrunableRun& run : *runs) {
      exists = exists || run.header.name == name;
      run.stays = run.stays && run.header.name != name;
    }
    if (!exists)
      return Error(Errc::kNotFound,
                   fmt::format("there is no backup \"{}\"; `posthorn restore --list` shows them", name));
  }
  return {};
}

Result<> PruneRepository(backup::Repository* repository, const std::vector<PrunableRun>& runs,
                         backup::PruneOptions options, PruneReport* total) {
  options.now = ProgramClock().WallNow();
  for (const PrunableRun& run : runs) {
    if (run.repository == repository && !run.stays) options.runs_to_remove.insert(run.id);
  }
  ASSIGN_OR_RETURN(PruneReport report, backup::Prune(repository, backup::ListBlobsOfRun, options));
  total->outcome = std::max(total->outcome, report.outcome);
  total->bytes_removed += report.bytes_removed;
  total->bytes_written += report.bytes_written;
  std::ranges::move(report.runs_removed, std::back_inserter(total->runs_removed));
  std::ranges::move(report.notes, std::back_inserter(total->notes));
  return {};
}

Result<> PruneSegmentRuns(const std::string& folder, const std::vector<PrunableRun>& runs, bool is_dry_run,
                          PruneReport* total) {
  std::vector<std::string> kept;
  std::vector<std::string> expired;
  for (const PrunableRun& run : runs) {
    if (run.repository == nullptr) (run.stays ? kept : expired).push_back(run.header.name);
  }
  if (!expired.empty() && !is_dry_run) RETURN_IF_ERROR(RemoveSegmentRunsExcept(folder, kept));
  std::ranges::move(expired, std::back_inserter(total->runs_removed));
  return {};
}

Result<PruneReport> PruneByRetention(const Invocation& invocation, const FinishedRun& run,
                                     backup::PruneOptions options) {
  const node::NodeConfig& config = run.choice->config;
  if (!config.backup_prune && !run.keep) return PruneReport();
  PruneRequest request{
      .policy = ConfiguredRetention(config), .owner = {.server = run.server}, .options = std::move(options)};
  if (run.keep || !request.policy) request.policy = {.last = run.keep.value_or(kRunsKeptByDefault)};
  ProgressBar bar(invocation, run.is_quiet);
  request.options.progress = [&bar](std::uint64_t done, std::uint64_t total) {
    bar.Update("pruning", ProgressUnit::kBytes, done, total);
  };
  ASSIGN_OR_RETURN(PruneReport report, PruneTarget(run.target, *run.choice, request));
  bar.Finish();
  if (report.outcome == PruneReport::Outcome::kDenied) {
    report.notes.back() +=
        "; set backup.prune = false, and run `posthorn backup prune` with credentials that may delete";
  }
  for (const std::string& note : report.notes) invocation.Warn("posthorn: " + Printable(note) + "\n");
  return report;
}

}  // namespace

std::optional<backup::RetentionPolicy> ConfiguredRetention(const node::NodeConfig& config) {
  if (config.backup_keep_daily == 0 && config.backup_keep_weekly == 0 && config.backup_keep_monthly == 0) {
    return std::nullopt;
  }
  // With `last`, an extra backup, such as one before an upgrade, does not vanish with the next one of its day.
  return backup::RetentionPolicy{.last = config.backup_keep_daily,
                                 .daily = config.backup_keep_daily,
                                 .weekly = config.backup_keep_weekly,
                                 .monthly = config.backup_keep_monthly};
}

Result<PruneReport> PruneTarget(backup::Target* target, const TargetChoice& choice, const PruneRequest& request) {
  ASSIGN_OR_RETURN(const auto list, backup::RunList::Open(target, choice.key, choice.folder));
  ASSIGN_OR_RETURN(auto runs, ListPrunableRuns(list, choice.folder));
  if (runs.empty()) {
    RETURN_IF_ERROR(list.RequireRuns());
    return Error(Errc::kNotFound, "the backups in " + target->name() + " have just been removed");
  }
  PruneReport total;
  Expiry expiry;
  if (request.policy) {
    const bool has_site = std::ranges::any_of(runs, [](const PrunableRun& run) { return !run.header.site.empty(); });
    ASSIGN_OR_RETURN(expiry, has_site ? FindExpiry(request, *request.policy, choice.config, runs)
                                      : Expiry{.newest_good = &runs.back()});
    if (std::string objection = ObjectionToExpiry(expiry.newest_good); !objection.empty()) {
      total.outcome = PruneReport::Outcome::kUnfinished;
      total.notes.push_back(std::move(objection));
      expiry.expired.clear();
    } else if (expiry.other_runs > 0 && request.options.compacts_all) {
      // A success would tell the operator that erased mail is gone.
      if (expiry.has_other_runs_of_site) total.outcome = PruneReport::Outcome::kUnfinished;
      total.notes.push_back(
          fmt::format("{} backups of other sites or servers stay, with their mail; `posthorn restore "
                      "--list` shows them, and --remove removes one",
                      expiry.other_runs));
    }
  }
  for (PrunableRun& run : runs) run.stays = !expiry.expired.contains(&run);
  ASSIGN_OR_RETURN(const auto names, RemoveVanishedRuns(list, request, &total));
  RETURN_IF_ERROR(MarkNamedRuns(names, &runs));

  // The repository of the newest good run comes first, because nothing may go if that run turns out to be damaged.
  const backup::Repository* const first = expiry.newest_good != nullptr ? expiry.newest_good->repository : nullptr;
  std::vector<backup::Repository*> repositories;
  for (const auto& repository : list.repositories())
    repositories.insert(repository.get() == first ? repositories.begin() : repositories.end(), repository.get());
  for (backup::Repository* const repository : repositories) {
    backup::PruneOptions options = request.options;
    if (repository == first && expiry.newest_good->is_readable) options.must_be_whole = expiry.newest_good->id;
    RETURN_IF_ERROR(PruneRepository(repository, runs, std::move(options), &total));
    if (total.outcome >= PruneReport::Outcome::kRefused) return total;
  }
  RETURN_IF_ERROR(PruneSegmentRuns(choice.folder, runs, request.options.is_dry_run, &total));
  std::ranges::sort(total.runs_removed);
  return total;
}

Result<> PruneAfterRun(const Invocation& invocation, const FinishedRun& run) {
  RETURN_IF_ERROR(PruneByRetention(invocation, run, {.removal = backup::PruneOptions::Removal::kAlsoBesideWriters}));
  return {};
}

bool PruneAfterFailedRun(const Invocation& invocation, const FinishedRun& run) {
  const Result<PruneReport> report = PruneByRetention(invocation, run, {.always_sweeps = true, .compacts_all = true});
  if (!report && report.error().code() != Errc::kNotFound)
    invocation.Warn("posthorn: pruning has failed too: " + Printable(report.error().message()) + "\n");
  return report && !report->runs_removed.empty();
}

}  // namespace app
