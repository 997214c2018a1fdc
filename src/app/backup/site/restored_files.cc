#include "app/backup/site/restored_files.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <span>
#include <system_error>
#include <utility>

#include <sys/stat.h>

#include "app/backup/site/volume_replacement.h"
#include "base/replace_file.h"
#include "node/backup/node_contents.h"
#include "node/cluster/shared_config/shared_keys.h"
#include "node/config/config_editor.h"
#include "node/config/config_files.h"
#include "routing/included_files.h"

namespace app {

namespace fs = std::filesystem;
using backup::SavedFile;
using base::Result;

namespace {

// A link that leads nowhere counts too, so that nothing is written through it.
bool IsPathTaken(const std::string& path) {
  std::error_code unknown;
  return fs::symlink_status(path, unknown).type() != fs::file_type::not_found;
}

// Reading anything but a regular file could block.
bool IsFileWithBytes(const std::string& path, const std::string& bytes) {
  std::error_code unknown;
  if (!fs::is_regular_file(path, unknown) || fs::file_size(path, unknown) != bytes.size()) return false;
  std::string present(bytes.size(), '\0');
  return std::ifstream(path, std::ios::binary).read(present.data(), std::ssize(present)) && present == bytes;
}

const SavedFile* FindSavedFileAt(const backup::SavedNode& node, SavedFile::Kind kind, const std::string& path) {
  const auto found = std::ranges::find_if(
      node.files, [&](const SavedFile& file) { return file.kind == kind && file.path == node::AbsolutePath(path); });
  return found == node.files.end() ? nullptr : &*found;
}

// The file that had the path of `named[at]`. Otherwise the one in the same place under the same key, if the key names
// as many files as before.
const SavedFile* FindSavedFileFor(const backup::SavedNode& node, const std::vector<node::NamedFile>& named,
                                  std::size_t at) {
  if (const SavedFile* const same = FindSavedFileAt(node, SavedFile::Kind::kNamed, named[at].path)) return same;
  const std::string& key = named[at].key;
  std::vector<const SavedFile*> of_key;
  for (const SavedFile& file : node.files) {
    if (file.kind == SavedFile::Kind::kNamed && file.name == key) of_key.push_back(&file);
  }
  if (std::ssize(of_key) != std::ranges::count(named, key, &node::NamedFile::key)) return nullptr;
  return of_key[static_cast<std::size_t>(std::ranges::count(std::span(named).first(at), key, &node::NamedFile::key))];
}

// A restore cannot finish with a configuration that this release refuses.
std::string BytesToRestore(const SavedFile& file, std::string saved) {
  return file.kind == SavedFile::Kind::kConfiguration ? node::WithoutRemovedKeys(std::move(saved)) : saved;
}

std::vector<std::string> DifferingSharedItems(const node::NodeConfig& config, const node::SharedKeys& shared) {
  const node::SharedKeys own = node::ReadSharedKeys(config).value_or(node::SharedKeys());
  std::vector<std::string> names;
  for (const auto& [name, lines] : shared.items) {
    const auto item = own.items.find(name);
    const bool is_kept_own = std::ranges::count(config.cluster_own_keys, name) > 0;
    if (!is_kept_own && (item == own.items.end() || item->second != lines)) names.push_back(name);
  }
  return names;
}

}  // namespace

Result<> RestoredFiles::RestoreConfiguration(const std::string& config_path) {
  RETURN_IF_ERROR(RestoreIfMissing(node_->FindFile(SavedFile::Kind::kConfiguration), config_path));
  Result<node::NodeConfig> config = node::LoadConfig(config_path);
  if (!config && !IsPathTaken(config_path))
    return std::move(config).error().In("the backup has no readable configuration of this node; write one");
  RETURN_IF_ERROR(config);
  return RestoreNamedFiles(*config);
}

Result<> RestoredFiles::RestoreNamedFiles(const node::NodeConfig& config) {
  const std::vector<node::NamedFile> named = node::FilesOf(config);
  for (std::size_t at = 0; at < named.size(); ++at)
    RETURN_IF_ERROR(RestoreIfMissing(FindSavedFileFor(*node_, named, at), named[at].path));
  for (const std::string& alias_file : config.alias_files) {
    for (const std::string& path : routing::FilesIncludedBy(alias_file))
      RETURN_IF_ERROR(RestoreIfMissing(FindSavedFileAt(*node_, SavedFile::Kind::kIncluded, path), path));
  }
  return {};
}

Result<std::vector<std::string>> RestoredFiles::AdoptSharedKeys(const std::string& config_path) {
  const SavedFile* const file = node_->FindFile(SavedFile::Kind::kSharedKeys);
  ASSIGN_OR_RETURN(const auto bytes, file != nullptr ? Read(*file) : std::optional<std::string>());
  if (!bytes.has_value()) return std::vector<std::string>();
  ASSIGN_OR_RETURN(const node::SharedKeys shared, node::DecodeSharedKeys(*bytes));
  ASSIGN_OR_RETURN(const node::NodeConfig own, node::LoadConfig(config_path));
  std::vector<std::string> differing = DifferingSharedItems(own, shared);
  if (differing.empty() || std::ranges::count(written_, config_path) == 0) return differing;

  const std::string folder = node::AbsolutePath(config_path) + ".files";
  ASSIGN_OR_RETURN(const node::NodeConfig merged, node::WithSharedKeys(own, shared, folder));
  std::map<std::string, std::string> sources;  // By path: the name of a shared file.
  for (const node::NamedFile& named : node::FilesOf(merged)) sources[named.path] = fs::path(named.path).filename();
  for (const auto& [path, copy] : merged.included_copies) sources[path] = fs::path(copy).filename();
  for (const auto& [path, name] : sources) {
    const auto source = shared.files.find(name);
    if (source != shared.files.end() && !IsPathTaken(path)) RETURN_IF_ERROR(Write(path, source->second, 0600));
  }
  ASSIGN_OR_RETURN(const std::string aside, SetAside(config_path));
  const std::string heading = "# The configuration that the cluster had. This node's own file is " + aside + ".\n";
  std::erase(written_, config_path);
  RETURN_IF_ERROR(Write(config_path, heading + node::ConfigAsToml(merged), 0600));
  return std::vector<std::string>();
}

Result<> RestoredFiles::ReadDataFiles() {
  for (const SavedFile& file : node_->files) {
    const auto* const known = std::ranges::find(node::kBackedUpDataFiles, file.name, &node::BackedUpDataFile::name);
    if (file.kind != SavedFile::Kind::kData || known == node::kBackedUpDataFiles.end()) continue;
    ASSIGN_OR_RETURN(std::optional<std::string> bytes, Read(file));
    if (bytes.has_value())
      data_files_.push_back({known->name, known->replaces_existing, known->is_rewritten, *std::move(bytes)});
  }
  return {};
}

Result<> RestoredFiles::RestoreDataFiles(const node::NodeConfig& config) {
  for (const DataFile& file : data_files_) {
    const std::string path = config.data_folder + "/" + std::string(file.name);
    if (file.replaces_existing && node::ReadConfigText(path) != file.bytes) RETURN_IF_ERROR(SetAside(path));
    if (!IsPathTaken(path)) RETURN_IF_ERROR(Write(path, file.bytes, 0600));
    if (!file.is_rewritten && !IsFileWithBytes(path, file.bytes)) differing_.insert(path);
  }
  return {};
}

std::vector<std::string> RestoredFiles::DescribeSkipped() const {
  std::vector<std::string> sentences;
  for (const std::string& path : differing_) {
    sentences.push_back(path +
                        " was not restored, because a different file is there; to get the backup's, move that "
                        "away and restore again");
  }
  for (const SavedFile& file : node_->files) {
    const bool needs_name = file.kind == SavedFile::Kind::kNamed || file.kind == SavedFile::Kind::kIncluded;
    if (needs_name && !placed_.contains(&file))
      sentences.push_back(file.path + " was not restored, because the configuration in force does not name it");
  }
  return sentences;
}

Result<> RestoredFiles::RestoreIfMissing(const SavedFile* file, const std::string& path) {
  if (file == nullptr) return {};
  placed_.insert(file);
  if (IsPathTaken(path)) {
    // Damage to a copy that is not needed is no damage of the restore.
    Result<std::string> saved = backup::ReadSavedFile(repository_, *file);
    if (!saved && saved.error().code() != base::Errc::kCorrupt) return std::move(saved).error();
    if (saved && !IsFileWithBytes(path, BytesToRestore(*file, *saved))) differing_.insert(path);
    return {};
  }
  ASSIGN_OR_RETURN(const std::optional<std::string> bytes, Read(*file));
  return bytes.has_value() ? Write(path, BytesToRestore(*file, *bytes), file->mode) : Result<>();
}

Result<std::optional<std::string>> RestoredFiles::Read(const SavedFile& file) {
  Result<std::string> bytes = backup::ReadSavedFile(repository_, file);
  if (bytes) return std::optional(*std::move(bytes));
  if (bytes.error().code() != base::Errc::kCorrupt) return std::move(bytes).error();
  backup::NameLostFile(*node_, file, damage_);
  return std::optional<std::string>();
}

Result<> RestoredFiles::Write(const std::string& path, std::string_view bytes, std::uint32_t mode) {
  // The node's user must be able to pass through the folders that root creates.
  const ::mode_t mask = ::umask(0022);
  std::error_code failed;
  fs::create_directories(fs::path(path).parent_path(), failed);
  Result<> done = base::ReplaceFile(path, bytes, {.mode = mode & 0666});
  ::umask(mask);
  if (!done) return std::move(done).error().In("restore " + path);
  written_.push_back(path);
  return {};
}

}  // namespace app
