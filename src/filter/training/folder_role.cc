#include "filter/training/folder_role.h"

#include <algorithm>

#include "store/special_use.h"

namespace filter {
namespace {

using store::SpecialUse;

FolderRole RoleOfUse(SpecialUse use) {
  if (use == SpecialUse::kJunk) return FolderRole::kJunk;
  if (use == SpecialUse::kTrash) return FolderRole::kTrash;
  return use == SpecialUse::kSent || use == SpecialUse::kDrafts ? FolderRole::kOutgoing : FolderRole::kOrdinary;
}

FolderRole RoleBelow(FolderRole parent) {
  return parent == FolderRole::kJunk ? FolderRole::kNearJunk : parent;
}

// Some servers keep their top-level folders below one of these, and imported accounts still have them there.
std::string_view WithoutPrefix(std::string_view name) {
  for (const std::string_view prefix : {"INBOX/", "[Gmail]/", "[Google Mail]/"}) {
    if (name.starts_with(prefix)) return name.substr(prefix.size());
  }
  return name;
}

}  // namespace

FolderRole RoleOf(std::string_view name, SpecialUse use) {
  if (use != SpecialUse::kNone) return RoleOfUse(use);
  const std::string_view path = WithoutPrefix(name);
  for (std::size_t begin = 0; begin < path.size();) {
    const std::size_t end = std::min(path.find('/', begin), path.size());
    const std::string_view level = path.substr(begin, end - begin);
    const FolderRole role = RoleOfUse(store::UseOfUsualName(level));
    if (role != FolderRole::kOrdinary) return level == path ? role : RoleBelow(role);
    begin = end + 1;
  }
  return FolderRole::kOrdinary;
}

FolderRole RoleOf(const store::Mailbox& folder, std::span<const store::Mailbox> all) {
  if (folder.use != SpecialUse::kNone) return RoleOfUse(folder.use);
  for (const store::Mailbox& parent : all) {
    const FolderRole role = RoleOfUse(parent.use);
    if (role != FolderRole::kOrdinary && folder.name.starts_with(parent.name + '/')) return RoleBelow(role);
  }
  return RoleOf(folder.name, folder.use);
}

}  // namespace filter
