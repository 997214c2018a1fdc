#include "transfer/sieve_folder.h"

#include <cerrno>
#include <filesystem>
#include <utility>

#include <fcntl.h>

#include "base/descriptor.h"
#include "mail/text/charset.h"
#include "mail/text/typed_text.h"
#include "transfer/files.h"

namespace transfer {
namespace {

constexpr const char* kScriptFolder = "sieve";
constexpr const char* kActiveLink = ".dovecot.sieve";
// In the Maildir itself Dovecot would take the link for a mail folder.
constexpr const char* kExportedHome = "dovecot-home";
constexpr const char* kInnerHome = "home";  // docker-mailserver's.
constexpr const char* kScriptEnding = ".sieve";
constexpr std::uint64_t kScriptFileBytesMax = 1u << 20;  // Dovecot's default limit.
constexpr std::size_t kScriptFilesMax = 256;

bool HasEntry(const std::filesystem::path& path) {
  std::error_code unknown;
  return std::filesystem::exists(std::filesystem::symlink_status(path, unknown));
}

std::vector<std::filesystem::path> ScriptFilesIn(const std::filesystem::path& folder) {
  std::vector<std::filesystem::path> files;
  std::error_code unreadable;
  for (const auto& entry : std::filesystem::directory_iterator(folder, unreadable)) {
    if (entry.path().extension() == kScriptEnding && !entry.is_directory(unreadable)) files.push_back(entry.path());
  }
  return files;
}

// Not a link, which could lead to the scripts of another user.
bool IsOwnFolder(const std::filesystem::path& path) {
  std::error_code unknown;
  return std::filesystem::is_directory(std::filesystem::symlink_status(path, unknown));
}

bool HasScripts(const std::filesystem::path& home) {
  return HasEntry(home / kActiveLink) || !ScriptFilesIn(home / kScriptFolder).empty();
}

void ReadScriptFile(const base::Descriptor& folder, const std::filesystem::path& path, const std::string& name,
                    SieveFolder* out) {
  auto bytes = ReadWhole(folder.get(), path.filename(), kScriptFileBytesMax);
  if (bytes) {
    // Dovecot does not check the encoding, and old scripts are in Latin-1. TextOfFile would change CRLF,
    // and an exported script would then differ from the stored one.
    out->scripts[name] = mail::ToUtf8(mail::SavedText(*std::move(bytes)), "");
  } else {
    out->faults.push_back(path.string() + ": " + bytes.error().message());
  }
}

}  // namespace

std::optional<std::string> FindSieveHome(const std::string& maildir) {
  std::error_code unknown;
  const std::filesystem::path path = std::filesystem::canonical(maildir, unknown);
  const std::filesystem::path above = path.parent_path();
  if (IsOwnFolder(path / kExportedHome)) return path / kExportedHome;
  if (IsOwnFolder(path / kInnerHome) && HasScripts(path / kInnerHome)) return path / kInnerHome;
  if (HasScripts(path)) return path;
  // Above a Maildir that is named after its user lie other users, and perhaps the site's scripts.
  if (HasEntry(above / kActiveLink) || (path.filename() == "Maildir" && HasEntry(above / kScriptFolder))) return above;
  return std::nullopt;
}

base::Result<SieveFolder> ReadSieveFolder(const std::string& home) {
  const base::Descriptor top(::open(home.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!top.is_open()) return base::ErrnoError("open " + home, errno);
  const std::filesystem::path folder_path = std::filesystem::path(home) / kScriptFolder;
  const base::Descriptor folder(::openat(top.get(), kScriptFolder, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  if (!folder.is_open() && errno != ENOENT) return base::ErrnoError("open " + folder_path.string(), errno);
  SieveFolder found;
  const std::vector<std::filesystem::path> files = ScriptFilesIn(folder_path);
  if (files.size() > kScriptFilesMax)
    return base::Error(base::Errc::kLimit, folder_path.string() + " has too many scripts");
  for (const std::filesystem::path& file : files) ReadScriptFile(folder, file, file.stem(), &found);
  const std::filesystem::path link = std::filesystem::path(home) / kActiveLink;
  if (!HasEntry(link)) return found;
  std::error_code is_no_link;
  found.active = std::filesystem::read_symlink(link, is_no_link).stem();
  if (is_no_link) {
    found.active = "dovecot.orig";  // Dovecot's own name for it, once ManageSieve is used.
    ReadScriptFile(top, link, found.active, &found);
  } else if (!found.scripts.contains(found.active)) {
    found.faults.push_back(link.string() + " points to no script in " + folder_path.string());
  }
  return found;
}

base::Result<> WriteSieveFolder(const std::string& maildir, const SieveFolder& folder) {
  const std::filesystem::path scripts = std::filesystem::path(maildir) / kExportedHome / kScriptFolder;
  const std::filesystem::path link = scripts.parent_path() / kActiveLink;
  std::error_code error;
  if (!folder.scripts.empty()) std::filesystem::create_directories(scripts, error);
  if (error) return WriteError("create", scripts, error.value());
  for (const auto& [name, text] : folder.scripts) RETURN_IF_ERROR(ReplaceFile(scripts / (name + kScriptEnding), text));
  std::filesystem::remove(link, error);
  if (!error && !folder.active.empty()) {
    std::filesystem::create_symlink(std::filesystem::path(kScriptFolder) / (folder.active + kScriptEnding), link,
                                    error);
  }
  if (error) return WriteError("write", link, error.value());
  return {};
}

}  // namespace transfer
