#include "salvage/backup_folder.h"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>
#include <system_error>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/empty_folder.h"
#include "base/hex.h"
#include "base/write_all.h"

namespace salvage {

namespace fs = std::filesystem;
namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::string_view kRunEnding = ".backup.json";
constexpr std::string_view kUnfinishedRun = ".unfinished";
constexpr std::uint64_t kBackupVersion = 1;

Error Failed(const std::string& doing, int errno_value) {
  if (errno_value == ENOSPC || errno_value == EDQUOT) {
    return Error(Errc::kNoSpace, doing + ": the disk of the backup is full; free up space there, then run it again");
  }
  return base::ErrnoError(doing, errno_value);
}

std::string NameOf(std::uint32_t segment, std::uint32_t generation) {
  return fmt::format("{:06}-{:010}.segment", segment, generation);
}

std::string SuperblockText(const mffs::Superblock& superblock) {
  std::vector<std::byte> sector(mffs::kSectorBytes);
  mffs::EncodeSuperblock(superblock, 0, sector);
  return base::ToHex(base::ByteSpan(sector).first(mffs::Superblock::kUsedSize));
}

Result<mffs::Superblock> ParseSuperblock(std::string_view text) {
  std::vector<std::byte> sector(mffs::kSectorBytes);
  if (!base::FromHex(text, base::MutableByteSpan(sector).first(mffs::Superblock::kUsedSize))) {
    return Error(Errc::kCorrupt, "its superblock cannot be read");
  }
  return mffs::DecodeSuperblock(sector, 0);
}

json::object ToJson(const BackupRun& run) {
  json::object out{{"version", kBackupVersion}, {"program", run.program}, {"taken", base::MicrosOf(run.taken)}};
  out["superblock"] = SuperblockText(run.volume.superblock);
  json::array segments;
  for (const mffs::CopiedSegment& segment : run.volume.segments) {
    segments.push_back(json::array{segment.segment, segment.generation, segment.end_sector, segment.summary_sector});
  }
  out["segments"] = std::move(segments);
  json::array files;
  for (const std::string& file : run.files) files.emplace_back(file);
  out["files"] = std::move(files);
  return out;
}

Result<BackupRun> RunFromJson(const json::object& in) {
  const std::uint64_t version = in.at("version").to_number<std::uint64_t>();
  if (version != kBackupVersion) {
    return Error(Errc::kUnsupported, fmt::format("it has version {}; a newer Posthorn wrote it", version));
  }
  BackupRun run;
  run.taken = base::WallTimeOf(in.at("taken").to_number<std::int64_t>());
  run.program = in.at("program").as_string();
  ASSIGN_OR_RETURN(run.volume.superblock, ParseSuperblock(in.at("superblock").as_string()));
  const mffs::Geometry& geometry = run.volume.superblock.geometry;
  for (const json::value& row : in.at("segments").as_array()) {
    const json::array& numbers = row.as_array();
    const mffs::CopiedSegment segment{.segment = numbers.at(0).to_number<std::uint32_t>(),
                                      .generation = numbers.at(1).to_number<std::uint32_t>(),
                                      .end_sector = numbers.at(2).to_number<std::uint32_t>(),
                                      .summary_sector = numbers.at(3).to_number<std::uint32_t>()};
    const bool fits = segment.segment < geometry.segment_count && segment.end_sector <= geometry.footer_sector() &&
                      segment.summary_sector <= geometry.footer_sector();
    if (!fits) return Error(Errc::kCorrupt, "it names a segment that the volume does not have");
    run.volume.segments.push_back(segment);
  }
  for (const json::value& file : in.at("files").as_array()) run.files.emplace_back(file.as_string());
  return run;
}

Result<> WriteFile(const std::string& path, std::string_view text) {
  const OpenFile file(::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, 0600));
  if (!file.is_open()) return Failed("write " + path, errno);
  if (const int error = base::WriteAll(file.fd(), text); error != 0) return Failed("write " + path, error);
  if (::fdatasync(file.fd()) != 0) return Failed("write " + path, errno);
  return {};
}

Result<std::string> ReadFile(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  if (!file.is_open()) return base::ErrnoError("read " + path, errno);
  std::ostringstream text;
  text << file.rdbuf();
  return std::move(text).str();
}

// What makes a name durable.
Result<> SyncFolder(const std::string& path) {
  const OpenFile folder(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!folder.is_open() || ::fsync(folder.fd()) != 0) return Failed("write " + path, errno);
  return {};
}

}  // namespace

Result<BackupFolder> BackupFolder::OpenToWrite(const std::string& path) {
  std::error_code failed;
  const bool is_new = !fs::exists(path, failed);
  fs::create_directories(path, failed);
  if (failed) return Failed("make " + path, failed.value());
  if (is_new) fs::permissions(path, fs::perms::owner_all, failed);
  OpenFile folder(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!folder.is_open()) return Failed("open " + path, errno);
  if (::flock(folder.fd(), LOCK_EX | LOCK_NB) != 0) {
    return Error(Errc::kBusy, "another backup into " + path + " is running; wait for its end");
  }
  BackupFolder opened(path, std::move(folder));
  RETURN_IF_ERROR(opened.FindRuns());
  if (opened.runs_.empty() && !fs::exists(path + "/volumes", failed) && !base::IsEmptyFolder(path)) {
    return Error(Errc::kInvalid, path + " holds something that is not a backup: name an empty folder, or a new one");
  }
  RETURN_IF_ERROR(opened.NoteSegments());
  return opened;
}

Result<BackupFolder> BackupFolder::OpenToRead(const std::string& path) {
  OpenFile folder(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!folder.is_open()) return Failed("open " + path, errno);
  BackupFolder opened(path, std::move(folder));
  RETURN_IF_ERROR(opened.FindRuns());
  if (opened.runs_.empty()) return Error(Errc::kNotFound, path + " holds no backup; `posthorn backup` makes one");
  return opened;
}

Result<> BackupFolder::FindRuns() {
  std::error_code failed;
  for (const auto& entry : fs::directory_iterator(path_, failed)) {
    std::string name = entry.path().filename().string();
    if (!name.ends_with(kRunEnding)) continue;
    name.resize(name.size() - kRunEnding.size());
    runs_.push_back(std::move(name));
  }
  if (failed) return Failed("look into " + path_, failed.value());
  std::ranges::sort(runs_);
  return {};
}

Result<BackupRun> BackupFolder::ReadRun(const std::string& name) const {
  const std::string path = fmt::format("{}/{}{}", path_, name, kRunEnding);
  ASSIGN_OR_RETURN(const std::string text, ReadFile(path));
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
  if (name.empty()) return ReadRun(runs_.back());
  if (std::ranges::find(runs_, name) != runs_.end()) return ReadRun(name);
  return Error(Errc::kNotFound, fmt::format("{} has no backup \"{}\"; it has {}", path_, name, fmt::join(runs_, ", ")));
}

Result<> BackupFolder::NoteSegments() {
  for (const std::string& name : runs_) {
    const auto run = ReadRun(name);
    if (!run && run.error().code() != Errc::kCorrupt) return Error(run.error());
    if (!run) continue;  // Its segments are copied again.
    const std::string volume = mffs::ToString(run->volume.superblock.geometry.uuid);
    for (const mffs::CopiedSegment& segment : run->volume.segments) {
      have_[{volume, {segment.segment, segment.generation}}] = segment;  // Later runs have more of it.
    }
  }
  return {};
}

mffs::CopiedSegment BackupFolder::Have(const mffs::Uuid& volume, std::uint32_t segment,
                                       std::uint32_t generation) const {
  const auto known = have_.find({mffs::ToString(volume), {segment, generation}});
  std::error_code failed;
  if (known != have_.end() && fs::exists(SegmentPath(volume, segment, generation), failed)) return known->second;
  return {.segment = segment, .generation = generation};
}

std::string BackupFolder::SegmentPath(const mffs::Uuid& volume, std::uint32_t segment, std::uint32_t generation) const {
  return fmt::format("{}/volumes/{}/{}", path_, mffs::ToString(volume), NameOf(segment, generation));
}

Result<> BackupFolder::BeginSegment(const mffs::Uuid& volume, const mffs::CopiedSegment& segment) {
  const std::string path = SegmentPath(volume, segment.segment, segment.generation);
  std::error_code failed;
  fs::create_directories(fs::path(path).parent_path(), failed);
  if (failed) return Failed("make the folder of " + path, failed.value());
  segment_file_ = OpenFile(::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600));
  if (!segment_file_.is_open()) return Failed("write " + path, errno);
  return {};
}

Result<> BackupFolder::Write(std::uint64_t offset, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t written = ::pwrite(segment_file_.fd(), bytes.data(), bytes.size(), static_cast<off_t>(offset));
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) return Failed("write into " + path_, errno);
    bytes.remove_prefix(static_cast<std::size_t>(written));
    offset += static_cast<std::uint64_t>(written);
  }
  return {};
}

Result<> BackupFolder::EndSegment(const mffs::Uuid& volume, const mffs::CopiedSegment& segment) {
  if (::fdatasync(segment_file_.fd()) != 0) return Failed("write into " + path_, errno);
  // What is written once and read perhaps never takes no memory from the node's own files.
  ::posix_fadvise(segment_file_.fd(), 0, 0, POSIX_FADV_DONTNEED);
  segment_file_ = OpenFile();
  have_[{mffs::ToString(volume), {segment.segment, segment.generation}}] = segment;
  return {};
}

Result<> BackupFolder::CopyFile(const std::string& path) {
  ASSIGN_OR_RETURN(const std::string text, ReadFile(path));
  const std::string target = fmt::format("{}/configuration{}", path_, fs::path(path).lexically_normal().string());
  std::error_code failed;
  fs::create_directories(fs::path(target).parent_path(), failed);
  // The backup's folder may be open to all, as a mount point is, and the copies keep their modes.
  if (!failed) fs::permissions(path_ + "/configuration", fs::perms::owner_all, failed);
  if (failed) return Failed("make the folder of " + target, failed.value());
  const std::string unfinished = target + std::string(kUnfinishedRun);
  RETURN_IF_ERROR(WriteFile(unfinished, text));
  // Whoever may read it here may read it where it is restored: the node's user, for one.
  const fs::perms may = fs::status(path, failed).permissions() & fs::perms::all;
  if (!failed) fs::permissions(unfinished, may, failed);
  if (failed) return Failed("write " + target, failed.value());
  fs::rename(unfinished, target, failed);
  if (failed) return Failed("write " + target, failed.value());
  return {};
}

Result<> BackupFolder::AddRun(const BackupRun& run, std::size_t keep) {
  const std::string path = fmt::format("{}/{}{}", path_, run.name, kRunEnding);
  const std::string unfinished = fmt::format("{}/.{}{}", path_, run.name, kUnfinishedRun);
  RETURN_IF_ERROR(WriteFile(unfinished, json::serialize(ToJson(run))));
  const std::string volumes = path_ + "/volumes";
  RETURN_IF_ERROR(SyncFolder(volumes + "/" + mffs::ToString(run.volume.superblock.geometry.uuid)));
  RETURN_IF_ERROR(SyncFolder(volumes));
  std::error_code failed;
  fs::rename(unfinished, path, failed);
  if (failed) return Failed("write " + path, failed.value());
  RETURN_IF_ERROR(SyncFolder(path_));
  runs_.push_back(run.name);
  while (runs_.size() > keep) {
    fs::remove(fmt::format("{}/{}{}", path_, runs_.front(), kRunEnding), failed);
    if (failed) return Failed("remove the oldest backup in " + path_, failed.value());
    runs_.erase(runs_.begin());
  }
  return RemoveUnneeded();
}

Result<> BackupFolder::RemoveUnneeded() const {
  std::set<std::string> needed;
  for (const std::string& name : runs_) {
    const auto run = ReadRun(name);
    if (!run) return {};  // Nobody knows what it needs.
    for (const mffs::CopiedSegment& segment : run->volume.segments) {
      needed.insert(SegmentPath(run->volume.superblock.geometry.uuid, segment.segment, segment.generation));
    }
  }
  std::error_code failed;
  std::vector<fs::path> unneeded;
  for (const auto& entry : fs::recursive_directory_iterator(path_ + "/volumes", failed)) {
    if (entry.is_regular_file(failed) && !needed.contains(entry.path().string())) unneeded.push_back(entry.path());
  }
  for (const fs::path& path : unneeded) fs::remove(path, failed);
  return {};
}

Result<OpenFile> BackupFolder::OpenSegment(const mffs::Uuid& volume, std::uint32_t segment,
                                           std::uint32_t generation) const {
  const std::string path = SegmentPath(volume, segment, generation);
  OpenFile file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW));
  if (!file.is_open()) return Failed("read " + path, errno);
  return file;
}

}  // namespace salvage
