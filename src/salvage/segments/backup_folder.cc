#include "salvage/segments/backup_folder.h"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <set>
#include <system_error>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <fcntl.h>
#include <fmt/format.h>

#include "base/hex.h"
#include "salvage/segments/backup_io.h"
#include "salvage/segments/cluster_backup.h"

namespace salvage {

namespace fs = std::filesystem;
namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::string_view kRunEnding = ".backup.json";
constexpr std::uint64_t kBackupVersion = 1;
constexpr std::uint64_t kVersionWithVariants = 3;

Result<mffs::Superblock> ParseSuperblock(std::string_view text) {
  std::vector<std::byte> sector(mffs::kSectorBytes);
  if (!base::FromHex(text, base::MutableByteSpan(sector).first(mffs::Superblock::kUsedSize))) {
    return Error(Errc::kCorrupt, "its superblock cannot be read");
  }
  return mffs::DecodeSuperblock(sector, 0);
}

Result<CopyPlan> PlanFromJson(const json::object& in) {
  CopyPlan plan;
  ASSIGN_OR_RETURN(plan.superblock, ParseSuperblock(in.at("superblock").as_string()));
  const mffs::Geometry& geometry = plan.superblock.geometry;
  for (const json::value& row : in.at("segments").as_array()) {
    const json::array& numbers = row.as_array();
    const CopiedSegment segment{.segment = numbers.at(0).to_number<std::uint32_t>(),
                                .generation = numbers.at(1).to_number<std::uint32_t>(),
                                .end_sector = numbers.at(2).to_number<std::uint32_t>(),
                                .summary_sector = numbers.at(3).to_number<std::uint32_t>()};
    const bool fits = segment.segment < geometry.segment_count && segment.end_sector <= geometry.footer_sector() &&
                      segment.summary_sector <= geometry.footer_sector();
    if (!fits) return Error(Errc::kCorrupt, "it names a segment that the volume does not have");
    plan.segments.push_back(segment);
  }
  return plan;
}

Result<BackupRun> RunFromJson(const json::object& in) {
  const std::uint64_t version = in.at("version").to_number<std::uint64_t>();
  if (version < kBackupVersion || version > kVersionWithVariants) {
    return Error(Errc::kUnsupported, fmt::format("it has version {}; a newer Posthorn wrote it", version));
  }
  BackupRun run;
  run.taken = base::WallTimeOf(in.at("taken").to_number<std::int64_t>());
  ASSIGN_OR_RETURN(run.volume, PlanFromJson(in));
  for (const json::value& file : in.at("files").as_array()) run.files.emplace_back(file.as_string());
  run.is_compared = in.contains("compared") && in.at("compared").as_bool();
  if (in.contains("new_volume")) run.new_volume_mark.emplace(in.at("new_volume").as_string());
  if (version < kVersionWithVariants) return run;
  for (const json::value& row : in.at("variants").as_array())
    run.variants[row.at(0).to_number<std::uint32_t>()] = row.at(1).to_number<std::uint32_t>();
  return run;
}

}  // namespace

SegmentName BackupRun::NameOf(const CopiedSegment& segment) const {
  const auto variant = variants.find(segment.segment);
  return {volume.superblock.geometry.uuid, segment.segment, segment.generation,
          variant == variants.end() ? 0 : variant->second};
}

Result<BackupFile> ReadBackupFile(const std::string& path) {
  ASSIGN_OR_RETURN(std::string bytes, ReadWholeFile(path));
  std::error_code failed;
  const fs::perms mode = fs::status(path, failed).permissions() & fs::perms::all;
  if (failed) return base::ErrnoError("read " + path, failed.value());
  return BackupFile{.bytes = std::move(bytes), .mode = mode};
}

Result<BackupFolder> BackupFolder::OpenToWrite(const std::string& path) {
  ASSIGN_OR_RETURN(base::Descriptor folder, LockBackupFolder(path));
  BackupFolder opened(path, std::move(folder));
  RETURN_IF_ERROR(opened.FindRuns());
  RETURN_IF_ERROR(opened.OpenSegments());
  return opened;
}

Result<BackupFolder> BackupFolder::OpenToRead(const std::string& path) {
  base::Descriptor folder(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (folder.get() < 0) return BackupError("open " + path, errno);
  BackupFolder opened(path, std::move(folder));
  RETURN_IF_ERROR(opened.FindRuns());
  if (ClusterBackup::IsAt(path))
    return Error(Errc::kInvalid,
                 fmt::format("{0} holds backups of a whole cluster; name one node's folder in {0}/nodes", path));
  if (opened.runs_.empty()) return Error(Errc::kNotFound, path + " holds no backup; `posthorn backup` makes one");
  RETURN_IF_ERROR(opened.OpenSegments());
  return opened;
}

Result<> BackupFolder::OpenSegments() {
  ASSIGN_OR_RETURN(segments_, ClusterBackup::OpenSegmentsOfNode(path_));
  if (segments_ == nullptr) segments_ = MakeSegmentFiles(path_ + "/volumes");
  return {};
}

Result<> BackupFolder::FindRuns() {
  ASSIGN_OR_RETURN(runs_, ListNamesEndingWith(path_, kRunEnding));
  return {};
}

Result<BackupRun> BackupFolder::ReadRun(const std::string& name) const {
  const std::string path = fmt::format("{}/{}{}", path_, name, kRunEnding);
  ASSIGN_OR_RETURN(const std::string text, ReadWholeFile(path));
  try {
    auto run = RunFromJson(json::parse(text).as_object());
    if (!run) return std::move(run).error().In(path);
    run->name = name;
    return run;
  } catch (const std::exception& error) {  // Of Boost.JSON: no JSON, or a member is missing or of another kind.
    return Error(Errc::kCorrupt, fmt::format("{} cannot be read: {}", path, error.what()));
  }
}

Result<BackupRun> BackupFolder::FindRun(const std::string& name) const {
  ASSIGN_OR_RETURN(const std::string chosen, ChooseRun(path_, runs_, name));
  return ReadRun(chosen);
}

bool BackupFolder::LacksOwnCheckpoint(const BackupRun& run) const {
  if (run.is_compared) return false;
  const mffs::Location root = run.volume.superblock.newest.root;
  const SegmentName of_root{run.volume.superblock.geometry.uuid, root.segment, root.generation};
  std::uint32_t end_sector = 0;
  for (const std::string& name : runs_) {
    if (name >= run.name) break;
    const auto earlier = ReadRun(name);
    if (!earlier) continue;
    for (const CopiedSegment& segment : earlier->volume.segments) {
      if (earlier->NameOf(segment) == of_root) end_sector = segment.end_sector;
    }
  }
  return root.offset < end_sector * mffs::kSectorBytes;
}

std::string PathOfCopy(const std::string& folder, const std::string& path) {
  return fmt::format("{}/configuration{}", folder, (fs::path("/") / path).lexically_normal().string());
}

Result<> BackupFolder::RemoveRunsExcept(const std::vector<std::string>& kept) {
  for (const std::string& name : std::vector(runs_)) {
    if (std::ranges::count(kept, name) > 0) continue;
    std::error_code failed;
    fs::remove(fmt::format("{}/{}{}", path_, name, kRunEnding), failed);
    if (failed) return BackupError("remove the oldest backup in " + path_, failed.value());
    std::erase(runs_, name);
  }
  return RemoveUnneeded();
}

Result<> BackupFolder::RemoveUnneeded() const {
  std::set<std::string> needed;
  for (const std::string& name : runs_) {
    const auto run = ReadRun(name);
    if (!run) return {};  // Nobody knows what it needs.
    for (const CopiedSegment& segment : run->volume.segments) {
      needed.insert(run->NameOf(segment).ToString());
    }
  }
  return segments_->RemoveAllBut(needed);
}

}  // namespace salvage
