#include "sieve/folders.h"

#include <algorithm>

#include "mail/ascii.h"
#include "mail/shared_names.h"

namespace sieve {
namespace {

template <class Predicate>
const Folder* FirstFolder(const Folders& folders, Predicate is_wanted) {
  const auto found = std::ranges::find_if(folders, is_wanted);
  return found == folders.end() ? nullptr : &*found;
}

const Folder* FolderCalled(const Folders& folders, std::string name) {
  constexpr std::string_view kInbox = "INBOX";
  if (mail::EqualsIgnoreCase(name.substr(0, name.find('/')), kInbox)) name.replace(0, kInbox.size(), kInbox);
  if (name.ends_with('/')) name.pop_back();
  const std::string personal = mail::PersonalFolderName(name);
  return FirstFolder(folders, [&](const Folder& folder) { return folder.name == name || folder.name == personal; });
}

}  // namespace

const Folder* FindFolder(const Folders& folders, std::string_view name) {
  constexpr std::string_view kBelowInbox = "INBOX/";
  std::string path(name);
  if (const Folder* const folder = FolderCalled(folders, path)) return folder;
  std::ranges::replace(path, '.', '/');
  if (const Folder* const folder = FolderCalled(folders, path)) return folder;
  if (!mail::StartsWithIgnoreCase(path, kBelowInbox)) return nullptr;
  return FolderCalled(folders, path.substr(kBelowInbox.size()));
}

std::string NameOfNewFolder(const Folders& folders, std::string_view name) {
  constexpr std::string_view kBelowInbox = "INBOX.";
  const bool is_below_inbox = mail::StartsWithIgnoreCase(name, kBelowInbox);
  std::string path(name.substr(is_below_inbox ? kBelowInbox.size() : 0));
  std::ranges::replace(path, '.', '/');
  const bool has_parent = FolderCalled(folders, path.substr(0, path.rfind('/'))) != nullptr;
  return mail::PersonalFolderName(!name.contains('/') && (is_below_inbox || has_parent) ? path : std::string(name));
}

const Folder* FindFolderByUse(const Folders& folders, std::string_view use) {
  if (use.empty()) return nullptr;
  return FirstFolder(folders, [use](const Folder& folder) { return mail::EqualsIgnoreCase(folder.use, use); });
}

const Folder* FindFolderOfDetail(const Folders& folders, std::string_view detail) {
  const Folder* folder = FindFolder(folders, detail);
  if (folder == nullptr) {
    folder = FirstFolder(folders, [detail](const Folder& other) { return mail::EqualsIgnoreCase(other.name, detail); });
  }
  // Anybody can choose the detail, and must not be able to plant a mail among the sent ones, the drafts, or another
  // account's.
  return folder != nullptr && folder->use.empty() && !folder->is_shared ? folder : nullptr;
}

}  // namespace sieve
